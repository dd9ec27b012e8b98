package io.raftkv.simulation.cluster;

import io.raftkv.application.group.Group;
import io.raftkv.domain.history.ChangeHistory;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.simulation.engine.RareEvent;
import io.raftkv.simulation.log.SimulatedGroup;
import io.raftkv.simulation.model.Descriptions;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rules that look into the nodes: their memory, and what must end once the faults have ended.
 */
public final class ClusterRules {
  private final SimulatedCluster cluster;
  private final Settings settings;

  public ClusterRules(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.settings = cluster.settings();
  }

  /** Checks the memory if some node says that its history is over the limit. That costs little. */
  public void checkMemoryIfSuspect() {
    for (Server server : cluster.servers()) {
      long history =
          server.groups().stream()
              .mapToLong(group -> group.stateMachine().keySpace().historyBytes())
              .sum();
      if (history > settings.history().imageBytes()) {
        checkMemory();
      }
    }
  }

  /** Checks that no node has far more keys or history than its settings allow. */
  public void checkMemory() {
    for (Server server : cluster.servers()) {
      long keys = 0;
      long history = 0;
      for (long id : cluster.groupIds()) {
        Group group = server.group(id);
        if (group != null) {
          keys += group.stateMachine().bytes();
          history +=
              replacedBytes(
                  group.stateMachine().keySpace(), cluster.group(id).reference().history());
        }
      }
      // Writes under way are still applied, and a transfer has keys in two groups.
      long underWay = 16L * settings.valueBytes();
      check(server, "keys", keys, 2 * settings.quotaBytes() + underWay);
      check(server, "history", history, settings.history().imageBytes() + settings.valueBytes());
    }
  }

  private void check(Server server, String what, long bytes, long limit) {
    cluster
        .simulator()
        .check(
            bytes <= limit,
            () -> server.name() + " has " + bytes + " bytes of " + what + ", over " + limit);
  }

  /**
   * Adds up the values that the keys held before, without the store's own count. Those of deletions
   * and of the largest entry are left out: a write may keep any amount for its response.
   *
   * @param all the group's whole history, which says what entry has made a revision
   */
  private static long replacedBytes(KeySpace keys, ChangeHistory all) {
    Map<Long, Long> byEntry = new TreeMap<>();
    keys.scan(
        KeyRange.ALL,
        Long.MAX_VALUE,
        false,
        entry -> {
          VersionedValue later = entry.versioned();
          for (VersionedValue old = later.previous();
              old != null;
              later = old, old = old.previous()) {
            if (!old.isTombstone() && !later.isTombstone() && !old.value().equals(later.value())) {
              Changes changes = all.at(later.modRevision());
              byEntry.merge(
                  changes == null ? 0 : changes.index(), (long) old.value().size(), Long::sum);
            }
          }
          return true;
        });
    LongSummaryStatistics bytes = byEntry.values().stream().mapToLong(n -> n).summaryStatistics();
    return bytes.getSum() - Math.max(0, bytes.getMax());
  }

  /** Checks that no shard is given to a learner, which would vote there. */
  public void checkLearners() {
    for (String learner : cluster.learners()) {
      if (!cluster.group(0).hasEverVoted(learner)) {
        for (Shard shard : cluster.map().all()) {
          cluster.simulator().count(RareEvent.SHARD_PLACED_BESIDE_LEARNER);
          cluster
              .simulator()
              .check(
                  !shard.replicas().containsKey(learner),
                  () -> Descriptions.of(shard) + " has the learner " + learner);
        }
      }
    }
  }

  /** Returns a disk that is still low, or an erasure that has not ended. */
  public Optional<String> unfinishedOnDisks() {
    return cluster.servers().stream()
        .flatMap(server -> server.values().unfinished().stream())
        .findFirst();
  }

  /** Returns a request without a reply, its memory, an intent, or what should have expired. */
  public Optional<String> lingering() {
    Stream<String> ofGroups =
        cluster.groups().stream().map(SimulatedGroup::reference).flatMap(this::lingering);
    return Stream.concat(
            cluster.servers().stream()
                .flatMap(server -> server.unanswered().or(server.connections()::held).stream()),
            ofGroups)
        .findFirst();
  }

  private Stream<String> lingering(StateMachine state) {
    return Stream.of(
            state.ownership().intents().open().stream().map(Descriptions::of),
            // A merged shard keeps its copies of leases until its files are deleted.
            state.leases().all().stream()
                .filter(_ -> !state.ownership().ownedRanges().isEmpty())
                .map(lease -> "lease=" + lease.id()),
            state.deadlines().due(Long.MAX_VALUE, 100).stream()
                .filter(due -> state.ownership().owns(due.key()))
                .map(due -> due.key().utf8() + " with its time to live"))
        .flatMap(Function.identity())
        .map(what -> what + " remains");
  }

  /** Returns a move of keys or of a replica that has not ended, or a group that lacks a replica. */
  public Optional<String> unsettled() {
    for (Shard shard : cluster.map().all()) {
      SimulatedGroup group = cluster.group(shard.id());
      if (shard.isMoving()
          || !group.members().equals(List.copyOf(shard.replicas().keySet()))
          || !group.isSettled()) {
        return Optional.of(
            Descriptions.of(shard) + " has not settled; its members are " + group.members());
      }
    }
    if (cluster.group(0).members().size() < settings.nodes() || !cluster.group(0).isSettled()) {
      return Optional.of(
          "the first group has not recovered; its members are " + cluster.group(0).members());
    }
    return Optional.empty();
  }
}
