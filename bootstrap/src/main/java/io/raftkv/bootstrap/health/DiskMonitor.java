package io.raftkv.bootstrap.health;

import io.raftkv.time.GoDuration;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Monitors the log's disk. Writes to the server's log when the disk becomes slow, and when it no
 * longer is. For one thread.
 */
public final class DiskMonitor {
  /** The time between two calls of {@link #tick}, and so the period that each call evaluates. */
  public static final Duration PERIOD = Duration.ofMinutes(1);

  private static final Logger LOG = LogManager.getLogger(DiskMonitor.class);

  private final DiskLatency latency;
  private final Path folder;
  private final Duration threshold;
  private final SlowDiskLog disk;
  private final GcMonitor heap = GcMonitor.ofThisProcess();

  /**
   * Creates a monitor.
   *
   * @param folder the folder of the log
   * @param threshold the time within which 99 of 100 syncs should end
   */
  public DiskMonitor(DiskLatency latency, Path folder, Duration threshold) {
    this.latency = latency;
    this.folder = folder;
    this.threshold = threshold;
    this.disk = new SlowDiskLog(threshold);
  }

  /**
   * Evaluates the disk, every {@link #PERIOD}. May block while the disk does. Collections of
   * garbage delay syncs as well, so while they take much time, the log names them and not the disk.
   */
  public void tick() {
    DiskLatency.Recent recent = latency.recent(threshold);
    if (heap.check(System.nanoTime())) {
      return;
    }
    switch (disk.evaluate(recent, System.nanoTime())) {
      case SLOW ->
          LOG.warn(
              "the disk of the log is slow: one in a hundred of the last {} syncs took {} or more;"
                  + " beyond {}, writes and elections suffer. {} is on {}: give it a faster disk,"
                  + " or one of its own; raftkv doctor measures the disk",
              recent.count(),
              GoDuration.format(rounded(recent.p99())),
              GoDuration.format(threshold),
              folder,
              device());
      case OVER ->
          LOG.info(
              "the disk of the log is no longer slow: the last {} syncs were in time",
              recent.count());
      case NONE -> {}
    }
  }

  private static Duration rounded(Duration time) {
    return Duration.ofMillis(time.toMillis());
  }

  /** Returns the disk's mount point, device and file system. */
  private String device() {
    try {
      FileStore store = Files.getFileStore(folder);
      return store + ", " + store.type();
    } catch (IOException e) {
      return "an unknown device (" + e.getMessage() + ")";
    }
  }
}
