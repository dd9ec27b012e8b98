package io.raftkv.bootstrap.startup;

import static io.raftkv.adapters.storage.directory.DataDirectory.LOG;
import static io.raftkv.adapters.storage.directory.DataDirectory.SHARDS;
import static io.raftkv.adapters.storage.directory.DataDirectory.SNAPSHOTS;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;

/** An estimate of the heap that a node needs for the data on its disk. */
final class HeapEstimate {
  /** The bytes that a key takes besides its name and value, in memory and in a snapshot. */
  private static final int IN_MEMORY = 140;

  private static final int IN_SNAPSHOT = 38;

  /** The heap of a cluster's node without keys. Estimates are multiples of it. */
  private static final long NODE_BYTES = 64 << 20;

  private HeapEstimate() {}

  /**
   * Returns a heap of which the data take about half, in bytes. The estimate is high if the log
   * overwrites the same keys again and again.
   *
   * @param keys the number of keys that were loaded until the heap was full
   * @param keyBytes the bytes of these keys and their values
   * @param heapBytes the heap that was too small
   */
  static long bytes(Path dataFolder, Path logFolder, long keys, long keyBytes, long heapBytes) {
    long stored = storedBytes(dataFolder.toFile(), logFolder.toFile());
    for (File shard : files(dataFolder.resolve(SHARDS).toFile()).toList()) {
      stored += storedBytes(shard, logFolder.resolve(SHARDS).resolve(shard.getName()).toFile());
    }
    double growth = (keyBytes + IN_MEMORY * keys + 1.0) / (keyBytes + IN_SNAPSHOT * keys + 1.0);
    long needed = 2 * Math.max(heapBytes, (long) (stored * growth)) + NODE_BYTES;
    return Math.ceilDiv(needed, NODE_BYTES) * NODE_BYTES;
  }

  /** Returns the bytes of a group's newest snapshot, and of the segments written after it. */
  private static long storedBytes(File data, File log) {
    File snapshot =
        files(new File(data, SNAPSHOTS))
            .filter(file -> file.getName().endsWith(".rkv"))
            .max(Comparator.comparing(File::getName))
            .orElse(null);
    if (files(new File(data, SNAPSHOTS)).anyMatch(file -> file.getName().endsWith(".val"))) {
      return snapshot == null ? 0 : snapshot.length(); // the log's values may need no heap
    }
    long since = snapshot == null ? 0 : snapshot.lastModified();
    Stream<File> ofRaft = files(log).flatMap(cluster -> files(new File(cluster, "current")));
    return (snapshot == null ? 0 : snapshot.length())
        + Stream.concat(files(new File(data, LOG)), ofRaft)
            .filter(file -> file.getName().startsWith("log_") || file.getName().endsWith(".log"))
            .filter(file -> file.lastModified() > since)
            .mapToLong(File::length)
            .sum();
  }

  private static Stream<File> files(File folder) {
    File[] files = folder.listFiles();
    return files == null ? Stream.empty() : Arrays.stream(files);
  }
}
