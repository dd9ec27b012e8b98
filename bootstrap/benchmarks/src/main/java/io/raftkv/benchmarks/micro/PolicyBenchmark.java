package io.raftkv.benchmarks.micro;

import io.raftkv.benchmarks.store.Dataset;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.key.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Threads;

/** Measures access decisions for an API key with a scope. */
@State(Scope.Benchmark)
@Threads(1)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls the setup first
public class PolicyBenchmark {
  private static final int KEYS = 1024;

  /** The number of prefixes in the scope. Only the last prefix matches the benchmark's keys. */
  @Param({"1", "20"})
  int prefixes;

  private Rights rights;
  private Key[] keys;
  private int next;

  /** Creates the scope. Its prefixes differ from the prefix of the keys only in the last byte. */
  @Setup(Level.Trial)
  public void make() {
    List<Key> all = new ArrayList<>();
    for (int i = prefixes - 1; i >= 0; i--) {
      all.add(Key.wrap(("key" + (char) ('/' - i)).getBytes(StandardCharsets.US_ASCII)));
    }
    rights = Rights.of(Role.READ, io.raftkv.domain.access.Scope.of(all));
    keys = new Key[KEYS];
    for (int i = 0; i < KEYS; i++) {
      keys[i] = Dataset.key(i);
    }
  }

  /** Decides whether the API key may read a key that the last prefix of the scope matches. */
  @Benchmark
  public Decision decide() {
    int at = next++ & (KEYS - 1);
    Decision decision = AccessPolicy.decide(rights, Action.READ_KEYS, keys[at]);
    if (decision instanceof Decision.Denied) {
      throw new IllegalStateException("denied");
    }
    return decision;
  }
}
