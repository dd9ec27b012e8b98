package io.raftkv.domain.key;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable byte string, possibly empty. The store keeps values and never interprets them. */
public final class Value implements Comparable<Value> {
  public static final Value EMPTY = new Value(new byte[0]);

  private final byte[] bytes;

  private Value(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns a value that uses the given array, which nobody may modify afterwards. */
  public static Value wrap(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Value(bytes);
  }

  /** Returns the value that consists of the text's UTF-8 bytes. */
  public static Value of(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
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

  /**
   * Returns the value's own array, which nobody may modify. It is for libraries that would copy a
   * read-only buffer, as Protocol Buffers does.
   */
  public byte[] unsafeArray() {
    return bytes;
  }

  /** Appends the bytes to the buffer. */
  public void writeTo(ByteBuffer target) {
    target.put(bytes);
  }

  /** Compares the unsigned bytes. */
  @Override
  public int compareTo(Value other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof Value that && Arrays.equals(bytes, that.bytes));
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Returns only the size, because values can be secret and this text may end up in a log. */
  @Override
  public String toString() {
    return "Value[" + bytes.length + " bytes]";
  }
}
