package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.atLeastOnce;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.rpc.PeerLoss;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

final class EarlyElectionTest {
  private static final List<String> FOLLOWERS = List.of("a", "b", "c", "d");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Replica replica = mock();
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  /** Returns the election of node a, which follows node c. */
  private EarlyElection follower() {
    Members members = new Members(Map.of("a", "a:1", "b", "b:1", "c", "c:1"), Map.of(), 0);
    CurrentReplica current = mock();
    when(current.get()).thenReturn(replica);
    when(replica.members()).thenReturn(members);
    RaftThreads threads = mock();
    doAnswer(call -> tasks.add(call.getArgument(1))).when(threads).afterAtDisk(any(), any());
    when(replica.forgetLeader("c", 0)).thenReturn(true);
    return new EarlyElection("", "a", current, threads, TIMEOUT);
  }

  private void loseLeader(EarlyElection election) {
    when(replica.leaderId()).thenReturn("c");
    election.peerLost("c:1", PeerLoss.ENDED);
    when(replica.leaderId()).thenReturn(null);
  }

  private void runAll() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void failedElectionsAreRepeatedWithMoreTimeUntilTheTimeout() {
    EarlyElection election = follower();
    loseLeader(election);
    loseLeader(election); // replaces the first turns
    runAll();

    ArgumentCaptor<Duration> quiet = ArgumentCaptor.captor();
    verify(replica, atLeastOnce()).campaign(quiet.capture());
    assertEquals(
        List.of(0L, 270L, 570L, 1_170L, 2_370L, 4_770L, 120L),
        quiet.getAllValues().stream().map(Duration::toMillis).toList());
  }

  @Test
  void aLateMessageOfTheLeaderEndsTheTurnsOnlyUntilTheNextReport() {
    EarlyElection election = follower();
    loseLeader(election);
    when(replica.leaderId()).thenReturn("c");
    runAll();
    verify(replica, never()).campaign(any());

    loseLeader(election);
    runAll();
    verify(replica).campaign(Duration.ZERO);
  }

  @Test
  void aSilentLeaderStaysWhileItsOwnCallsArrive() {
    EarlyElection election = follower();
    when(replica.leaderId()).thenReturn("c");
    when(replica.contactMillis()).thenReturn(3_000L, 3_400L);

    election.peerLost("c:1", PeerLoss.SILENT);
    assertEquals(0, tasks.size());
    election.peerLost("c:1", PeerLoss.SILENT);
    assertEquals(1, tasks.size());
  }

  @Test
  void theLossOfAFollowerStartsNothing() {
    when(replica.leaderId()).thenReturn("c");
    follower().peerLost("b:1", PeerLoss.ENDED);
    assertEquals(0, tasks.size());
  }

  @Test
  void noTwoFollowersStandAtOnceAndGroupsBeginWithDifferentOnes() {
    Set<String> first = new HashSet<>();
    for (String group : List.of("", "shard-1", "shard-2", "shard-3", "shard-4")) {
      TreeMap<Duration, String> turns = new TreeMap<>();
      for (String node : FOLLOWERS) {
        Duration at = Duration.ZERO;
        for (EarlyElection.Turn turn : EarlyElection.turns(group, FOLLOWERS, node, TIMEOUT)) {
          at = at.plus(turn.delay());
          assertNull(turns.put(at, node));
        }
      }
      first.add(turns.firstEntry().getValue());
    }

    assertEquals(Set.copyOf(FOLLOWERS), first);
  }

  @Test
  void aNodeThatIsNoMemberDoesNotStand() {
    assertEquals(List.of(), EarlyElection.turns("", FOLLOWERS, "e", TIMEOUT));
  }
}
