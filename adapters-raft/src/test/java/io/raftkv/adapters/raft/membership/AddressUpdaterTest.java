package io.raftkv.adapters.raft.membership;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.rpc.Duplicates;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.ArgumentCaptor;

final class AddressUpdaterTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSilentMemberMovesOnlyIfItAnswersAtTheAddressThatItReports(boolean answers)
      throws InterruptedException {
    CurrentReplica current = mock();
    PeerStatusTable reports = mock();
    StatusGossip gossip = mock();
    RaftThreads threads = mock();
    AddressUpdater.Change change = mock();
    Members members = new Members(Map.of("n1", "old:1"), Map.of(), 0);
    when(current.info())
        .thenReturn(new ReplicaInfo(false, false, "follower", "n1", 1, 0, 0, 1, 0, members));
    when(reports.otherAddress("n1", "old:1")).thenReturn("new:1");
    when(gossip.poll("n1", "old:1"))
        .thenReturn(CompletableFuture.<@Nullable PeerStatus>completedFuture(null));
    when(gossip.isAt("n1", "new:1")).thenReturn(answers);

    new AddressUpdater(current, reports, gossip, threads, new Duplicates(() -> 0), change).tick();
    ArgumentCaptor<Runnable> task = ArgumentCaptor.forClass(Runnable.class);
    verify(threads).work(task.capture());
    task.getValue().run();

    verify(change, times(answers ? 1 : 0)).make("n1", "new:1");
  }
}
