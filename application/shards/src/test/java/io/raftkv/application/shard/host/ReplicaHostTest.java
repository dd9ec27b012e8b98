package io.raftkv.application.shard.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.group.Group;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a node opens and removes replicas, in one thread and without files. */
final class ReplicaHostTest {
  private static final Map<String, String> MEMBERS = Map.of("n1", "n1:7000", "n2", "n2:7000");
  private static final Shard NEW =
      new Shard(1, KeyRange.ALL, Shard.Stage.FILLING, 0, 0, MEMBERS, 0, false);

  private final Group first = mock(Group.class, RETURNS_DEEP_STUBS);
  private final Group shard = mock(Group.class, RETURNS_DEEP_STUBS);
  private final ReplicaFiles files = mock(ReplicaFiles.class);
  private final ReplicaFactory factory = mock(ReplicaFactory.class);
  private final ReplicaPeers peers = mock(ReplicaPeers.class);
  private final ExecutorService slow = mock(ExecutorService.class);
  private final List<String> lines = new ArrayList<>();
  private long nanos;

  @BeforeEach
  void begin() throws IOException {
    doAnswer(
            call -> {
              call.<Runnable>getArgument(0).run();
              return null;
            })
        .when(slow)
        .execute(any());
    doReturn(new LogStart.Ready(0, 0, 0, 0)).when(shard).start();
    when(factory.create(anyLong(), any(), anyInt())).thenReturn(shard);
    when(peers.removalCheck(anyLong())).thenReturn(_ -> false);
    when(first.readGate().hasCaughtUp()).thenReturn(true);
    mapHas(NEW);
  }

  private void mapHas(Shard... shards) {
    when(first.stateMachine().ownership().map())
        .thenReturn(new ShardMap(List.of(shards), List.of(), List.of()));
  }

  private ReplicaHost host(long shardsMax) {
    return host(shardsMax, new Retention(10, 800, 1_600));
  }

  private ReplicaHost host(long shardsMax, Retention retention) {
    return new ReplicaHost(
        first,
        new ClusterState(first, () -> null),
        new HostOptions("n1", "", retention, 1_000, Long.MAX_VALUE, shardsMax, 1 << 20, 1 << 20),
        files,
        factory,
        peers,
        ShardTransport.NONE,
        new ReplicaHost.Threads(slow, mock(ScheduledExecutorService.class), Runnable::run),
        () -> nanos,
        (level, _, text, _) -> lines.add(level + " " + text));
  }

  @Test
  void aNodeWithItsFirstDiskBootstrapsANewShard() {
    host(1).reconcile();
    verify(factory).create(1, MEMBERS, 1);
    assertEquals(List.of("INFO opened shard 1"), lines);
  }

  @Test
  void onlyAMapThatHasCaughtUpShowsThatThereAreNoShards() {
    when(first.readGate().hasCaughtUp()).thenReturn(false);
    mapHas();
    ReplicaHost host = host(1);
    host.reconcile();
    assertFalse(host.hasNoShards());
    when(first.readGate().hasCaughtUp()).thenReturn(true);
    host.reconcile();
    assertTrue(host.hasNoShards());
    mapHas(NEW);
    assertFalse(host.hasNoShards());
  }

  @Test
  void aNodeThatMayHaveANewDiskOnlyJoins() {
    when(first.replication().wasAdmitted()).thenReturn(true);
    host(1).reconcile();
    verify(factory).create(1, Map.of(), 1);
  }

  @Test
  void aMapThatHasNotCaughtUpDeletesNoFiles() throws IOException {
    when(files.recover()).thenReturn(Set.of(1L));
    when(files.hasMember(1)).thenReturn(true);
    when(first.readGate().hasCaughtUp()).thenReturn(false);
    mapHas();
    ReplicaHost host = host(1);
    host.reconcile();
    verify(shard).start();
    verify(files, never()).delete(1);
    assertNull(host.of(1));
    when(first.readGate().hasCaughtUp()).thenReturn(true);
    host.reconcile();
    verify(files).delete(1);
  }

  /** The node was removed and named again, and the leader is the member that it is to replace. */
  @Test
  void aRemovalIsConfirmedByALeaderThatTheMapDoesNotName() throws IOException {
    Cluster.Member leader =
        new Cluster.Member(
            "n3", "n3:7000", true, "follower", null, null, 0, 0, 0, null, null, Map.of());
    when(first.replication().cluster().lastReported()).thenReturn(List.of(leader));
    when(peers.removalCheck(1)).thenReturn(addresses -> addresses.contains("n3:7000"));
    doReturn(new LogStart.Refused("this node was removed")).when(shard).start();
    ReplicaHost host = host(1);
    host.reconcile();
    verify(files, never()).delete(1);
    nanos += 3_000_000_000L;
    host.reconcile();
    verify(files).delete(1);
  }

  @Test
  void aNodeThatIsToLeaveDoesNotAskItself() throws IOException {
    Cluster.Member self =
        new Cluster.Member(
            "n1", "n1:7000", true, "follower", null, null, 0, 0, 0, null, null, Map.of());
    when(first.replication().cluster().lastReported()).thenReturn(List.of(self));
    when(peers.removalCheck(1)).thenReturn(addresses -> !addresses.contains("n1:7000"));
    ReplicaHost host = host(1);
    host.reconcile();
    mapHas(
        new Shard(1, KeyRange.ALL, Shard.Stage.FILLING, 0, 0, Map.of("n2", "n2:7000"), 0, false));
    nanos += 3_000_000_000L;
    host.reconcile();
    verify(files).delete(1);
  }

  @Test
  void aStepThatThrowsIsRepeatedAfterAPause() {
    when(factory.create(anyLong(), any(), anyInt()))
        .thenThrow(new IllegalStateException())
        .thenReturn(shard);
    ReplicaHost host = host(1);
    host.reconcile();
    host.reconcile();
    assertEquals(List.of("ERROR a periodic task failed; it runs again"), lines);
    nanos += 3_000_000_000L;
    host.reconcile();
    verify(factory, times(2)).create(1, MEMBERS, 1);
    assertSame(shard, host.of(1));
  }

  @Test
  void aFullNodeOpensNoShardAndSaysSoOnce() {
    ReplicaHost host = host(0);
    host.reconcile();
    host.reconcile();
    assertNull(host.of(1));
    assertEquals(
        List.of(
            "ERROR this node has 0 shards, and no memory for more; raise its -Xmx, or add nodes"),
        lines);
    host(1).reconcile();
    assertEquals("INFO opened shard 1", lines.getLast());
  }

  @Test
  void historyIsSharedHalfEquallyAndHalfBySize() {
    when(first.stateMachine().bytes()).thenReturn(100L);
    when(shard.stateMachine().bytes()).thenReturn(300L);
    host(1).reconcile();
    verify(first).limit(new Retention(10, 300, 1_600, 800), 700);
    verify(shard).limit(new Retention(10, 500, 1_600, 800), 900);
  }

  @ParameterizedTest
  @CsvSource({"500, 500, 300, 600", "100, 900, 200, 700", "900, 0, 800, 600"})
  void theGroupWithTheOldestBlockGivesWay(long older, long newer, long olderMax, long newerMax) {
    when(first.stateMachine().history().blockBytes()).thenReturn(older);
    when(shard.stateMachine().history().blockBytes()).thenReturn(newer);
    when(shard.stateMachine().history().oldestBlockMillis()).thenReturn(1L);

    host(1).reconcile();

    verify(first).limit(new Retention(10, 200, 1_600, olderMax), 1_000);
    verify(shard).limit(new Retention(10, 200, 1_600, newerMax), 1_000);
  }

  @ParameterizedTest
  @CsvSource({"1000, 800", "500, 1600", "0, 2400"})
  void theHistoryGetsTheRoomThatTheKeysLeave(long keyBytes, long blockBytes) {
    when(first.stateMachine().bytes()).thenReturn(keyBytes);

    host(1, new Retention(10, 800, 1_600, 2_400)).trimBlocks();

    verify(first.stateMachine().history()).trimBlocks(blockBytes);
  }

  @Test
  void aStopClosesAllGroupsAndKeepsTheirFiles() throws IOException {
    ReplicaHost host = host(1);
    host.reconcile();
    host.stop();
    verify(first.replication().log()).close();
    verify(shard.replication().log()).close();
    verify(files, never()).delete(1);
  }
}
