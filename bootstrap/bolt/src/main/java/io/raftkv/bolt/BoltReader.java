package io.raftkv.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A reader of a bbolt database file. Only the pages on the way to the current element are in
 * memory, so the file may have any size. Not thread-safe.
 *
 * <p>Format: https://github.com/etcd-io/bbolt, version 2. Numbers have the byte order of the
 * machine that wrote the file, which is little-endian on all that etcd supports. The first two
 * pages describe the file, and are written in turn. The newer sound one names the root of a tree
 * with the buckets, and each bucket is a tree.
 */
public final class BoltReader {
  /** The size of the hash that follows the database in a snapshot. */
  public static final int HASH_BYTES = 32;

  private static final int MAGIC = 0xED0CDAED;
  private static final int VERSION = 2;
  private static final int META_BYTES = 56;
  private static final int VERSION_AT = Page.HEADER + 4;
  private static final int PAGE_BYTES_AT = Page.HEADER + 8;
  private static final int ROOT_AT = Page.HEADER + 16;
  private static final int TRANSACTION_AT = Page.HEADER + 48;
  private static final int PAGE_BYTES_MIN = 1024;
  private static final int PAGE_BYTES_MAX = 1 << 20;
  private static final long FNV_START = 0xCBF29CE484222325L;
  private static final long FNV_PRIME = 0x100000001B3L;

  private final FileChannel file;
  private final long bytes;
  private final int pageBytes;
  private final long root;

  /**
   * Reads the description of the file.
   *
   * @param file stays open as long as the bolt file is used; the caller closes it
   * @param bytes the size of the database, which begins at the start of the file
   * @throws DamagedFileException if the file is not one of bbolt
   */
  public BoltReader(FileChannel file, long bytes) throws IOException {
    this.file = file;
    this.bytes = bytes;
    ByteBuffer first = meta(0);
    ByteBuffer second = isSound(first) ? meta(first.getInt(PAGE_BYTES_AT)) : findSecondMeta();
    if (second == null) {
      throw new DamagedFileException(damageOf(first));
    }
    boolean isNewer =
        !isSound(first)
            || (isSound(second) && second.getLong(TRANSACTION_AT) > first.getLong(TRANSACTION_AT));
    ByteBuffer newest = isNewer ? second : first;
    pageBytes = newest.getInt(PAGE_BYTES_AT);
    root = newest.getLong(ROOT_AT);
  }

  private ByteBuffer meta(long offset) throws IOException {
    return bytes(offset, Page.HEADER + META_BYTES + Long.BYTES);
  }

  /** Tries each size of pages, as bbolt does, since the first page no longer tells it. */
  private @Nullable ByteBuffer findSecondMeta() throws IOException {
    for (int size = PAGE_BYTES_MIN; size <= Math.min(PAGE_BYTES_MAX, bytes / 2); size *= 2) {
      ByteBuffer meta = meta(size);
      if (isSound(meta) && meta.getInt(PAGE_BYTES_AT) == size) {
        return meta;
      }
    }
    return null;
  }

  private static boolean isSound(ByteBuffer meta) {
    int size = meta.getInt(PAGE_BYTES_AT);
    return meta.getInt(Page.HEADER) == MAGIC
        && meta.getInt(VERSION_AT) == VERSION
        && checksum(meta) == meta.getLong(Page.HEADER + META_BYTES)
        && size >= PAGE_BYTES_MIN
        && size <= PAGE_BYTES_MAX;
  }

  private static String damageOf(ByteBuffer meta) {
    if (meta.getInt(Page.HEADER) != MAGIC) {
      return "it is not a database of etcd";
    }
    int version = meta.getInt(VERSION_AT);
    return version == VERSION
        ? "its first page is damaged"
        : "it has the unknown format " + version + " of bbolt";
  }

  private static long checksum(ByteBuffer meta) {
    long hash = FNV_START;
    for (int i = 0; i < META_BYTES; i++) {
      hash = (hash ^ (meta.get(Page.HEADER + i) & 0xFF)) * FNV_PRIME;
    }
    return hash;
  }

  /** Returns the elements of a bucket from its end, or null if there is no such bucket. */
  public @Nullable BoltCursor backwards(String bucket) throws IOException {
    ByteBuffer name = ByteBuffer.wrap(bucket.getBytes(StandardCharsets.UTF_8));
    BoltCursor buckets = new BoltCursor(this, page(root));
    for (var found = buckets.next(); found != null; found = buckets.next()) {
      if (found.isBucket() && found.key().equals(name)) {
        return new BoltCursor(this, rootOf(found.value(), found.valueOffset()));
      }
    }
    return null;
  }

  /** Returns the root of a bucket. A small bucket has its only page within its description. */
  private Page rootOf(ByteBuffer bucket, long offset) throws IOException {
    if (bucket.remaining() < Page.HEADER) {
      throw new DamagedFileException("the description of a bucket is too short");
    }
    long page = bucket.order(ByteOrder.LITTLE_ENDIAN).getLong(bucket.position());
    return page == 0
        ? new Page(
            bucket.slice(bucket.position() + Page.HEADER, bucket.remaining() - Page.HEADER),
            offset + Page.HEADER)
        : page(page);
  }

  /**
   * Returns whether the database is followed by its SHA-256, as in a snapshot. Reads the whole
   * file.
   *
   * @param progress takes the number of bytes that have been read so far
   */
  public boolean isFollowedByItsHash(LongConsumer progress) throws IOException {
    MessageDigest hash;
    try {
      hash = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("each Java has SHA-256", e);
    }
    for (long at = 0; at < bytes; at += PAGE_BYTES_MAX) {
      hash.update(bytes(at, Math.min(PAGE_BYTES_MAX, bytes - at)));
      progress.accept(at);
    }
    return read(bytes, HASH_BYTES).equals(ByteBuffer.wrap(hash.digest()));
  }

  long size() {
    return bytes;
  }

  Page page(long id) throws IOException {
    if (id < 0 || id >= bytes / pageBytes) {
      throw new DamagedFileException("page " + id + " lies behind its end");
    }
    Page page = new Page(bytes(id * pageBytes, pageBytes), id * pageBytes);
    if (page.id() != id) {
      throw new DamagedFileException("page " + id + " is damaged");
    }
    long whole = (1 + page.overflow()) * pageBytes;
    return whole == pageBytes ? page : new Page(bytes(id * pageBytes, whole), id * pageBytes);
  }

  /** Reads a part of the file. The buffer is little-endian. */
  public ByteBuffer bytes(long from, long count) throws IOException {
    if (count > Integer.MAX_VALUE - 8 || from + count > bytes) {
      throw new DamagedFileException("it ends within a page");
    }
    return read(from, (int) count);
  }

  private ByteBuffer read(long from, int count) throws IOException {
    ByteBuffer read = ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
    while (read.hasRemaining()) {
      if (file.read(read, from + read.position()) < 0) {
        throw new DamagedFileException("it became shorter while it was read");
      }
    }
    return read.flip();
  }
}
