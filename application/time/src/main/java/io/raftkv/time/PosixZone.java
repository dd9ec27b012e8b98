package io.raftkv.time;

import static java.lang.Integer.parseInt;
import static java.util.Objects.requireNonNullElse;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parser of POSIX's time zones, such as {@code GMT+3} or {@code CET-1CEST,M3.5.0,M10.5.0/3}.
 * Their offsets are positive west of Greenwich.
 */
final class PosixZone {
  private static final String NAME = "(?:[A-Za-z]{3,}|<[A-Za-z0-9+-]{3,}>)";
  private static final String HOURS = "[+-]?\\d{1,3}(?::\\d\\d?){0,2}";
  private static final String CHANGE = "(?:J?\\d{1,3}|M\\d\\d?\\.[1-5]\\.[0-6])(?:/" + HOURS + ")?";
  private static final Pattern ZONE =
      Pattern.compile(
          "%1$s(?<winter>%2$s)(?<changes>%1$s(?<summer>%2$s)?(?:,(?<start>%3$s),(?<end>%3$s))?)?"
              .formatted(NAME, HOURS, CHANGE));
  private static final int LAST_YEAR = 2100;

  private PosixZone() {}

  /** Returns the zone's rules, or throws a {@link DateTimeException} if the text is malformed. */
  static ZoneRules rules(String text) {
    Matcher parts = ZONE.matcher(text);
    if (!parts.matches()) {
      throw new DateTimeException(text);
    }
    ZoneOffset winter = ZoneOffset.ofTotalSeconds(-seconds(parts.group("winter")));
    if (parts.group("changes") == null) {
      return winter.getRules();
    }
    String given = parts.group("summer");
    ZoneOffset summer =
        ZoneOffset.ofTotalSeconds(
            given == null ? winter.getTotalSeconds() + 3600 : -seconds(given));
    // Without dates, the C library takes those of the United States.
    String start = requireNonNullElse(parts.group("start"), "M3.2.0");
    String end = requireNonNullElse(parts.group("end"), "M11.1.0");
    Map<Instant, ZoneOffset> offsets = new TreeMap<>();
    for (int year = 1969; year <= LAST_YEAR; year++) {
      offsets.put(timeOf(start, year).toInstant(winter), summer);
      offsets.put(timeOf(end, year).toInstant(summer), winter);
    }
    List<ZoneOffsetTransition> changes = new ArrayList<>();
    offsets.forEach(
        (time, after) -> {
          ZoneOffset before = changes.isEmpty() ? winter : changes.getLast().getOffsetAfter();
          if (!before.equals(after)) {
            changes.add(
                ZoneOffsetTransition.of(LocalDateTime.ofInstant(time, before), before, after));
          }
        });
    return ZoneRules.of(winter, winter, List.of(), changes, List.of());
  }

  private static LocalDateTime timeOf(String change, int year) {
    String[] parts = change.split("/", -1);
    return dayOf(parts[0], year)
        .atStartOfDay()
        .plusSeconds(seconds(parts.length > 1 ? parts[1] : "2"));
  }

  private static LocalDate dayOf(String text, int year) {
    if (text.startsWith("J")) { // never counts 29 February
      return LocalDate.ofYearDay(1970, parseInt(text.substring(1))).withYear(year);
    }
    if (!text.startsWith("M")) {
      return LocalDate.ofYearDay(year, 1).plusDays(parseInt(text));
    }
    String[] parts = text.substring(1).split("\\.", -1);
    int week = parseInt(parts[1]);
    DayOfWeek day = DayOfWeek.SUNDAY.plus(parseInt(parts[2]));
    return LocalDate.of(year, parseInt(parts[0]), 1)
        .with(TemporalAdjusters.dayOfWeekInMonth(week == 5 ? -1 : week, day));
  }

  private static int seconds(String hours) {
    String[] parts = (hours + ":0:0").split(":", -1);
    int seconds =
        Math.abs(parseInt(parts[0])) * 3600 + parseInt(parts[1]) * 60 + parseInt(parts[2]);
    return hours.startsWith("-") ? -seconds : seconds;
  }
}
