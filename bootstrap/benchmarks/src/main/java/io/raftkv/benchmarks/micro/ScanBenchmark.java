package io.raftkv.benchmarks.micro;

import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.benchmarks.store.Dataset;
import io.raftkv.benchmarks.store.StandaloneStore;
import io.raftkv.benchmarks.store.WorkFolder;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.io.IOException;
import java.util.SplittableRandom;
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
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/** Measures scans by one thread, each of one page of keys and values from a random key on. */
@State(Scope.Benchmark)
@Threads(1)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@SuppressWarnings("NullAway.Init") // JMH calls the setup first
public class ScanBenchmark {
  private static final long SEED = 42;

  /** The number of keys in the store. */
  @Param("1000000")
  int keys;

  /** The number of keys in a page. */
  @Param({"100", "10000"})
  int page;

  private WorkFolder folder;
  private StandaloneStore opened;
  private final SplittableRandom random = new SplittableRandom(SEED);

  /** Loads the store through its own writes. */
  @Setup(Level.Trial)
  public void open() throws IOException {
    folder = WorkFolder.create("scan");
    opened =
        StandaloneStore.open(
            folder.path(), new StandaloneStore.Options(false, true, true), WalObserver.NONE);
    opened.load(keys);
  }

  @TearDown(Level.Trial)
  public void close() throws IOException {
    opened.close();
    folder.close();
  }

  /** Reads one page. A page that starts near the last key is shorter. */
  @Benchmark
  public PageReply scan() {
    Key from = Dataset.key(random.nextInt(keys));
    PageReply reply =
        opened
            .store()
            .scan(
                new PageQuery(
                    KeyRange.ALL.from(from, true),
                    false,
                    page,
                    Long.MAX_VALUE,
                    ReadConsistency.LINEARIZABLE))
            .join();
    if (reply instanceof PageReply.Page) {
      return reply;
    }
    throw new IllegalStateException("no page: " + reply);
  }
}
