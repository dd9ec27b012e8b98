package io.raftkv.application.shard.txn;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.TxnIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Resolves the intents of two-phase commits whose coordinating node has failed. The leader of each
 * group does that for the intents in its group, by what the log of their primary says. For one
 * thread.
 */
public final class IntentResolver {
  /** The age at which an intent counts as abandoned. Most intents last some milliseconds. */
  public static final Duration ABANDONED = Duration.ofSeconds(2);

  private final LocalReplicas groups;
  private final LongSupplier nanoTime;
  private Map<GroupIntent, Long> seenNanos = Map.of();
  private final Set<GroupIntent> resolving = ConcurrentHashMap.newKeySet();

  private record GroupIntent(long group, UUID id) {}

  /**
   * Creates the resolver for the groups of this node.
   *
   * @param nanoTime a monotonic clock in nanoseconds
   */
  public IntentResolver(LocalReplicas groups, LongSupplier nanoTime) {
    this.groups = groups;
    this.nanoTime = nanoTime;
  }

  /** Begins to resolve the abandoned intents. Does not block. */
  public void tick() {
    Map<GroupIntent, Long> seen = new HashMap<>();
    tick(LocalShard.first(groups), seen);
    for (Shard shard : groups.map().live()) {
      Group group = groups.of(shard.id());
      if (group != null) {
        tick(new LocalShard(groups, shard.id(), group), seen);
      }
    }
    seenNanos = seen;
  }

  private void tick(LocalShard replica, Map<GroupIntent, Long> seen) {
    long now = nanoTime.getAsLong();
    for (TxnIntent intent : replica.group().stateMachine().ownership().intents().open()) {
      GroupIntent held = new GroupIntent(replica.id(), intent.id());
      long since = seenNanos.getOrDefault(held, now);
      seen.put(held, since);
      if (now - since >= ABANDONED.toNanos()
          && replica.group().replication().cluster().leads()
          && resolving.add(held)) {
        CompletableFuture<?> end =
            intent.isCommitted()
                ? complete(groups, intent, TxnLabel.of(intent.id()))
                : abort(replica, intent);
        var _ = end.whenComplete((_, _) -> resolving.remove(held));
      }
    }
  }

  /**
   * Aborts the transaction at its primary, and then here. The primary refuses that if it has
   * committed, and brings the mutations itself.
   */
  private CompletableFuture<?> abort(ShardHandle handle, TxnIntent intent) {
    TwoPhaseCommand abort = new TwoPhaseCommand.Resolve(intent.id(), List.of());
    return step(groups, intent.primary(), abort)
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied _)
                        && handle.id() != intent.primary()
                    ? handle.submit(abort)
                    : CompletableFuture.completedFuture(reply));
  }

  /** Takes a step. A shard that no longer exists has no intents, so the step counts as done. */
  private static CompletableFuture<WriteReply> step(
      LocalReplicas groups, long group, TwoPhaseCommand step) {
    return step(groups, group, new ShardRequest.Propose(new Command.TwoPhaseOp(step)));
  }

  private static CompletableFuture<WriteReply> step(
      LocalReplicas groups, long group, ShardRequest.Propose step) {
    if (group == 0 || groups.map().find(group) != null) {
      return ShardLocator.byId(group, groups).submit(step);
    }
    return groups
        .cluster()
        .whenCurrent()
        .thenApply(
            reached ->
                reached.refusal() == null && groups.map().find(group) == null
                    ? new WriteReply.Applied(new Outcome.ShardCommandApplied(0, false))
                    : new WriteReply.Refused(Refusal.MOVED));
  }

  /**
   * Brings the mutations of a committed transaction to the other groups. The primary drops its
   * record once all have them.
   *
   * @return the revisions of the groups that have the mutations now; 0 for those that had them
   *     before
   */
  static CompletableFuture<Map<Long, Long>> complete(
      LocalReplicas groups, TxnIntent committed, TxnLabel label) {
    Map<Long, Long> resolved = new ConcurrentHashMap<>();
    List<CompletableFuture<?>> steps = new ArrayList<>();
    for (TxnIntent.ShardWrites share : committed.secondaryWrites()) {
      steps.add(
          step(
                  groups,
                  share.group(),
                  label.proposal(
                      new TwoPhaseCommand.Resolve(committed.id(), share.mutations()),
                      share.mutations()))
              .thenAccept(
                  reply -> {
                    if (reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied done)) {
                      resolved.put(share.group(), done.number());
                    }
                  }));
    }
    return CompletableFuture.allOf(steps.toArray(CompletableFuture[]::new))
        .thenApply(
            _ -> {
              if (resolved.size() == steps.size()) {
                var _ =
                    step(groups, committed.primary(), new TwoPhaseCommand.Forget(committed.id()));
              }
              return resolved;
            });
  }
}
