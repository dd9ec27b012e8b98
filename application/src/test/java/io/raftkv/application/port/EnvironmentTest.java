package io.raftkv.application.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.testkit.time.RealTime;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class EnvironmentTest {
  @Test
  void anIdIsAUuidOfVersion4FromTheSecureSource() {
    assertEquals(UUID.fromString("00000000-0000-4000-8000-000000000000"), idFrom(0));
    assertEquals(UUID.fromString("ffffffff-ffff-4fff-bfff-ffffffffffff"), idFrom(-1));
  }

  private static UUID idFrom(long bits) {
    return new Environment(() -> Instant.EPOCH, RealTime.SCHEDULER, () -> 42, () -> bits).newId();
  }
}
