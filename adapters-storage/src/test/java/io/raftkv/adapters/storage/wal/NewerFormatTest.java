package io.raftkv.adapters.storage.wal;

import io.raftkv.adapters.storage.segment.DurableMark;
import io.raftkv.adapters.storage.segment.SegmentBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * Files of a later version pass all checks except the one of their format. A start refuses them for
 * that reason alone. It does not use older data instead, call them damaged, or change them.
 */
final class NewerFormatTest {
  private final CraftedFolder folder = new CraftedFolder();

  /** Changes a byte and corrects the checksum over all bytes before {@code sumAt}. */
  private static byte[] with(byte[] bytes, int offset, char value, int sumAt) {
    ByteBuffer changed = ByteBuffer.wrap(bytes);
    changed.put(offset, (byte) value);
    CRC32C sum = new CRC32C();
    sum.update(changed.slice(0, sumAt));
    changed.putInt(sumAt, (int) sum.getValue());
    return bytes;
  }

  @Test
  void newerSegmentIsRefused() throws IOException {
    folder.segment(1, with(CraftedFolder.entries(1, 2).bytes(), 7, '2', 28));
    folder.assertNewer(CraftedFolder.path(1), 2, 1);
  }

  @Test
  void newerEntryIsRefused() throws IOException {
    SegmentBytes segment = CraftedFolder.entries(1, 1);
    folder.segment(1, segment.record(2, 1, new byte[] {15, 0}).bytes());
    folder.assertNewer("entry 2 in " + CraftedFolder.path(1), 15, 14);
  }

  @Test
  void newerMarkIsRefused() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 2).bytes()).mark(1);
    byte[] mark = with(folder.bytes("wal", DurableMark.NAME), 7, '2', 16);
    folder.file("wal", DurableMark.NAME, mark).assertNewer("wal/" + DurableMark.NAME, 2, 1);
  }

  /** The older snapshot and the log after it would give a state, but an outdated one. */
  @Test
  void newerSnapshotIsRefused() throws IOException {
    folder.segment(1, CraftedFolder.entries(1, 4).bytes()).snapshot(2).snapshot(3);
    String name = CraftedFolder.snapshotName(3);
    folder.file("snapshots", name, with(folder.bytes("snapshots", name), 7, (char) 20, 72));
    folder.assertNewer("snapshots/" + name, 20, 19);
  }
}
