package io.raftkv.application.shard.routing;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.group.Group;
import io.raftkv.application.lease.MissingLeases;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.ownership.LeaseShardIndex;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The copies of leases in the groups of shards. The first group has all leases, and alone measures
 * their time. A shard gets a copy before its first key is attached to the lease, and the copy ends
 * with the keys once the first group no longer has the lease.
 */
public final class LeaseCopies {
  private static final int ENDED_AT_ONCE = 500;

  private final LocalReplicas groups;

  public LeaseCopies(LocalReplicas groups) {
    this.groups = groups;
  }

  /**
   * Sends a write to the group once it has copies of the leases.
   *
   * @param write gets the leases that have ended. The group may still have copies of them, or get
   *     some from an earlier request that is late
   * @param failed returns the reply to a write that failed like this
   */
  <T> CompletableFuture<T> withCopies(
      LocalShard replica,
      Stream<Long> leases,
      Function<MissingLeases, CompletableFuture<T>> write,
      Function<WriteReply, T> failed) {
    List<Long> named = leases.filter(id -> id != Command.NO_LEASE).distinct().toList();
    RandomGenerator random = groups.environment().random();
    if (named.isEmpty() || replica.id() == 0) {
      return write.apply(new MissingLeases(Set.of(), random));
    }
    MissingLeases ended = new MissingLeases(new HashSet<>(), random);
    return groups
        .cluster()
        .readGate()
        .whenCurrent(
            () ->
                register(replica.id(), named)
                    .thenCompose(
                        registerFailure ->
                            registerFailure == null
                                ? copy(replica.group(), named, ended.ids())
                                : CompletableFuture.completedFuture(registerFailure)),
            WriteReply.Refused::new)
        .thenCompose(
            failure ->
                failure == null
                    ? write.apply(ended)
                    : CompletableFuture.completedFuture(failed.apply(failure)));
  }

  /**
   * Registers the shard for the leases in the first group, and returns the reply that prevents it,
   * or null.
   */
  private CompletableFuture<@Nullable WriteReply> register(long shard, List<Long> leases) {
    LeaseShardIndex leaseShards = groups.cluster().ownership().leaseShards();
    return leases.stream().allMatch(id -> leaseShards.of(id).contains(shard))
        ? CompletableFuture.completedFuture(null)
        : submit(groups.first(), new ShardCommand.RegisterLeases(shard, leases));
  }

  private static CompletableFuture<@Nullable WriteReply> submit(Group group, ShardCommand command) {
    return group
        .commit()
        .submit(new Command.ShardOp(command))
        .thenApply(reply -> reply instanceof WriteReply.Applied ? null : reply);
  }

  /**
   * Copies the leases, or adds them to the ended ones. Returns the reply that prevents it, or null.
   */
  private CompletableFuture<@Nullable WriteReply> copy(
      Group group, List<Long> leases, Set<Long> ended) {
    CompletableFuture<@Nullable WriteReply> failure = CompletableFuture.completedFuture(null);
    for (long id : leases) {
      Lease lease = groups.cluster().leases().get(id);
      Lease known = group.stateMachine().leases().get(id);
      if (lease == null) {
        ended.add(id);
      } else if (known == null || known.timeToLiveMillis() != lease.timeToLiveOfCopies()) {
        ShardCommand copy = new ShardCommand.CopyLease(copyOf(lease));
        failure =
            failure.thenCompose(
                before ->
                    before == null
                        ? submit(group, copy)
                        : CompletableFuture.completedFuture(before));
      }
    }
    return failure;
  }

  public static TransferredKey.LeaseCopy copyOf(Lease lease) {
    return new TransferredKey.LeaseCopy(lease.id(), lease.timeToLiveOfCopies());
  }

  /** Ends the copies whose leases have ended, in the groups that this node leads. */
  public void endOrphans() {
    for (Shard shard : groups.map().live()) {
      Group group = groups.of(shard.id());
      if (group != null && group.replication().cluster().leads()) {
        var _ = end(group);
      }
    }
  }

  private List<TransferredKey.LeaseCopy> orphans(Group group) {
    List<TransferredKey.LeaseCopy> orphans = new ArrayList<>();
    // This node may not know yet of a lease that was granted later.
    long known = groups.cluster().view().appliedIndex();
    for (Lease copy : group.stateMachine().leases().after(0)) {
      Lease lease = groups.cluster().leases().get(copy.id());
      if (copy.isCopy()
          && copy.grantIndexOfOriginal() <= known
          && (lease == null || lease.timeToLiveOfCopies() != copy.timeToLiveMillis())
          && !hasIntent(group.stateMachine(), copy)) {
        orphans.add(copyOf(copy));
        if (orphans.size() == ENDED_AT_ONCE) {
          break;
        }
      }
    }
    return orphans;
  }

  /** Returns whether the copy cannot end now. It must not take the place of one that can. */
  private static boolean hasIntent(StateMachine state, Lease copy) {
    return state.ownership().intents().blocksAny(state.leases().keys(copy.id()));
  }

  private CompletableFuture<?> end(Group group) {
    List<TransferredKey.LeaseCopy> orphans = orphans(group);
    return orphans.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : group.commit().submit(new Command.ShardOp(new ShardCommand.EndCopies(orphans)));
  }

  /** Returns the shards that may have keys of the lease; of any lease if the id is 0. */
  public List<ShardHandle> holders(long lease) {
    List<Long> registered = groups.cluster().ownership().leaseShards().of(lease);
    return groups.map().live().stream()
        .filter(
            shard ->
                lease == 0
                    ? shard.epoch() > 0
                    : registered.contains(shard.id()) || hasCopyHere(shard, lease))
        .map(shard -> ShardLocator.ownGroup(shard, groups))
        .toList();
  }

  private boolean hasCopyHere(Shard shard, long lease) {
    Group group = groups.of(shard.id());
    return group != null && group.stateMachine().leases().get(lease) != null;
  }

  /** Ends the copies of one lease, and returns the number of keys that left with them. */
  public static CompletableFuture<Integer> end(Lease lease, List<ShardHandle> holders) {
    CompletableFuture<Integer> keys = CompletableFuture.completedFuture(0);
    for (ShardHandle handle : holders) {
      keys = keys.thenCombine(handle.endCopy(copyOf(lease)), Integer::sum);
    }
    return keys;
  }

  /** Ends the copy that the group has, and returns the number of keys that left with it. */
  static CompletableFuture<Integer> end(Group group, TransferredKey.LeaseCopy copy) {
    return group.stateMachine().leases().get(copy.id()) == null
        ? CompletableFuture.completedFuture(0)
        : group
            .commit()
            .submit(new Command.ShardOp(new ShardCommand.EndCopies(List.of(copy))))
            .thenApply(
                reply ->
                    reply instanceof WriteReply.Applied(Outcome.LeasesEnded ended)
                        ? ended.keys()
                        : 0); // endOrphans does it later
  }
}
