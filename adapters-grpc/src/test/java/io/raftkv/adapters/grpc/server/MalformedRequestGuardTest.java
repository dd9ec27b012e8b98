package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.raftkv.protocol.kvstore.PutRequest;
import io.raftkv.protocol.v1.KVGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MalformedRequestGuardTest {
  /** A field with an announced length of two bytes, but only one byte of content. */
  private static final byte[] CUT_SHORT = {10, 2, 'a'};

  private ServedCalls served;

  /** Sends bytes unchanged. */
  private static final class Raw implements Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] bytes) {
      return new ByteArrayInputStream(bytes);
    }

    @Override
    public byte[] parse(InputStream bytes) {
      try {
        return bytes.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @BeforeEach
  void start() throws IOException {
    served = new ServedCalls();
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private void send(MethodDescriptor<?, ?> method, byte[] request) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS);
    ClientCalls.blockingServerStreamingCall(
            served.channel, method.toBuilder(new Raw(), new Raw()).build(), options, request)
        .forEachRemaining(response -> {});
  }

  @Test
  void malformedMessageGetsInvalidArgument() {
    for (MethodDescriptor<?, ?> method :
        new MethodDescriptor<?, ?>[] {
          KVStoreGrpc.getPutMethod(), KVStoreGrpc.getWatchMethod(), KVGrpc.getRangeMethod()
        }) {
      StatusRuntimeException error =
          assertThrows(StatusRuntimeException.class, () -> send(method, CUT_SHORT));
      assertEquals("INVALID_ARGUMENT invalid_request", ServedCalls.codes(error));
      assertTrue(
          served.observed.contains("/" + method.getFullMethodName() + " INVALID_ARGUMENT"),
          served.observed.toString());
    }
    send(KVStoreGrpc.getPutMethod(), PutRequest.newBuilder().setKey("a").build().toByteArray());
  }

  @Test
  void messageThatIsTooLargeOnceDecompressedIsRefused() {
    PutRequest zeros =
        PutRequest.newBuilder()
            .setValue(ByteString.copyFrom(new byte[2 * ServedCalls.REQUEST_BYTES_MAX]))
            .build();
    KVStoreGrpc.KVStoreBlockingStub client =
        KVStoreGrpc.newBlockingStub(served.channel).withCompression("gzip");
    StatusRuntimeException error =
        assertThrows(StatusRuntimeException.class, () -> client.put(zeros));
    assertEquals(Status.Code.RESOURCE_EXHAUSTED, error.getStatus().getCode());
  }
}
