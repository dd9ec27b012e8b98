package io.raftkv.formats;

import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Constant;

/**
 * A whole text for SnakeYAML's scanner. SnakeYAML's own reader copies all that it has looked ahead
 * at for each further 1,024 characters, so a long value takes quadratic time.
 */
final class YamlText extends StreamReader {
  private static final int[] NO_SNIPPET = {};

  private final int[] text;
  private int index;
  private int documentStart;
  private int line;
  private int column;

  /** Creates a reader at the beginning of these code points. */
  YamlText(int[] text) {
    super("");
    this.text = text;
  }

  /** Returns the code points of a text, or throws a {@link ReaderException} for a forbidden one. */
  static int[] codePoints(String text) {
    int[] all = text.codePoints().toArray();
    for (int i = 0; i < all.length; i++) {
      if (!isPrintable(all[i])) {
        throw new ReaderException("", i, all[i], "special characters are not allowed");
      }
    }
    return all;
  }

  @Override
  public Mark getMark() {
    return new Mark("", index, line, column, NO_SNIPPET, 0);
  }

  @Override
  public void forward(int length) {
    for (int end = Math.min(text.length, index + length); index < end; index++) {
      if (Constant.LINEBR.has(text[index])) {
        line++;
        column = 0;
      } else if (text[index] != '\ufeff') {
        column++;
      }
    }
  }

  @Override
  public int peek() {
    return peek(0);
  }

  @Override
  public int peek(int ahead) {
    return index + ahead < text.length ? text[index + ahead] : 0;
  }

  @Override
  public String prefix(int length) {
    return new String(text, index, Math.min(length, text.length - index));
  }

  @Override
  public String prefixForward(int length) {
    String prefix = prefix(length);
    forward(length);
    return prefix;
  }

  @Override
  public int getColumn() {
    return column;
  }

  @Override
  public int getDocumentIndex() {
    return index - documentStart;
  }

  @Override
  public void resetDocumentIndex() {
    documentStart = index;
  }

  @Override
  public int getIndex() {
    return index;
  }

  @Override
  public int getLine() {
    return line;
  }
}
