package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.verifyNoMoreInteractions;

import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that has committed entries 3 to 9 as the leader of term 2 meets other leaders. */
final class CommitTrackerTest {
  private static final LogPosition LAST = new LogPosition(2, 9);

  private final ReplicaPorts.Losses losses = mock();
  private final ReplicaEvents events = mock();
  @TempDir private Path group;
  private FlushMark mark;
  private CommitTracker tracker;
  private long term = 2;
  private long applied = 4;

  @BeforeEach
  void begin() throws IOException {
    mark = FlushMark.create(group, LAST, LogPosition.NONE);
    tracker = new CommitTracker(mark, () -> term, () -> applied, losses, events);
    tracker.committed(new LogPosition(2, 3), false);
    tracker.committed(LAST, true);
    tracker.committed(new LogPosition(2, 4), false); // as after a restart
  }

  @AfterEach
  void end() throws IOException {
    mark.close();
  }

  /** Returns a request with one entry of the leader's term. */
  private static AppendEntriesRequestProto append(long previousTerm, long leaderTerm, long index) {
    return AppendEntriesRequestProto.newBuilder()
        .setLeaderTerm(leaderTerm)
        .setPreviousLog(TermIndex.valueOf(previousTerm, index - 1).toProto())
        .addEntries(LogEntryProto.newBuilder().setTerm(leaderTerm).setIndex(index))
        .build();
  }

  @Test
  void aLeaderWithAllEntriesAndAFormerLeaderRaiseNoAlarm() throws IOException {
    tracker.check(append(2, 3, 10));
    term = 4;
    tracker.check(append(2, 3, 5));
    verifyNoInteractions(losses, events);
  }

  @Test
  void entriesAreKeptOnceFromWhereTheLogsPart() throws IOException {
    term = 3;
    tracker.check(append(3, 3, 7));
    tracker.check(append(2, 3, 5));
    tracker.committed(new LogPosition(3, 5), false);
    verify(losses).keep(5, LAST);
    verifyNoMoreInteractions(losses, events);
  }

  @Test
  void entriesThatCannotBeKeptAreNotCut() throws IOException {
    IOException full = new IOException("the disk is full");
    doThrow(full).when(losses).keep(5, LAST);
    assertThrows(IOException.class, () -> tracker.check(append(2, 3, 5)));
    tracker.committed(new LogPosition(3, 5), false);
    verify(events).logFailed(full);
    assertEquals(LAST, mark.committed().last());
  }

  @Test
  void aNodeThatHasAppliedLostEntriesStops() throws IOException {
    applied = 9;
    assertThrows(IOException.class, () -> tracker.check(append(3, 3, 10)));
    verify(losses).keep(9, LAST);
    verify(events).diverged();
  }

  @Test
  void aSecondLeaderOfTheSameTermStopsTheNode() throws IOException {
    applied = 0;
    assertThrows(IOException.class, () -> tracker.check(append(2, 2, 5)));
    verify(losses).keep(3, LAST);
    verify(events).diverged();
  }

  @Test
  void aNodeThatLeadsWithoutItsCommittedEntriesReportsThem() throws IOException {
    tracker.committed(new LogPosition(3, 9), false);
    verify(losses).keep(9, LAST);
    assertEquals(new LogPosition(3, 9), mark.committed().last());
  }

  @Test
  void theNoticeOfASnapshotShowsTheLoss(@TempDir Path other) throws IOException {
    try (FlushMark ofLeader = FlushMark.create(other, LAST, LogPosition.NONE)) {
      CommitTracker leader = new CommitTracker(ofLeader, () -> 4, () -> 0, losses, events);
      leader.committed(new LogPosition(3, 7), false);
      leader.committed(new LogPosition(4, 5_000), false);
      var notice =
          InstallSnapshotRequestProto.newBuilder()
              .setLeaderTerm(4)
              .setUnknownFields(leader.asFields());
      tracker.check(InstallSnapshotRequestProto.parseFrom(notice.build().toByteArray()));
    }
    verify(losses).keep(7, LAST);
  }
}
