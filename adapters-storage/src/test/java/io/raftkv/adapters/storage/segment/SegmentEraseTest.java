package io.raftkv.adapters.storage.segment;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The end of a write that a full disk has cut off. */
final class SegmentEraseTest {
  @Test
  void theHoleBehindAFailedWriteIsLeftAlone() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    Folder folder = disk.folder("wal");
    Segment.preallocate(folder, "next", 100_000, true, () -> false);
    DiskFile file = folder.open("next");
    try (Segment segment = Segment.begin(folder, "next", file, 1, 2)) {
      byte[] empty = disk.contents("wal").get(SegmentFile.of(1).name());
      file.write(ByteBuffer.wrap(new byte[] {1, 0, 3}), RecordFormat.SEGMENT_HEADER_BYTES);
      file.sync();
      long written = disk.writtenBytes();

      segment.erase(50_000);
      disk.losePowerAndReturn();

      assertEquals(3, disk.writtenBytes() - written);
      assertArrayEquals(empty, disk.contents("wal").get(SegmentFile.of(1).name()));
    }
  }
}
