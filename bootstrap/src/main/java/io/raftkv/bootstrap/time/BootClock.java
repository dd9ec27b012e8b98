package io.raftkv.bootstrap.time;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that includes the time for which the machine was suspended. The JVM's clock
 * stands still meanwhile, but Linux's uptime does not. Any thread may read it.
 */
final class BootClock {
  /** The least suspension that counts. The uptime has only hundredths of a second. */
  private static final long SUSPENSION_NANOS_MIN = 1_000_000_000;

  private final Path uptime;
  private final LongSupplier nanoTime;
  private final OptionalLong firstLead;
  private volatile long suspendedNanos;

  /** Creates a clock over a file like {@code /proc/uptime}, which may be missing. */
  BootClock(Path uptime, LongSupplier nanoTime) {
    this.uptime = uptime;
    this.nanoTime = nanoTime;
    long before = nanoTime.getAsLong();
    firstLead = uptimeNanos().stream().map(nanos -> nanos - before).findAny();
  }

  long nanoTime() {
    return nanoTime.getAsLong() + suspendedNanos;
  }

  /** Adds the time for which the machine was suspended since the last call. For one thread. */
  void countSuspension() {
    OptionalLong up = uptimeNanos();
    if (up.isPresent() && firstLead.isPresent()) {
      // A pause of this thread makes the first lead too large and this one too small.
      long suspended = up.getAsLong() - nanoTime.getAsLong() - firstLead.getAsLong();
      if (suspended - suspendedNanos >= SUSPENSION_NANOS_MIN) {
        suspendedNanos = suspended;
      }
    }
  }

  private OptionalLong uptimeNanos() {
    try {
      String seconds = Files.readString(uptime).split(" ", 2)[0];
      return OptionalLong.of((long) (Double.parseDouble(seconds) * 1e9));
    } catch (IOException | NumberFormatException _) {
      return OptionalLong.empty(); // the store then waits until the jump has lasted
    }
  }
}
