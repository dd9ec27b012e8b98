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
record RemoteShard(ShardClient groups, Shard shard) implements ShardHandle {
  @Override
  public long id() {
    return shard.id();
  }

  @Override
  public <R> CompletableFuture<ReadResult<R>> read(RequestContext sender, KvRequest.Read<R> call) {
    return call instanceof KvRequest.Scan scan
        ? new RemoteScan(scan, piece -> ask(sender, piece))
            .run()
            .thenApply(
                page -> new ReadResult<>(call.replyOf(scan, page.reply()), page.authRevision()))
        : ask(sender, call);
  }

  private <R> CompletableFuture<ReadResult<R>> ask(RequestContext sender, KvRequest.Read<R> call) {
    return groups
        .ask(shard, new ShardRequest.Execute(sender, call), true)
        .thenApply(
            response ->
                switch (response) {
                  case ShardResponse.Found(_, long authRevision) ->
                      new ReadResult<>(response.replyTo(call), authRevision);
                  case ShardResponse.Listed(_, long authRevision) ->
                      new ReadResult<>(response.replyTo(call), authRevision);
                  default -> new ReadResult<>(call.refused(whyNot(response)), 0);
                });
  }

  private static boolean isAnswer(ShardResponse reply) {
    return !(reply instanceof ShardResponse.NoReplica || reply instanceof ShardResponse.NoResponse);
  }

  /** Returns why a request that changes nothing has no response. */
  private static Refusal whyNot(ShardResponse reply) {
    return reply instanceof ShardResponse.NoReplica ? Refusal.MOVED : Refusal.NO_LEADER;
  }

  /** Returns the outcome of a write that has no response. */
  private static WriteReply fate(ShardResponse reply) {
    return reply instanceof ShardResponse.NoResponse(boolean mayBeDone, String reason) && mayBeDone
        ? new WriteReply.Unknown(reason)
        : new WriteReply.Refused(whyNot(reply));
  }

  @Override
  public <R> CompletableFuture<R> write(
      RequestContext sender, KvRequest.Write<R> call, long nextAttempt) {
    return groups
        .ask(shard, new ShardRequest.Execute(sender, call, nextAttempt), call.id() != null)
        .thenApply(
            response -> {
              R reply = isAnswer(response) ? response.replyTo(call) : call.failed(fate(response));
              return groups.shown().noteRemote(shard.id(), call, reply);
            });
  }

  @Override
  public CompletableFuture<WriteReply> submit(Command.Internal command) {

    return groups
        .ask(shard, new ShardRequest.Propose(command), isRepeatable(command))
        .thenApply(
            reply -> reply instanceof ShardResponse.Written(var written) ? written : fate(reply));
  }

  /**
   * Returns whether another node may get the command while the first one is silent. The refusal of
   * a second commit would look like an abort. A command that copies keys could undo later ones.
   */
  private static boolean isRepeatable(Command.Internal command) {
    return switch (command) {
      case Command.TwoPhaseOp(TwoPhaseCommand.Commit _) -> false;
      case Command.ShardOp(ShardCommand step) -> !step.canUndoLaterSteps();
      default -> true;
    };
  }

  @Override
  public CompletableFuture<Boolean> amendDirectory(long revision) {
    return groups
        .ask(shard, new ShardRequest.SyncAuthState(revision), true)
        .thenApply(reply -> reply instanceof ShardResponse.Ownership holds && holds.all());
  }

  @Override
  public CompletableFuture<Vote> claim(ShardRequest.PrepareAndRead question) {
    return groups
        .ask(shard, question, false)
        .thenApply(
            reply ->
                switch (reply) {
                  case ShardResponse.Prepared keys -> new Vote.Yes(keys);
                  case ShardResponse.Written(WriteReply why) -> new Vote.No(why);
                  default -> new Vote.No(fate(reply));
                });
  }

  @Override
  public CompletableFuture<ShardResponse.StoredOutcome> recall(
      ShardRequest.LookupOutcome question) {
    return groups
        .ask(shard, question, true)
        .thenApply(
            reply ->
                reply instanceof ShardResponse.StoredOutcome known
                    ? known
                    : new ShardResponse.StoredOutcome(null, whyNot(reply)));
  }

  @Override
  public CompletableFuture<ShardResponse.Ownership> holds(KeyRange keys) {
    return groups
        .ask(shard, new ShardRequest.CheckOwnership(keys), true)
        .thenApply(
            reply ->
                reply instanceof ShardResponse.Ownership holds
                    ? holds
                    : new ShardResponse.Ownership(false, whyNot(reply)));
  }

  @Override
  public CompletableFuture<ShardResponse.Keys> leased(
      long lease, KeyRanges within, int keysAtMost) {
    return groups
        .ask(shard, new ShardRequest.ListLeaseKeys(lease, within, keysAtMost), true)
        .thenApply(
            reply ->
                reply instanceof ShardResponse.Keys keys
                    ? keys
                    : new ShardResponse.Keys(List.of(), Refusal.NO_LEADER));
  }

  @Override
  public CompletableFuture<Integer> endCopy(TransferredKey.LeaseCopy lease) {
    return groups
        .ask(shard, new ShardRequest.EndCopy(lease), true)
        .thenApply(reply -> reply instanceof ShardResponse.CopyEnded(int keys) ? keys : 0);
  }
}
