package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMethodRules;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Alarm;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.protocol.etcd.AlarmMember;
import io.raftkv.protocol.etcd.AlarmRequest;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.AuthRoleAddRequest;
import io.raftkv.protocol.etcd.CampaignRequest;
import io.raftkv.protocol.etcd.CampaignResponse;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.HashKVRequest;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaderKey;
import io.raftkv.protocol.etcd.LeaderRequest;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LeaseTimeToLiveRequest;
import io.raftkv.protocol.etcd.LeaseTimeToLiveResponse;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.LockRequest;
import io.raftkv.protocol.etcd.LockResponse;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.ProclaimRequest;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.ResignRequest;
import io.raftkv.protocol.etcd.SnapshotRequest;
import io.raftkv.protocol.etcd.StatusRequest;
import io.raftkv.protocol.etcd.StatusResponse;
import io.raftkv.protocol.etcd.UnlockRequest;
import io.raftkv.protocol.etcd.WatchGrpc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests etcd's services for leases, locks, elections and snapshots. */
final class ServicesTest {
  private ServedEtcd served;

  @BeforeEach
  void start() throws IOException {
    served = new ServedEtcd();
  }

  @AfterEach
  void stop() {
    served.close();
  }

  @Test
  void everyMethodHasARule() {
    for (ServiceDescriptor service :
        List.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            LockGrpc.getServiceDescriptor(),
            ElectionGrpc.getServiceDescriptor())) {
      for (MethodDescriptor<?, ?> method : service.getMethods()) {
        String name = method.getFullMethodName();
        assertTrue(
            EtcdMethodRules.isOpen(name) || EtcdMethodRules.TABLE.action(name) != null, name);
      }
    }
  }

  /** Clients take zeros for a member that has not started. */
  @Test
  void theStatusOfANewClusterHasNoZeros() {
    StatusResponse status =
        MaintenanceGrpc.newBlockingStub(served.channel).status(StatusRequest.getDefaultInstance());
    assertEquals(1, status.getRaftIndex());
    assertEquals(1, status.getRaftAppliedIndex());
    assertTrue(status.getDbSize() > 0);
  }

  private long grant(long seconds) {
    return LeaseGrpc.newBlockingStub(served.channel)
        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build())
        .getID();
  }

  @Test
  void leasesHaveTheirKeys() {
    long lease = grant(60);
    var _ =
        KVGrpc.newBlockingStub(served.channel)
            .put(
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setLease(lease)
                    .build());
    LeaseTimeToLiveResponse shown =
        LeaseGrpc.newBlockingStub(served.channel)
            .leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());
    assertEquals(60, shown.getGrantedTTL());
    assertEquals("k", shown.getKeys(0).toStringUtf8());
  }

  @Test
  void locksAndElectionsAreKeysWithTheirLease() {
    long lease = grant(60);
    LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(served.channel);
    ByteString name = ByteString.copyFromUtf8("job");
    ByteString key =
        locks.lock(LockRequest.newBuilder().setName(name).setLease(lease).build()).getKey();
    assertEquals("job/" + Long.toHexString(lease), key.toStringUtf8());
    var _ = locks.unlock(UnlockRequest.newBuilder().setKey(key).build());

    ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(served.channel);
    CampaignResponse won =
        elections.campaign(
            CampaignRequest.newBuilder()
                .setName(name)
                .setLease(lease)
                .setValue(ByteString.copyFromUtf8("me"))
                .build());
    LeaderRequest ask = LeaderRequest.newBuilder().setName(name).build();
    assertEquals("me", elections.leader(ask).getKv().getValue().toStringUtf8());
    assertEquals(won.getLeader().getRev(), elections.leader(ask).getKv().getCreateRevision());
    var _ = elections.resign(ResignRequest.newBuilder().setLeader(won.getLeader()).build());
  }

  @Test
  void onlyTheKeyAndRevisionOfThePresentTermProclaimAndResign() {
    ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(served.channel);
    ByteString name = ByteString.copyFromUtf8("jobs/web");
    CampaignRequest campaign =
        CampaignRequest.newBuilder().setName(name).setLease(grant(60)).build();
    LeaderRequest ask = LeaderRequest.newBuilder().setName(name).build();
    LeaderKey earlier = elections.campaign(campaign).getLeader();
    var _ = elections.resign(ResignRequest.newBuilder().setLeader(earlier).build());
    LeaderKey present = elections.campaign(campaign).getLeader();
    for (LeaderKey wrong :
        List.of(
            earlier,
            earlier.toBuilder().clearKey().build(),
            present.toBuilder().setRev(0).build(),
            present.toBuilder().setRev(1).build(),
            present.toBuilder().setRev(Long.MAX_VALUE).build(),
            present.toBuilder().setKey(ByteString.copyFromUtf8("other/5")).build(),
            present.toBuilder().setKey(name).build())) {
      ProclaimRequest proclaim = ProclaimRequest.newBuilder().setLeader(wrong).build();
      assertEquals(
          "UNKNOWN: election: not leader",
          assertThrows(StatusRuntimeException.class, () -> elections.proclaim(proclaim))
              .getMessage());
      var _ = elections.resign(ResignRequest.newBuilder().setLeader(wrong).build());
      assertEquals(present.getRev(), elections.leader(ask).getKv().getModRevision());
    }
    LeaderKey bare = present.toBuilder().clearName().clearLease().build();
    var _ = elections.proclaim(ProclaimRequest.newBuilder().setLeader(bare).setValue(name).build());
    assertEquals(name, elections.leader(ask).getKv().getValue());
    var _ = elections.resign(ResignRequest.newBuilder().setLeader(bare).build());
    assertThrows(StatusRuntimeException.class, () -> elections.leader(ask));
  }

  @Test
  void aSnapshotEndsWithItsHash() throws Exception {
    var _ =
        KVGrpc.newBlockingStub(served.channel)
            .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    var parts =
        MaintenanceGrpc.newBlockingStub(served.channel)
            .snapshot(SnapshotRequest.getDefaultInstance());
    while (parts.hasNext()) {
      parts.next().getBlob().writeTo(all);
    }
    byte[] file = Arrays.copyOf(all.toByteArray(), all.size() - 32);
    assertEquals(0, file.length % 512);
    assertArrayEquals(
        MessageDigest.getInstance("SHA-256").digest(file),
        Arrays.copyOfRange(all.toByteArray(), file.length, all.size()));
  }

  private ByteString snapshot() {
    ByteString file = ByteString.EMPTY;
    var parts =
        MaintenanceGrpc.newBlockingStub(served.channel)
            .snapshot(SnapshotRequest.getDefaultInstance());
    while (parts.hasNext()) {
      file = file.concat(parts.next().getBlob());
    }
    return file;
  }

  @Test
  void aNodeWithoutAQuorumGivesTheSameSnapshot() {
    var _ = served.live.store().leases().grant(Duration.ofHours(1), 7).join();
    var _ =
        KVGrpc.newBlockingStub(served.channel)
            .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setLease(7).build());
    var _ =
        AuthGrpc.newBlockingStub(served.channel)
            .roleAdd(AuthRoleAddRequest.newBuilder().setName("app").build());
    ByteString withQuorum = snapshot();
    served.barrier =
        () -> CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER));
    assertEquals(withQuorum, snapshot());
  }

  @Test
  void aHoldersSecondLockWritesNothing() {
    LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(served.channel);
    LockRequest request =
        LockRequest.newBuilder()
            .setName(ByteString.copyFromUtf8("job"))
            .setLease(grant(60))
            .build();
    LockResponse first = locks.lock(request);
    assertEquals(first, locks.lock(request));
    var _ =
        KVGrpc.newBlockingStub(served.channel)
            .deleteRange(DeleteRangeRequest.newBuilder().setKey(first.getKey()).build());
    assertEquals(4, locks.lock(request).getHeader().getRevision());
  }

  @Test
  void theHashOfARevisionStaysAfterLaterWrites() {
    var maintenance = MaintenanceGrpc.newBlockingStub(served.channel);
    for (int revision = 1; revision <= 2; revision++) {
      HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
      int before = maintenance.hashKV(request).getHash();
      assertNotEquals(0, before);
      var _ =
          KVGrpc.newBlockingStub(served.channel)
              .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
      assertEquals(before, maintenance.hashKV(request).getHash());
    }
  }

  @Test
  void aFullDiskOrStoreIsOneAlarm() {
    var maintenance = MaintenanceGrpc.newBlockingStub(served.channel);
    Alarm disk = new Alarm("disk_full", "", 0);
    for (List<Alarm> alarms :
        List.of(List.of(disk), List.of(disk, new Alarm("store_full", "", 0)))) {
      NodeCondition full =
          new NodeCondition(
              0,
              0,
              0,
              0,
              0,
              0,
              0,
              "",
              alarms,
              List.of(),
              LeaderPreference.NEUTRAL,
              0,
              "",
              -1,
              null);
      served.cluster.members =
          List.of(
              new Cluster.Member(
                  "n2", "", true, "follower", null, null, 0, 0, 0, null, full, Map.of()));
      AlarmMember raised = maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarms(0);
      assertEquals(
          List.of("memberID:" + Long.toUnsignedString(raised.getMemberID()) + " alarm:NOSPACE"),
          maintenance.status(StatusRequest.getDefaultInstance()).getErrorsList());
    }
  }

  private void raise(String code) {
    served.condition =
        new NodeCondition(
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            "",
            List.of(new Alarm(code, "text", 0)),
            List.of(),
            LeaderPreference.NEUTRAL,
            0,
            "",
            -1,
            null);
  }

  @Test
  void aWarningIsNoErrorOfTheStatus() {
    raise("member_silent");
    assertEquals(
        List.of(),
        MaintenanceGrpc.newBlockingStub(served.channel)
            .status(StatusRequest.getDefaultInstance())
            .getErrorsList());
  }

  @Test
  void disarmingReturnsOnlyTheAlarmThatHasEnded() {
    var maintenance = MaintenanceGrpc.newBlockingStub(served.channel);
    raise("store_full");
    AlarmMember raised = maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarms(0);
    AlarmRequest.Builder disarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setAlarm(raised.getAlarm());
    assertEquals(0, maintenance.alarm(disarm.setMemberID(7).build()).getAlarmsCount());
    assertEquals(
        List.of(raised),
        maintenance.alarm(disarm.setMemberID(raised.getMemberID()).build()).getAlarmsList());
    assertEquals(0, maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsCount());
  }
}
