package io.raftkv.application.shard;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.group.Group;
import io.raftkv.domain.access.DirectoryEntry;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import io.raftkv.domain.state.StateImage;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Makes the groups of shards know the users and their rights, which the first group has. Safe for
 * any thread; does not block.
 */
public final class DirectorySpread {
  private final ShardGroups groups;

  /** Creates the use case for the groups of this node. */
  public DirectorySpread(ShardGroups groups) {
    this.groups = groups;
  }

  /** Makes the groups that this node leads know the directory as this node does. */
  public void lookAfterOwn() {
    for (Shard shard : Part.live(groups)) {
      Group group = groups.of(shard.id());
      if (group != null && group.replication().cluster().leadership().isLeader()) {
        var _ = tell(new LocalPlace(groups, shard.id(), group));
      }
    }
  }

  /**
   * Makes the groups of all shards know the directory as this node does.
   *
   * @return whether all of them do now
   */
  public CompletableFuture<Boolean> tellAll() {
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (Shard shard : Part.live(groups)) {
      if (shard.attempt() > 0) { // else it gets the directory before its first key
        all = all.thenCombine(tell(Part.own(shard, groups)), Boolean::logicalAnd);
      }
    }
    return all;
  }

  /** Makes the group know the directory as this node does, and returns whether it does now. */
  CompletableFuture<Boolean> tell(Place place) {
    long revision = groups.first().stateMachine().directory().revision();
    if (revision == 0
        || (place instanceof LocalPlace(_, _, Group group)
            && group.stateMachine().directory().revision() >= revision)) {
      return CompletableFuture.completedFuture(true);
    }
    // Only an image shows the directory of one moment, and the apply thread must not wait for one.
    return CompletableFuture.supplyAsync(this::directory, groups.waiting())
        .thenCompose(
            entries -> place.submit(new Command.ForShards(new ShardStep.AdoptDirectory(entries))))
        .thenApply(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.ShardStepDone done)
                    && done.number() >= revision);
  }

  private List<DirectoryEntry> directory() {
    try (StateImage image = groups.first().image()) {
      return image.directory();
    }
  }
}
