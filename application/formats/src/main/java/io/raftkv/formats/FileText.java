package io.raftkv.formats;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** The text of a file in UTF-8, or in UTF-16 with a byte-order mark. */
final class FileText {
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private FileText() {}

  /** Returns the text of a file's first bytes, which may end within a character. */
  static String head(byte[] bytes) {
    return withoutMark(new String(bytes, charset(bytes)));
  }

  /**
   * Returns the text, with a line feed for each kind of line break.
   *
   * @param mayBeLatin1 whether to take a file that is not UTF-8 for ISO 8859-1
   */
  static String of(byte[] bytes, boolean mayBeLatin1) throws BadLine {
    Charset charset = charset(bytes);
    CharBuffer chars = CharBuffer.allocate(bytes.length);
    boolean isBad = charset.newDecoder().decode(ByteBuffer.wrap(bytes), chars, true).isError();
    String text = chars.flip().toString();
    if (isBad && mayBeLatin1 && charset.equals(StandardCharsets.UTF_8) && !hasUtf8(bytes)) {
      text = new String(bytes, StandardCharsets.ISO_8859_1);
    } else if (isBad) {
      throw new BadLine(lineAt(text, text.length()), "it is not " + charset + " text");
    }
    text = withoutMark(text).replace("\r\n", "\n").replace('\r', '\n');
    if (text.indexOf(0) >= 0) {
      throw new BadLine(lineAt(text, text.indexOf(0)), "it has a zero byte, so it is no text");
    }
    return text;
  }

  /** Returns whether a character beyond ASCII is sound, so that the file mixes two encodings. */
  private static boolean hasUtf8(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8).chars().anyMatch(c -> c > 0x7f && c != 0xfffd);
  }

  static int lineAt(String text, int index) {
    return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
  }

  private static Charset charset(byte[] bytes) {
    char mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    return mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
  }

  private static String withoutMark(String text) {
    return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
  }
}
