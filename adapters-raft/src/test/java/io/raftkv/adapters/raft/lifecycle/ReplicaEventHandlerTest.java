package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.application.api.Refusal;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

/** Tests of what a node does upon the events of its replica. */
final class ReplicaEventHandlerTest {
  private final AppliedIndex applied = mock();
  private final LocalIdentity identity = mock();
  private final CurrentReplica current = mock();
  private final ReplicaSupervisor supervisor = mock();
  private final Runnable leave = mock();
  private final RaftThreads threads = mock();
  private final ServingState serving = new ServingState("");
  private final ReplicaEventHandler handler =
      new ReplicaEventHandler(
          GroupContexts.of(identity, serving, current, applied, threads),
          mock(),
          mock(),
          supervisor,
          leave,
          mock());

  @Test
  void aBrokenRuleTakesTheNodeOutOfService() {
    handler.ruleBroken("it has voted twice");
    assertEquals(Refusal.LOG_FAILED, serving.refusal());
    assertTrue(String.valueOf(serving.unavailableReason()).contains("it has voted twice; "));
  }

  @Test
  void aFailedLogNamesItsCause() throws IOException {
    handler.logFailed(new IOException("File too large"));
    ArgumentCaptor<Runnable> work = ArgumentCaptor.captor();
    verify(threads).work(work.capture());
    work.getValue().run();
    verify(supervisor).stopForFailedLog("its log cannot be written (File too large)");
  }

  @Test
  void aFollowerThatLacksOnlyTheLeadersFirstEntryFetchesASnapshot() {
    when(applied.get()).thenReturn(100L);
    var needless = handler.fetchSnapshot("n2:1", 100);
    assertTrue(needless.isDone());
    assertNull(needless.join());

    assertFalse(handler.fetchSnapshot("n2:1", 101).isDone());
    verify(threads).work(any());
  }

  @Test
  void aNodeWithLostWritesStopsOrLeavesIfItHasLedAlone() {
    Members alone = Members.NONE.with("n1", "a", false);
    when(identity.nodeId()).thenReturn("n1");
    when(current.members()).thenReturn(alone, alone.with("n2", "b", false));
    handler.diverged();
    assertNull(serving.refusal());
    handler.diverged();
    assertEquals(Refusal.DIVERGED, serving.refusal());
    verify(leave).run();
  }
}
