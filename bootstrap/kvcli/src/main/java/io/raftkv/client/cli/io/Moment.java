package io.raftkv.client.cli.io;

import io.raftkv.time.LocalZone;
import io.raftkv.time.TimeText;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A past state of the store, as a user names it.
 *
 * @param time null if the user has named a revision
 */
public record Moment(@Nullable Instant time, long revision) {
  /** The forms of a time, for help texts. */
  public static final String TIMES = TimeText.FORMS;

  private static final LocalZone ZONE = LocalZone.current();
  private static final Pattern HAS_DATE = Pattern.compile("\\+?\\d{4,9}-");

  /**
   * Parses an option's time or revision, in this machine's time zone.
   *
   * @param clock is asked only for a valid text whose meaning depends on the present time
   */
  public static Moment parse(String option, String text, InstantSource clock) {
    return text.matches("[1-9][0-9]{0,17}") || text.startsWith(Revisions.ETCD)
        ? new Moment(null, Revisions.parse(option, text))
        : new Moment(parseTime(option, text, clock), 0);
  }

  /** Works as {@link #parse}, but refuses a revision. */
  public static Instant parseTime(String option, String text, InstantSource clock) {
    Instant byThisMachine = parseTime(option, text, Instant.now(), ZONE);
    return HAS_DATE.matcher(text).lookingAt()
        ? byThisMachine
        : parseTime(option, text, clock.instant(), ZONE);
  }

  static Instant parseTime(String option, String text, Instant now, LocalZone zone) {
    try {
      return TimeText.parse(text, now, zone)
          .orElseThrow(
              () ->
                  new CliException(
                      CliException.USAGE,
                      option + " is " + TIMES + "; not '" + TerminalText.printable(text) + "'"));
    } catch (LocalZone.ClockChangeException e) {
      throw new CliException(CliException.USAGE, String.valueOf(e.getMessage()));
    }
  }

  /** Returns the time in RFC 3339, with this machine's time zone. */
  public static String format(Instant time) {
    return DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
        .format(ZONE.at(time));
  }

  @Override
  public String toString() {
    return time == null ? "revision " + revision : format(time);
  }
}
