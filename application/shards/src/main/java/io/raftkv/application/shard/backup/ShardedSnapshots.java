package io.raftkv.application.shard.backup;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.backup.StateExport;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Snapshots and backups over all groups. A backup is one snapshot of all keys and the shard map.
 */
public final class ShardedSnapshots implements Snapshots {
  /** The time in which further attempts begin, after the first one has failed. */
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(15);

  private static final long PAUSE_MILLIS = 200;
  private static final BackupReply COPYING =
      new BackupReply.Failed("this standby is still copying its primary");

  private final LocalReplicas groups;
  private final StateExport export;
  private final Executor threads;

  /**
   * Creates the snapshots of a node.
   *
   * @param threads runs tasks that block, each on a thread of its own
   */
  public ShardedSnapshots(LocalReplicas groups, StateExport export, Executor threads) {
    this.groups = groups;
    this.export = export;
    this.threads = threads;
  }

  private List<Group> shards() {
    return groups.map().live().stream()
        .map(shard -> groups.of(shard.id()))
        .filter(Objects::nonNull)
        .toList();
  }

  @Override
  public CompletableFuture<SnapshotReply> take() {
    CompletableFuture<SnapshotReply> taken = groups.first().snapshots().take();
    for (Group group : shards()) {
      taken =
          taken.thenCombine(
              group.snapshots().take(),
              (before, next) ->
                  before instanceof SnapshotReply.Taken && !(next instanceof SnapshotReply.Taken)
                      ? next
                      : before);
    }
    return taken;
  }

  @Override
  public CompletableFuture<BackupReply> backup(Executor files, ReadConsistency least) {
    if (groups.cluster().role().is(StandbyState.Role.COPYING)) {
      return CompletableFuture.completedFuture(COPYING);
    }
    return open(files, least)
        .thenApplyAsync(
            reply -> {
              if (reply instanceof BackupReply.Opened opened
                  && groups.cluster().role().lastCopyIndex() >= opened.snapshot().index()) {
                discard(opened);
                return COPYING;
              }
              return reply instanceof BackupReply.Opened opened
                  ? withTimesAndHashes(opened)
                  : reply;
            },
            files);
  }

  /**
   * Lets readers tell whether the changes that they apply to a backup are of its history. May wait
   * for the disk.
   */
  private BackupReply withTimesAndHashes(BackupReply.Opened opened) {
    ChangePosition position = opened.position();
    return position == null
        ? opened
        : new BackupReply.Opened(
            opened.snapshot(),
            opened.contents(),
            opened.doubt(),
            position.withCursors(
                (id, cursor) -> {
                  Group group = groups.of(id);
                  return group == null ? cursor : group.stateMachine().withTimeAndHash(cursor);
                }));
  }

  private CompletableFuture<BackupReply> open(Executor files, ReadConsistency least) {
    long epoch = groups.cluster().ownership().epoch();
    if (!hasAllKeysSince(epoch)) {
      return CompletableFuture.supplyAsync(() -> write(least), files);
    }
    return groups
        .first()
        .snapshots()
        .backup(files, least)
        .thenCompose(
            reply -> {
              if (reply instanceof BackupReply.Opened opened && !hasAllKeysSince(epoch)) {
                discard(opened);
                // This may be the thread of the snapshots, and the executor may run tasks in place.
                return CompletableFuture.supplyAsync(() -> write(least), threads);
              }
              return CompletableFuture.completedFuture(reply);
            });
  }

  /** Returns whether the first group has all keys, and no transfer has come after that epoch. */
  private boolean hasAllKeysSince(long epoch) {
    ShardOwnership ownership = groups.cluster().ownership();
    return ownership.map().live().isEmpty() && ownership.epoch() == epoch;
  }

  private static void discard(BackupReply.Opened opened) {
    try {
      opened.contents().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private BackupReply write(ReadConsistency least) {
    long endNanos = 0;
    for (boolean isFirst = true; ; isFirst = false) {
      try (ConsistentCut cut = new ConsistentCut(groups)) {
        Refusal doubt = cut.findShards();
        return doubt == null || least == ReadConsistency.STALE
            ? write(cut)
            : new BackupReply.Refused(doubt);
      } catch (ConsistentCut.Missed e) {
        endNanos = isFirst ? groups.nanoTime() + RETRY_TIMEOUT.toNanos() : endNanos;
        if (groups.nanoTime() - endNanos > 0) {
          return new BackupReply.Failed(
              e.getMessage()
                  + "; see kvcli shard list, and try again, or stop the nodes and run raftkv recover --to-backup");
        }
      } catch (RejectedExecutionException stopping) {
        return new BackupReply.Refused(Refusal.SHUTTING_DOWN);
      }
      // The wait is random: two backups at once end each other's pause of transactions.
      long pause = groups.environment().random().nextLong(PAUSE_MILLIS);
      var _ = groups.environment().scheduler().after(Duration.ofMillis(pause)).join();
    }
  }

  private BackupReply write(ConsistentCut cut) throws ConsistentCut.Missed {
    MergedState state = cut.take();
    try {
      Snapshot written = export.write(state);
      return new BackupReply.Opened(
          written, written.contents().open(), cut.doubt(), cut.position());
    } catch (IOException e) {
      if (state.isVoid()) {
        throw new ConsistentCut.Missed(
            "a shard was lost to the backup: its node failed, or fast writes used up the memory");
      }
      return new BackupReply.Failed("the backup could not be written: " + e.getMessage());
    }
  }
}
