package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.domain.access.Action;
import io.raftkv.protocol.v1.AccessGrpc;
import io.raftkv.protocol.v1.LeaseGrpc;
import org.junit.jupiter.api.Test;

final class MethodTableTest {
  @Test
  void aStreamOfRequestsCannotBeAuthorizedJustOnce() {
    MethodTable.Builder table = new MethodTable.Builder(AccessGrpc.getLoginMethod());
    assertThrows(
        IllegalArgumentException.class,
        () -> table.require(Action.WRITE_KEYS, LeaseGrpc.getKeepAliveMethod()));
  }
}
