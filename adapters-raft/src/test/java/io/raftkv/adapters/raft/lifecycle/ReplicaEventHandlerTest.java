package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import org.junit.jupiter.api.Test;

/** Tests of the decision whether a follower fetches a snapshot. */
final class ReplicaEventHandlerTest {
  @Test
  void aFollowerThatLacksOnlyTheLeadersFirstEntryFetchesASnapshot() {
    AppliedIndex applied = mock();
    RaftThreads threads = mock();
    when(applied.get()).thenReturn(100L);
    ReplicaEventHandler handler =
        new ReplicaEventHandler(
            "",
            mock(),
            new ServingState(""),
            mock(),
            mock(),
            mock(),
            applied,
            mock(),
            mock(),
            threads,
            mock());

    var needless = handler.fetchSnapshot("n2:1", 100);
    assertTrue(needless.isDone());
    assertNull(needless.join());

    assertFalse(handler.fetchSnapshot("n2:1", 101).isDone());
    verify(threads).work(any());
  }
}
