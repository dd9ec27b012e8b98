package io.raftkv.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A page of a bbolt B+ tree. A leaf has keys with values, and a branch has the first keys of the
 * pages below it. After the header come fixed records with the offsets and sizes of the keys.
 */
final class Page {
  static final int HEADER = 16;

  private static final int RECORD = 16;
  private static final int BRANCH = 1;
  private static final int LEAF = 2;

  private final ByteBuffer bytes;
  private final long offset; // in the file

  Page(ByteBuffer bytes, long offset) throws DamagedFileException {
    this.offset = offset;
    this.bytes = bytes.order(ByteOrder.LITTLE_ENDIAN);
    if (bytes.limit() < HEADER) {
      throw new DamagedFileException("a page is too short");
    }
  }

  /** Returns the size in bytes, with the further pages that the page covers. */
  int size() {
    return bytes.limit();
  }

  long id() {
    return bytes.getLong(0);
  }

  /** Returns the number of further pages that the page covers. */
  long overflow() {
    return Integer.toUnsignedLong(bytes.getInt(12));
  }

  int count() {
    return Short.toUnsignedInt(bytes.getShort(10));
  }

  boolean isLeaf() throws DamagedFileException {
    int kind = bytes.getShort(8);
    if (kind != LEAF && kind != BRANCH) {
      throw new DamagedFileException("page " + id() + " is of the unknown kind " + kind);
    }
    return kind == LEAF;
  }

  /** Returns the page below an element of a branch. */
  long child(int index) throws DamagedFileException {
    return bytes.getLong(record(index) + 8);
  }

  /** Returns an element of a leaf. */
  BoltCursor.Element element(int index) throws DamagedFileException {
    int record = record(index);
    long key = record + Integer.toUnsignedLong(bytes.getInt(record + 4));
    long keyBytes = Integer.toUnsignedLong(bytes.getInt(record + 8));
    long valueBytes = Integer.toUnsignedLong(bytes.getInt(record + 12));
    if (key + keyBytes + valueBytes > bytes.limit()) {
      throw new DamagedFileException("an element of page " + id() + " lies behind its end");
    }
    return new BoltCursor.Element(
        (bytes.getInt(record) & 1) != 0,
        bytes.slice((int) key, (int) keyBytes),
        bytes.slice((int) (key + keyBytes), (int) valueBytes),
        offset + key + keyBytes);
  }

  private int record(int index) throws DamagedFileException {
    int record = HEADER + RECORD * index;
    if (record + RECORD > bytes.limit()) {
      throw new DamagedFileException("page " + id() + " has more elements than room");
    }
    return record;
  }
}
