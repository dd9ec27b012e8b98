package io.raftkv.application.shard;

import io.raftkv.application.api.Cluster;
import io.raftkv.application.api.Cluster.Member;
import io.raftkv.application.api.NodeCondition;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.SurveyReply;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the groups of shards the members that the table of shards names, and spreads their leaders
 * over the nodes. The leader of each group does that for its own. For one thread.
 */
public final class ShardMembers {
  /** The time between two transfers by this node, so that a busy cluster calms down between. */
  private static final Duration TRANSFERS_APART = Duration.ofSeconds(10);

  private final ShardGroups groups;
  private final LongSupplier nanoTime;
  private final Map<Long, CompletableFuture<?>> changes = new HashMap<>();
  private long transferredNanos;

  /**
   * Creates an object that looks after the groups of this node.
   *
   * @param nanoTime a monotonic clock in nanoseconds
   */
  public ShardMembers(ShardGroups groups, LongSupplier nanoTime) {
    this.groups = groups;
    this.nanoTime = nanoTime;
    this.transferredNanos = nanoTime.getAsLong();
  }

  /** Begins the changes that are due. Does not block. */
  public void look() {
    List<Member> nodes = groups.first().replication().cluster().lastReported();
    if (nodes.isEmpty() || groups.first().replication().log().obstacle() != null) {
      return;
    }
    Map<String, Integer> led = new HashMap<>();
    led.merge(leaderOf(groups.first()), 1, Integer::sum);
    List<Cluster> own = new ArrayList<>();
    for (Shard shard : groups.first().stateMachine().territory().shards()) {
      Group group = groups.of(shard.id());
      if (group == null) {
        SurveyReply.Description distant = groups.distant().survey().description(shard);
        led.merge(String.valueOf(distant == null ? null : distant.leaderId()), 1, Integer::sum);
        continue;
      }
      led.merge(leaderOf(group), 1, Integer::sum);
      Cluster cluster = group.replication().cluster();
      if (cluster.leadership().isLeader()) {
        own.add(cluster);
        look(shard, cluster, nodes);
      }
    }
    spread(own, led);
  }

  private static String leaderOf(Group group) {
    return String.valueOf(group.replication().cluster().leadership().leaderId());
  }

  private void look(Shard shard, Cluster cluster, List<Member> nodes) {
    CompletableFuture<?> before = changes.get(shard.id());
    if (before == null || before.isDone()) {
      CompletableFuture<?> change = change(shard, cluster, nodes);
      if (change == null) {
        changes.remove(shard.id());
      } else {
        changes.put(shard.id(), change);
      }
    }
  }

  /**
   * Begins one change of the members, or returns null if none is due. A member leaves only after
   * the one that comes for it has all keys.
   */
  private static @Nullable CompletableFuture<?> change(
      Shard shard, Cluster cluster, List<Member> nodes) {
    List<Member> present = cluster.lastReported();
    boolean isComplete = true;
    for (Member node : nodes) {
      if (shard.replicas().containsKey(node.id())) {
        Member member = find(present, node.id());
        boolean hasNothing = // it is new, or it may have lost its data
            member == null || (member.answers() && member.matchIndex() == 0);
        if (hasNothing && node.answers()) {
          return cluster.join(new Cluster.Newcomer(node.id(), node.address()));
        }
        isComplete &= member != null;
      }
    }
    for (Member member : present) {
      boolean isGone = find(nodes, member.id()) == null;
      if (isGone || (isComplete && !shard.replicas().containsKey(member.id()))) {
        return cluster.remove(member.id());
      }
    }
    return null;
  }

  private static @Nullable Member find(List<Member> members, String id) {
    for (Member member : members) {
      if (member.id().equals(id)) {
        return member;
      }
    }
    return null;
  }

  /**
   * Transfers the leadership of a shard to a node that leads fewer of them than this one.
   *
   * @param own the groups that this node leads
   * @param led how many groups each node leads
   */
  private void spread(List<Cluster> own, Map<String, Integer> led) {
    if (nanoTime.getAsLong() - transferredNanos < TRANSFERS_APART.toNanos()) {
      return;
    }
    for (Cluster cluster : own) {
      int here = led.getOrDefault(cluster.leadership().nodeId(), 0);
      for (Member member : cluster.lastReported()) {
        if (isWell(member) && led.getOrDefault(member.id(), 0) + 1 < here) {
          transferredNanos = nanoTime.getAsLong();
          var _ = cluster.transfer(member.id());
          return;
        }
      }
    }
  }

  private static boolean isWell(Member member) {
    NodeCondition condition = member.condition();
    return member.obstacle() == null && condition != null && condition.alarms().isEmpty();
  }
}
