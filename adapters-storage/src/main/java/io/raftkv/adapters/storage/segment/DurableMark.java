package io.raftkv.adapters.storage.segment;

import io.raftkv.adapters.storage.disk.AtomicReplace;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.application.port.NewerFormatException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The index up to which the write-ahead log is known to be synced, in a file beside the segments.
 * If the log ends before the marked index, acknowledged entries are lost. Without the mark, the
 * zeros at the end of a segment would hide the loss.
 *
 * <p>The file has two slots of one sector each, written in turn, so a torn write leaves the older
 * slot intact. For one thread.
 */
public final class DurableMark implements AutoCloseable {
  public static final String NAME = "durable.mark";

  private static final long MAGIC = 0x524B564D_41524B31L; // "RKVMARK1"
  private static final int SLOT_BYTES = RecordFormat.SECTOR_BYTES;
  private static final int SLOTS = 2;
  private static final int COVERED_BYTES = 16;
  private static final int FORMAT = (int) (MAGIC & 0xFF) - '0';

  private final DiskFile file;
  private long marked;
  private int slot;

  private DurableMark(DiskFile file, long marked, int slot) {
    this.file = file;
    this.marked = marked;
    this.slot = slot;
  }

  /**
   * Returns the index that the folder's mark names, or 0 if the folder has no valid mark.
   *
   * @throws NewerFormatException if a later version wrote the mark
   */
  public static long read(Folder folder) throws IOException, NewerFormatException {
    if (!folder.list().contains(NAME)) {
      return 0;
    }
    try (DiskFile file = folder.openToRead(NAME)) {
      long marked = 0;
      for (int slot = 0; slot < SLOTS; slot++) {
        ByteBuffer bytes = readSlot(file, slot);
        int format = isWhole(bytes) ? bytes.get(Long.BYTES - 1) - '0' : 0;
        if (format > FORMAT) {
          throw new NewerFormatException(folder.describe(NAME), format, FORMAT);
        }
        marked = Math.max(marked, isValid(bytes) ? bytes.getLong(Long.BYTES) : 0);
      }
      return marked;
    }
  }

  /**
   * Finds damage in the folder's mark. The damaged slot may have proved entries durable that the
   * log has lost.
   *
   * @return the offset of the first slot that is neither valid nor unused; -1 if there is no such
   *     slot
   */
  public static long firstBadSlot(Folder folder) throws IOException {
    return firstBadSlot(folder, false);
  }

  /**
   * Works as {@link #firstBadSlot(Folder)}.
   *
   * @param countsZeros whether zeros are damage. Before 1.2.0, a slot had them until its first use
   */
  public static long firstBadSlot(Folder folder, boolean countsZeros) throws IOException {
    if (!folder.list().contains(NAME)) {
      return -1;
    }
    try (DiskFile file = folder.openToRead(NAME)) {
      for (int slot = 0; slot < SLOTS; slot++) {
        ByteBuffer bytes = readSlot(file, slot);
        int used = bytes.position();
        if (used < SLOT_BYTES
            || (!isValid(bytes) && (countsZeros || !RecordFormat.isZero(bytes.clear(), 0, used)))) {
          return (long) slot * SLOT_BYTES;
        }
      }
      return -1;
    }
  }

  private static ByteBuffer readSlot(DiskFile file, int slot) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
    file.read(bytes, (long) slot * SLOT_BYTES);
    return bytes;
  }

  private static boolean isValid(ByteBuffer slot) {
    return isWhole(slot) && slot.getLong(0) == MAGIC;
  }

  /** Returns whether the slot holds an intact mark of any format version. */
  private static boolean isWhole(ByteBuffer slot) {
    return slot.position() == SLOT_BYTES
        && slot.getLong(0) >>> Byte.SIZE == MAGIC >>> Byte.SIZE
        && slot.getInt(COVERED_BYTES) == RecordFormat.crc(slot, 0, COVERED_BYTES);
  }

  private static long markedIndex(DiskFile file, int slot) throws IOException {
    ByteBuffer bytes = readSlot(file, slot);
    return isValid(bytes) ? bytes.getLong(Long.BYTES) : 0;
  }

  /** Opens the folder's mark, and creates the mark if it is missing. */
  public static DurableMark open(Folder folder) throws IOException {
    if (!folder.list().contains(NAME)) {
      ByteBuffer unused =
          ByteBuffer.allocate(SLOTS * SLOT_BYTES).put(slotOf(0)).put(slotOf(0)).flip();
      AtomicReplace.write(folder, NAME, NAME + ".tmp", file -> file.write(unused, 0));
    }
    DiskFile file = folder.open(NAME);
    long first = markedIndex(file, 0);
    long second = markedIndex(file, 1);
    return new DurableMark(file, Math.max(first, second), first > second ? 1 : 0);
  }

  public long marked() {
    return marked;
  }

  private static ByteBuffer slotOf(long index) {
    ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES).putLong(MAGIC).putLong(index);
    return bytes.putInt(RecordFormat.crc(bytes, 0, COVERED_BYTES)).clear();
  }

  /** Marks a later index, durably. */
  public void mark(long index) throws IOException {
    file.write(slotOf(index), (long) slot * SLOT_BYTES);
    file.sync();
    marked = index;
    slot = (slot + 1) % SLOTS;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
