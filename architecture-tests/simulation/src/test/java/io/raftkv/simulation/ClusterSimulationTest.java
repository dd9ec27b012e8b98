package io.raftkv.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.testkit.Seeds;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClusterSimulationTest {
  /** Seeds that together reach all rare events. The first has checkpoints of leases. */
  private static final List<Long> SEEDS =
      List.of(
          1001L,
          1002L,
          1005L,
          1011L,
          1019L,
          1025L,
          1036L,
          1038L,
          1045L,
          1046L,
          5001L,
          239487636981571L,
          11447782277752L,
          260290189612381L,
          225544969195399L);

  /** Any change of the product changes what a seed reaches, so further seeds may have to help. */
  private static final int FURTHER_SEEDS_MAX = 100;

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // each run has its own, since -Draftkv.seconds is free
  void keepsAllRulesAndReachesEveryRareEvent() {
    Campaign campaign = new Campaign();

    Seeds.forEach(
        LongStream.concat(
            SEEDS.stream().mapToLong(Long::longValue),
            LongStream.rangeClosed(1_001, 1_000 + FURTHER_SEEDS_MAX)
                .filter(seed -> !SEEDS.contains(seed))
                .takeWhile(_ -> !campaign.unreached().isEmpty())),
        campaign::run);

    System.out.println(campaign);
    if (Seeds.areFixed()) {
      assertEquals(Set.<RareEvent>of(), campaign.unreached(), "events that no seed has reached");
    }
  }
}
