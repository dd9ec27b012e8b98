package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.inprocess.InProcessServerBuilder;
import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.client.testing.FakeRaftKv;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests of a client whose list also names servers that are stopped, or no RaftKV servers. */
final class BadServerTest {
  /** The number of clients in a test. Each begins at a random endpoint. */
  private static final int CLIENTS = 6;

  private static ServerSocket socket() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  private static String name(ServerSocket socket) {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  /**
   * The system accepts the connections of a stopped process, which then never responds. The healthy
   * server gets half of the deadline, which must be enough for the first connection of a busy JVM.
   * The clients run at once, so that the test waits for the other half only once.
   */
  @Test
  void aStoppedServerLeavesTimeForTheOthers() throws Exception {
    try (RealServer server = new RealServer();
        ServerSocket stopped = socket();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      GrpcEndpoint healthy = server.open();
      try {
        Callable<Long> client = () -> transferAndPut(name(stopped), RealServer.name(healthy));
        Set<Long> versions = new HashSet<>();
        for (Future<Long> version : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
          versions.add(version.get());
        }
        assertEquals(Set.copyOf(LongStream.rangeClosed(1, CLIENTS).boxed().toList()), versions);
        assertEquals(CLIENTS, server.cluster.requests.size());
      } finally {
        RealServer.stop(healthy);
      }
    }
  }

  private static long transferAndPut(String... endpoints) {
    Duration deadline = Duration.ofSeconds(14);
    try (RaftKvClient client =
        RaftKvClient.builder()
            .endpoints(endpoints)
            .deadline(deadline)
            .retry(RetryPolicy.DEFAULT.attemptTimeout(deadline.multipliedBy(2)))
            .build()) {
      assertEquals("n2", client.cluster().transferLeadership("n2"), "this is sent only once");
      return client.put("k", "v").version();
    }
  }

  @Test
  void aProxyWithoutHttp2IsLeft() throws Exception {
    try (FakeRaftKv healthy = FakeRaftKv.start();
        ServerSocket proxy = socket()) {
      var _ = Thread.ofVirtual().start(() -> answerBadGateway(proxy)); // until the socket closes
      for (int i = 0; i < CLIENTS; i++) {
        try (RaftKvClient client = RaftKvClient.connect(name(proxy), healthy.endpoint())) {
          assertEquals(i + 1, client.put("k", "" + i).version());
        }
      }
    }
  }

  private static void answerBadGateway(ServerSocket proxy) {
    while (true) {
      try (Socket connection = proxy.accept()) {
        connection
            .getOutputStream()
            .write(
                "HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                    .getBytes(StandardCharsets.US_ASCII));
      } catch (IOException closed) {
        if (proxy.isClosed()) {
          return;
        }
      }
    }
  }

  /** gRPC turns the HTTP status of a proxy into these: 502, 404, 401, 403, and 200 with a page. */
  @ParameterizedTest
  @EnumSource(
      value = Status.Code.class,
      names = {"UNAVAILABLE", "UNIMPLEMENTED", "UNAUTHENTICATED", "PERMISSION_DENIED", "UNKNOWN"})
  void aServerThatIsNoRaftKvIsLeft(Status.Code code) throws Exception {
    String name = "stranger-" + UUID.randomUUID();
    Server foreignServer = foreignServer(name, code);
    try (FakeRaftKv healthy = FakeRaftKv.start()) {
      for (int i = 0; i < CLIENTS; i++) {
        try (RaftKvClient client =
            RaftKvClient.connect(Channels.IN_PROCESS + name, healthy.endpoint())) {
          healthy.failNext(
              i % 2); // then the foreign server is called, and the healthy server again
          assertEquals(i + 1, client.put("k", "" + i).version());
          try (WatchCursor watch = client.watch(WatchQuery.key("k").from(1))) {
            assertTrue(watch.next(Duration.ofSeconds(10)).isPresent());
          }
        }
      }
    } finally {
      var _ = foreignServer.shutdownNow();
    }
  }

  @Test
  void aClientWithOnlyForeignServersFailsAtOnce() throws Exception {
    String name = "stranger-" + UUID.randomUUID();
    Server foreignServer = foreignServer(name, Status.Code.UNIMPLEMENTED);
    try (RaftKvClient client = RaftKvClient.connect(Channels.IN_PROCESS + name)) {
      RaftKvException failure = assertThrows(RaftKvException.class, () -> client.put("a", "1"));
      assertEquals("unimplemented", failure.code());
      assertEquals(Outcome.NOT_DONE, failure.outcome());
      assertEquals(1, failure.attempts().size());
    } finally {
      var _ = foreignServer.shutdownNow();
    }
  }

  @Test
  void aMethodThatTheServerLacksIsNamed() throws Exception {
    String name = "empty-" + UUID.randomUUID();
    Server empty = InProcessServerBuilder.forName(name).directExecutor().build().start();
    try (RaftKvClient client = RaftKvClient.connect(Channels.IN_PROCESS + name)) {
      RaftKvException failure = assertThrows(RaftKvException.class, () -> client.deletePrefix("a"));
      assertEquals("unimplemented", failure.code());
      assertEquals(Outcome.NOT_DONE, failure.outcome());
      assertTrue(failure.getMessage().contains("the server does not know "), failure::getMessage);
    } finally {
      var _ = empty.shutdownNow();
    }
  }

  /** Starts a server that ends each call with this status, without the details of RaftKV. */
  private static Server foreignServer(String name, Status.Code code) throws IOException {
    return InProcessServerBuilder.forName(name)
        .directExecutor()
        .fallbackHandlerRegistry(
            new HandlerRegistry() {
              @Override
              public ServerMethodDefinition<?, ?> lookupMethod(
                  String method, @Nullable String authority) {
                return ServerMethodDefinition.create(
                    MethodDescriptor.<InputStream, InputStream>newBuilder()
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(method)
                        .setRequestMarshaller(RAW)
                        .setResponseMarshaller(RAW)
                        .build(),
                    (call, _) -> {
                      call.close(code.toStatus(), new Metadata());
                      return new ServerCall.Listener<>() {};
                    });
              }
            })
        .build()
        .start();
  }

  private static final MethodDescriptor.Marshaller<InputStream> RAW =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
          return message;
        }

        @Override
        public InputStream parse(InputStream bytes) {
          return bytes;
        }
      };
}
