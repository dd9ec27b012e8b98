package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.adapters.grpc.etcd.call.ScriptedClient;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.adapters.grpc.etcd.kv.RangeReads;
import io.raftkv.adapters.grpc.etcd.lease.EtcdElectionService;
import io.raftkv.adapters.grpc.etcd.lease.EtcdLeaseService;
import io.raftkv.protocol.etcd.CampaignRequest;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.LeaderKey;
import io.raftkv.protocol.etcd.LeaderRequest;
import io.raftkv.protocol.etcd.LeaderResponse;
import io.raftkv.protocol.etcd.LeaseKeepAliveRequest;
import io.raftkv.protocol.etcd.LeaseKeepAliveResponse;
import io.raftkv.protocol.etcd.ProclaimRequest;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client that reads no responses cannot make a stream hold more and more of them. */
final class BackPressureTest {
  private final ServedEtcd served;
  private final ResponseHeaders responseHeaders;

  BackPressureTest() throws IOException {
    served = new ServedEtcd();
    responseHeaders =
        new ResponseHeaders(
            served.cluster, served.useCases.node(), served.useCases.admissionControl().scheduler());
  }

  @AfterEach
  void stop() {
    served.close();
  }

  @Test
  void renewalsAreReadAsFastAsTheirAnswers() {
    ScriptedClient<LeaseKeepAliveRequest, LeaseKeepAliveResponse> client = new ScriptedClient<>();
    client.open(served, new EtcdLeaseService(responseHeaders)::leaseKeepAlive);
    for (int id = 1; id <= 3_000; id++) {
      client.send(LeaseKeepAliveRequest.newBuilder().setID(id).build());
    }
    client.await("the first answers", 0, () -> client.responses().size() >= 1_024);
    assertEquals(3_000 - 1_024, client.unreadRequests());

    client.await("all answers", 100, () -> client.responses().size() == 3_000);
    assertEquals(3_000, client.responses().getLast().getID());
  }

  @Test
  void anObserverGetsTheNewestLeaderOnceItReadsAgain() {
    ElectionGrpc.ElectionBlockingStub elections = ElectionGrpc.newBlockingStub(served.channel);
    ByteString name = ByteString.copyFromUtf8("job");
    LeaderKey leader =
        elections.campaign(CampaignRequest.newBuilder().setName(name).build()).getLeader();
    RangeReads reads =
        new RangeReads(
            responseHeaders,
            Runnable::run,
            served.responseBudget,
            () -> false,
            served.useCases.node()::statistics);
    ScriptedClient<LeaderRequest, LeaderResponse> client = new ScriptedClient<>();
    client.take(1);
    client.open(
        served,
        LeaderRequest.newBuilder().setName(name).build(),
        new EtcdElectionService(responseHeaders, reads, 1 << 20)::observe);

    ProclaimRequest.Builder proclaim = ProclaimRequest.newBuilder().setLeader(leader);
    for (int i = 1; i <= 5; i++) {
      var _ = elections.proclaim(proclaim.setValue(ByteString.copyFromUtf8("v" + i)).build());
    }
    client.await("a change", 0, () -> client.refusals.get() > 0 || client.responses().size() > 1);
    assertTrue(client.responses().size() <= 1, client.responses().toString());

    client.await("the newest leader", 1, () -> client.responses().size() == 2);
    assertEquals("v5", client.responses().getLast().getKv().getValue().toStringUtf8());
  }
}
