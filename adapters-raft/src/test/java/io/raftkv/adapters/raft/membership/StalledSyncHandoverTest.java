package io.raftkv.adapters.raft.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.PeerStatuses;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node a leads b and c. */
final class StalledSyncHandoverTest {
  private final Replica replica = mock();
  private final CurrentReplica current = mock();
  private final PeerStatusTable reports = mock();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<String> handovers = new ArrayList<>();

  private StalledSyncHandover leader(long heartbeatMillis) {
    when(current.get()).thenReturn(replica);
    when(replica.leads()).thenReturn(true);
    when(replica.members())
        .thenReturn(new Members(Map.of("a", "a:1", "b", "b:1", "c", "c:1"), Map.of(), 0));
    RaftThreads threads = mock();
    doAnswer(call -> timers.add(call.getArgument(1))).when(threads).after(any(), any());
    return new StalledSyncHandover(
        current, reports, threads, Duration.ofMillis(heartbeatMillis), handovers::add);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the others are fast,              1800,  600, b c,    2, 1",
    "the others were idle,             1800,  600, b c,   -1, 1",
    "the write is too short,           1800,  499, b c,    2, 0",
    "a short timeout changes nothing,   300,  499, b c,    2, 0",
    "a long timeout tolerates more,    6000, 1899, b c,    2, 0",
    "one other voter is no quorum,     1800, 5000, b,      2, 0",
    "all disks are slow but not in step, 1800, 1900, b c, 2000, 0"
  })
  void handsOverOnlyToAFarFasterQuorum(
      String name, long heartbeat, long write, String ahead, long delay, int expected) {
    StalledSyncHandover handover = leader(heartbeat);
    PeerStatus report =
        PeerStatuses.with(
            PeerStatuses.of("b", UUID.randomUUID(), "follower", LogPosition.NONE, List.of()),
            new NodeCondition(
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    "",
                    List.of(),
                    List.of(),
                    LeaderPreference.NEUTRAL,
                    0,
                    "",
                    -1,
                    null)
                .withDelay(delay));
    when(reports.recent(any())).thenReturn(report);
    when(replica.followersAhead()).thenReturn(List.of(ahead.split(" ")));
    when(current.diskUseNanos()).thenReturn(Duration.ofMillis(write).toNanos());

    handover.writing();
    timers.remove().run();
    assertEquals(List.of(), handovers, "the whole process may have paused");
    timers.remove().run();

    assertEquals(expected, handovers.size(), name);
    assertEquals(1 - expected, timers.size(), "the write is checked again");
  }

  @Test
  void allWritesShareOneTimerAndIdleNodesAndFollowersHaveNone() {
    StalledSyncHandover handover = leader(1_800);
    handover.writing();
    handover.writing();
    assertEquals(1, timers.size());

    when(current.diskUseNanos()).thenReturn(-1L);
    timers.remove().run();
    when(replica.leads()).thenReturn(false);
    handover.writing();
    assertEquals(0, timers.size());

    when(replica.leads()).thenReturn(true);
    handover.writing();
    assertEquals(1, timers.size());
  }
}
