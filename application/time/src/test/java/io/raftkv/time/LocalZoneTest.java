package io.raftkv.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.time.OffsetDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LocalZoneTest {
  @ParameterizedTest
  @ValueSource(strings = {"2028-03-26 02:30", "2028-10-29 02:30"})
  void theTimesThatAClockChangeOffersAreAccepted(String local) {
    LocalZone zone = LocalZone.of("Europe/Berlin");
    String error =
        assertThrows(
                LocalZone.ClockChangeException.class,
                () -> TimeText.parse(local, Instant.EPOCH, zone))
            .toString();
    for (String offered : error.replaceFirst(".*; give ", "").split(" or ", -1)) {
      assertEquals(
          OffsetDateTime.parse(offered).toInstant(),
          TimeText.parse(offered, Instant.EPOCH, zone).orElseThrow());
    }
  }
}
