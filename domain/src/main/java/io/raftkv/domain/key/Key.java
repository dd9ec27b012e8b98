package io.raftkv.domain.key;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, non-empty byte string that names a value. Keys are ordered by their unsigned bytes.
 *
 * <p>For keys that are UTF-8 text, this is the order of their code points. Keys are thread-safe.
 */
public final class Key implements Comparable<Key> {
  /** The longest key, in bytes. */
  public static final int MAX_BYTES = 3 << 19;

  private final byte[] bytes;
  private final int hash;

  private Key(byte[] bytes) {
    if (bytes.length == 0 || bytes.length > MAX_BYTES) {
      throw new IllegalArgumentException(
          "a key has 1 to " + MAX_BYTES + " bytes, not " + bytes.length);
    }
    this.bytes = bytes;
    this.hash = Arrays.hashCode(bytes);
  }

  /**
   * Returns a key that uses the given array, which nobody may modify afterwards.
   *
   * @throws IllegalArgumentException if the array is empty or longer than {@link #MAX_BYTES}
   */
  public static Key wrap(byte[] bytes) {
    return new Key(bytes);
  }

  /** Returns the key that consists of the text's UTF-8 bytes. */
  public static Key of(String text) {
    return new Key(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the length in bytes. */
  public int size() {
    return bytes.length;
  }

  /** Returns a copy of the bytes. */
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /** Returns a read-only buffer over the bytes, positioned at the first byte. */
  public ByteBuffer asReadOnlyBuffer() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /** Appends the bytes to the buffer. */
  public void writeTo(ByteBuffer target) {
    target.put(bytes);
  }

  /** Returns the key as text. Bytes that are not UTF-8 become replacement characters. */
  public String utf8() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  public boolean startsWith(byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  /** Returns the length of the longest common prefix of both keys, in bytes. */
  public int sharedPrefixLength(Key other) {
    int mismatch = Arrays.mismatch(bytes, other.bytes);
    return mismatch < 0 ? bytes.length : mismatch;
  }

  /** Compares a part of the key with a part of an array, as {@link Arrays#compareUnsigned} does. */
  public int comparePart(int from, int to, byte[] other, int otherFrom, int otherTo) {
    return Arrays.compareUnsigned(bytes, from, to, other, otherFrom, otherTo);
  }

  /** Returns a copy of the bytes, cut off or padded with zeros to the length. */
  public byte[] copyOf(int length) {
    return Arrays.copyOf(bytes, length);
  }

  /**
   * Returns the smallest key above all keys with this prefix. Returns null if there is no such key,
   * because the prefix is empty or consists of 0xFF bytes.
   */
  public static @Nullable Key afterPrefix(byte[] prefix) {
    int last = prefix.length - 1;
    while (last >= 0 && prefix[last] == (byte) 0xFF) {
      last--;
    }
    if (last < 0) {
      return null;
    }
    byte[] bound = Arrays.copyOf(prefix, last + 1);
    bound[last]++;
    return new Key(bound);
  }

  @Override
  public int compareTo(Key other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof Key that && hash == that.hash && Arrays.equals(bytes, that.bytes));
  }

  @Override
  public int hashCode() {
    return hash;
  }

  /** Returns only the size, because keys can be private and this text may end up in a log. */
  @Override
  public String toString() {
    return "Key[" + bytes.length + " bytes]";
  }
}
