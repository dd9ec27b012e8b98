package io.raftkv.client.cli.io;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * Tests of durations in Go's notation. The tests of the server's own parser use the same examples.
 */
final class GoDurationTest {
  @ParameterizedTest
  @CsvFileSource(files = "../../application/src/test/resources/go-durations.csv")
  void readsAndRefusesAsGoDoes(String text, @Nullable Long nanos) {
    assertEquals(Optional.ofNullable(nanos).map(Duration::ofNanos), GoDuration.parse(text));
  }
}
