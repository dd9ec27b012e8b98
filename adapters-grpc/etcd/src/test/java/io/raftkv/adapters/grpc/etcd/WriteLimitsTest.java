package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.protocol.etcd.CampaignRequest;
import io.raftkv.protocol.etcd.DeleteRangeRequest;
import io.raftkv.protocol.etcd.ElectionGrpc;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LockGrpc;
import io.raftkv.protocol.etcd.LockRequest;
import io.raftkv.protocol.etcd.ProclaimRequest;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RequestOp;
import io.raftkv.protocol.etcd.TxnRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Every method that writes has the limit of a plain put. */
final class WriteLimitsTest {
  @Test
  void aRequestBeyondTheLimitIsRefused() throws IOException {
    try (ServedEtcd served = new ServedEtcd()) {
      ByteString name = ByteString.copyFromUtf8("a");
      ByteString large = ByteString.copyFrom(new byte[served.options.maxRequestBytes()]);
      var kv = KVGrpc.newBlockingStub(served.channel);
      var locks = LockGrpc.newBlockingStub(served.channel);
      var elections = ElectionGrpc.newBlockingStub(served.channel);
      var put = PutRequest.newBuilder().setKey(name).setValue(large);
      var txn = TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(put));
      var campaign = CampaignRequest.newBuilder().setName(name);
      var proclaim =
          ProclaimRequest.newBuilder().setLeader(elections.campaign(campaign.build()).getLeader());
      for (Executable write :
          List.<Executable>of(
              () -> kv.put(put.build()),
              () -> kv.txn(txn.build()),
              () -> kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(large).build()),
              () -> locks.lock(LockRequest.newBuilder().setName(large).build()),
              () -> elections.proclaim(proclaim.setValue(large).build()),
              () ->
                  elections.campaign(
                      campaign.setName(name.concat(name)).setValue(large).build()))) {
        assertEquals(
            "etcdserver: request is too large",
            assertThrows(StatusRuntimeException.class, write).getStatus().getDescription());
      }
    }
  }
}
