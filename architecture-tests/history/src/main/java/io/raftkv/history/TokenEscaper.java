package io.raftkv.history;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Encodes any text as one word without spaces, so a line can be split at its spaces. */
final class TokenEscaper {
  /** The code of the empty text. No other text has it, because apostrophes are escaped. */
  private static final String EMPTY = "''";

  private TokenEscaper() {}

  static String encode(String text) {
    return text.isEmpty() ? EMPTY : URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  static String decode(String word) {
    return word.equals(EMPTY) ? "" : URLDecoder.decode(word, StandardCharsets.UTF_8);
  }

  /** Returns a named number with a space in front, or nothing if the number is not stated. */
  static String stated(String name, long number) {
    return number == Reply.NOT_STATED ? "" : " " + name + " " + number;
  }
}
