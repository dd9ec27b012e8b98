package io.raftkv.application.syntax;

import io.raftkv.domain.key.Key;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the position where a listing continues: after its last key, in its direction. Clients do
 * not interpret cursors.
 */
public final class ListCursor {
  private static final byte FORMAT = 1;

  private ListCursor() {}

  /** Returns the cursor for the position after the key. */
  public static String after(Key last, boolean reverse) {
    byte[] key = last.toByteArray();
    byte[] bytes = new byte[key.length + 2];
    bytes[0] = FORMAT;
    bytes[1] = direction(reverse);
    System.arraycopy(key, 0, bytes, 2, key.length);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /**
   * Returns the key after which the listing continues. Returns null if the text is no cursor, or a
   * cursor of the other direction.
   */
  public static @Nullable Key parse(String text, boolean reverse) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException _) {
      return null;
    }
    if (bytes.length < 3
        || bytes.length - 2 > Key.MAX_BYTES
        || bytes[0] != FORMAT
        || bytes[1] != direction(reverse)) {
      return null;
    }
    return Key.wrap(Arrays.copyOfRange(bytes, 2, bytes.length));
  }

  private static byte direction(boolean reverse) {
    return (byte) (reverse ? 1 : 0);
  }
}
