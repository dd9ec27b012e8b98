package io.raftkv.simulation.cluster;

import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.fairness.FairnessOptions;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.shard.host.HostOptions;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.bootstrap.core.NodeOptions;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.SimulatedProcess;
import io.raftkv.simulation.log.LogOptions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The size, limits and faults of one run. The seed draws tiny limits, so that rare paths are
 * common, and leaves out some faults, so that the others are not drowned.
 *
 * @param keys the number of ordinary keys of each owner
 * @param entryBytes the size of the largest entry in the log of a shard
 * @param valueBytes the size of the largest value. It may fit only into an entry of the first group
 * @param responseBytes the memory of a node for all responses, and as much again for all unanswered
 *     writes
 * @param fills whether a client keeps adding keys, far beyond the quota
 * @param clockErrorMillis how far a clock that counts can be from the true time
 * @param faultPauseMillis the longest time between two faults
 * @param historyRetention the age at which leaders compact the history; zero if they do not
 * @param eraseInterval the time between two erasures that nobody has requested; zero for none
 * @param hasLearner whether the last node of a new cluster joins as a learner
 */
public record Settings(
    int nodes,
    boolean hasShards,
    boolean hasUsers,
    int keys,
    int entryBytes,
    int valueBytes,
    Retention history,
    long quotaBytes,
    long responseBytes,
    boolean fills,
    int snapshotEvery,
    int batchCommands,
    Duration writeTimeout,
    BalancerOptions balancer,
    List<Fault> faults,
    int clockErrorMillis,
    int faultPauseMillis,
    Duration historyRetention,
    Duration eraseInterval,
    boolean hasLearner) {

  public static Settings draw(SeededRandom random) {
    int entryBytes = random.oneOf(4, 8, 16) << 10;
    long historyBytes = random.oneOf(8, 64, 256, 1024) * 1024L;
    boolean fills = random.chance(0.2);
    boolean hasShards = random.chance(0.85);
    List<Fault> faults = Stream.of(Fault.values()).filter(_ -> random.chance(0.6)).toList();
    BalancerOptions balancer =
        new BalancerOptions(
            3,
            random.between(1, 3),
            Duration.ofSeconds(random.oneOf(5, 20)),
            Duration.ofSeconds(random.oneOf(0, 3, 10)),
            hasShards && !fills && random.chance(0.2) ? 16L * entryBytes : 0,
            0,
            Duration.ofSeconds(random.oneOf(0, 10)));
    int nodes = random.oneOf(3, 3, 4, 4, 5, 5, 6, 7);
    return new Settings(
        nodes,
        hasShards,
        random.chance(0.7),
        random.oneOf(6, 12, 24, 40),
        entryBytes,
        random.oneOf(entryBytes * 2 / 3, entryBytes * 2),
        new Retention(random.oneOf(50, 1_000, 100_000), historyBytes, 2 * historyBytes),
        fills ? 48L * entryBytes : 1L << 30,
        random.oneOf(2, 2, 16) * 2L * entryBytes,
        fills,
        random.oneOf(30, 300, 3_000),
        random.oneOf(1, 4, 100),
        Duration.ofSeconds(random.oneOf(2, 5)),
        balancer,
        faults,
        faults.contains(Fault.CLOCK_JUMP) ? 5_000 : 2,
        random.oneOf(1_500, 4_000, 10_000),
        Duration.ofSeconds(random.oneOf(0, 0, 5, 20)),
        Duration.ofSeconds(random.oneOf(0, 0, 25)),
        nodes > 3 && random.chance(0.5));
  }

  /** Returns settings without faults or tight limits, in which no shard moves by itself. */
  static Settings calm(int nodes, int replicas, boolean hasUsers) {
    return calm(nodes, replicas, hasUsers, new Retention(1_000, 1 << 20, 2 << 20));
  }

  static Settings calm(int nodes, int replicas, boolean hasUsers, Retention history) {
    Duration timeout = Duration.ofSeconds(5);
    BalancerOptions balancer =
        new BalancerOptions(replicas, 1, timeout, Duration.ZERO, 0, 0, Duration.ZERO);
    return new Settings(
        nodes,
        /* hasShards= */ true,
        hasUsers,
        /* keys= */ 6,
        /* entryBytes= */ 16 << 10,
        /* valueBytes= */ 100,
        history,
        /* quotaBytes= */ 1 << 30,
        /* responseBytes= */ 1 << 20,
        /* fills= */ false,
        /* snapshotEvery= */ 300,
        /* batchCommands= */ 100,
        timeout,
        balancer,
        List.of(),
        /* clockErrorMillis= */ 0,
        /* faultPauseMillis= */ 0,
        /* historyRetention= */ Duration.ZERO,
        /* eraseInterval= */ Duration.ZERO,
        /* hasLearner= */ false);
  }

  /**
   * Returns the settings of a standby: three nodes with room for everything, which split no shard.
   */
  Settings ofStandby() {
    return new Settings(
        3,
        /* hasShards= */ false,
        hasUsers,
        keys,
        entryBytes,
        valueBytes,
        history,
        /* quotaBytes= */ 1 << 30,
        responseBytes,
        /* fills= */ false,
        snapshotEvery,
        batchCommands,
        writeTimeout,
        calm(3, 3, hasUsers).balancer(),
        faults,
        clockErrorMillis,
        /* faultPauseMillis= */ 10_000,
        historyRetention,
        eraseInterval,
        /* hasLearner= */ false);
  }

  /** Returns the interval of leases' checkpoints. The runs with the most snapshots have them. */
  Duration leaseCheckpointInterval() {
    return Duration.ofMillis(snapshotEvery < 100 ? 300 : 0);
  }

  /** Returns the limits of admission. Runs with little memory for responses have tiny ones. */
  FairnessOptions fairness() {
    return new FairnessOptions(
        responseBytes / 2, keys / 2, 1, 4 * responseBytes, writeTimeout.dividedBy(2));
  }

  /** Returns the size of the largest entry. The first group takes larger ones than a shard. */
  int entryBytes(long group) {
    return group == 0 ? 8 * entryBytes : entryBytes;
  }

  LogOptions log(long group) {
    return new LogOptions(
        entryBytes(group), snapshotEvery, writeTimeout.multipliedBy(4).dividedBy(5));
  }

  /** Returns the options of a server, which is busy now and then. */
  NodeOptions node(SimulatedProcess process) {
    WriteTurns turns =
        new WriteTurns(1, () -> process.nanoTime() / 1_000_000_000 % 4 == 0, process);
    return new NodeOptions(
        /* hasPeers= */ true,
        new HostOptions(
            process.name(), "", history, quotaBytes, quotaBytes, 100, entryBytes, 64 << 20),
        new GroupOptions(
            new Retention(
                history.revisions(), history.bytes(), history.imageBytes(), history.bytes()),
            new CommitOptions(
                true,
                batchCommands,
                entryBytes(0) / 3,
                Duration.ofMillis(1),
                100,
                writeTimeout,
                new SharedLimit(responseBytes),
                turns),
            quotaBytes,
            quotaBytes,
            /* responseKeys= */ 10_000,
            leaseCheckpointInterval(),
            /* isShard= */ false,
            /* followsClock= */ false),
        /* shardBatchBytes= */ entryBytes / 3,
        /* watchReadBytes= */ Long.MAX_VALUE,
        /* fetchBytes= */ 4L * valueBytes,
        historyRetention,
        eraseInterval,
        /* electionTimeout= */ Duration.ofSeconds(1),
        fairness());
  }
}
