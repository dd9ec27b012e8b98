package io.raftkv.application.shard;

import io.raftkv.application.api.BackupReply;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.Snapshot;
import io.raftkv.application.api.SnapshotReply;
import io.raftkv.application.api.Snapshots;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.ReadBarrier;
import io.raftkv.application.port.StateExport;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.state.HeldKeys;
import io.raftkv.domain.state.MergedState;
import io.raftkv.domain.state.StateImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Snapshots and backups over all groups. A backup holds all keys as those of a store without
 * shards, so each restore begins with one.
 */
public final class ShardedSnapshots implements Snapshots {
  /** The number of times to try, in case keys are on their way from one group to another. */
  private static final int ATTEMPTS = 50;

  private static final long PAUSE_MILLIS = 100;

  private final ShardGroups groups;
  private final StateExport export;

  /** Creates the use case for the groups of this node. */
  public ShardedSnapshots(ShardGroups groups, StateExport export) {
    this.groups = groups;
    this.export = export;
  }

  private List<Group> shards() {
    return Part.live(groups).stream()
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
  public CompletableFuture<BackupReply> backup(Executor files) {
    return Part.live(groups).isEmpty()
        ? groups.first().snapshots().backup(files)
        : backup(files, ATTEMPTS);
  }

  private CompletableFuture<BackupReply> backup(Executor files, int attempts) {
    CompletableFuture<ReadBarrier.Reached> reached =
        groups.first().readGate().whenReadable(ReadConsistency.LINEARIZABLE);
    for (Group group : shards()) {
      reached =
          reached.thenCombine(
              group.readGate().whenReadable(ReadConsistency.LINEARIZABLE),
              (before, now) -> before.refusal() == null ? now : before);
    }
    return reached.thenComposeAsync(
        now ->
            now.refusal() == null
                ? write(files, attempts)
                : CompletableFuture.completedFuture(new BackupReply.Refused(now.refusal())),
        files);
  }

  /** Returns the keys of the shard, which other nodes send if this one does not have them. */
  private HeldKeys keys(Shard shard) {
    return switch (Part.own(shard, groups)) {
      case LocalPlace(var _, long _, Group group) -> group.image();
      case DistantPlace place -> new DistantKeys(place);
    };
  }

  private CompletableFuture<BackupReply> write(Executor files, int attempts) {
    StateImage first = groups.first().image();
    List<HeldKeys> others = new ArrayList<>();
    try {
      Part.live(groups).forEach(shard -> others.add(keys(shard)));
      MergedState merged = MergedState.of(first, others);
      if (merged != null) {
        Snapshot written = export.write(merged);
        return CompletableFuture.completedFuture(
            new BackupReply.Opened(written, written.contents().open(), null));
      }
    } catch (IOException e) {
      if (!first.isVoid() && others.stream().noneMatch(HeldKeys::isVoid)) { // else keys have moved
        return CompletableFuture.completedFuture(
            new BackupReply.Failed("the backup could not be written: " + e.getMessage()));
      }
    } finally {
      first.close();
      others.forEach(HeldKeys::close);
    }
    if (attempts == 1) {
      return CompletableFuture.completedFuture(new BackupReply.Refused(Refusal.MOVED));
    }
    Executor later = CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, files);
    return CompletableFuture.runAsync(() -> {}, later)
        .thenCompose(_ -> backup(files, attempts - 1));
  }
}
