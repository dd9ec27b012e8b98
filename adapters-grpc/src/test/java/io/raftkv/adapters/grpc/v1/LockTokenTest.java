package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.LeaderElectionGrpc;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LockGrpc;
import io.raftkv.protocol.v1.LockRequest;
import io.raftkv.protocol.v1.ProclaimRequest;
import io.raftkv.protocol.v1.ResignRequest;
import io.raftkv.protocol.v1.UnlockRequest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests of a lease that holds the same lock twice. */
final class LockTokenTest {
  private static final ByteString NAME = ByteString.copyFromUtf8("job");
  private static final long LEASE = 5;

  @Test
  void theTokenOfAnEarlierHoldChangesNothing() throws IOException {
    try (ServedCalls served = new ServedCalls()) {
      var locks = LockGrpc.newBlockingStub(served.channel);
      var elections = LeaderElectionGrpc.newBlockingStub(served.channel);
      var _ =
          LeaseGrpc.newBlockingStub(served.channel)
              .grant(GrantLeaseRequest.newBuilder().setId(LEASE).setTtlMillis(60_000).build());
      LockRequest lock = LockRequest.newBuilder().setName(NAME).setLease(LEASE).build();
      var unlock = UnlockRequest.newBuilder().setName(NAME).setLease(LEASE);
      var resign = ResignRequest.newBuilder().setName(NAME).setLease(LEASE);
      var proclaim = ProclaimRequest.newBuilder().setName(NAME).setLease(LEASE);
      long earlier = locks.lock(lock).getHolder().getToken();
      assertTrue(locks.unlock(unlock.build()).getReleased());
      long present = locks.lock(lock).getHolder().getToken();

      assertFalse(locks.unlock(unlock.setToken(earlier).build()).getReleased());
      assertFalse(elections.resign(resign.setToken(earlier).build()).getResigned());
      ProclaimRequest late = proclaim.setToken(earlier).build();
      String refusal =
          ServedCalls.codes(
              assertThrows(StatusRuntimeException.class, () -> elections.proclaim(late)));
      assertTrue(refusal.contains("lock_lost"), refusal);

      assertEquals(
          present, elections.proclaim(proclaim.setToken(present).build()).getLeader().getToken());
      assertTrue(elections.resign(resign.setToken(present).build()).getResigned());
    }
  }
}
