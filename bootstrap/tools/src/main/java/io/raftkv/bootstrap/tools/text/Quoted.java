package io.raftkv.bootstrap.tools.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Text from keys, values and file names, escaped so that a terminal shows it and never obeys it.
 * Printable characters are those of Go's unicode.IsPrint: letters, marks, numbers, punctuation,
 * symbols and the ASCII space. Controls and characters that change the direction of a line are
 * therefore escaped.
 */
public final class Quoted {
  private Quoted() {}

  /**
   * Returns the bytes in quotes. Different bytes give different texts. UTF-8 stays as it is, and
   * the rest is escaped: {@code \xHH} is a byte that is not UTF-8, and <code>&#92;u{H}</code> a
   * character that is not printable.
   */
  public static String of(ByteBuffer bytes) {
    StringBuilder out = new StringBuilder(bytes.remaining() + 2).append('"');
    ByteBuffer in = bytes.duplicate();
    CharBuffer chars = CharBuffer.allocate(in.remaining());
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    while (in.hasRemaining()) {
      CoderResult result = decoder.reset().decode(in, chars.clear(), true);
      chars.flip().codePoints().forEach(point -> append(out, point, true));
      for (int i = 0; result.isMalformed() && i < result.length(); i++) {
        out.append("\\x").append(HexFormat.of().toHexDigits(in.get()));
      }
    }
    return out.append('"').toString();
  }

  /**
   * Returns a line with its special characters escaped, such as those in file names. It has no
   * quotes, and the original cannot be restored from it.
   */
  public static String line(String text) {
    StringBuilder out = new StringBuilder(text.length());
    text.codePoints().forEach(point -> append(out, point, false));
    return out.toString();
  }

  private static void append(StringBuilder out, int point, boolean inQuotes) {
    switch (point) {
      case '\n' -> out.append("\\n");
      case '\r' -> out.append("\\r");
      case '\t' -> out.append("\\t");
      case '"', '\\' -> out.append(inQuotes ? "\\" : "").appendCodePoint(point);
      default -> {
        if (isPrintable(point)) {
          out.appendCodePoint(point);
        } else {
          out.append("\\u{").append(Integer.toHexString(point)).append('}');
        }
      }
    }
  }

  private static boolean isPrintable(int point) {
    return switch (Character.getType(point)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      case Character.SPACE_SEPARATOR -> point == ' ';
      default -> true;
    };
  }
}
