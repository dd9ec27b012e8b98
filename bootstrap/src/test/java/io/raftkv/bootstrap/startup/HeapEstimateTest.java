package io.raftkv.bootstrap.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HeapEstimateTest {
  @TempDir Path folder;

  private void file(String name, long mebibytes, long second) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(mebibytes << 20);
    }
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000 * second));
  }

  private long mebibytes(long keys, long keyBytes) {
    return HeapEstimate.bytes(folder, folder.resolve("raft"), keys, keyBytes, 32 << 20) >> 20;
  }

  @Test
  void countsTheNewestSnapshotAndTheLaterLogOfEachGroup() throws IOException {
    assertEquals(128, mebibytes(0, 0));
    file("snapshots/snapshot-1.rkv", 500, 1);
    file("snapshots/snapshot-2.rkv", 32, 3);
    file("wal/wal-1.log", 500, 2);
    file("wal/wal-2.log", 32, 4);
    file("wal/spare.tmp", 500, 4);
    assertEquals(192, mebibytes(0, 0));
    file("shards/7/snapshots/snapshot-1.rkv", 32, 5);
    file("raft/shards/7/cluster/current/log_0-5", 500, 4);
    file("raft/shards/7/cluster/current/log_inprogress_6", 32, 6);
    assertEquals(320, mebibytes(0, 0));
    assertEquals(576, mebibytes(1_000, 64_000), "small keys take twice as much in memory");

    file("shards/7/snapshots/values-1.val", 64, 6);
    assertEquals(256, mebibytes(0, 0), "the log of a group with value files does not count");
  }
}
