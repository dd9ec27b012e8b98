package io.raftkv.domain.key;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable byte string, possibly empty. The store keeps values and never interprets them. */
public sealed class Value implements Comparable<Value> permits StoredValue {
  public static final Value EMPTY = new Value(new byte[0]);

  private final byte[] bytes;

  Value(byte[] bytes) {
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
    return unsafeArray().clone();
  }

  /** Returns a read-only buffer over the bytes, positioned at the first byte. */
  public ByteBuffer asReadOnlyBuffer() {
    return ByteBuffer.wrap(unsafeArray()).asReadOnlyBuffer();
  }

  /**
   * Returns the value's own array, which nobody may modify. It is for libraries that would copy a
   * read-only buffer, as Protocol Buffers does.
   */
  public byte[] unsafeArray() {
    return bytes;
  }

  /** Returns an equal value that depends on no file. */
  public Value inMemory() {
    return this;
  }

  /** Returns whether the bytes can be read now. May wait for the disk. */
  public boolean isReadable() {
    try {
      var _ = unsafeArray();
      return true;
    } catch (UnreadableValueException e) {
      return false;
    }
  }

  /** Appends the bytes to the buffer. */
  public void writeTo(ByteBuffer target) {
    target.put(unsafeArray());
  }

  /** Compares the unsigned bytes. */
  @Override
  public int compareTo(Value other) {
    return Arrays.compareUnsigned(unsafeArray(), other.unsafeArray());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof Value that
            && size() == that.size()
            && Arrays.equals(unsafeArray(), that.unsafeArray()));
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(unsafeArray());
  }

  /** Returns only the size, because values can be secret and this text may end up in a log. */
  @Override
  public String toString() {
    return "Value[" + size() + " bytes]";
  }
}
