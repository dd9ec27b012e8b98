package io.raftkv.application.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StandaloneClusterTest {
  private final StateMachine machine =
      new StateMachine(new Retention(10, 1 << 20), ChangeListener.NONE);
  private @Nullable String unavailableReason;
  private final StandaloneCluster cluster =
      new StandaloneCluster(
          "n1", "1.2.3", machine::view, () -> unavailableReason, () -> null, System::nanoTime);

  private void apply(long index) {
    Command put = new Command.Put(Key.of("k"), Value.EMPTY, 0, Precondition.NONE);
    var _ = machine.apply(new LogEntry(index, new CommandBatch(0, List.of(put))));
  }

  @Test
  void aStandaloneServerIsItsOwnLeader() {
    apply(1);
    apply(2);
    cluster.servesClientsAt("here:8080", "here:9090");
    Leadership leadership = cluster.leadership();
    assertEquals("n1", leadership.nodeId());
    assertEquals("n1", leadership.leaderId());
    assertEquals("standalone", leadership.role());
    assertTrue(leadership.isLeader());
    assertEquals("", leadership.leaderAddress());
    assertEquals("here:8080", leadership.leaderHttpAddress());
    assertEquals("here:9090", leadership.leaderGrpcAddress());
    assertEquals(2, leadership.commitIndex());
    assertEquals(2, leadership.appliedIndex());
    assertEquals(2, leadership.lastLogIndex());
    assertEquals(0, leadership.peers());
    assertEquals(0, leadership.leaderChanges());
    assertEquals(0, leadership.contactMillis());
    assertTrue(leadership.leaderMillis() >= 0);
    assertEquals(List.of(), cluster.elections());
  }

  @Test
  void aStandaloneServerIsTheOnlyMember() {
    apply(1);
    cluster.servesClientsAt("here:8080", "");
    assertNull(cluster.leadership().leaderGrpcAddress());
    assertEquals(
        List.of(
            new Member(
                "n1", "", true, "standalone", "here:8080", "1.2.3", 1, 1, 0, null, null, Map.of())),
        cluster.members().join());
  }

  @Test
  void theUnavailableReasonIsReported() {
    unavailableReason = "disk_full";
    Member self = cluster.members().join().getFirst();
    assertEquals("disk_full", self.unavailableReason());
    assertNull(self.httpAddress());
    assertNull(cluster.leadership().leaderHttpAddress());
  }

  @Test
  void changesAreRefusedWithARemedy() {
    for (ChangeReply reply :
        List.of(
            cluster.join(new JoinRequest("n2", "node2:7000")).join(),
            cluster.remove("n1").join(),
            cluster.remove("n2").join(),
            cluster.stepDown().join(),
            cluster.transfer("n2").join())) {
      ChangeReply.Refused refused = assertInstanceOf(ChangeReply.Refused.class, reply);
      assertEquals("standalone", refused.code());
      assertEquals(
          "this node runs alone; to form a cluster, stop it, run raftkv migrate DATA_DIR, and start"
              + " it with raft.enabled and raft.bootstrap (see docs/cluster.md)",
          refused.reason());
    }
  }

  @Test
  void aTransferToTheLeaderSucceeds() {
    assertEquals(new ChangeReply.Done("n1"), cluster.transfer("n1").join());
  }
}
