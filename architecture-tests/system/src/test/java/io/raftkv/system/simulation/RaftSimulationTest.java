package io.raftkv.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.raftkv.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Clusters of three and five real nodes keep Raft's rules, lose no acknowledged write and make
 * progress, whatever their network and disks do, and while their members change. {@code
 * -Draftkv.log=info} shows the nodes' logs.
 */
@Isolated
final class RaftSimulationTest {
  private static final int SEEDS_MIN = 3;

  /** A slow machine reaches fewer events in a run, and takes further seeds up to this one. */
  private static final int SEEDS_MAX = 60;

  /** The events that the fixed seeds must reach. The others need many runs. */
  private static final Set<Event> REQUIRED =
      EnumSet.complementOf(
          EnumSet.of(
              Event.UNSYNCED_ENTRY_SENT_AGAIN,
              Event.VOTE_REQUESTED_DURING_APPEND,
              Event.LOG_TRUNCATED,
              Event.LEADER_ELECTED_IN_JOINT_CONFIGURATION,
              Event.SNAPSHOT_FETCHED,
              Event.REPLICA_REOPENED));

  private final Map<Event, Integer> events = new ConcurrentSkipListMap<>();
  @TempDir private Path folder;

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // each run has its own, since -Draftkv.seconds is free
  void nodesKeepTheRulesOfRaft() {
    Level level = LogManager.getRootLogger().getLevel();
    Configurator.setRootLevel(Level.valueOf(System.getProperty("raftkv.log", "off")));
    try {
      Seeds.forEach(
          LongStream.rangeClosed(1, SEEDS_MAX)
              .takeWhile(seed -> seed <= SEEDS_MIN || !missing().isEmpty()),
          seed -> assertTimeoutPreemptively(Duration.ofMinutes(5), () -> run(seed)));
    } finally {
      Configurator.setRootLevel(level);
      System.out.println("The simulation of Raft has reached " + events);
    }
    if (Seeds.areFixed()) {
      assertEquals(Set.of(), missing(), "events that no run has reached");
    }
  }

  private void run(long seed) throws IOException {
    Path nodes = folder.resolve(Long.toString(seed));
    try (SimulationRun run = new SimulationRun(seed, nodes, events)) {
      run.run();
    }
    FileUtils.deleteFully(nodes.toFile());
  }

  private Set<Event> missing() {
    Set<Event> missing = EnumSet.copyOf(REQUIRED);
    missing.removeAll(events.keySet());
    return missing;
  }
}
