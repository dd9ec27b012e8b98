package io.raftkv.application.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class DeadlinesTest {
  private final Deadlines deadlines = new Deadlines(() -> Instant.ofEpochMilli(1_000));

  @Test
  void roundsDeadlinesUpAndLimitsThem() {
    assertEquals(1_001, deadlines.after(Duration.ofNanos(1)));
    assertEquals(1_100, deadlines.after(Duration.ofMillis(100)));
    assertEquals(9_223_372_037_854L, deadlines.after(Duration.ofSeconds(Long.MAX_VALUE)));
    assertEquals(0, deadlines.after(null));
  }

  @Test
  void tellsHowLongAKeyStillLives() {
    assertEquals(Duration.ofMillis(1), deadlines.remaining(1_001));
    assertEquals(Duration.ZERO, deadlines.remaining(1_000));
    assertEquals(Duration.ZERO, deadlines.remaining(999));
  }

  @Test
  void anyStoredDeadlineCanBePrinted() {
    assertEquals(Duration.parse("PT2562047H47M16.854S"), deadlines.remaining(Long.MAX_VALUE));
  }
}
