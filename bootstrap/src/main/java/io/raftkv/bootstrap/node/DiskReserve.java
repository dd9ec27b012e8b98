package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.value.ValueEnvironment;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Keeps the last part of the disk for deletions, compactions, and the snapshots that free their
 * room. One thread calls {@link #tick}.
 */
final class DiskReserve {
  static final Duration PERIOD = Duration.ofMillis(100);

  private static final Logger LOG = LogManager.getLogger(DiskReserve.class);

  /** The room for segments of the log, for values that are moved, and for writes under way. */
  private static final long BASE_BYTES = 512 << 20;

  /** The reserve takes at most this fraction of a small disk. */
  private static final int DISK_SHARE = 4;

  /** The room beyond the reserve that no disk fills within a second. */
  private static final long AMPLE_BYTES = 8L << 30;

  private final List<File> folders;
  private final LongSupplier snapshotBytes;
  private final ValueEnvironment values;
  private volatile boolean isLow;
  private boolean isAmple;

  /**
   * Creates the reserve on the disks of these folders.
   *
   * @param snapshotBytes returns the approximate size of one snapshot of each group
   */
  DiskReserve(List<File> folders, LongSupplier snapshotBytes, ValueEnvironment values) {
    this.folders = folders;
    this.snapshotBytes = snapshotBytes;
    this.values = values;
  }

  boolean isLow() {
    return isLow;
  }

  /** Returns whether each disk has so much room that a look every second suffices. */
  boolean isAmple() {
    return isAmple;
  }

  /** Looks at the free room. Blocks while a disk hangs. */
  void tick() {
    // Two snapshots exist already. A third is written before the oldest goes.
    long wanted = BASE_BYTES + snapshotBytes.getAsLong();
    long shortage = 0;
    isAmple = true;
    for (File folder : folders) {
      long reserve = Math.min(wanted, folder.getTotalSpace() / DISK_SHARE);
      long free = folder.getUsableSpace();
      isAmple = isAmple && free - reserve >= AMPLE_BYTES;
      // Writes resume with a little more room, so that they do not stop again at once.
      long resumes = reserve + reserve / 16;
      if (free < (isLow ? resumes : reserve)) {
        if (!isLow) {
          LOG.error(
              "the disk of {} has less than {} MiB left: writes that add data are refused; delete"
                  + " keys and compact the history, or make room",
              folder,
              reserve >> 20);
        }
        values.setDiskShortage(resumes - free);
        set(true);
        return;
      }
      shortage = Math.max(shortage, reserve + reserve / 8 - free); // history goes before writes do
    }
    values.setDiskShortage(shortage);
    if (isLow) {
      LOG.info("the disk has room for all writes again");
    }
    set(false);
  }

  private void set(boolean now) {
    isLow = now;
    values.setDiskLow(now);
  }
}
