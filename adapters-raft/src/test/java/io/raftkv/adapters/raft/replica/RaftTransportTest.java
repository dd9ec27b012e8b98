package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;

import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.options.TestMemory;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.testkit.keys.InvertingCipher;
import java.io.IOException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.Test;

final class RaftTransportTest {
  @Test
  void aCopyOfAMemberAsksForNoVotesInAnyGroup() {
    PeerGroups groups = new PeerGroups(TestMemory.AMPLE);
    groups.duplicates().addSelf();
    RaftTransport transport =
        new RaftTransport(
            new ReplicaNetwork("n1:1", "shard-1", groups, mock()),
            new StoredEntries(InvertingCipher.NONE),
            new RaftProperties(),
            () -> false);
    IOException refused =
        assertThrows(
            IOException.class,
            () -> transport.requestVote(RequestVoteRequestProto.getDefaultInstance()));
    assertTrue(String.valueOf(refused.getMessage()).contains("a copy of a member"));
  }
}
