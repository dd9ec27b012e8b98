package io.raftkv.client.cli.io;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Conversions of values into short text that is safe to print on a terminal. */
public final class TerminalText {
  static final int CHARS_MAX = 60;

  /** Line ends, tabs and the like, and the escape character of colours. */
  private static final String TEXT_CONTROLS = "\t\n\r\f\b\u001b";

  private TerminalText() {}

  /** Returns the value as text, or null if the value is long or not printable text. */
  public static @Nullable String of(byte[] value) {
    String text = value.length > 4 * CHARS_MAX ? null : utf8(value);
    return text == null || text.length() > CHARS_MAX || !text.equals(printable(text)) ? null : text;
  }

  /** Returns the bytes as text, or null if they are not UTF-8. */
  public static @Nullable String utf8(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException binary) {
      return null;
    }
  }

  /** Returns whether the bytes are UTF-8 text, without control characters that texts never hold. */
  public static boolean isText(byte[] bytes) {
    for (byte b : bytes) { // a lambda here would be missing from the start cache
      if (b >= 0 && b < ' ' && TEXT_CONTROLS.indexOf(b) < 0) {
        return false;
      }
    }
    return utf8(bytes) != null;
  }

  /**
   * Returns the text with a question mark for each control character, line separator, and mark that
   * reorders text.
   */
  public static String printable(String text) {
    char[] shown = text.toCharArray();
    for (int i = 0; i < shown.length; i++) {
      char c = shown[i];
      if (Character.isISOControl(c)
          || (c >= 0x2028 && c <= 0x202e)
          || (c >= 0x2066 && c <= 0x2069)) {
        shown[i] = '?';
      }
    }
    return new String(shown);
  }
}
