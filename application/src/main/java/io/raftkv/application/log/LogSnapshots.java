package io.raftkv.application.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.admin.Snapshots;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedLog;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Takes snapshots of the state that a log replicates. */
public final class LogSnapshots implements Snapshots {
  /** The number of snapshots to try, in case newer ones replace each before it is opened. */
  private static final int ATTEMPTS = 5;

  private final ReplicatedLog log;
  private final ReadBarrier barrier;

  /** Creates the use case for a log, which may not have been started yet. */
  public LogSnapshots(ReplicatedLog log, ReadBarrier barrier) {
    this.log = log;
    this.barrier = barrier;
  }

  @Override
  public CompletableFuture<SnapshotReply> take() {
    return log.snapshot();
  }

  @Override
  public CompletableFuture<BackupReply> backup(Executor files, ReadConsistency least) {
    return barrier
        .reach()
        .thenCompose(
            reached -> {
              Refusal doubt = reached.refusal();
              if (doubt == null) {
                return backup(files, ATTEMPTS, null);
              }
              return least == ReadConsistency.STALE
                  ? staleBackup(files, doubt)
                  : completed(new BackupReply.Refused(doubt));
            });
  }

  private CompletableFuture<BackupReply> staleBackup(Executor files, Refusal doubt) {
    // The barrier may end on the apply thread, which must not wait for a snapshot.
    return barrier
        .reachCommitted()
        .thenComposeAsync(
            own ->
                own.refusal() == null
                    ? backup(files, ATTEMPTS, doubt)
                    : completed(new BackupReply.Refused(own.refusal())),
            files);
  }

  private CompletableFuture<BackupReply> backup(
      Executor files, int attempts, @Nullable Refusal doubt) {
    return log.snapshot()
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case SnapshotReply.Taken(Snapshot snapshot) ->
                      open(snapshot, files, attempts, doubt);
                  case SnapshotReply.Refused(var why) -> completed(new BackupReply.Refused(why));
                  case SnapshotReply.Failed(String reason) ->
                      completed(new BackupReply.Failed(reason));
                },
            files);
  }

  private CompletableFuture<BackupReply> open(
      Snapshot snapshot, Executor files, int attempts, @Nullable Refusal doubt) {
    try {
      return completed(new BackupReply.Opened(snapshot, snapshot.contents().open(), doubt));
    } catch (FileNotFoundException replaced) {
      return attempts > 1
          ? backup(files, attempts - 1, doubt)
          : completed(
              new BackupReply.Failed("newer snapshots replace each one before it can be read"));
    } catch (IOException e) {
      return completed(
          new BackupReply.Failed(snapshot.name() + " could not be opened: " + e.getMessage()));
    }
  }

  private static CompletableFuture<BackupReply> completed(BackupReply reply) {
    return CompletableFuture.completedFuture(reply);
  }
}
