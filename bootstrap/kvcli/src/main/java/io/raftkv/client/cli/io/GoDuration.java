package io.raftkv.client.cli.io;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parser and writer of durations in Go's notation, as the server uses it: {@code 10s}, {@code
 * 1.5h}, {@code 100ms}. The server has its own parser, in a module that clients do not depend on.
 * The tests of both parsers use the same examples.
 */
public final class GoDuration {
  private static final Pattern TERM =
      Pattern.compile(
          "(?<whole>[0-9]*)(?<fraction>\\.[0-9]*)?(?<unit>ns|us|\u00b5s|\u03bcs|ms|s|m|h)");

  private GoDuration() {}

  /** Returns the duration, or empty if the text is not a duration or is out of range. */
  public static Optional<Duration> parse(String text) {
    boolean negative = text.startsWith("-");
    String unsigned = negative || text.startsWith("+") ? text.substring(1) : text;
    if (unsigned.equals("0")) {
      return Optional.of(Duration.ZERO);
    }
    BigInteger nanos = BigInteger.ZERO; // BigDecimal takes 20 ms to initialise
    Matcher term = TERM.matcher(unsigned);
    int position = 0;
    while (position < unsigned.length()) {
      if (!term.region(position, unsigned.length()).lookingAt()) {
        return Optional.empty();
      }
      String fraction = term.group("fraction") == null ? "" : term.group("fraction").substring(1);
      String digits = term.group("whole") + fraction;
      if (digits.isEmpty()) {
        return Optional.empty();
      }
      nanos =
          nanos.add(
              new BigInteger(digits)
                  .multiply(BigInteger.valueOf(nanosOf(term.group("unit"))))
                  .divide(BigInteger.TEN.pow(fraction.length())));
      position = term.end();
    }
    if (position == 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(Duration.ofNanos((negative ? nanos.negate() : nanos).longValueExact()));
    } catch (ArithmeticException outOfRange) {
      return Optional.empty();
    }
  }

  /** Returns the duration as the server writes it, in whole milliseconds. */
  public static String format(Duration time) {
    if (time.toMillis() < 1_000) {
      return time.toMillis() == 0 ? "0s" : time.toMillis() + "ms";
    }
    String seconds =
        BigDecimal.valueOf(time.toMillis() % 60_000, 3).stripTrailingZeros().toPlainString();
    long minutes = time.toMinutes();
    if (minutes == 0) {
      return seconds + "s";
    }
    String hours = minutes < 60 ? "" : minutes / 60 + "h";
    return hours + minutes % 60 + "m" + seconds + "s";
  }

  private static long nanosOf(String unit) {
    return switch (unit) {
      case "ns" -> 1L;
      case "us", "\u00b5s", "\u03bcs" -> 1_000L;
      case "ms" -> 1_000_000L;
      case "s" -> 1_000_000_000L;
      case "m" -> 60_000_000_000L;
      case "h" -> 3_600_000_000_000L;
      default -> throw new IllegalArgumentException(unit);
    };
  }
}
