package io.raftkv.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Shards;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.engine.Simulator;
import io.raftkv.simulation.log.CommitObserver;
import io.raftkv.testkit.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks the promises about time against the true time: no key ends earlier than its writer asked,
 * and no ended credential works. A seed draws the faults of the clocks.
 */
class ClockSimulationTest {
  /** A seed in which a key is written just before a shard's log proves the start's time wrong. */
  private static final long SHARD_DECIDES = 8_869_491_427_861L;

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // -Draftkv.seconds is free
  void noKeyEndsEarlyAndNoEndedCredentialWorks() {
    Map<String, Long> counts = new TreeMap<>();
    Seeds.forEach(
        LongStream.concat(LongStream.rangeClosed(1, 12), LongStream.of(SHARD_DECIDES)),
        seed -> run(seed, counts));
    System.out.println(counts);
    if (Seeds.areFixed()) {
      Stream.concat(
              Stream.of(ClockFaults.Kind.values()).map(Enum::name), TimePromises.EVENTS.stream())
          .forEach(event -> assertTrue(counts.containsKey(event), "no seed reaches " + event));
    }
  }

  private static void run(long seed, Map<String, Long> counts) {
    Simulator simulator = new Simulator(seed);
    SeededRandom random = simulator.random();
    SimulatedProcess client = new SimulatedProcess(simulator, "client", 1);
    CommitObserver none =
        new CommitObserver() {
          @Override
          public void created(long group, StateMachine reference) {}

          @Override
          public void committed(long group, LogEntry entry, List<Outcome> outcomes) {}
        };
    SimulatedCluster cluster =
        new SimulatedCluster(simulator, Settings.calm(random.oneOf(1, 3, 3, 3, 5), 3, true), none);
    Consumer<String> count = event -> counts.merge(event, 1L, Long::sum);
    ClockFaults faults = new ClockFaults(cluster, client);
    TimePromises promises = new TimePromises(cluster, client, faults, count);
    CompletableFuture<?> end = new CompletableFuture<>();
    client.start(
        () -> {
          cluster.start(null);
          client.sleep(Duration.ofSeconds(10));
          if (cluster.nodes().size() > 1 && random.nextBoolean()) {
            var split = new Shards.Split(KeyRange.prefix(new byte[] {'s'}));
            cluster.servers().getFirst().shards().change(split).join();
          }
          promises.start();
          for (int i = 0; i < 3; i++) {
            client.sleep(random.millis(5_000, 40_000));
            count.accept(faults.playOne().name());
          }
          promises.finish();
          end.complete(null);
        });
    Throwable failure = simulator.runUntil(end);
    if (failure != null) {
      throw new AssertionError(failure.getMessage() + "\n" + faults.story(), failure);
    }
  }
}
