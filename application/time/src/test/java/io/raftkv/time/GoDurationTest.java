package io.raftkv.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

final class GoDurationTest {
  @ParameterizedTest
  @CsvFileSource(files = "src/test/resources/go-durations.csv")
  void readsAndRefusesAsGoDoes(String text, @Nullable Long nanos) {
    assertEquals(Optional.ofNullable(nanos).map(Duration::ofNanos), GoDuration.parse(text));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0s",
    "1, 1ns",
    "1100, 1.1\u00b5s",
    "2200000, 2.2ms",
    "9500000000, 9.5s",
    "245000000000, 4m5s",
    "3600000000000, 1h0m0s",
    "5400001000000, 1h30m0.001s",
    "-1500000000, -1.5s",
    "-9223372036854775808, -2562047h47m16.854775808s"
  })
  void printsAsGoPrints(long nanos, String text) {
    assertEquals(text, GoDuration.format(Duration.ofNanos(nanos)));
  }

  @Test
  void readsBackWhatItPrints() {
    SplittableRandom random = new SplittableRandom(42);
    for (int i = 0; i < 10_000; i++) {
      Duration duration = Duration.ofNanos(random.nextLong() >> random.nextInt(64));
      assertEquals(Optional.of(duration), GoDuration.parse(GoDuration.format(duration)));
    }
  }
}
