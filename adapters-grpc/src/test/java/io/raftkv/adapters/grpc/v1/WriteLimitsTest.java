package io.raftkv.adapters.grpc.v1;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.v1.KVGrpc;
import io.raftkv.protocol.v1.LeaderElectionGrpc;
import io.raftkv.protocol.v1.LockGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every method that writes a key holds its fields to the limits of a plain put. */
final class WriteLimitsTest {
  private static final String PUT = "key: '%s' value: '%s'";
  private static final String CONTENDER = "name: '%s' value: '%s' lease: 7";

  private record Write<Q extends Message>(
      MethodDescriptor<Q, ?> method, String template, int keyBytesMax) {
    String refusal(ServedCalls served, int keyBytes, int valueBytes) throws IOException {
      Message.Builder fields = method.parseRequest(InputStream.nullInputStream()).toBuilder();
      TextFormat.merge(template.formatted("k".repeat(keyBytes), "v".repeat(valueBytes)), fields);
      Q request = method.parseRequest(fields.build().toByteString().newInput());
      return ServedCalls.info(
              assertThrows(
                  StatusRuntimeException.class,
                  () ->
                      ClientCalls.blockingUnaryCall(
                          served.channel, method, CallOptions.DEFAULT, request)))
          .getReason();
    }
  }

  private static final List<Write<?>> WRITES =
      List.of(
          new Write<>(KVGrpc.getPutMethod(), PUT, 4096),
          new Write<>(KVGrpc.getTxnMethod(), "otherwise { put {" + PUT + "} }", 4096),
          new Write<>(
              KVGrpc.getOrderedTxnMethod(),
              "txn { then { txn { then { put {" + PUT + "} } } } }",
              4096),
          new Write<>(KVStoreGrpc.getPutMethod(), PUT, 4096),
          new Write<>(KVStoreGrpc.getCompareAndSwapMethod(), "key: '%s' new_value: '%s'", 4096),
          new Write<>(LockGrpc.getLockMethod(), CONTENDER, 4079),
          new Write<>(LeaderElectionGrpc.getCampaignMethod(), CONTENDER, 4079),
          new Write<>(LeaderElectionGrpc.getProclaimMethod(), CONTENDER, 4096));

  @Test
  void oneByteBeyondALimitIsRefused() throws IOException {
    try (ServedCalls served = new ServedCalls()) {
      for (Write<?> write : WRITES) {
        String name = write.method().getFullMethodName();
        assertEquals("key_too_large", write.refusal(served, write.keyBytesMax() + 1, 1), name);
        assertEquals(
            "request_too_large",
            write.refusal(served, write.keyBytesMax(), ServedCalls.REQUEST_BYTES_MAX + 1),
            name);
      }
    }
  }
}
