package io.raftkv.adapters.grpc.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.raftkv.adapters.grpc.fixture.ServedCalls;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks a gRPC server that gets more connections than it may have. */
final class ConnectionLimiterTest {
  private final List<AutoCloseable> opened = new ArrayList<>();
  private ServedCalls server;

  @BeforeEach
  void start() throws IOException {
    server = new ServedCalls();
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable one : opened) {
      one.close();
    }
    server.close();
  }

  private ManagedChannel client() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(server.endpoint.address()).usePlaintext().build();
    opened.add(channel::shutdownNow);
    return channel;
  }

  private static Status.Code call(ManagedChannel client) {
    try {
      var response =
          HealthGrpc.newBlockingStub(client)
              .withDeadlineAfter(10, TimeUnit.SECONDS)
              .check(HealthCheckRequest.getDefaultInstance());
      assertEquals(ServingStatus.SERVING, response.getStatus());
      return Status.Code.OK;
    } catch (StatusRuntimeException refused) {
      return refused.getStatus().getCode();
    }
  }

  @Test
  void idleConnectionsAreLimitedAndKeepNoClientOut() throws IOException {
    ManagedChannel early = client();
    assertEquals(Status.Code.OK, call(early));
    for (int i = 0; i < 20 * ServedCalls.CONNECTIONS_MAX; i++) {
      Socket idle =
          new Socket(server.endpoint.address().getAddress(), server.endpoint.address().getPort());
      opened.add(idle);
    }
    assertTrue(server.endpoint.connections().open() <= ServedCalls.CONNECTIONS_MAX);
    ManagedChannel late = client();
    Status.Code code = call(late);
    while (code == Status.Code.UNAVAILABLE) { // until the idle connections have timed out
      code = call(late);
    }
    assertEquals(Status.Code.OK, code);
    assertEquals(Status.Code.OK, call(early), "an open connection still works");
  }

  @Test
  void clientBeyondTheLimitIsRefusedUntilAnotherLeaves() {
    List<ManagedChannel> served = new ArrayList<>();
    for (int i = 0; i < ServedCalls.CONNECTIONS_MAX; i++) {
      served.add(client());
      assertEquals(Status.Code.OK, call(served.getLast()));
    }
    ManagedChannel late = client();
    assertEquals(Status.Code.UNAVAILABLE, call(late));
    served.getFirst().shutdownNow();
    Status.Code code = call(late);
    while (code == Status.Code.UNAVAILABLE) { // until the server has noticed the closed connection
      code = call(late);
    }
    assertEquals(Status.Code.OK, code);
  }
}
