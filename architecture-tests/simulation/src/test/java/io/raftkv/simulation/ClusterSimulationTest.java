package io.raftkv.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.testkit.Seeds;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClusterSimulationTest {
  private static final int SEEDS = 16;

  /** Any change of the product changes what a seed reaches, so further seeds may have to help. */
  private static final int SEEDS_MAX = 80;

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // each run has its own, since -Draftkv.seconds is free
  void keepsAllRulesAndReachesEveryRareEvent() throws InterruptedException {
    Campaign campaign = new Campaign();

    campaign.run(
        Seeds.of(
            LongStream.rangeClosed(1, SEEDS_MAX)
                .takeWhile(seed -> seed <= SEEDS || !campaign.unreached().isEmpty())));

    System.out.println(campaign);
    if (Seeds.areFixed()) {
      assertEquals(Set.<RareEvent>of(), campaign.unreached(), "events that no seed has reached");
    }
  }
}
