package io.raftkv.adapters.raft.group;

import static org.mockito.Mockito.RETURNS_MOCKS;
import static org.mockito.Mockito.mock;

import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import java.util.stream.Stream;

/** Contexts for the tests of a group's parts. */
public final class GroupContexts {
  private GroupContexts() {}

  /** Returns a context with these components. The others are mocks. */
  public static GroupContext of(Object... given) {
    return new GroupContext(
        pick(RaftOptions.class, given),
        pick(LocalIdentity.class, given),
        pick(JoinState.class, given),
        pick(ServingState.class, given),
        pick(CurrentReplica.class, given),
        pick(AppliedIndex.class, given),
        pick(PeerCalls.class, given),
        pick(RaftThreads.class, given));
  }

  private static <T> T pick(Class<T> type, Object... given) {
    return Stream.of(given)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseGet(() -> type == RaftOptions.class ? mock(type, RETURNS_MOCKS) : mock(type));
  }
}
