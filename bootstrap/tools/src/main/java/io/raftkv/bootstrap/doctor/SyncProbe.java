package io.raftkv.bootstrap.doctor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/**
 * Measures the fsync latency of a disk. It writes and syncs as the log does. Its file loses its
 * name as soon as it is created, so nothing is left, however the process ends.
 */
final class SyncProbe {
  private static final int SYNCS = 300;
  private static final int WARM_UP = 20;
  private static final Duration LONGEST = Duration.ofSeconds(3);

  /** The size of a small write to the log, rounded up to a disk's block. */
  private static final int WRITE_BYTES = 4_096;

  private static final int DIGITS = 3;

  private SyncProbe() {}

  /** The number of measured syncs, and the median and 99th percentile of their times. */
  record Speed(long syncs, Duration p50, Duration p99) {}

  /**
   * Measures the disk of the folder. This takes at most three seconds, unless a sync hangs.
   *
   * @throws IOException if nothing can be written in the folder
   */
  static Speed measure(Path folder) throws IOException {
    Path file = folder.resolve(".raftkv-doctor-" + ProcessHandle.current().pid());
    Histogram taken = new Histogram(DIGITS);
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      write(channel, 0, (WARM_UP + SYNCS) * WRITE_BYTES); // the log's files are preallocated too
      channel.force(true);
      long end = System.nanoTime() + LONGEST.toNanos();
      for (int i = 0; i < WARM_UP + SYNCS && System.nanoTime() < end; i++) {
        write(channel, (long) i * WRITE_BYTES, WRITE_BYTES);
        long before = System.nanoTime();
        channel.force(false);
        long nanos = System.nanoTime() - before;
        if (i >= WARM_UP || nanos > LONGEST.toNanos() / WARM_UP) {
          taken.recordValue(nanos);
        }
      }
    }
    return new Speed(
        taken.getTotalCount(),
        Duration.ofNanos(taken.getValueAtPercentile(50)),
        Duration.ofNanos(taken.getValueAtPercentile(99)));
  }

  private static void write(FileChannel channel, long at, int bytes) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(bytes);
    while (zeros.hasRemaining()) {
      channel.write(zeros, at + zeros.position());
    }
  }
}
