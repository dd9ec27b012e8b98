package io.raftkv.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** A small file of bbolt with one bucket, built page by page so that a test can make it wrong. */
final class BoltBytes {
  /** The page with the root of the bucket. */
  static final int ROOT = 2;

  private static final int PAGE_BYTES = 1024;
  private static final int RECORD_BYTES = 16;
  private static final String BUCKET = "b";

  private final ByteBuffer bytes;

  BoltBytes(int pages) {
    bytes = ByteBuffer.allocate(pages * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes
        .position(Page.HEADER)
        .putInt(0xED0CDAED)
        .putInt(2)
        .putInt(PAGE_BYTES)
        .putInt(0)
        .putLong(1);
    header(1, 2, 1, 0).putInt(1).putInt(RECORD_BYTES).putInt(BUCKET.length()).putInt(Page.HEADER);
    bytes.put(BUCKET.getBytes(StandardCharsets.UTF_8)).putLong(ROOT);
  }

  private ByteBuffer header(int page, int kind, int count, int overflow) {
    bytes.position(page * PAGE_BYTES).putLong(page);
    return bytes.putShort((short) kind).putShort((short) count).putInt(overflow);
  }

  BoltBytes branch(int page, int overflow, int... children) {
    header(page, 1, children.length, overflow);
    for (int child : children) {
      bytes.putLong(0).putLong(child);
    }
    return this;
  }

  /** Adds a leaf whose elements begin so many bytes apart. Each has a key of one byte. */
  BoltBytes leaf(int page, int overflow, int count, int valueBytes, int distance) {
    header(page, 2, count, overflow);
    for (int i = 0; i < count; i++) {
      bytes
          .putInt(0)
          .putInt((count - i) * RECORD_BYTES + i * distance)
          .putInt(1)
          .putInt(valueBytes);
    }
    return this;
  }

  byte[] bytes() {
    return withChecksum(bytes.array());
  }

  /** Returns a file whose first page is torn, and whose second one describes it. */
  static byte[] withSecondPage() {
    BoltBytes file = new BoltBytes(4).leaf(ROOT, 0, 1, 7, 0);
    byte[] bytes = file.bytes.array();
    System.arraycopy(bytes, PAGE_BYTES, bytes, 3 * PAGE_BYTES, PAGE_BYTES);
    file.bytes.putLong(3 * PAGE_BYTES, 3).putLong(Page.HEADER + 16, 3);
    System.arraycopy(withChecksum(bytes), 0, bytes, PAGE_BYTES, PAGE_BYTES);
    Arrays.fill(bytes, 0, PAGE_BYTES, (byte) 0);
    return bytes;
  }

  /** Corrects the checksum of the first page. */
  static byte[] withChecksum(byte[] file) {
    int end = Page.HEADER + 56;
    if (file.length >= end + Long.BYTES) {
      long hash = 0xCBF29CE484222325L;
      for (int i = Page.HEADER; i < end; i++) {
        hash = (hash ^ (file[i] & 0xFF)) * 0x100000001B3L;
      }
      ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).putLong(end, hash);
    }
    return file;
  }

  /** Writes the bytes to the file, and returns the size of all keys and values in its bucket. */
  static long read(byte[] bytes, Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(Files.write(file, bytes))) {
      BoltCursor cursor = new BoltReader(channel, bytes.length).backwards(BUCKET);
      if (cursor == null) {
        return 0;
      }
      long size = 0;
      for (var next = cursor.next(); next != null; next = cursor.next()) {
        size += next.key().remaining() + next.value().remaining();
      }
      return size;
    }
  }
}
