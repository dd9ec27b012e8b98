package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.Arrival;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link ShardHandle} of a group of which this node has a replica. */
public record LocalShard(LocalReplicas groups, long id, Group group) implements ShardHandle {
  /** The greatest number of keys that a transaction over several shards may find in one. */
  private static final int PREPARED_KEYS_MAX = 10_000;

  /** The greatest size of these keys and their values, in bytes. */
  private static final long PREPARED_BYTES_MAX = 16L << 20;

  public static LocalShard first(LocalReplicas groups) {
    return new LocalShard(groups, 0, groups.first());
  }

  @Override
  public <R> CompletableFuture<ReadResult<R>> read(
      RequestContext context, KvRequest.Read<R> request) {
    ReplicatedStore store = group.store().forSender(context);
    Arrival before = context.before();
    return (before == null ? store.execute(request) : store.readBefore(before, request))
        .thenApply(reply -> result(request, reply));
  }

  private <R> ReadResult<R> result(KvRequest.Read<R> request, R reply) {
    if (id == 0) {
      return new ReadResult<>(reply, 0);
    }
    return hasLeft(request.refusal(reply))
        ? new ReadResult<>(request.refused(Refusal.MOVED), 0)
        : new ReadResult<>(reply, group.stateMachine().authState().revision());
  }

  /** Returns whether the refusal says that this replica has stopped serving, while others may. */
  public static boolean hasLeft(@Nullable Refusal why) {
    return why == Refusal.REMOVED || why == Refusal.SHUTTING_DOWN || why == Refusal.RECOVERING;
  }

  @Override
  public <R> CompletableFuture<R> write(
      RequestContext context, KvRequest.Write<R> request, long nextEpoch) {
    if (id == 0) {
      return propose(context, request, nextEpoch);
    }
    boolean wasBehind = isBehind(context);
    return new LeaseCopies(groups)
        .withCopies(
            this,
            request.leases(),
            ended -> propose(context, ended.replacedIn(request), nextEpoch),
            request::failed)
        .thenApply(reply -> groups.shardClient().watermarks().noteLocal(id, reply))
        .thenApply(
            reply ->
                lacksCredential(context, request) ? request.denied(Denial.NO_CREDENTIAL) : reply)
        .thenApply(
            reply ->
                hasLeft(request.refusal(reply))
                        || (wasBehind && request.failure(reply) instanceof WriteReply.Denied)
                    ? request.refused(Refusal.MOVED)
                    : reply);
  }

  /**
   * Returns whether a caller without credentials has read in a transaction, although the group
   * requires them. The caller's node may not know that yet, and no state machine sees such a
   * transaction.
   */
  private boolean lacksCredential(RequestContext context, KvRequest.Write<?> request) {
    return context.authContext() == null
        && request instanceof KvRequest.OrderedTxn(var transaction, _)
        && transaction.onlyReads()
        && group.stateMachine().authState().isAuthEnabled();
  }

  /**
   * Proposes the write, unless it has an id and the sender has missed a transfer of this group. The
   * keys may then have left and returned, and a group that the sender has not asked may remember
   * the write. A group that requires fences decides that in its log. For any other group this
   * replica decides. It may lag a little, because a transfer lets no keys return at once.
   */
  private <R> CompletableFuture<R> propose(
      RequestContext context, KvRequest.Write<R> request, long nextEpoch) {
    if (request.id() == null || nextEpoch == 0) {
      return group.store().forSender(context).execute(request);
    }
    KeyValueStore store = group.store().forSender(context, nextEpoch);
    if (group.stateMachine().ownership().requiresFences()) {
      return store.execute(request);
    }
    if (!group.store().isOpen()) {
      return CompletableFuture.completedFuture(request.refused(Refusal.RECOVERING));
    }
    return group
        .recentBarrier()
        .reach()
        .thenCompose(
            reached -> {
              boolean isMissed = group.stateMachine().ownership().epoch() >= nextEpoch;
              Refusal why = isMissed ? Refusal.MOVED : reached.refusal();
              return why == null
                  ? store.execute(request)
                  : CompletableFuture.completedFuture(request.refused(why));
            });
  }

  /**
   * Returns whether the group knows an older auth state than the one by which the caller was
   * admitted. The groups of shards follow the auth state of the first group.
   */
  private boolean isBehind(RequestContext context) {
    return group.stateMachine().authState().revision() < context.authRevision();
  }

  @Override
  public CompletableFuture<WriteReply> submit(ShardRequest.Propose proposal) {
    return group.commit().submit(proposal.labeled());
  }

  @Override
  public CompletableFuture<Boolean> syncAuthState(long revision) {
    return new AuthStatePropagator(groups).amend(this, revision);
  }

  @Override
  public CompletableFuture<Vote> prepare(ShardRequest.PrepareAndRead request) {
    TwoPhaseCommand.Prepare prepare = request.prepare();
    return new LeaseCopies(groups)
        .withCopies(this, request.leases().stream(), _ -> submit(prepare), failed -> failed)
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied _)
                    ? caughtUp(
                            group.stateMachine().ownership().intents().find(prepare.id()) != null)
                        .thenApply(
                            reached ->
                                reached.refusal() == null
                                    ? readPrepared(prepare.keys())
                                    : new Vote.No(
                                        new WriteReply.Unknown(
                                            "the claimed keys could not be read")))
                    : CompletableFuture.completedFuture(new Vote.No(reply)));
  }

  /** Waits until this replica knows all that was acknowledged, unless it knows enough already. */
  private CompletableFuture<ReadBarrier.Reached> caughtUp(boolean knowsEnough) {
    return knowsEnough
        ? CompletableFuture.completedFuture(new ReadBarrier.Reached(null))
        : group.readGate().whenReadable(ReadConsistency.LINEARIZABLE);
  }

  /** Reads the newest versions of keys that have an intent. They cannot change meanwhile. */
  private Vote readPrepared(KeyRanges keys) {
    List<KeyEntry> entries = new ArrayList<>();
    long[] bytes = new long[1];
    BooleanSupplier fits =
        () -> entries.size() <= PREPARED_KEYS_MAX && bytes[0] <= PREPARED_BYTES_MAX;
    for (KeyRange range : keys.parts()) {
      group
          .stateMachine()
          .keySpace()
          .scan(
              range,
              Long.MAX_VALUE,
              false,
              entry -> {
                entries.add(entry);
                bytes[0] += entry.key().size() + entry.versioned().value().size();
                return fits.getAsBoolean();
              });
    }
    return fits.getAsBoolean()
        ? new Vote.Yes(
            new ShardResponse.Prepared(
                entries,
                group.stateMachine().authState().revision(),
                group.store().roomBytes(),
                group.stateMachine().ownership().epoch(),
                !group.store().hasRoomForUuid()))
        : new Vote.No(new WriteReply.Applied(new Outcome.TooManyKeys()));
  }

  @Override
  public CompletableFuture<ShardResponse.StoredOutcome> lookupOutcome(
      ShardRequest.LookupOutcome request) {
    StateMachine state = group.stateMachine();
    return caughtUp(state.ownership().epoch() >= request.epoch())
        .thenApply(
            reached ->
                new ShardResponse.StoredOutcome(
                    state.recall(request.client(), request.sequence(), request.fingerprint()),
                    reached.refusal()));
  }

  @Override
  public CompletableFuture<ShardResponse.Ownership> ownership(KeyRange keys) {
    return caughtUp(false)
        .thenApply(
            reached -> {
              ShardOwnership ownership = group.stateMachine().ownership();
              boolean isNew = id != 0 && ownership.isUndivided();
              return new ShardResponse.Ownership(
                  !isNew && ownership.owns(List.of(keys)), reached.refusal());
            });
  }

  @Override
  public CompletableFuture<ShardResponse.Keys> listLeaseKeys(
      long lease, KeyRanges within, int keysAtMost) {
    return caughtUp(false)
        .thenApply(
            reached ->
                new ShardResponse.Keys(
                    reached.refusal() == null ? leasedNow(lease, within, keysAtMost) : List.of(),
                    reached.refusal()));
  }

  /** Returns the keys with the copies of those that move, since rights are checked against them. */
  private List<Key> leasedNow(long lease, KeyRanges within, int keysAtMost) {
    Stream<Long> leases =
        lease == 0 ? group.stateMachine().leases().all().stream().map(Lease::id) : Stream.of(lease);
    List<Key> found = new ArrayList<>();
    leases.forEach(
        id -> {
          for (Key key : group.stateMachine().leases().keys(id)) {
            if (found.size() == keysAtMost) {
              return;
            }
            if (within.contains(key)) {
              found.add(key);
            }
          }
        });
    return found;
  }

  @Override
  public CompletableFuture<Integer> endCopy(TransferredKey.LeaseCopy lease) {
    return caughtUp(false).thenCompose(_ -> LeaseCopies.end(group, lease));
  }

  @Override
  public CompletableFuture<ShardResponse.Changed> readChanges(ShardRequest.ReadChanges request) {
    return group
        .readGate()
        .whenCurrent(
            () ->
                CompletableFuture.supplyAsync(
                    () -> changes(request), groups.environment().scheduler().disk()),
            why -> new ShardResponse.Changed(null, why));
  }

  private ShardResponse.Changed changes(ShardRequest.ReadChanges request) {
    try {
      return new ShardResponse.Changed(
          group.changesAfter(id, request.after(), request.bytesMax(), request.wholeBytesMax()),
          null);
    } catch (
        UnreadableValueException e) { // otherwise the value is damaged, or has left the history
      return new ShardResponse.Changed(null, e.isPassing() ? Refusal.OVERLOADED : null);
    }
  }
}
