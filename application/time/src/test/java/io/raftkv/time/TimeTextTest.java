package io.raftkv.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TimeTextTest {
  private static final Instant NOW = Instant.parse("2026-03-01T23:00:00Z");
  private static final LocalZone ZONE = LocalZone.of("EET-2");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-03-01T13:05:00Z",
        "2026-03-01t13:05z",
        "2026-03-01 13:05 UTC",
        "2026-03-01 14:05:00 +0100",
        "2026-03-01 14:05:00 +0100 CET",
        "2026-03-01T14:05+01",
        "2026-03-01 9:35-03:30",
        "2026-03-01T14:05:00,000000001+01:00",
        "2026-02-28T24:00:00-13:05"
      })
  void readsTimesWithZones(String text) {
    Optional<Instant> expected = Optional.of(Instant.parse("2026-03-01T13:05:00Z"));
    assertEquals(expected, TimeText.parse(text, NOW, ZONE));
    assertEquals(expected, TimeText.parseAbsolute(text));
  }

  @ParameterizedTest
  @CsvSource({
    "0:30, 03-01T22:30",
    "0:30 UTC, 03-01T00:30",
    "1d12h, 02-28T11:00",
    "5m ago, 03-01T22:55",
    "2026-01-05, 01-04T22:00",
    "2026-01-05 14:05, 01-05T12:05"
  })
  void otherTimesNeedTheUsersClock(String text, String utc) {
    assertEquals(
        Optional.of(Instant.parse("2026-" + utc + ":00Z")), TimeText.parse(text, NOW, ZONE));
    assertEquals(Optional.empty(), TimeText.parseAbsolute(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-02-30 14:05",
        "2026-02-30",
        "14:05 CST",
        "14:05 GMT+3",
        "14:05+19",
        "14:05+100",
        "9999w",
        "+999999999-01-01T00:00Z"
      })
  void refuses(String text) {
    assertEquals(Optional.empty(), TimeText.parse(text, NOW, ZONE));
  }

  /** The offsets are those that GNU date prints. */
  @ParameterizedTest
  @CsvSource({
    "'GMT+3', 2028-07-01 12:00, -03:00",
    "'UTC-5:30', 2028-07-01 12:00, +05:30",
    "'<-0030>0:30', 2028-07-01 12:00, -00:30",
    "'', 2028-07-01 12:00, +00:00",
    "':Asia/Tokyo', 2028-07-01 12:00, +09:00",
    "'/usr/share/zoneinfo/Europe/Berlin', 2028-07-01 12:00, +02:00",
    "'CET-1CEST,M3.5.0,M10.5.0/3', 2028-03-26 01:59, +01:00",
    "'CET-1CEST,M3.5.0,M10.5.0/3', 2028-03-26 03:00, +02:00",
    "'CET-1CEST,M3.5.0,M10.5.0/3', 2028-10-29 01:59, +02:00",
    "'CET-1CEST,M3.5.0,M10.5.0/3', 2028-10-29 03:00, +01:00",
    "'<+1030>-10:30<+11>-11,M10.1.0,M4.1.0', 2028-01-01 12:00, +11:00",
    "'IST-2IDT,M3.4.4/26,M10.5.0', 2028-03-23 12:00, +02:00",
    "'AAA3BBB', 2028-07-01 12:00, -02:00",
    "'AAA3BBB,J60,J300', 2028-02-29 12:00, -03:00",
    "'AAA3BBB,59,300', 2028-02-29 12:00, -02:00",
    "'AAA3BBB,0/0,J365/25', 2028-07-01 12:00, -02:00"
  })
  void localTimesAgreeWithDate(String tz, String local, String offset) {
    LocalZone zone = LocalZone.of(tz);
    assertEquals(
        OffsetDateTime.parse(local.replace(' ', 'T') + offset),
        zone.at(TimeText.parse(local, NOW, zone).orElseThrow()));
  }
}
