package io.raftkv.application.shard.txn;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardHandle;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A short pause of transactions over several shards, for a backup. Images of all groups that are
 * taken in it, each after a read barrier, show every transaction whole or not at all. Other
 * requests go on. The methods block.
 */
public final class TxnPause {
  /** The time after which transactions go on even if this node has failed. */
  private static final Duration LONGEST = Duration.ofSeconds(3);

  /** The time for open transactions to end. */
  private static final Duration DRAINING = Duration.ofSeconds(1);

  private final List<ShardHandle> handles = new ArrayList<>();
  private final List<WriteReply> atStart;

  /** Pauses the first group and these shards, and waits for their open transactions. */
  public TxnPause(LocalReplicas groups, List<Shard> shards) {
    handles.add(LocalShard.first(groups));
    shards.forEach(shard -> handles.add(ShardLocator.ownGroup(shard, groups)));
    long end = groups.nanoTime() + DRAINING.toNanos();
    atStart =
        new RetryBudget(groups)
            .repeat(() -> pause(LONGEST), now -> !isQuiet(now) && groups.nanoTime() - end < 0)
            .join();
  }

  /** Lets transactions go on, and returns whether there was none since the pause began. */
  public boolean end() {
    return pause(Duration.ZERO).join().equals(atStart) && isQuiet(atStart);
  }

  private static boolean isQuiet(List<WriteReply> replies) {
    return replies.stream()
        .allMatch(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied done)
                    && !done.hasMore());
  }

  private CompletableFuture<List<WriteReply>> pause(Duration time) {
    List<CompletableFuture<WriteReply>> replies =
        handles.stream()
            .map(handle -> handle.submit(new TwoPhaseCommand.PausePrepares(time.toMillis())))
            .toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
        .thenApply(_ -> replies.stream().map(CompletableFuture::join).toList());
  }
}
