package io.raftkv.adapters.storage.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.domain.key.Key;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** Keys of every length can be read back. */
final class KeyCodecTest {
  private static Key key(int length) {
    return Key.wrap(new byte[length]);
  }

  @Test
  void keysOfEveryLengthAreReadBack() {
    for (int length : new int[] {1, 65_535, 65_536, 70_000, Key.MAX_BYTES}) {
      ByteBuffer encoded = ByteBuffer.allocate(KeyCodec.size(key(length)));
      KeyCodec.encode(key(length), encoded);
      assertEquals(0, encoded.remaining());
      assertEquals(key(length), KeyCodec.decode(encoded.flip()));
    }
  }

  @Test
  void onlyTheLongFormIsLong() {
    ByteBuffer short3 = ByteBuffer.allocate(9).putShort((short) 0).putInt(3).clear();
    assertThrows(IllegalArgumentException.class, () -> KeyCodec.decode(short3));
  }
}
