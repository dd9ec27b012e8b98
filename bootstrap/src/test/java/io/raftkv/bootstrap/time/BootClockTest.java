package io.raftkv.bootstrap.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BootClockTest {
  @TempDir private Path folder;
  private long nanos;

  @Test
  void onlyASuspensionIsAdded() throws IOException {
    Path uptime = Files.writeString(folder.resolve("uptime"), "100.00 190.00\n");
    BootClock clock = new BootClock(uptime, () -> nanos);

    nanos += Duration.ofSeconds(10).toNanos();
    Files.writeString(uptime, "110.01 200.00\n");
    clock.countSuspension();
    assertEquals(nanos, clock.nanoTime());

    Files.writeString(uptime, "3710.00 200.00\n");
    clock.countSuspension();
    clock.countSuspension();
    assertEquals(nanos + Duration.ofHours(1).toNanos(), clock.nanoTime());
  }

  @Test
  void withoutAnUptimeItIsTheMonotonicClock() {
    BootClock clock = new BootClock(folder.resolve("none"), () -> nanos);
    nanos += 5;
    clock.countSuspension();
    assertEquals(5, clock.nanoTime());
  }
}
