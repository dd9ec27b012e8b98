package io.raftkv.application.shard.control;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Shards.Reply;
import io.raftkv.application.problem.ClusterProblems;
import io.raftkv.application.shard.placement.AdminPlanner;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.transfer.RangeTransferWorker;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Cancels a split or a merge. Only the source and the first group take part, so the target may be
 * without a quorum. Does not block.
 *
 * <ol>
 *   <li>The transfer gets an epoch that no node uses.
 *   <li>The source learns the epoch, and so refuses to release the keys in any earlier epoch.
 *   <li>If the source still serves the keys, the shard map drops the transfer, unless another epoch
 *       has begun meanwhile.
 * </ol>
 *
 * <p>Once the source has released the keys, the target may have taken writes for them. The transfer
 * then has to end.
 *
 * <p>Only the source knows whether it has released the keys. While it has no quorum, this node
 * keeps the request in memory and tries again. {@link RangeTransferWorker} leaves it the time for
 * that.
 */
final class TransferCancellation {
  /** The time after which the operator is told that the cancellation is pending. */
  private static final long RESPONSE_MILLIS = 3_000;

  private static final long PAUSE_MILLIS = 50;

  /** The number of refusals by the shard map after which another epoch is no likely cause. */
  private static final int CONFLICTS_MAX = 50;

  private static final Set<Refusal> TRANSIENT =
      Set.of(Refusal.NO_LEADER, Refusal.TIMED_OUT, Refusal.RECOVERING, Refusal.MOVED);

  private final LocalReplicas groups;
  private final ShardAdminService admin;
  private final Consumer<String> log;
  private final Map<TransferId, CompletableFuture<Reply>> running = new ConcurrentHashMap<>();

  /** Distinguishes a transfer from earlier and later ones of the same shard. */
  private record TransferId(long shard, Shard.Stage stage, long sinceMillis) {
    TransferId(Shard shard) {
      this(shard.id(), shard.stage(), shard.sinceMillis());
    }
  }

  TransferCancellation(LocalReplicas groups, ShardAdminService admin, Consumer<String> log) {
    this.groups = groups;
    this.admin = admin;
    this.log = log;
  }

  /** Cancels the transfer of the shard's keys, now or as soon as that is possible. */
  CompletableFuture<Reply> run(Shard shard) {
    CompletableFuture<Reply> response = new CompletableFuture<>();
    CompletableFuture<Reply> earlier = running.putIfAbsent(new TransferId(shard), response);
    if (earlier != null) {
      return earlier.copy();
    }
    attempt(shard, response, 0);
    return groups
        .environment()
        .scheduler()
        .completeOnTimeout(
            response, new Reply.Pending(shard.id()), Duration.ofMillis(RESPONSE_MILLIS))
        .copy();
  }

  private void attempt(Shard shard, CompletableFuture<Reply> response, int conflicts) {
    var _ =
        again(shard)
            .thenAccept(
                reply -> {
                  if (ShardAdminService.CHANGED.equals(reply) && conflicts < CONFLICTS_MAX) {
                    later(() -> attempt(shard, response, conflicts + 1));
                  } else if (lacksQuorum(reply)) {
                    response.complete(new Reply.Pending(shard.id()));
                    later(() -> attempt(shard, response, conflicts));
                  } else {
                    end(shard, response, reply);
                  }
                })
            .exceptionally(
                error -> {
                  end(shard, response, new Reply.Failed(new ChangeReply.Unknown(error.toString())));
                  return null;
                });
  }

  private void later(Runnable task) {
    var _ = groups.waiting().schedule(task, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static boolean lacksQuorum(Reply reply) {
    return reply instanceof Reply.Failed(ChangeReply.Unknown _)
        || (reply instanceof Reply.Failed(ChangeReply.Unavailable(Refusal why))
            && TRANSIENT.contains(why));
  }

  /** Gives the reply to the operator, or to the log if the operator has had a response. */
  private void end(Shard shard, CompletableFuture<Reply> response, Reply reply) {
    running.remove(new TransferId(shard));
    if (!response.complete(reply)) {
      log.accept(
          "the move of shard "
              + shard.id()
              + (reply instanceof Reply.Failed(ChangeReply why)
                  ? " is not cancelled: " + ClusterProblems.of(why).message()
                  : " is cancelled"));
    }
  }

  private CompletableFuture<Reply> again(Shard asked) {
    return groups
        .cluster()
        .readGate()
        .whenCurrent(() -> begin(asked), ShardAdminService::unavailable);
  }

  private CompletableFuture<Reply> begin(Shard asked) {
    Shard shard = groups.map().find(asked.id());
    if (shard == null || !new TransferId(shard).equals(new TransferId(asked))) {
      boolean hasMoved = shard != null && shard.stage().compareTo(asked.stage()) > 0;
      return CompletableFuture.completedFuture(
          hasMoved ? tooLate(asked) : new Reply.Begun(asked.id()));
    }
    if (shard.epoch() == 0) {
      return drop(shard, new ShardCommand.Remove(shard.id()));
    }
    // The first check spares a transfer that has released its keys another epoch.
    return ifServed(shard, () -> fence(shard));
  }

  private CompletableFuture<Reply> fence(Shard shard) {
    return LocalShard.first(groups)
        .submit(new Command.ShardOp(new ShardCommand.Renumber(shard.id(), shard.epoch())))
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied done)
                    ? fence(shard, done.number())
                    : CompletableFuture.completedFuture(ShardAdminService.failure(reply)));
  }

  /**
   * Sends the source the epoch in a command without keys. The source refuses it if it knows a
   * higher epoch.
   */
  private CompletableFuture<Reply> fence(Shard shard, long number) {
    return ShardLocator.byId(shard.source(), groups)
        .submit(new Command.ShardOp(new ShardCommand.Ingest(number, List.of(), List.of(), 0)))
        .thenCompose(
            reply ->
                reply instanceof WriteReply.Applied
                    ? ifServed(
                        shard, () -> drop(shard, new ShardCommand.Cancel(shard.id(), number)))
                    : CompletableFuture.completedFuture(ShardAdminService.failure(reply)));
  }

  private CompletableFuture<Reply> ifServed(Shard shard, Supplier<CompletableFuture<Reply>> then) {
    return ShardLocator.byId(shard.source(), groups)
        .ownership(shard.range())
        .thenCompose(
            source -> {
              if (source.refusal() != null) {
                return CompletableFuture.completedFuture(
                    ShardAdminService.unavailable(source.refusal()));
              }
              return source.all() ? then.get() : CompletableFuture.completedFuture(tooLate(shard));
            });
  }

  private CompletableFuture<Reply> drop(Shard shard, ShardCommand last) {
    List<ShardCommand> commands = new ArrayList<>();
    groups
        .map()
        .dependents(shard)
        .forEach(split -> commands.add(new ShardCommand.Remove(split.id())));
    commands.add(last);
    return admin.run(new AdminPlanner.AdminPlan(commands, new Reply.Begun(shard.id())));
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
