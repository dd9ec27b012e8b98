package io.raftkv.application.shard;

import io.raftkv.application.api.Cluster;
import io.raftkv.application.api.Cluster.ChangeReply;
import io.raftkv.application.api.Cluster.Member;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the groups of shards the members that the table of shards names, and spreads their leaders
 * over the nodes. The leader of each group does that for its own. For one thread.
 */
public final class ReplicaReconciler {
  private final LocalReplicas groups;
  private final Duration transfersApart;
  private final LongSupplier nanoTime;
  private final BiConsumer<ShardBalancer.Kind, String> observer;
  private final Map<Long, CompletableFuture<?>> changes = new HashMap<>();
  private final Cooldowns<Long> transferred = new Cooldowns<>(Duration.ofMinutes(1));
  private long spreadNanos;

  /** A node that is to join a group or to leave it. */
  record Step(Member node, boolean joins) {}

  /**
   * Creates an object that looks after the groups of this node.
   *
   * @param transfersApart the time between two leaderships that this node gives away; 0 for none
   * @param nanoTime a monotonic clock in nanoseconds
   * @param observer takes each transfer with a line for the operator, on any thread
   */
  public ReplicaReconciler(
      LocalReplicas groups,
      Duration transfersApart,
      LongSupplier nanoTime,
      BiConsumer<ShardBalancer.Kind, String> observer) {
    this.groups = groups;
    this.transfersApart = transfersApart;
    this.nanoTime = nanoTime;
    this.observer = observer;
    this.spreadNanos = nanoTime.getAsLong();
  }

  /** Begins the changes that are due. Does not block. */
  public void look() {
    changes.values().removeIf(CompletableFuture::isDone);
    if (groups.map().all().isEmpty() || groups.first().replication().log().obstacle() != null) {
      return;
    }
    List<Member> nodes = nodes();
    for (Shard shard : groups.map().all()) {
      Cluster cluster = led(shard.id());
      if (cluster != null
          && !changes.containsKey(shard.id())
          && next(shard.replicas().keySet(), cluster.lastReported(), nodes) != null) {
        // A stale table would undo the move that made this node a member.
        changes.put(
            shard.id(),
            groups
                .first()
                .readGate()
                .whenReadable(ReadConsistency.LINEARIZABLE)
                .thenComposeAsync(
                    reached ->
                        reached.refusal() == null
                            ? change(shard.id(), cluster)
                            : CompletableFuture.allOf(),
                    groups.waiting()));
      }
    }
    long now = nanoTime.getAsLong();
    if (transfersApart.isPositive()
        && Duration.ofNanos(now - spreadNanos).compareTo(transfersApart) >= 0) {
      spreadNanos = now;
      spread(now);
    }
  }

  private List<Member> nodes() {
    return groups.first().replication().cluster().lastReported();
  }

  private @Nullable Cluster led(long id) {
    Group group = groups.of(id);
    return group != null && group.replication().cluster().leadership().isLeader()
        ? group.replication().cluster()
        : null;
  }

  private CompletableFuture<Void> change(long id, Cluster cluster) {
    Shard shard = groups.map().find(id);
    Step step =
        shard == null ? null : next(shard.replicas().keySet(), cluster.lastReported(), nodes());
    if (step != null) {
      Member node = step.node();
      return CompletableFuture.allOf(
          step.joins()
              ? cluster.join(new Cluster.JoinRequest(node.id(), node.address()))
              : cluster.remove(node.id()));
    }
    return CompletableFuture.allOf();
  }

  /**
   * Returns the next change of a group's members; null if none is due. A member leaves only after
   * the one that comes for it has all keys, and only if a quorum of the rest answers.
   *
   * @param named the nodes that the table names
   * @param present the members of the group
   * @param nodes the members of the cluster
   */
  static @Nullable Step next(Set<String> named, List<Member> present, List<Member> nodes) {
    boolean isComplete = true;
    Member empty = null; // a node that runs while its replica is silent may have lost its data
    for (String id : named) {
      Member node = find(nodes, id);
      Member member = find(present, id);
      if (node != null && node.answers()) {
        if (member == null || !member.voter()) {
          return new Step(node, true);
        }
        empty = member.answers() ? empty : node;
      }
      isComplete &= node != null && member != null;
    }
    for (Member member : present) {
      boolean isGone = !nodes.isEmpty() && find(nodes, member.id()) == null;
      boolean isSpare =
          isComplete && !named.contains(member.id()) && (empty == null || !member.answers());
      List<Member> rest =
          present.stream().filter(other -> other.voter() && !other.equals(member)).toList();
      if ((isGone || isSpare) && 2 * rest.stream().filter(Member::answers).count() > rest.size()) {
        return new Step(member, false);
      }
    }
    return empty == null ? null : new Step(empty, true);
  }

  private static @Nullable Member find(List<Member> members, String id) {
    for (Member member : members) {
      if (member.id().equals(id)) {
        return member;
      }
    }
    return null;
  }

  private void spread(long now) {
    ReplicaAllocator.ReplicaMove shift =
        ReplicaAllocator.ofLeaders(
                groups.distant().survey().layout(),
                shard -> !changes.containsKey(shard.id()) && transferred.isOver(shard.id(), now))
            .stream()
            .filter(one -> one.from().equals(groups.distant().nodeId()))
            .findFirst()
            .orElse(null);
    Cluster cluster = shift == null ? null : led(shift.shard().id());
    if (shift != null && cluster != null) {
      long id = shift.shard().id();
      transferred.begin(id, now); // a transfer that fails must not keep the other shards waiting
      changes.put(
          id,
          cluster
              .transfer(shift.to().id())
              .thenAccept(
                  reply -> {
                    if (reply instanceof ChangeReply.Done(String leader)) {
                      observer.accept(
                          ShardBalancer.Kind.LEADER,
                          "shard " + id + " is led by " + leader + " now, which led fewer groups");
                    }
                  }));
    }
  }
}
