package io.raftkv.operator.api;

import java.math.BigInteger;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads durations such as {@code 1h30m}, in the form that the custom resource definitions allow.
 */
public final class Durations {
  private static final Pattern PART = Pattern.compile("([0-9]+)(ms|s|m|h)");

  /** The longest duration. A certificate cannot end much later, and longer ones would overflow. */
  private static final Duration LONGEST = Duration.ofDays(100 * 365);

  private Durations() {}

  /** Returns the duration, or a hundred years if it is longer. */
  public static Duration parse(String text) {
    BigInteger millis = BigInteger.ZERO;
    for (Matcher part = PART.matcher(text); part.find(); ) {
      long unit =
          switch (part.group(2)) {
            case "ms" -> 1;
            case "s" -> 1000;
            case "m" -> 60_000;
            default -> 3_600_000;
          };
      millis = millis.add(new BigInteger(part.group(1)).multiply(BigInteger.valueOf(unit)));
    }
    return Duration.ofMillis(millis.min(BigInteger.valueOf(LONGEST.toMillis())).longValueExact());
  }
}
