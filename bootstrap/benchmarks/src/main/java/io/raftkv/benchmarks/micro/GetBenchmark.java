package io.raftkv.benchmarks.micro;

import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.benchmarks.store.Dataset;
import io.raftkv.benchmarks.store.StandaloneStore;
import io.raftkv.benchmarks.store.WorkFolder;
import io.raftkv.domain.key.Key;
import java.io.IOException;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/** Measures linearizable reads of single keys by one thread, through the use case. */
@State(Scope.Benchmark)
@Threads(1)
@SuppressWarnings("NullAway.Init") // JMH calls the setup first
public class GetBenchmark {
  /** The number of keys in the working set, which fits into the cache. */
  private static final int WORKING_SET = 5_000;

  private static final long SEED = 42;

  private static final int KEYS = 100_000;

  private WorkFolder folder;
  private StandaloneStore opened;

  // These keys are equal to the stored keys but are other objects, like the keys of real requests.
  private Key[] few;
  private int next;

  /** Loads the store through its own writes, so its memory looks like a real server's. */
  @Setup(Level.Trial)
  public void open() throws IOException {
    folder = WorkFolder.create("get");
    opened = StandaloneStore.open(folder.path());
    opened.load(KEYS);
    SplittableRandom random = new SplittableRandom(SEED);
    few = random.ints(WORKING_SET, 0, KEYS).mapToObj(Dataset::key).toArray(Key[]::new);
  }

  @TearDown(Level.Trial)
  public void close() throws IOException {
    opened.close();
    folder.close();
  }

  /** Reads random keys of a working set that the cache can hold. */
  @Benchmark
  public ReadReply workingSet() {
    next = (next + 1) % few.length;
    return StandaloneStore.found(
        opened.store().get(few[next], ReadConsistency.LINEARIZABLE).join());
  }
}
