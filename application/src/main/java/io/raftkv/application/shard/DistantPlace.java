package io.raftkv.application.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.StoreCall;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.command.ClaimStep;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A group that only other nodes have. One of them does what is asked. */
record DistantPlace(DistantGroups groups, Shard shard) implements Place {
  @Override
  public long id() {
    return shard.id();
  }

  @Override
  public CompletableFuture<VisitReply> read(Sender sender, StoreCall.Read call) {
    return call instanceof StoreCall.Scan scan
        ? new DistantScan(scan, piece -> ask(sender, piece)).run()
        : ask(sender, call);
  }

  private CompletableFuture<VisitReply> ask(Sender sender, StoreCall.Read call) {
    return groups
        .ask(shard, new Visit.Request(sender, call), true)
        .thenApply(reply -> isAnswer(reply) ? reply : call.refused(whyNot(reply)));
  }

  private static boolean isAnswer(VisitReply reply) {
    return !(reply instanceof VisitReply.Absent || reply instanceof VisitReply.Lost);
  }

  /** Returns why a question that changes nothing has no answer. */
  private static Refusal whyNot(VisitReply reply) {
    return reply instanceof VisitReply.Absent ? Refusal.MOVED : Refusal.NO_LEADER;
  }

  /** Returns what became of a write that has no answer. */
  private static WriteReply fate(VisitReply reply) {
    return reply instanceof VisitReply.Lost(boolean mayBeDone, String reason) && mayBeDone
        ? new WriteReply.Unknown(reason)
        : new WriteReply.Refused(whyNot(reply));
  }

  @Override
  public CompletableFuture<VisitReply> write(
      Sender sender, StoreCall.Write call, long nextAttempt) {
    return groups
        .ask(shard, new Visit.Request(sender, call, nextAttempt), call.id() != null)
        .thenApply(reply -> isAnswer(reply) ? reply : call.failed(fate(reply)));
  }

  @Override
  public CompletableFuture<WriteReply> submit(Command.Internal command) {

    return groups
        .ask(shard, new Visit.Step(command), isRepeatable(command))
        .thenApply(
            reply -> reply instanceof VisitReply.Written(var written) ? written : fate(reply));
  }

  /**
   * Returns whether another node may get the command while the first one is silent. The refusal of
   * a second commit would look like an abort. A step that copies keys could undo later ones.
   */
  private static boolean isRepeatable(Command.Internal command) {
    return switch (command) {
      case Command.ForClaims(ClaimStep.Commit _) -> false;
      case Command.ForShards(ShardStep step) -> !step.canUndoLaterSteps();
      default -> true;
    };
  }

  @Override
  public CompletableFuture<Boolean> amendDirectory(long revision) {
    return groups
        .ask(shard, new Visit.AmendDirectory(revision), true)
        .thenApply(reply -> reply instanceof VisitReply.Holds holds && holds.all());
  }

  @Override
  public CompletableFuture<VisitReply> claim(Visit.TakeClaim question) {
    return groups
        .ask(shard, question, false)
        .thenApply(reply -> isAnswer(reply) ? reply : new VisitReply.Written(fate(reply)));
  }

  @Override
  public CompletableFuture<VisitReply.Recalled> recall(Visit.Recall question) {
    return groups
        .ask(shard, question, true)
        .thenApply(
            reply ->
                reply instanceof VisitReply.Recalled known
                    ? known
                    : new VisitReply.Recalled(null, whyNot(reply)));
  }

  @Override
  public CompletableFuture<VisitReply.Holds> holds(KeyRange keys) {
    return groups
        .ask(shard, new Visit.AskHolds(keys), true)
        .thenApply(
            reply ->
                reply instanceof VisitReply.Holds holds
                    ? holds
                    : new VisitReply.Holds(false, whyNot(reply)));
  }

  @Override
  public CompletableFuture<VisitReply.Keys> leased(long lease, KeyRanges within, int keysAtMost) {
    return groups
        .ask(shard, new Visit.AskLeased(lease, within, keysAtMost), true)
        .thenApply(
            reply ->
                reply instanceof VisitReply.Keys keys
                    ? keys
                    : new VisitReply.Keys(List.of(), Refusal.NO_LEADER));
  }

  @Override
  public CompletableFuture<Integer> endCopy(Arrival.LeaseCopy lease) {
    return groups
        .ask(shard, new Visit.EndCopy(lease), true)
        .thenApply(reply -> reply instanceof VisitReply.CopyEnded(int keys) ? keys : 0);
  }
}
