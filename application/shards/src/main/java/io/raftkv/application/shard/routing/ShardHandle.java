package io.raftkv.application.shard.routing;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.TransferredKey;
import java.util.concurrent.CompletableFuture;

/**
 * A handle for requests to one Raft group, whether this node has a replica of the group or not.
 * Thread-safe.
 */
public sealed interface ShardHandle permits LocalShard, RemoteShard {
  /** Returns the id of the shard; 0 for the first group. */
  long id();

  /**
   * A group's reply to a read.
   *
   * @param authRevision the revision of the auth state that the group knew when it read; 0 for the
   *     first group
   */
  record ReadResult<R>(R reply, long authRevision) {}

  /** A group's vote in the first phase of a two-phase commit. */
  sealed interface Vote {
    /** The group holds the keys for the transaction, and sends them. */
    record Yes(ShardResponse.Prepared keys) implements Vote {}

    /** The group has not prepared the transaction, or has not confirmed that it has. */
    record No(WriteReply why) implements Vote {}
  }

  /** Reads keys. */
  <R> CompletableFuture<ReadResult<R>> read(RequestContext context, KvRequest.Read<R> request);

  /**
   * Writes keys, once the group has copies of the leases that the write names.
   *
   * @param nextEpoch as in {@link ShardRequest.Execute}
   */
  <R> CompletableFuture<R> write(
      RequestContext context, KvRequest.Write<R> request, long nextEpoch);

  /** Makes a write that has no id, so that earlier transfers do not matter. */
  default <R> CompletableFuture<R> write(RequestContext context, KvRequest.Write<R> request) {
    return write(context, request, 0);
  }

  /** Applies a command of the store itself, which does no harm if it arrives twice. */
  CompletableFuture<WriteReply> submit(ShardRequest.Propose proposal);

  default CompletableFuture<WriteReply> submit(Command.Internal command) {
    return submit(new ShardRequest.Propose(command));
  }

  /** Takes a step of a transaction over several shards, other than the first. */
  default CompletableFuture<WriteReply> submit(TwoPhaseCommand step) {
    return submit(new Command.TwoPhaseOp(step));
  }

  /**
   * Brings the group's auth state up to this revision of the first group's, by the entries that
   * differ. Returns whether the group has reached the revision.
   */
  CompletableFuture<Boolean> syncAuthState(long revision);

  /** Prepares a transaction over several shards. */
  CompletableFuture<Vote> prepare(ShardRequest.PrepareAndRead request);

  /** Returns the outcome of a request that the group has applied before. */
  CompletableFuture<ShardResponse.StoredOutcome> lookupOutcome(ShardRequest.LookupOutcome request);

  /** Returns whether the group serves the keys now. */
  CompletableFuture<ShardResponse.Ownership> ownership(KeyRange keys);

  /** Returns keys that are attached to a lease; to any lease if the id is 0. */
  CompletableFuture<ShardResponse.Keys> listLeaseKeys(long lease, KeyRanges within, int keysAtMost);

  /** Ends the copy of the lease, and returns the number of keys that left with it. */
  CompletableFuture<Integer> endCopy(TransferredKey.LeaseCopy lease);

  /** Returns the next records of the change log. */
  CompletableFuture<ShardResponse.Changed> readChanges(ShardRequest.ReadChanges request);
}
