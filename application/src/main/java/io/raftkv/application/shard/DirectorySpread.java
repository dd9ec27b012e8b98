package io.raftkv.application.shard;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.access.AccessDirectory;
import io.raftkv.domain.access.DirectoryEntry;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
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
        var _ = tell(group);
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
      Group group = groups.of(shard.id());
      CompletableFuture<Boolean> told =
          group != null
              ? tell(group)
              : shard.attempt() == 0 // it gets the directory before its first key
                  ? CompletableFuture.completedFuture(true)
                  : tell(shard);
      all = all.thenCombine(told, Boolean::logicalAnd);
    }
    return all;
  }

  private CompletableFuture<Boolean> tell(Shard shard) {
    AccessDirectory directory = groups.first().stateMachine().directory();
    long revision = directory.revision();
    return groups
        .distant()
        .ask(shard, new Visit.Obey(directory.entries()), true)
        .thenApply(reply -> reply instanceof VisitReply.Obeys(long known) && known >= revision);
  }

  /** Makes the group know the directory as this node does, and returns whether it does now. */
  CompletableFuture<Boolean> tell(Group group) {
    AccessDirectory directory = groups.first().stateMachine().directory();
    long revision = directory.revision();
    return revision <= group.stateMachine().directory().revision()
        ? CompletableFuture.completedFuture(true)
        : obey(group, directory.entries()).thenApply(known -> known >= revision);
  }

  /** Gives the group a directory, and returns the revision that it knows then; -1 if it failed. */
  static CompletableFuture<Long> obey(Group group, List<DirectoryEntry> directory) {
    return group
        .commit()
        .submit(new Command.ForShards(new ShardStep.AdoptDirectory(directory)))
        .thenApply(
            reply ->
                reply instanceof WriteReply.Applied(Outcome.ShardStepDone done)
                    ? done.number()
                    : -1L);
  }
}
