package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.SyncedFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower's members are the last ones in its log, whatever an append replaces or repeats. */
final class FollowerMembersTest extends ReplicaTestCase {
  @ParameterizedTest
  @CsvSource({
    "replaced by members, 2, true, 1",
    "replaced by another entry, 2, false, 0",
    "resent, 1, true, 2"
  })
  void afterASecondAppendOfEntryOne(String name, long term, boolean hasMembers, long expected)
      throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      var three =
          append(1)
              .addEntries(first(1))
              .addEntries(first(1).setIndex(1))
              .addEntries(first(1).setIndex(2));
      assertEquals(AppendResult.SUCCESS, send(three));
      var entry = first(term).setIndex(1);
      if (!hasMembers) {
        entry.getStateMachineLogEntryBuilder().setClientId(ClientId.randomId().toByteString());
      }

      assertEquals(
          AppendResult.SUCCESS,
          send(append(2).setPreviousLog(TermIndex.valueOf(1, 0).toProto()).addEntries(entry)));

      assertEquals(expected, divisionOf(replica).getRaftConf().getLogEntryIndex(), name);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "of a deposed leader, 1, 0, 2",
    "of a deposed leader with members that were never committed, 1, 100, 2",
    "that its leader's later members have overtaken, 2, 0, 2",
    "of the leader with later members, 2, 100, 100",
    "of a new leader that lacks the last members, 3, 0, 0"
  })
  void afterANotice(String name, long term, long index, long expected) throws Exception {
    when(events.fetchSnapshot(any(), anyLong())).thenReturn(new CompletableFuture<>());
    try (Replica replica = create(Duration.ofHours(1))) {
      var three =
          append(2)
              .addEntries(first(2))
              .addEntries(first(2).setIndex(1))
              .addEntries(first(2).setIndex(2));
      assertEquals(AppendResult.SUCCESS, send(three));

      endpoint().installSnapshot(noticeWithMembers(term, index));

      assertEquals(expected, divisionOf(replica).getRaftConf().getLogEntryIndex(), name);
    }
  }

  @Test
  void aLateNoticeDoesNotUndoTheMembersOfALaterOne() throws Exception {
    when(events.fetchSnapshot(any(), anyLong())).thenReturn(new CompletableFuture<>());
    try (Replica replica = create(Duration.ofHours(1))) {
      endpoint().installSnapshot(noticeWithMembers(1, 100));
      endpoint().installSnapshot(noticeWithMembers(1, 50));
      assertEquals(100, divisionOf(replica).getRaftConf().getLogEntryIndex());
    }
  }

  /** A replica that has lost its list of members would take that file for the present list. */
  @Test
  void theFirstMembersGetNoFileOfTheirOwn() throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      Path log = divisionOf(replica).getRaftStorage().getStorageDir().getCurrentDir().toPath();
      assertEquals(2, divisionOf(replica).getRaftConf().getCurrentPeers().size());
      assertFalse(Files.exists(log.resolve("raft-meta.bootstrap")));
    }
  }

  @Test
  void membersThatCannotBeStoredFailTheLogAndAreNotApplied() throws Exception {
    long before = applied.get();
    try (Replica replica = create(Duration.ofHours(1))) {
      Path log = divisionOf(replica).getRaftStorage().getStorageDir().getCurrentDir().toPath();
      Files.createDirectories(log.resolve("raft-meta.conf.tmp/obstacle"));

      var two = append(1).addEntries(first(1)).addEntries(first(1).setIndex(1));
      assertEquals(AppendResult.SUCCESS, send(two.setLeaderCommit(1)));

      verify(events, timeout(30_000).times(2)).logFailed(any(IOException.class));
    }
    assertEquals(before, applied.get());
  }

  @Test
  void aNoticeOfASnapshotAndAnEntryStoreTheirMembersOneAfterTheOther() throws Exception {
    when(events.fetchSnapshot(any(), anyLong())).thenReturn(new CompletableFuture<>());
    var writes = new CompletableFuture<Boolean>();
    var mayWrite = new CompletableFuture<Boolean>();
    CodeInjectionForTesting.put(
        SyncedFiles.OPENED,
        (file, _, _) ->
            ((Path) file).endsWith("raft-meta.conf.tmp")
                && writes.complete(true)
                && mayWrite.join());
    try (Replica replica = create(Duration.ofHours(1))) {
      var two = append(1).addEntries(first(1)).addEntries(first(1).setIndex(1));
      assertEquals(AppendResult.SUCCESS, send(two.setLeaderCommit(0)));
      writes.get();
      var notice = new FutureTask<>(() -> endpoint().installSnapshot(noticeWithMembers(1, 100)));
      Thread sender = Thread.ofPlatform().daemon().start(notice);
      while (sender.isAlive() && !waitsToStoreMembers(sender)) {
        LockSupport.parkNanos(1_000_000);
      }

      mayWrite.complete(true);
      assertEquals(InstallSnapshotResult.IN_PROGRESS, notice.get().getResult());
      assertEquals(100, divisionOf(replica).getRaftConf().getLogEntryIndex());
    }
    verify(events, never()).logFailed(any());
  }

  private InstallSnapshotRequestProto noticeWithMembers(long term, long index) {
    return InstallSnapshotRequestProto.newBuilder()
        .setServerRequest(header())
        .setLeaderTerm(term)
        .setNotification(
            NotificationProto.newBuilder()
                .setFirstAvailableTermIndex(TermIndex.valueOf(1, 150).toProto()))
        .setLastRaftConfigurationLogEntryProto(first(1).setIndex(index))
        .build();
  }

  private static boolean waitsToStoreMembers(Thread thread) {
    return thread.getState() == Thread.State.BLOCKED
        && Stream.of(thread.getStackTrace())
            .limit(1)
            .anyMatch(frame -> frame.getMethodName().equals("writeRaftConfiguration"));
  }
}
