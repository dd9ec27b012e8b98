package io.raftkv.bootstrap.config;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rule that tells a token that somebody has made up from a random one. A stranger can try
 * guesses offline, against the public key that a node shows.
 *
 * <p>Fewer than one in ten million tokens of 32 random letters and digits fail the rule.
 */
final class GuessableTokens {
  private static final int CHARS_MIN = 32;
  private static final int DIFFERENT_CHARS_MIN = 8;
  private static final int SURPRISES_MIN = 24;

  /** The sequences and the words of placeholders. Each also counts backwards. */
  private static final String COMMON =
      "abcdefghijklmnopqrstuvwxyz 01234567890 qwertyuiop asdfghjkl zxcvbnm"
          + " cluster token secret password changeme replace example random your raftkv";

  private static final int RUNS_MIN = 5;
  private static final Pattern RUN = Pattern.compile("[a-z]+|[A-Z]+|[0-9]+");

  private GuessableTokens() {}

  /** Returns why the token is guessable, without quoting it; null if it is not. */
  static @Nullable String weaknessOf(String token) {
    if (token.length() < CHARS_MIN) {
      return "it has fewer than " + CHARS_MIN + " characters";
    }
    if (token.chars().distinct().count() < DIFFERENT_CHARS_MIN) {
      return "it has fewer than " + DIFFERENT_CHARS_MIN + " different characters";
    }
    if (RUN.matcher(token.replaceAll("[^a-zA-Z0-9]", "")).results().count() < RUNS_MIN) {
      return "it does not mix digits, small letters and capitals, as random text does";
    }
    return surprises(token.toLowerCase(Locale.ROOT)) < SURPRISES_MIN
        ? "much of it is repetitions, sequences or common words"
        : null;
  }

  /**
   * Counts the characters that do not follow from the two before them. A character follows if the
   * three occur earlier in the token, or in {@link #COMMON}. So {@code x7x7x7} has four surprises,
   * and {@code 12345} has two.
   */
  private static long surprises(String token) {
    String common = COMMON + " " + new StringBuilder(COMMON).reverse();
    return IntStream.range(0, token.length())
        .filter(
            last -> {
              if (last < 2) {
                return true;
              }
              String three = token.substring(last - 2, last + 1);
              return token.indexOf(three) == last - 2 && !common.contains(three);
            })
        .count();
  }
}
