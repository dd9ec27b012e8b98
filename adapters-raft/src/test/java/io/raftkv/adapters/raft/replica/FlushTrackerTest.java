package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.log.FlushMark;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.junit.jupiter.api.Test;

/** Ratis's flush index is too high from a truncation in memory until the files are cut, too. */
final class FlushTrackerTest {
  private final RaftStorageMetadataFile vote = mock(RaftStorageMetadataFile.class);
  private final FlushMark mark = mock();
  private final FlushTracker tracker = new FlushTracker(mark, vote, mock());

  FlushTrackerTest() throws IOException {
    when(vote.getMetadata()).thenReturn(RaftStorageMetadata.getDefault());
  }

  @Test
  void aTruncationLastsUntilTheDiskHasDoneTheLastOne() {
    assertFalse(tracker.isTruncating());
    var _ = tracker.truncate(8);
    var _ = tracker.flush(10); // of the old entries, which were queued before
    assertTrue(tracker.isTruncating());
    tracker.truncating();
    assertTrue(tracker.isTruncating());

    var _ = tracker.truncate(6);
    var _ = tracker.flush(8);
    assertTrue(tracker.isTruncating());
    tracker.truncating();
    var _ = tracker.flush(6);
    assertFalse(tracker.isTruncating());
  }

  /** Else a power cut could leave a mark beyond the log's end, which limits the node's votes. */
  @Test
  void theMarkIsLoweredOnDiskToTheLowestPendingCut() throws IOException {
    var _ = tracker.truncate(6);
    var _ = tracker.truncate(8);
    tracker.truncating();
    verify(mark).lower(new LogPosition(0, 5));
  }

  @Test
  void aNodeAsksForNoVotesDuringATruncation() {
    RaftTransport transport =
        new RaftTransport(
            new ReplicaNetwork("n1:1", "", new PeerGroups(TestMemory.AMPLE), mock()),
            new StoredEntries(InvertingCipher.NONE),
            new RaftProperties(),
            tracker::isTruncating);
    var _ = tracker.truncate(8);
    IOException refused =
        assertThrows(
            IOException.class,
            () -> transport.requestVote(RequestVoteRequestProto.getDefaultInstance()));
    assertTrue(String.valueOf(refused.getMessage()).contains("asks for no votes"));
  }

  @Test
  void aFlushIsMarkedOnlyOnceItIsSynced() throws IOException {
    var _ = tracker.flush(10);
    verifyNoInteractions(mark);
    tracker.synced(1);
    verify(mark).flushed(new LogPosition(0, 10));
  }

  @Test
  void aSecondCutMayBeTheLowerOne() throws IOException {
    var _ = tracker.truncate(8);
    var _ = tracker.truncate(6);
    tracker.truncating();
    verify(mark).lower(new LogPosition(0, 5));
  }
}
