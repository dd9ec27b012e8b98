package io.raftkv.time;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import org.jspecify.annotations.Nullable;

/**
 * A user's time zone, as {@code date} understands the variable TZ. The JDK reads {@code GMT+3} with
 * the opposite sign, and ignores the rules for summer time in that variable.
 */
public record LocalZone(String name, ZoneRules rules) {
  static final LocalZone UTC = new LocalZone(ZoneOffset.UTC);

  /** The exception for a local time that is skipped or repeated. Its message is for users. */
  public static final class ClockChangeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private ClockChangeException(String message) {
      super(message);
    }
  }

  public LocalZone(ZoneId zone) {
    this(zone.getId(), zone.getRules());
  }

  /** Returns the zone of this process. */
  public static LocalZone current() {
    return of(System.getenv("TZ"));
  }

  static LocalZone of(@Nullable String tz) {
    if (tz == null) {
      return new LocalZone(ZoneId.systemDefault());
    }
    String name = tz.replaceFirst("^:?(/.*/zoneinfo/)?(posix/)?", "");
    if (name.isEmpty()) {
      return UTC;
    }
    if (ZoneId.getAvailableZoneIds().contains(name)) {
      return new LocalZone(ZoneId.of(name));
    }
    try {
      return new LocalZone(name, PosixZone.rules(name));
    } catch (DateTimeException otherForm) {
      return new LocalZone(ZoneId.systemDefault());
    }
  }

  /** Returns what the zone's clocks show at this time. */
  public OffsetDateTime at(Instant time) {
    return time.atOffset(rules.getOffset(time));
  }

  Instant instantOf(LocalDateTime time) {
    ZoneOffsetTransition change = rules.getTransition(time);
    if (change == null) {
      return time.toInstant(rules.getOffset(time));
    }
    throw new ClockChangeException(
        "%s %s in %s, because the clocks change; give %s or %s"
            .formatted(
                time,
                change.isGap() ? "does not occur" : "occurs twice",
                name,
                time.atOffset(change.getOffsetBefore()),
                time.atOffset(change.getOffsetAfter())));
  }
}
