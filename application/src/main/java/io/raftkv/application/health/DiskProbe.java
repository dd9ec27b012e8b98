package io.raftkv.application.health;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a disk still completes a sync, even while nothing else is written there. One
 * thread calls {@link #run}, and another one {@link #problem}.
 */
public final class DiskProbe {
  /** The pause between two runs. */
  public static final Duration PERIOD = Duration.ofSeconds(2);

  /** The time without a completed run after which the disk hangs. Large files delay a sync. */
  static final Duration STALLED = Duration.ofSeconds(8);

  private final String place;
  private final Sync sync;
  private final StallTimer timer = new StallTimer(HealthEvaluator.PERIOD.multipliedBy(2));
  private final AtomicLong completed = new AtomicLong();
  private volatile boolean isDue;
  private volatile @Nullable String failure;

  /** A sync of the disk. It blocks. */
  @FunctionalInterface
  public interface Sync {
    void run() throws IOException;
  }

  /** Creates the probe of the disk with this folder. */
  public DiskProbe(String place, Sync sync) {
    this.place = place;
    this.sync = sync;
  }

  /** Syncs once. Blocks while the disk hangs. */
  public void run() {
    isDue = true;
    try {
      sync.run();
      failure = null;
      isDue = false;
      completed.incrementAndGet();
    } catch (IOException e) {
      failure = e.getMessage();
    }
  }

  /**
   * Returns what is wrong with the disk; null if it works. Call this every {@link
   * HealthEvaluator#PERIOD}.
   */
  @Nullable String problem(long nanoTime) {
    Duration time = timer.check(isDue, completed.get(), nanoTime);
    String why = failure;
    return time.compareTo(STALLED) < 0
        ? null
        : "the disk of "
            + place
            + " has completed no sync for "
            + time.toSeconds()
            + " s"
            + (why == null ? "" : " (" + why + ")")
            + "; check the disk; once it works, the node serves again by itself";
  }
}
