package io.raftkv.application.shard;

import io.raftkv.application.api.Cluster.ChangeReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.Shards.Reply;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Cancels a split or a merge. Only the source and the first group take part, so the target may be
 * without a quorum. Does not block.
 *
 * <ol>
 *   <li>The move gets a number that no node uses.
 *   <li>The source learns the number, and so refuses to release the keys in any earlier attempt.
 *   <li>If the source still serves the keys, the table drops the move, unless another attempt has
 *       begun meanwhile.
 * </ol>
 *
 * <p>Once the source has released the keys, the target may have taken writes for them. The move
 * then has to end.
 */
record MoveCancellation(ShardGroups groups, ShardTable table) {
  /** Cancels the move of the shard's keys, and tries again if another attempt comes between. */
  CompletableFuture<Reply> run(Shard shard) {
    return new Patience(groups).repeat(() -> again(shard), ShardTable.CHANGED::equals);
  }

  private CompletableFuture<Reply> again(Shard asked) {
    return groups
        .first()
        .readGate()
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenCompose(
            reached ->
                reached.refusal() == null
                    ? begin(asked)
                    : CompletableFuture.completedFuture(ShardTable.unavailable(reached.refusal())));
  }

  private CompletableFuture<Reply> begin(Shard asked) {
    Shard shard = groups.map().find(asked.id());
    if (shard == null || shard.stage() != asked.stage()) {
      boolean hasMoved = shard != null && shard.stage().compareTo(asked.stage()) > 0;
      return CompletableFuture.completedFuture(
          hasMoved ? tooLate(asked) : new Reply.Begun(asked.id()));
    }
    if (shard.attempt() == 0) {
      return drop(shard, new ShardStep.Remove(shard.id()));
    }
    // The first question spares a move that has released its keys another attempt.
    return ifServed(shard, () -> fence(shard));
  }

  private CompletableFuture<Reply> fence(Shard shard) {
    return LocalPlace.first(groups)
        .submit(new Command.ForShards(new ShardStep.Renumber(shard.id(), shard.attempt())))
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.ShardStepDone done)
                    ? fence(shard, done.number())
                    : CompletableFuture.completedFuture(ShardTable.failure(reply)));
  }

  /**
   * Tells the source the number by a step without keys. It refuses one if it knows a higher one.
   */
  private CompletableFuture<Reply> fence(Shard shard, long number) {
    return Part.place(shard.source(), groups)
        .submit(new Command.ForShards(new ShardStep.Adopt(number, List.of(), List.of(), 0)))
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied
                    ? ifServed(shard, () -> drop(shard, new ShardStep.Cancel(shard.id(), number)))
                    : CompletableFuture.completedFuture(ShardTable.failure(reply)));
  }

  private CompletableFuture<Reply> ifServed(Shard shard, Supplier<CompletableFuture<Reply>> then) {
    return Part.place(shard.source(), groups)
        .holds(shard.range())
        .thenCompose(
            source -> {
              if (source.refusal() != null) {
                return CompletableFuture.completedFuture(ShardTable.unavailable(source.refusal()));
              }
              return source.all() ? then.get() : CompletableFuture.completedFuture(tooLate(shard));
            });
  }

  private CompletableFuture<Reply> drop(Shard shard, ShardStep last) {
    List<ShardStep> steps = new ArrayList<>();
    groups.map().dependents(shard).forEach(split -> steps.add(new ShardStep.Remove(split.id())));
    steps.add(last);
    return table.run(new Orders.Order(steps, new Reply.Begun(shard.id())));
  }

  private static Reply tooLate(Shard shard) {
    return new Reply.Failed(
        new ChangeReply.Refused(
            "keys_handed_over",
            "shard "
                + shard.target()
                + " has all keys, and may have taken writes; the move ends as soon as that shard has"
                + " a quorum. To undo it, merge or split afterwards"));
  }
}
