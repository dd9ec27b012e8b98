package io.raftkv.client.cli.io;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A past state of the store, as a user names it.
 *
 * @param time null if the user has named a revision
 */
public record Moment(@Nullable Instant time, long revision) {
  /** The forms of a time, for help texts. */
  public static final String TIMES =
      "a local time such as 14:05 or 2026-03-01T14:05, RFC 3339, or a duration ago such as 10m";

  /** Parses an option's time or revision, by this machine's clock and time zone. */
  public static Moment parse(String option, String text) {
    return text.matches("[1-9][0-9]{0,17}") || text.startsWith(Revisions.ETCD)
        ? new Moment(null, Revisions.parse(option, text))
        : new Moment(parseTime(option, text), 0);
  }

  /** Works as {@link #parse}, but refuses a revision. */
  public static Instant parseTime(String option, String text) {
    return parseTime(option, text, ZonedDateTime.now(ZoneId.systemDefault()));
  }

  static Instant parseTime(String option, String text, ZonedDateTime now) {
    try {
      Instant time =
          GoDuration.parse(text)
              .filter(Duration::isPositive)
              .map(ago -> now.toInstant().minus(ago))
              .orElseGet(() -> absolute(text.replace(' ', 'T'), now));
      if (time.toEpochMilli() > 0) {
        return time.truncatedTo(ChronoUnit.MILLIS);
      }
    } catch (DateTimeException | ArithmeticException _) {
      // answered below, like a time before 1970
    }
    throw new CliException(
        CliException.USAGE,
        option + " is " + TIMES + "; not '" + TerminalText.printable(text) + "'");
  }

  /** A time of day means today. To guess yesterday would turn a typing error into a day's undo. */
  private static Instant absolute(String text, ZonedDateTime now) {
    if (text.matches("[0-9]{1,2}:.*")) {
      LocalTime time = LocalTime.parse(text.charAt(1) == ':' ? "0" + text : text);
      return local(now.toLocalDate().atTime(time), now.getZone());
    }
    return text.matches(".*:.*[Zz+-].*")
        ? OffsetDateTime.parse(text).toInstant()
        : local(LocalDateTime.parse(text), now.getZone());
  }

  /** Refuses a time that a change of the clocks repeats or skips. */
  private static Instant local(LocalDateTime time, ZoneId zone) {
    ZoneOffsetTransition change = zone.getRules().getTransition(time);
    if (change == null) {
      return time.atZone(zone).toInstant();
    }
    throw new CliException(
        CliException.USAGE,
        "%s %s in %s, because the clocks change; give %s or %s"
            .formatted(
                time,
                change.isGap() ? "does not occur" : "occurs twice",
                zone,
                time.atOffset(change.getOffsetBefore()),
                time.atOffset(change.getOffsetAfter())));
  }

  /** Returns the time in RFC 3339, with this machine's time zone. */
  public static String format(Instant time) {
    return DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
        .format(time.atZone(ZoneId.systemDefault()));
  }

  @Override
  public String toString() {
    return time == null ? "revision " + revision : format(time);
  }
}
