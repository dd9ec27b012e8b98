package io.raftkv.benchmarks.micro;

import io.raftkv.application.api.WriteReply;
import io.raftkv.benchmarks.store.Dataset;
import io.raftkv.benchmarks.store.StandaloneStore;
import io.raftkv.benchmarks.store.WorkFolder;
import java.io.IOException;
import java.util.concurrent.ThreadLocalRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Threads;

/** Measures batches of puts through the use case. Each is synced to a log in a real folder. */
@State(Scope.Benchmark)
@Threads(8)
@SuppressWarnings("NullAway.Init") // JMH calls the setup first
public class PutBenchmark {
  static final int BATCH = 100;
  private static final int KEYS = 100_000;

  private WorkFolder folder;
  private StandaloneStore opened;

  /** Opens the store and loads the keys. */
  @Setup(Level.Trial)
  public void open() throws IOException {
    folder = WorkFolder.create("put");
    opened = StandaloneStore.open(folder.path());
    opened.load(KEYS);
  }

  @TearDown(Level.Trial)
  public void close() throws IOException {
    opened.close();
    folder.close();
  }

  /** Overwrites random keys in one batch, and waits for it. */
  @Benchmark
  public WriteReply batch() {
    int from = ThreadLocalRandom.current().nextInt(KEYS - BATCH);
    return StandaloneStore.applied(
        opened.store().batch(Dataset.puts(from, from + BATCH), null).join());
  }
}
