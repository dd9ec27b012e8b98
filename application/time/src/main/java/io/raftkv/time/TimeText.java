package io.raftkv.time;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parser of times: RFC 3339, and its everyday variants such as {@code 2026-03-01 14:05 +0100}
 * or {@code 14:05 UTC}. Results are whole milliseconds after 1970.
 */
public final class TimeText {
  /** The forms that {@link #parse} reads, for help texts and messages. */
  public static final String FORMS =
      "a local time such as 14:05, 2026-03-01 or 2026-03-01T14:05, RFC 3339, or a duration ago such as 10m";

  private static final Pattern TIME =
      Pattern.compile(
          "(?i)(?:(?<date>\\+?\\d{4,9}-\\d\\d-\\d\\d)[T ])?"
              + "(?<minute>\\d?\\d:\\d\\d)(?<second>:\\d\\d(?:[.,]\\d{0,9})?)?"
              + "(?: ?(?<zone>Z|UTC|GMT|[+-][\\d:]{1,8}))?"
              + "(?:(?<=[+-]\\d{4}) [A-Z]{3,5})?"); // Go prints a name after the offset

  private TimeText() {}

  /** Returns the time, or empty unless the text has a date, a time of day and a zone. */
  public static Optional<Instant> parseAbsolute(String text) {
    Matcher parts = TIME.matcher(text);
    return parts.matches() && parts.group("date") != null && parts.group("zone") != null
        ? parse(text, Instant.EPOCH, LocalZone.UTC)
        : Optional.empty();
  }

  /**
   * Returns the time, or empty if the text has none of the {@link #FORMS}. A time of day means
   * today: to guess yesterday would turn a typing error into a day's undo. A date means the
   * midnight at its start.
   *
   * @throws LocalZone.ClockChangeException if the local time is skipped or occurs twice
   */
  public static Optional<Instant> parse(String text, Instant now, LocalZone zone) {
    try {
      return GoDuration.parse(text.replaceFirst(" ago$", ""))
          .filter(Duration::isPositive)
          .map(now::minus)
          .or(() -> Optional.ofNullable(clockTime(text, now, zone)))
          .filter(time -> time.toEpochMilli() > 0)
          .map(time -> time.truncatedTo(ChronoUnit.MILLIS));
    } catch (DateTimeException | ArithmeticException outOfRange) {
      return Optional.empty();
    }
  }

  private static @Nullable Instant clockTime(String text, Instant now, LocalZone local) {
    Matcher parts = TIME.matcher(text.replaceFirst("^\\d{4}-\\d\\d-\\d\\d$", "$0T00:00"));
    if (!parts.matches()) {
      return null;
    }
    String given = parts.group("zone");
    LocalZone zone =
        given == null
            ? local
            : Character.isLetter(given.charAt(0))
                ? LocalZone.UTC
                : new LocalZone(ZoneOffset.of(given));
    String date =
        Objects.requireNonNullElse(parts.group("date"), zone.at(now).toLocalDate().toString());
    String minute = parts.group("minute").replaceFirst("^\\d:", "0$0");
    String second = Objects.requireNonNullElse(parts.group("second"), ":00").replace(',', '.');
    // Unlike LocalDateTime, Instant reads 24:00 and leap seconds.
    Instant asUtc = Instant.parse(date + "T" + minute + second + "Z");
    return zone.instantOf(LocalDateTime.ofInstant(asUtc, ZoneOffset.UTC));
  }
}
