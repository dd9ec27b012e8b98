package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.shard.rpc.RequestContext;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The {@link ShardHandle} of a group that only other nodes have. It forwards each request to one of
 * them.
 */
record RemoteShard(LocalReplicas groups, Shard shard) implements ShardHandle {
  private ShardClient client() {
    return groups.shardClient();
  }

  @Override
  public long id() {
    return shard.id();
  }

  @Override
  public <R> CompletableFuture<ReadResult<R>> read(
      RequestContext context, KvRequest.Read<R> request) {

    return request instanceof KvRequest.Scan scan
        ? new RemoteScan(scan, groups.remotePageBytes(), piece -> send(context, piece))
            .run()
            .thenApply(
                page -> new ReadResult<>(request.replyOf(scan, page.reply()), page.authRevision()))
        : send(context, request);
  }

  private <R> CompletableFuture<ReadResult<R>> send(
      RequestContext context, KvRequest.Read<R> request) {
    return client()
        .send(shard, ShardRequest.Execute.reading(context, request), true)
        .thenApply(
            response ->
                switch (response) {
                  case ShardResponse.OfRead read ->
                      new ReadResult<>(response.replyTo(request), read.authRevision());
                  default -> new ReadResult<>(request.refused(refusalOfUnanswered(response)), 0);
                });
  }

  private static boolean isFromReplica(ShardResponse reply) {
    return !(reply instanceof ShardResponse.NoReplica || reply instanceof ShardResponse.NoResponse);
  }

  /** Returns why a request that changes nothing has no response. */
  private static Refusal refusalOfUnanswered(ShardResponse reply) {
    return reply instanceof ShardResponse.NoReplica ? Refusal.MOVED : Refusal.NO_LEADER;
  }

  /** Returns the outcome of a write that has no response. */
  private static WriteReply outcomeOfUnanswered(ShardResponse reply) {
    return reply instanceof ShardResponse.NoResponse(boolean mayBeDone, String reason) && mayBeDone
        ? new WriteReply.Unknown(reason)
        : new WriteReply.Refused(refusalOfUnanswered(reply));
  }

  @Override
  public <R> CompletableFuture<R> write(
      RequestContext context, KvRequest.Write<R> request, long nextEpoch) {
    return client()
        .send(shard, new ShardRequest.Execute(context, request, nextEpoch), request.id() != null)
        .thenApply(
            response -> {
              R reply =
                  isFromReplica(response)
                      ? response.replyTo(request)
                      : request.failed(outcomeOfUnanswered(response));
              return client().watermarks().noteRemote(shard.id(), request, reply);
            });
  }

  @Override
  public CompletableFuture<WriteReply> submit(ShardRequest.Propose proposal) {
    return client()
        .send(shard, proposal, isRepeatable(proposal.command()))
        .thenApply(
            reply ->
                reply instanceof ShardResponse.Written(var written)
                    ? written
                    : outcomeOfUnanswered(reply));
  }

  /**
   * Returns whether another node may get the command while the first one is silent. The refusal of
   * a second commit would look like an abort. A command that copies keys could undo later ones.
   */
  private static boolean isRepeatable(Command.Internal command) {
    return switch (command) {
      case Command.TwoPhaseOp(TwoPhaseCommand.Commit _) -> false;
      case Command.ShardOp(ShardCommand step) -> !step.canUndoLaterSteps();
      case Command.TwoPhaseOp _, Command.StandbyOp _, Command.CheckpointLeases _ -> true;
      case Command.Expire _, Command.EndLeases _, Command.SetStoreId _ -> true;
    };
  }

  @Override
  public CompletableFuture<Boolean> syncAuthState(long revision) {
    return client()
        .send(shard, new ShardRequest.SyncAuthState(revision), true)
        .thenApply(reply -> reply instanceof ShardResponse.Ownership ownership && ownership.all());
  }

  @Override
  public CompletableFuture<Vote> prepare(ShardRequest.PrepareAndRead request) {
    return client()
        .send(shard, request, false)
        .thenApply(
            reply ->
                switch (reply) {
                  case ShardResponse.Prepared keys -> new Vote.Yes(keys);
                  case ShardResponse.Written(WriteReply why) -> new Vote.No(why);
                  default -> new Vote.No(outcomeOfUnanswered(reply));
                });
  }

  @Override
  public CompletableFuture<ShardResponse.StoredOutcome> lookupOutcome(
      ShardRequest.LookupOutcome request) {
    return client()
        .send(shard, request, true)
        .thenApply(
            reply ->
                reply instanceof ShardResponse.StoredOutcome known
                    ? known
                    : new ShardResponse.StoredOutcome(null, refusalOfUnanswered(reply)));
  }

  @Override
  public CompletableFuture<ShardResponse.Ownership> ownership(KeyRange keys) {
    return client()
        .send(shard, new ShardRequest.CheckOwnership(keys), true)
        .thenApply(
            reply ->
                reply instanceof ShardResponse.Ownership ownership
                    ? ownership
                    : new ShardResponse.Ownership(false, refusalOfUnanswered(reply)));
  }

  @Override
  public CompletableFuture<ShardResponse.Keys> listLeaseKeys(
      long lease, KeyRanges within, int keysAtMost) {
    return client()
        .send(shard, new ShardRequest.ListLeaseKeys(lease, within, keysAtMost), true)
        .thenApply(
            reply ->
                reply instanceof ShardResponse.Keys keys
                    ? keys
                    : new ShardResponse.Keys(List.of(), Refusal.NO_LEADER));
  }

  @Override
  public CompletableFuture<Integer> endCopy(TransferredKey.LeaseCopy lease) {
    return client()
        .send(shard, new ShardRequest.EndCopy(lease), true)
        .thenApply(reply -> reply instanceof ShardResponse.CopyEnded(int keys) ? keys : 0);
  }

  @Override
  public CompletableFuture<ShardResponse.Changed> readChanges(ShardRequest.ReadChanges request) {
    return client()
        .send(shard, request, true)
        .thenApply(
            reply ->
                reply instanceof ShardResponse.Changed changed
                    ? changed
                    : new ShardResponse.Changed(null, refusalOfUnanswered(reply)));
  }
}
