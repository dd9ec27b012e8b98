package io.raftkv.application.health;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.cluster.NodeGroups;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.log.Replication;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Watches the progress of all replicas of a node. One thread calls {@link #check} every second. */
final class GroupWatch {
  private static final int NAMED_MAX = 3;

  private final NodeGroups host;
  private Map<Group, GroupProgress> watched = new HashMap<>();
  private final Map<Long, StallTimer> unopened = new HashMap<>();

  /**
   * The result of a check.
   *
   * @param stuck the groups that apply none of their committed entries, and so should not be led
   *     here
   * @param longest the shard that has applied nothing for the longest time; 0 if there is none
   * @param longestTime that time
   * @param message the alarm; null if there is none
   */
  record Result(List<Group> stuck, long longest, Duration longestTime, @Nullable String message) {
    static final Result WELL = new Result(List.of(), 0, Duration.ZERO, null);
  }

  GroupWatch(NodeGroups host) {
    this.host = host;
  }

  Result check(long nanoTime) {
    Map<Long, Group> groups = new TreeMap<>(Map.of(0L, host.all().getFirst()));
    List<Long> closed = new ArrayList<>();
    List<Long> withoutGroup = host.unopened();
    for (Shard shard : host.map().live()) {
      if (host.isWanted(shard)) {
        Group group = host.of(shard.id());
        if (group != null) {
          groups.put(shard.id(), group);
        } else if (withoutGroup.contains(shard.id())) {
          closed.add(shard.id());
        }
      }
    }
    List<String> problems = unopened(closed, nanoTime);
    Map<Group, GroupProgress> next = new HashMap<>();
    List<Group> stuck = new ArrayList<>();
    long longest = 0;
    Duration longestTime = Duration.ZERO;
    for (Map.Entry<Long, Group> one : groups.entrySet()) {
      long id = one.getKey();
      Group group = one.getValue();
      GroupProgress progress =
          Objects.requireNonNullElseGet(watched.get(group), GroupProgress::new);
      next.put(group, progress);
      GroupProgress.Verdict verdict = progress.check(sample(group.replication(), id), nanoTime);
      if (verdict.problem() != null) {
        problems.add((id == 0 ? "the first group " : "shard " + id + " ") + verdict.problem());
      }
      if (verdict.unapplied().compareTo(GroupProgress.STALLED) >= 0) {
        stuck.add(group);
      }
      if (id != 0 && verdict.unapplied().compareTo(longestTime) > 0) {
        longest = id;
        longestTime = verdict.unapplied();
      }
    }
    watched = next;
    return new Result(stuck, longest, longestTime, message(problems));
  }

  /** Returns the problems of the shards whose files this node has long failed to open. */
  private List<String> unopened(List<Long> shards, long nanoTime) {
    unopened.keySet().retainAll(shards);
    List<String> problems = new ArrayList<>();
    for (long id : shards) {
      Duration time =
          unopened
              .computeIfAbsent(id, _ -> new StallTimer(Duration.ofMillis(1_500)))
              .check(host.unavailableReason() == null, 0, nanoTime);
      if (time.compareTo(GroupProgress.STALLED) >= 0) {
        problems.add(
            "shard "
                + id
                + " has not opened here for "
                + time.toSeconds()
                + " s; see this node's log");
      }
    }
    return problems;
  }

  private static @Nullable String message(List<String> problems) {
    int more = problems.size() - NAMED_MAX;
    return problems.isEmpty()
        ? null
        : problems.stream().limit(NAMED_MAX).collect(Collectors.joining(". And "))
            + (more > 0 ? ". And so on for " + more + " more shards" : "");
  }

  private static GroupProgress.Sample sample(Replication replica, long id) {
    Leadership leadership = replica.cluster().leadership();
    Replication.Participation part = replica.participation();
    Refusal refusal = replica.log().unavailableReason();
    // Missing entries come with the snapshot that the node fetches.
    boolean takesEntries = !part.joining() && (refusal == null || refusal == Refusal.NO_LEADER);
    return new GroupProgress.Sample(
        leadership.appliedIndex(),
        takesEntries ? leadership.commitIndex() : 0,
        takesEntries ? part.leaderCommitIndex() : 0,
        refusal == null || part.joining() ? null : trouble(replica, refusal, part, id));
  }

  /** Leaves out what passes by itself, and what has an alarm of its own. */
  private static @Nullable String trouble(
      Replication replica, Refusal refusal, Replication.Participation part, long id) {
    if (refusal == Refusal.NO_LEADER && id != 0) {
      return "it has no leader: " + Quorum.of(replica.cluster().lastReported()).text();
    }
    boolean lasts =
        refusal == Refusal.LOG_FAILED
            || refusal == Refusal.OUTDATED
            || refusal == Refusal.DIVERGED
            || (id != 0 && refusal == Refusal.DISK_FULL);
    return lasts ? Objects.requireNonNullElse(part.trouble(), "see this node's log") : null;
  }
}
