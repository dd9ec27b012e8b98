package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.GrpcEndpoint;
import io.raftkv.application.api.admin.Leadership;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client whose only endpoint is a follower. Both nodes have the same store. */
final class LeaderRouteTest {
  private final RealServer server = new RealServer();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final GrpcEndpoint leader;
  private final GrpcEndpoint follower;
  private int writes;

  LeaderRouteTest() throws IOException {
    leader = open("n1", "");
    follower = open("n2", RealServer.name(leader));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
    server.close();
  }

  /** Opens a node that takes n1 at the address for the leader. */
  private GrpcEndpoint open(String name, String leaderAddress) throws IOException {
    server.cluster.leadership =
        new Leadership(
            name, Leadership.FOLLOWER, "n1", "", "", leaderAddress, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    GrpcEndpoint node = server.open();
    opened.add(node::abort);
    return node;
  }

  private RaftKvClient client(String endpoint, UnaryOperator<RaftKvClientBuilder> settings) {
    RaftKvClient client = settings.apply(RaftKvClient.builder().endpoints(endpoint)).build();
    opened.add(client);
    return client;
  }

  private long calls(GrpcEndpoint at, String method) {
    return server.calls.stream()
        .filter(call -> call.startsWith(at.address().getPort() + " ") && call.endsWith(method))
        .count();
  }

  private void writeUntil(RaftKvClient client, BooleanSupplier done) {
    Polling.await(
        () -> {
          assertEquals(++writes, client.put("k", "v").version());
          return done.getAsBoolean();
        },
        "the writes take the expected way");
  }

  @Test
  void writesAndLocksGoToTheLeaderWhileItLivesAndReadsStay() {
    RaftKvClient client = client(RealServer.name(follower), builder -> builder);
    writeUntil(client, () -> calls(leader, "Put") > 0);
    client.lock("l").acquire().close();
    assertTrue(client.get("k").isPresent());
    Polling.await(
        () -> calls(leader, "Unlock") == 1 && calls(follower, "Get") == 1, "each has gone its way");

    leader.abort();
    writeUntil(client, () -> true);
  }

  @Test
  void aWriteInAStreamLearnsTheLeader() {
    RaftKvClient client = client(RealServer.name(follower), builder -> builder);
    Endpoint own = CallStreamsTest.coreOf(client).endpoints().all().getFirst();
    Polling.await(() -> client.get("k").isEmpty() && own.streams().isOpen(), "a stream is open");
    client.put("k", "v");
    assertEquals(RealServer.name(leader), Objects.requireNonNull(own.leaderHint()).address());
  }

  @Test
  void interceptorsChangeNoRoute() {
    RaftKvClient client =
        client(
            RealServer.name(follower),
            builder -> builder.interceptors(new InterceptorsTest.Steps(_ -> {})));
    writeUntil(client, () -> calls(leader, "Put") > 0);
  }

  @Test
  void aProxyAndTheSettingsKeepWritesAtTheEndpoint() throws IOException {

    for (RaftKvClient client :
        List.of(
            client("127.0.0.1:" + proxyTo(follower), builder -> builder),
            client(RealServer.name(follower), builder -> builder.directRouting(false)),
            client(RealServer.name(follower), builder -> builder.retry(RetryPolicy.NONE)))) {
      writeUntil(client, () -> writes % 50 == 0);
    }
    assertEquals(0, calls(leader, ""));
  }

  @Test
  void anotherNodeAtTheLeadersAddressGetsNoWrite() throws IOException {
    GrpcEndpoint misled = open("n3", RealServer.name(follower));
    RaftKvClient client = client(RealServer.name(misled), builder -> builder);
    writeUntil(client, () -> calls(follower, "Check") > 0);
    int before = writes;
    writeUntil(client, () -> writes > before + 20);
    assertEquals(0, calls(follower, "Put"));
  }

  @Test
  void aWriteThatTheLeaderDoesNotAuthenticateGoesToTheEndpoint() throws IOException {
    RealServer locked = new RealServer(true, RealServer.HISTORY_REVISIONS);
    opened.add(locked);
    GrpcEndpoint strict = locked.open();
    opened.add(strict::abort);
    RaftKvClient client =
        client(RealServer.name(open("n3", RealServer.name(strict))), builder -> builder);
    writeUntil(client, () -> locked.calls.stream().anyMatch(call -> call.endsWith("Put")));
  }

  @Test
  void aStaleReadThatMissesAnOwnWriteIsRepeated() throws IOException {
    RealServer behind = new RealServer(); // never gets the writes of the leader
    opened.add(behind);
    behind.cluster.leadership = server.cluster.leadership;
    GrpcEndpoint node = behind.open();
    opened.add(node::abort);
    RaftKvClient client = client(RealServer.name(node), builder -> builder);
    Polling.await(
        () -> client.put("k", "v").revision() > 1 + behind.calls.size(), "the leader is ahead");

    behind.calls.clear();
    ReadOptions stale = ReadOptions.DEFAULT.consistency(Consistency.STALE);
    assertTrue(client.get(ByteSequence.utf8("k"), stale).isPresent());
    Polling.await(() -> behind.calls.size() == 2, "it has asked twice");
    assertTrue(client.get(ByteSequence.utf8("k"), stale).isPresent());
    Polling.await(() -> behind.calls.size() == 3, "it has asked once");
  }

  /** Returns the port of a proxy for one connection. */
  private int proxyTo(GrpcEndpoint node) throws IOException {
    ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Socket out = new Socket(InetAddress.getLoopbackAddress(), node.address().getPort());
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    opened.addAll(List.of(threads::shutdownNow, port, out));
    out.setTcpNoDelay(true);
    var _ =
        threads.submit(
            () -> {
              try (Socket in = port.accept()) {
                in.setTcpNoDelay(true);
                var _ = threads.submit(() -> out.getInputStream().transferTo(in.getOutputStream()));
                return in.getInputStream().transferTo(out.getOutputStream());
              }
            });
    return port.getLocalPort();
  }
}
