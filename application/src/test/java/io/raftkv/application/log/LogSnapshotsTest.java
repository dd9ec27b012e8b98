package io.raftkv.application.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.BackupReply;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReadBarrier;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LogSnapshotsTest {
  private static final Snapshot.Contents REPLACED =
      () -> {
        throw new FileNotFoundException("gone");
      };

  private final HeldLog log = new HeldLog(1, true);
  private final LogSnapshots snapshots = new LogSnapshots(log, ReadBarrier.ALONE);
  private final List<Runnable> files = new ArrayList<>();

  private static SnapshotReply taken(int index, Snapshot.Contents contents) {
    return new SnapshotReply.Taken(
        new Snapshot("snapshot " + index, index, index + 100, 1, 3, contents));
  }

  private static Snapshot.Contents bytes() {
    return () -> new ByteArrayInputStream(new byte[] {1, 2, 3});
  }

  private BackupReply backup() {
    return snapshots.backup(Runnable::run, ReadConsistency.LINEARIZABLE).join();
  }

  @Test
  void takesSnapshotsFromTheLog() {
    SnapshotReply reply = taken(1, bytes());
    log.snapshots.add(reply);
    assertSame(reply, snapshots.take().join());
  }

  @Test
  void opensABackupOnTheGivenExecutor() throws IOException {
    log.snapshots.add(taken(7, bytes()));
    CompletableFuture<BackupReply> reply =
        snapshots.backup(files::add, ReadConsistency.LINEARIZABLE);
    assertEquals(false, reply.isDone());
    files.removeFirst().run();
    BackupReply.Opened opened = assertInstanceOf(BackupReply.Opened.class, reply.join());
    assertEquals(7, opened.snapshot().index());
    assertEquals(3, opened.contents().readAllBytes().length);
  }

  @Test
  void aBackupWithoutAQuorumNeedsAFlagAndSaysSo() {
    LogSnapshots cutOff =
        new LogSnapshots(
            log,
            () -> CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER)));
    log.snapshots.add(taken(7, bytes()));
    log.snapshots.add(taken(7, bytes()));
    assertEquals(
        new BackupReply.Refused(Refusal.NO_LEADER),
        cutOff.backup(Runnable::run, ReadConsistency.LINEARIZABLE).join());
    BackupReply reply = cutOff.backup(Runnable::run, ReadConsistency.STALE).join();
    assertEquals(Refusal.NO_LEADER, assertInstanceOf(BackupReply.Opened.class, reply).doubt());
    assertNull(assertInstanceOf(BackupReply.Opened.class, backup()).doubt());
  }

  @Test
  void retriesASnapshotThatWasReplacedBeforeItWasOpened() {
    log.snapshots.add(taken(1, REPLACED));
    log.snapshots.add(taken(2, REPLACED));
    log.snapshots.add(taken(3, bytes()));
    assertEquals(3, assertInstanceOf(BackupReply.Opened.class, backup()).snapshot().index());
  }

  @Test
  void givesUpAfterTooManyReplacedSnapshots() {
    for (int i = 0; i < 20; i++) {
      log.snapshots.add(taken(i, REPLACED));
    }
    assertInstanceOf(BackupReply.Failed.class, backup());
    assertTrue(log.snapshots.size() > 10);
  }

  @Test
  void passesOnRefusalsAndFailures() {
    log.snapshots.add(new SnapshotReply.Refused(Refusal.DISK_FULL));
    assertEquals(new BackupReply.Refused(Refusal.DISK_FULL), backup());
    log.snapshots.add(new SnapshotReply.Failed("no luck"));
    assertEquals(new BackupReply.Failed("no luck"), backup());
    log.snapshots.add(
        taken(
            1,
            () -> {
              throw new IOException("Input/output error");
            }));
    BackupReply.Failed failed = assertInstanceOf(BackupReply.Failed.class, backup());
    assertTrue(failed.reason().contains("snapshot 1"), failed::reason);
    assertTrue(failed.reason().contains("Input/output error"), failed::reason);
  }
}
