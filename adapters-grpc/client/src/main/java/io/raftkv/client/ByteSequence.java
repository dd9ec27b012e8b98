package io.raftkv.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A key or a value as bytes. Immutable. Sequences are ordered by unsigned bytes, as the store
 * orders keys.
 */
public final class ByteSequence implements Comparable<ByteSequence> {
  /** The sequence without bytes. */
  public static final ByteSequence EMPTY = new ByteSequence(new byte[0]);

  private final byte[] bytes;

  private ByteSequence(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Creates a sequence from a copy of the bytes. */
  public static ByteSequence of(byte... bytes) {
    return bytes.length == 0 ? EMPTY : new ByteSequence(bytes.clone());
  }

  /**
   * Creates a sequence from a copy of the buffer's remaining bytes. The buffer's position stays the
   * same.
   */
  public static ByteSequence of(ByteBuffer buffer) {
    byte[] copy = new byte[buffer.remaining()];
    buffer.duplicate().get(copy);
    return new ByteSequence(copy);
  }

  /** Creates a sequence from the UTF-8 bytes of the text. */
  public static ByteSequence utf8(String text) {
    return text.isEmpty() ? EMPTY : new ByteSequence(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Creates a sequence from the array itself, which must not change any more. */
  static ByteSequence wrap(byte[] bytes) {
    return new ByteSequence(bytes);
  }

  /** Returns the array itself, which the caller must not change. */
  byte[] unsafe() {
    return bytes;
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.length;
  }

  /** Returns whether the sequence has no bytes. */
  public boolean isEmpty() {
    return bytes.length == 0;
  }

  /**
   * Returns the byte at an index.
   *
   * @throws IndexOutOfBoundsException if the sequence has no such index
   */
  public byte byteAt(int index) {
    return bytes[index];
  }

  /** Returns whether the sequence begins with the prefix. */
  public boolean startsWith(ByteSequence prefix) {
    return bytes.length >= prefix.bytes.length
        && Arrays.equals(bytes, 0, prefix.bytes.length, prefix.bytes, 0, prefix.bytes.length);
  }

  /** Returns this sequence followed by the other one. */
  public ByteSequence concat(ByteSequence other) {
    byte[] both = Arrays.copyOf(bytes, bytes.length + other.bytes.length);
    System.arraycopy(other.bytes, 0, both, bytes.length, other.bytes.length);
    return new ByteSequence(both);
  }

  /** Returns a copy of the bytes. */
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /** Returns a read-only buffer of the bytes, without a copy. */
  public ByteBuffer asReadOnlyBuffer() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /** Returns the bytes as UTF-8 text. Invalid bytes become U+FFFD. */
  public String utf8() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public int compareTo(ByteSequence other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ByteSequence sequence && Arrays.equals(bytes, sequence.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /**
   * Returns a text for people: printable ASCII as it is, the backslash and all other bytes as
   * {@code \xNN}.
   */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(bytes.length);
    for (byte b : bytes) {
      if (b >= ' ' && b <= '~' && b != '\\') {
        text.append((char) b);
      } else {
        text.append("\\x").append(HexFormat.of().withUpperCase().toHexDigits(b));
      }
    }
    return text.toString();
  }
}
