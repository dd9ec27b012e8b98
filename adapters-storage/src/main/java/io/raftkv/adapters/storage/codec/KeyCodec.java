package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.key.Key;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Encodes a key after its length, which has two bytes. The first release has no longer keys. For
 * them the length is 0, which no key has, and four bytes with the true length follow.
 */
public final class KeyCodec {
  /** The longest key of the first release, in bytes. */
  public static final int SHORT_MAX = 0xFFFF;

  private KeyCodec() {}

  /** Returns whether the first release cannot read the key. */
  private static boolean isLong(Key key) {
    return key.size() > SHORT_MAX;
  }

  /** Returns the size of the encoded key, in bytes. */
  public static int size(Key key) {
    return Short.BYTES + (isLong(key) ? Integer.BYTES : 0) + key.size();
  }

  /** Writes the key. */
  public static void encode(Key key, ByteBuffer out) {
    if (isLong(key)) {
      out.putShort((short) 0).putInt(key.size());
    } else {
      out.putShort((short) key.size());
    }
    key.writeTo(out);
  }

  /**
   * Reads a key.
   *
   * @throws IllegalArgumentException if the bytes are not a key
   * @throws BufferUnderflowException if the buffer ends too early
   */
  public static Key decode(ByteBuffer in) {
    int length = in.getShort() & 0xFFFF;
    if (length == 0) {
      length = in.getInt();
      if (length <= SHORT_MAX) {
        throw new IllegalArgumentException("an empty key");
      }
    }
    return Key.wrap(SequenceCodec.bytes(in, length));
  }
}
