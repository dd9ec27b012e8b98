package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LeaseKeepAliveRequest;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.PutResponse;
import io.raftkv.protocol.etcd.RangeRequest;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bursts through a real HAProxy, which stops a whole connection for one stream that waits. */
final class ProxyBurstsTest {
  private final ServedEtcd served;
  private final Process proxy;
  private final ManagedChannel channel;
  private final long lease;

  ProxyBurstsTest(@TempDir Path folder) throws IOException {
    served = new ServedEtcd();
    int port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    Path settings =
        Files.writeString(
            folder.resolve("haproxy.cfg"),
            """
            listen grpc
              mode http
              bind 127.0.0.1:%s proto h2
              server node 127.0.0.1:%s proto h2
            """
                .formatted(port, served.endpoint.address().getPort()));
    proxy = start(settings);
    channel =
        Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create()).build();
    lease =
        LeaseGrpc.newBlockingStub(channel)
            .withWaitForReady()
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
            .getID();
  }

  private Process start(Path settings) {
    try {
      return new ProcessBuilder("haproxy", "-q", "-db", "-f", settings.toString()).start();
    } catch (IOException e) {
      served.close();
      return abort("haproxy is not on the PATH; the package haproxy has it");
    }
  }

  @AfterEach
  void stop() {
    try (served) {
      ByteBudget budget = served.useCases.requestBudget();
      long deadline = System.nanoTime() + 20_000_000_000L;
      while (budget.taken() + budget.proxyBuffers().taken() != 0) {
        assertTrue(System.nanoTime() < deadline, "memory is still taken");
        LockSupport.parkNanos(100_000);
      }
    } finally {
      channel.shutdownNow();
      proxy.destroyForcibly().onExit().join();
    }
  }

  private static ByteString value(int number, int bytes) {
    byte[] value = new byte[bytes];
    new Random(number).nextBytes(value);
    return ByteString.copyFrom(value);
  }

  /** Sends all puts at once, and renews the lease behind them. */
  private List<Future<PutResponse>> burst(int puts, int bytes, String encoding) throws Exception {
    var renewals = LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
    var kv = KVGrpc.newFutureStub(channel).withCompression(encoding);
    List<PutRequest> requests =
        IntStream.range(0, puts)
            .mapToObj(
                i ->
                    PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k" + i % 8))
                        .setValue(value(i % 8, bytes))
                        .build())
            .toList();
    List<Future<PutResponse>> replies = new ArrayList<>();
    requests.forEach(put -> replies.add(kv.withDeadlineAfter(1, TimeUnit.MINUTES).put(put)));
    assertTrue(renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
    assertEquals(600, renewals.read().getTTL());
    renewals.halfClose();
    return replies;
  }

  /** Each burst is larger than the node's memory for turns. */
  @ParameterizedTest
  @CsvSource({"32, 1200000, identity", "300, 100000, identity", "32, 1000000, gzip"})
  void aBurstIsServedWhole(int puts, int bytes, String encoding) throws Exception {
    for (Future<PutResponse> reply : burst(puts, bytes, encoding)) {
      assertTrue(reply.get().hasHeader());
    }
    RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k7")).build();
    assertEquals(value(7, bytes), KVGrpc.newBlockingStub(channel).range(get).getKvs(0).getValue());
  }

  @Test
  void whatExceedsTheBuffersIsRefusedWithItsCause() throws Exception {
    int written = 0;
    for (Future<PutResponse> reply : burst(90, 1_200_000, "identity")) {
      try {
        written += reply.get().hasHeader() ? 1 : 0;
      } catch (ExecutionException e) {
        Status status = Status.fromThrowable(e);
        assertEquals(Status.Code.UNAVAILABLE, status.getCode(), status::toString);
        assertTrue(status.toString().contains("than the node can buffer"), status::toString);
      }
    }
    assertTrue(written >= 32, written + " puts were served");
  }

  @Test
  void cancelledPutsGiveTheirBuffersBack() throws Exception {
    burst(32, 1_200_000, "identity").forEach(reply -> reply.cancel(true));
    assertTrue(burst(1, 1_200_000, "identity").getFirst().get().hasHeader());
  }
}
