package io.raftkv.bootstrap.health;

import io.raftkv.application.health.HealthEvaluator;
import io.raftkv.application.health.SlowNodeRule.Delays;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures what delays this node's writes: its disk, and pauses of its process. An idle node
 * measures nothing. One thread calls {@link #poll} every {@link HealthEvaluator#PERIOD}.
 */
public final class DelayMeter {
  /**
   * The number of timers in a period. Their times are random, since CPU limits have periods too.
   */
  private static final int PROBES = 8;

  private final DiskLatency disk;
  private final LongSupplier nanoTime;
  private final BiConsumer<Duration, Runnable> timer;
  private final AtomicLong probes = new AtomicLong();
  private final AtomicLong lateNanos = new AtomicLong();
  private long writes;
  private boolean wasWriting;
  private long movedNanos;

  /** Creates a meter whose timer runs a task after a delay. */
  public DelayMeter(DiskLatency disk, LongSupplier nanoTime, BiConsumer<Duration, Runnable> timer) {
    this.disk = disk;
    this.nanoTime = nanoTime;
    this.timer = timer;
  }

  /** Returns the delays since the last call; null if no sync has ended or stood still. */
  public @Nullable Delays poll() {
    long now = nanoTime.getAsLong();
    boolean isWriting = disk.isWriting();
    long ended = disk.writes();
    long syncNanos = disk.pollMeanSyncNanos();
    if (wasWriting && isWriting && ended == writes) {
      syncNanos = Math.max(syncNanos, now - movedNanos);
    } else {
      movedNanos = now;
    }
    wasWriting = isWriting;
    writes = ended;
    // A timer falls into the middle of a pause, on average.
    long pauseNanos = 2 * lateNanos.getAndSet(0) / Math.max(1, probes.getAndSet(0));
    if (syncNanos < 0) {
      return null;
    }
    for (int i = 0; i < PROBES; i++) {
      probe(now);
    }
    return new Delays(
        TimeUnit.NANOSECONDS.toMillis(syncNanos), TimeUnit.NANOSECONDS.toMillis(pauseNanos));
  }

  private void probe(long now) {
    long delay = ThreadLocalRandom.current().nextLong(HealthEvaluator.PERIOD.toNanos());
    timer.accept(
        Duration.ofNanos(delay),
        () -> {
          lateNanos.addAndGet(Math.max(0, nanoTime.getAsLong() - now - delay));
          probes.incrementAndGet();
        });
  }
}
