package io.raftkv.adapters.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContexts;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.membership.RaftClusterAdmin;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Cluster;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the polls of an idle shard leave its log alone. */
final class IdlePollsTest {
  private final CurrentReplica current = mock();

  @Test
  void aShardsLogIsMeasuredOnlyAfterAChange(@TempDir Path folder) {
    UUID id = UUID.randomUUID();
    LocalIdentity identity = mock();
    when(identity.clusterId()).thenReturn(id);
    RaftOptions shard = mock();
    when(shard.logFolder(id)).thenReturn(folder);
    RaftObserver observer = mock();
    RaftMetricsPoller poller =
        new RaftMetricsPoller(GroupContexts.of(identity, current, shard), mock(), observer);
    for (long last : new long[] {5, 5, 5, 6}) {
      when(current.info())
          .thenReturn(
              new ReplicaInfo(true, true, "leader", "n1", 1, last, last, 1, 0, Members.NONE));
      poller.readLogSize();
    }
    verify(observer, times(2)).logSize(0, 0);
  }

  @Test
  void onlyAnOpenReplicaLeads() {
    Cluster cluster =
        new RaftClusterAdmin(
            GroupContexts.of(current), mock(), mock(), mock(), mock(), mock(), mock());
    assertFalse(cluster.leads());
    Replica replica = mock();
    when(current.get()).thenReturn(replica);
    when(replica.leads()).thenReturn(true);
    assertFalse(cluster.leads());
    when(replica.isOpen()).thenReturn(true);
    assertTrue(cluster.leads());
    verify(current, never()).info();
  }
}
