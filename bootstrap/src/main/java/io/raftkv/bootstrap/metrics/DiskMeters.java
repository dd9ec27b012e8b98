package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.storage.disk.NioFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of free disk space in the data folders. They are read from the disk beforehand, so
 * that a hanging disk does not block /metrics.
 */
public final class DiskMeters {
  private static final Logger LOG = LogManager.getLogger(DiskMeters.class);

  private final List<Path> folders;
  private volatile Room room = new Room(Double.NaN, Double.NaN);

  private record Room(double free, double size) {
    boolean isFullerThan(Room other) {
      return free * other.size < other.free * size;
    }
  }

  /**
   * Registers the metrics, which have no value before the first {@link #tick}.
   *
   * @param folders the data folders; if they are on different disks, the fullest one counts
   */
  public DiskMeters(MeterRegistry registry, List<Path> folders) {
    Series series = new Series(registry);
    this.folders = List.copyOf(folders);
    series.gauge(
        "raftkv_disk_free_bytes",
        "what the node may still write where it keeps its data",
        () -> room.free());
    series.gauge(
        "raftkv_disk_size_bytes",
        "the size of the file system where the node keeps its data",
        () -> room.size());
  }

  /** Reads the free space. Call this every few seconds; it blocks while the disk hangs. */
  public void tick() {
    Room fullest = null;
    for (Path folder : folders) {
      try {
        Room found = room(folder);
        if (found != null && (fullest == null || found.isFullerThan(fullest))) {
          fullest = found;
        }
      } catch (IOException e) {
        LOG.debug("the free space at {} cannot be read", folder, e);
      }
    }
    if (fullest != null) {
      room = fullest;
    }
  }

  /** Returns the free space in bytes; -1 while it is not known. */
  public long freeBytes() {
    double free = room.free();
    return Double.isNaN(free) ? -1 : (long) free;
  }

  /** Returns the size of the file system in bytes; -1 while it is not known. */
  public long sizeBytes() {
    double size = room.size();
    return Double.isNaN(size) ? -1 : (long) size;
  }

  /** Returns the space on the folder's disk; null if the folder does not exist yet. */
  private static @Nullable Room room(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return null;
    }
    return new Room(NioFolder.existing(folder).usableBytes(), folder.toFile().getTotalSpace());
  }
}
