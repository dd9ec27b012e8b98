package io.raftkv.benchmarks.snapshot;

import io.raftkv.application.api.WriteReply;
import io.raftkv.benchmarks.report.Latencies;
import io.raftkv.benchmarks.store.Dataset;
import io.raftkv.benchmarks.store.StandaloneStore;
import io.raftkv.domain.command.Precondition;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/**
 * Writes at a fixed rate, whether or not the store keeps up, like many independent clients. Each
 * latency counts from the time at which the put was due, so a pause of the store delays every put
 * that was due during the pause. Not thread-safe.
 */
final class SteadyWrites {
  private static final int IN_FLIGHT_MAX = 10_000;

  private final StandaloneStore store;
  private final int existing;
  private final long periodNanos;
  private final SplittableRandom random = new SplittableRandom(7);

  /** Creates a writer that overwrites random ones of the first {@code existing} keys. */
  SteadyWrites(StandaloneStore store, int existing, int putsPerSecond) {
    this.store = store;
    this.existing = existing;
    this.periodNanos = Duration.ofSeconds(1).toNanos() / putsPerSecond;
  }

  /**
   * Writes for the given time, then waits until every put has its reply.
   *
   * @return the latencies, in ns
   * @throws IllegalStateException if the store is far too slow, or a put fails
   */
  Histogram run(Duration time) throws InterruptedException {
    Recorder latencies = Latencies.recorder();
    AtomicReference<@Nullable Throwable> error = new AtomicReference<>();
    Semaphore slots = new Semaphore(IN_FLIGHT_MAX);
    long began = System.nanoTime();
    long puts = time.toNanos() / periodNanos;
    for (long i = 0; i < puts; i++) {
      long due = began + i * periodNanos;
      awaitTurn(due);
      if (!slots.tryAcquire()) {
        throw new IllegalStateException(
            "over " + IN_FLIGHT_MAX + " puts in flight: choose a lower rate for this machine");
      }
      var _ =
          store
              .store()
              .put(
                  Dataset.key(random.nextInt(existing)),
                  Dataset.value(random.nextLong()),
                  null,
                  Precondition.NONE,
                  null)
              .whenComplete(
                  (reply, failure) -> {
                    latencies.recordValue(System.nanoTime() - due);
                    if (!(reply instanceof WriteReply.Applied)) {
                      error.compareAndSet(
                          null,
                          failure == null ? new IllegalStateException(reply.toString()) : failure);
                    }
                    slots.release();
                  });
    }
    slots.acquire(IN_FLIGHT_MAX);
    Throwable first = error.get();
    if (first != null) {
      throw new IllegalStateException("a put was not applied", first);
    }
    return latencies.getIntervalHistogram();
  }

  private static void awaitTurn(long due) {
    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
