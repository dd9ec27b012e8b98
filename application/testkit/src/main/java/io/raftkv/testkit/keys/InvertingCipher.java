package io.raftkv.testkit.keys;

import io.raftkv.application.port.MissingKeyException;
import io.raftkv.application.port.log.BatchCipher;
import java.nio.ByteBuffer;

/**
 * A cipher that inverts all bits, and puts two bytes in front: a mark and the number of its key. It
 * knows its current key and all keys with lower numbers.
 *
 * @param key the number of the current key; 0 for none
 * @param encrypts whether new batches are encrypted
 */
public record InvertingCipher(int key, boolean encrypts) implements BatchCipher {
  /** A cipher without keys. */
  public static final InvertingCipher NONE = new InvertingCipher(0, false);

  private static final byte MARK = (byte) 128;

  @Override
  public ByteBuffer encrypt(ByteBuffer batch) {
    return encrypts
        ? inverted(batch, ByteBuffer.allocate(batch.remaining() + 2).put(MARK).put((byte) key))
        : batch;
  }

  @Override
  public ByteBuffer decrypt(ByteBuffer stored) throws MissingKeyException {
    if (!isEncrypted(stored)) {
      return stored;
    }
    if (keyOf(stored) > key) {
      throw new MissingKeyException("the batch", "key " + keyOf(stored), "find that key");
    }
    ByteBuffer rest = stored.slice().position(2);
    return inverted(rest, ByteBuffer.allocate(rest.remaining()));
  }

  private static ByteBuffer inverted(ByteBuffer from, ByteBuffer into) {
    for (int at = from.position(); at < from.limit(); at++) {
      into.put((byte) ~from.get(at));
    }
    return into.flip();
  }

  private static int keyOf(ByteBuffer stored) {
    return stored.get(stored.position() + 1);
  }

  @Override
  public boolean isEncrypted(ByteBuffer stored) {
    return stored.hasRemaining() && stored.get(stored.position()) == MARK;
  }

  @Override
  public boolean isCurrent(ByteBuffer stored) {
    return isEncrypted(stored) ? encrypts && keyOf(stored) == key : !encrypts;
  }
}
