package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.storage.value.ValueEnvironment;
import java.io.File;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskReserveTest {
  private static File disk(long freeMib) {
    return new File("data") {
      @Override
      public long getTotalSpace() {
        return 100L << 30;
      }

      @Override
      public long getUsableSpace() {
        return freeMib << 20;
      }
    };
  }

  /** The reserve is 1,024 MiB, of which a snapshot takes half. */
  @ParameterizedTest
  @CsvSource({
    "9216, 9216, true, false",
    "9215, 50000, false, false",
    "50000, 9215, false, false",
    "50000, 1024, false, false",
    "50000, 1023, false, true"
  })
  void theFullestDiskDecides(long firstMib, long secondMib, boolean isAmple, boolean isLow) {
    DiskReserve reserve =
        new DiskReserve(
            List.of(disk(firstMib), disk(secondMib)), () -> 512 << 20, ValueEnvironment.off());
    reserve.tick();
    assertEquals(isAmple, reserve.isAmple());
    assertEquals(isLow, reserve.isLow());
  }
}
