package io.raftkv.application.shard.control;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.application.shard.placement.Cooldowns;
import io.raftkv.application.shard.placement.LeaderPolicy;
import io.raftkv.application.shard.placement.MemberChange;
import io.raftkv.application.shard.placement.ReplicaAllocator;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes the Raft members of each shard's group to those that the shard map names, and spreads the
 * leaders over the nodes. The leader of each group does that for its own. For one thread.
 */
public final class ReplicaReconciler {
  /** The reasons for which a node stays out of the first group until an operator acts. */
  private static final Set<Refusal> LASTING =
      Set.of(Refusal.REMOVED, Refusal.LOG_FAILED, Refusal.DIVERGED, Refusal.OUTDATED);

  private final LocalReplicas groups;
  private final Duration transfersApart;

  private final BiConsumer<BalancerAction.Kind, String> observer;
  private final Map<Long, CompletableFuture<?>> changes = new HashMap<>();
  private final Cooldowns<Long> transferred = new Cooldowns<>(Duration.ofMinutes(1));
  private final LeaderPolicy leaders = new LeaderPolicy();
  private long spreadNanos;

  /**
   * Creates a reconciler for the groups of this node.
   *
   * @param transfersApart the time between two leaderships that this node gives away; 0 for none
   * @param observer takes each transfer with a line for the operator, on any thread
   */
  public ReplicaReconciler(
      LocalReplicas groups,
      Duration transfersApart,
      BiConsumer<BalancerAction.Kind, String> observer) {
    this.groups = groups;
    this.transfersApart = transfersApart;

    this.observer = observer;
    this.spreadNanos = groups.nanoTime();
  }

  /** Begins the changes that are due. Does not block. */
  public void reconcile() {
    changes.values().removeIf(CompletableFuture::isDone);
    if (groups.map().all().isEmpty()) {
      return;
    }
    Refusal why = groups.first().replication().log().unavailableReason();
    if (why != null) {
      if (LASTING.contains(why)) {
        stepDownEverywhere();
      }
      return;
    }
    List<Member> nodes = groups.members();
    for (Shard shard : groups.map().all()) {
      Cluster cluster = led(shard.id());
      if (cluster != null
          && !changes.containsKey(shard.id())
          && MemberChange.next(shard.replicas().keySet(), cluster.lastReported(), nodes) != null) {
        // A stale shard map would undo the move that made this node a member.
        changes.put(
            shard.id(),
            groups
                .cluster()
                .whenCurrent()
                .thenComposeAsync(
                    reached ->
                        reached.refusal() == null
                            ? change(shard.id(), cluster)
                            : CompletableFuture.allOf(),
                    groups.waiting()));
      }
    }
    long now = groups.nanoTime();
    if (transfersApart.isPositive()
        && Duration.ofNanos(now - spreadNanos).compareTo(transfersApart) >= 0) {
      spreadNanos = now;
      spread(now);
    }
  }

  /**
   * Passes on all leaderships. Without the first group, a leader never learns of moves and of ended
   * leases, nor of its own removal.
   */
  private void stepDownEverywhere() {
    for (Shard shard : groups.map().all()) {
      Cluster cluster = led(shard.id());
      if (cluster != null) {
        changes.computeIfAbsent(shard.id(), _ -> cluster.stepDown());
      }
    }
  }

  private @Nullable Cluster led(long id) {
    Group group = groups.of(id);
    return group != null && group.replication().cluster().leads()
        ? group.replication().cluster()
        : null;
  }

  private CompletableFuture<Void> change(long id, Cluster cluster) {
    Shard shard = groups.map().find(id);
    MemberChange step =
        shard == null
            ? null
            : MemberChange.next(
                shard.replicas().keySet(), cluster.lastReported(), groups.members());
    if (step != null) {
      Member node = step.node();
      return CompletableFuture.allOf(
          step.joins()
              ? cluster.join(new Cluster.JoinRequest(node.id(), node.address()))
              : cluster.remove(node.id()));
    }
    return CompletableFuture.allOf();
  }

  private void spread(long now) {
    ReplicaAllocator.ReplicaMove move =
        leaders
            .next(
                groups.shardClient().stats().clusterView(),
                shard -> !changes.containsKey(shard.id()) && transferred.isOver(shard.id(), now),
                now)
            .stream()
            .filter(one -> one.from().equals(groups.shardClient().nodeId()))
            .filter(this::isTargetReady)
            .findFirst()
            .orElse(null);
    Cluster cluster = move == null ? null : led(move.shard().id());
    if (move != null && cluster != null) {
      long id = move.shard().id();
      transferred.begin(id, now); // a transfer that fails must not keep the other shards waiting
      changes.put(
          id,
          cluster
              .transfer(move.to().id())
              .thenAccept(
                  reply -> {
                    if (reply instanceof ChangeReply.Done(String leader)) {
                      observer.accept(
                          BalancerAction.Kind.LEADER,
                          "shard " + id + " is led by " + leader + " now, to even out the nodes");
                    }
                  }));
    }
  }

  /** Raft hands over to any member that has the log, even if it has applied none of it. */
  private boolean isTargetReady(ReplicaAllocator.ReplicaMove move) {
    Cluster cluster = led(move.shard().id());
    return cluster != null
        && cluster.lastReported().stream()
            .anyMatch(member -> member.id().equals(move.to().id()) && member.canLeadAtOnce());
  }
}
