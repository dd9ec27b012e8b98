package io.raftkv.client.cli.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.time.LocalZone;
import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the ways to name a time. */
final class MomentTest {
  private static final ZonedDateTime NOW = ZonedDateTime.parse("2026-03-01T15:00:07.5+02:00");

  @ParameterizedTest
  @CsvSource({
    "14:05, 12:05:00",
    "9:05:30, 07:05:30",
    "10m, 12:50:07.5",
    "2026-03-01 14:05, 12:05:00",
    "2026-03-01T14:05:00-01:00, 15:05:00"
  })
  void parses(String text, String utc) {
    assertEquals(
        Instant.parse("2026-03-01T" + utc + "Z"),
        Moment.parseTime("--to", text, NOW.toInstant(), new LocalZone(NOW.getZone())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "-10m", "25:00", "yesterday", "1969-01-01T00:00:00Z"})
  void refuses(String text) {
    assertThrows(CliException.class, () -> Moment.parse("--to", text, Assertions::fail));
  }

  @ParameterizedTest
  @CsvSource({
    "2:30, 2025-10-26T02:30+02:00 or 2025-10-26T02:30+01:00",
    "2025-10-26 02:00, 2025-10-26T02:00+02:00 or 2025-10-26T02:00+01:00",
    "2025-03-30T02:30, 2025-03-30T02:30+01:00 or 2025-03-30T02:30+02:00"
  })
  void asksForTheOffsetWhenTheClocksChange(String text, String choices) {
    ZonedDateTime now = ZonedDateTime.parse("2025-10-26T09:00+01:00[Europe/Berlin]");
    CliException error =
        assertThrows(
            CliException.class,
            () -> Moment.parseTime("--to", text, now.toInstant(), new LocalZone(now.getZone())));
    assertEquals(choices, error.text().replaceFirst(".*; give ", ""));
  }
}
