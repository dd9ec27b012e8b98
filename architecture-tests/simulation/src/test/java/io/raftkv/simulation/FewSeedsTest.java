package io.raftkv.simulation;

import io.raftkv.testkit.Seeds;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A few of the seeds of {@link ClusterSimulationTest}, for each run of CI. */
class FewSeedsTest {
  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // each run has its own
  void keepsAllRules() {
    Seeds.forEach(LongStream.of(1001, 1002, 1011), new Campaign()::run);
  }
}
