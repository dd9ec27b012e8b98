package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Server;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.testing.FakeRaftKv;
import io.raftkv.protocol.v1.GrantLeaseRequest;
import io.raftkv.protocol.v1.GrantLeaseResponse;
import io.raftkv.protocol.v1.KeepAliveRequest;
import io.raftkv.protocol.v1.KeepAliveResponse;
import io.raftkv.protocol.v1.LeaseGrpc;
import io.raftkv.protocol.v1.LeaseStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that a lease renews itself, and that it reports in time when it is lost. */
final class LeaseTest {
  private static final Duration SHORT = Duration.ofSeconds(1);

  /** Long enough for a busy machine, and short enough for a test that waits for a renewal. */
  private static final Duration LONGER = Duration.ofSeconds(6);

  private final FakeRaftKv store = FakeRaftKv.start();
  private final RaftKvClient client = store.client();

  @AfterEach
  void stop() {
    client.close();
    store.close();
  }

  private static String reason(Lease lease) throws Exception {
    return lease.lost().get(20, TimeUnit.SECONDS).code();
  }

  private Duration remaining(Lease lease) {
    return client.leases().show(lease.id()).orElseThrow().lease().remaining();
  }

  @Test
  void aLeaseIsRenewedUntilItIsClosed() {
    Lease lease = client.leases().open(LONGER);
    client.put("a", "1", lease.id());
    store.advance(Duration.ofSeconds(5));
    Polling.await(() -> remaining(lease).equals(LONGER), "a renewal");
    store.advance(Duration.ofSeconds(5));
    assertTrue(client.get("a").isPresent());
    assertTrue(lease.isAlive());
    lease.close();
    assertFalse(lease.isAlive());
    assertTrue(lease.lost().isCancelled());
    assertTrue(client.get("a").isEmpty());
    lease.close();
  }

  /** A server that counts the requests for renewals, and how often each lease is in one. */
  private static final class Counting extends LeaseGrpc.LeaseImplBase {
    private final AtomicInteger requests = new AtomicInteger();
    private final Map<Long, Integer> renewals = new ConcurrentHashMap<>();

    private static LeaseStatus status(long id) {
      long millis = LONGER.toMillis();
      return LeaseStatus.newBuilder()
          .setId(id)
          .setTtlMillis(millis)
          .setRemainingMillis(millis)
          .build();
    }

    @Override
    public void grant(GrantLeaseRequest request, StreamObserver<GrantLeaseResponse> client) {
      client.onNext(GrantLeaseResponse.newBuilder().setLease(status(request.getId())).build());
      client.onCompleted();
    }

    @Override
    public StreamObserver<KeepAliveRequest> keepAlive(StreamObserver<KeepAliveResponse> client) {
      return new StreamObserver<>() {
        @Override
        public void onNext(KeepAliveRequest request) {
          requests.incrementAndGet();
          KeepAliveResponse.Builder response = KeepAliveResponse.newBuilder();
          for (long id : request.getIdsList()) {
            renewals.merge(id, 1, Integer::sum);
            response.addRenewed(status(id));
          }
          client.onNext(response.build());
        }

        @Override
        public void onError(Throwable cancelled) {}

        @Override
        public void onCompleted() {
          client.onCompleted();
        }
      };
    }
  }

  @Test
  void manyLeasesShareTheirRequests() throws IOException {
    int count = 3_000;
    Counting counting = new Counting();
    String name = "leases-" + UUID.randomUUID();
    Server server =
        InProcessServerBuilder.forName(name).directExecutor().addService(counting).build().start();
    try (RaftKvClient many = RaftKvClient.connect(Channels.IN_PROCESS + name)) {
      List<CompletableFuture<Lease>> leases =
          Stream.generate(() -> many.async().leases().open(LONGER)).limit(count).toList();
      leases.forEach(CompletableFuture::join);
      Polling.await(() -> counting.renewals.size() == count, "the renewal of all leases");
      assertTrue(counting.requests.get() < count / 4, "requests: " + counting.requests);
      assertTrue(leases.stream().allMatch(lease -> lease.join().isAlive()));
    } finally {
      var _ = server.shutdownNow();
    }
  }

  @Test
  void aRevokedLeaseIsLost() throws Exception {
    Lease lease = client.leases().open(SHORT);
    CompletableFuture<String> heard = new CompletableFuture<>();
    lease.onLost(why -> heard.complete(why.code()));
    assertTrue(client.leases().revoke(lease.id()).isPresent());
    assertEquals("lease_not_found", reason(lease));
    assertEquals("lease_not_found", heard.get(20, TimeUnit.SECONDS));
    assertFalse(lease.isAlive());
  }

  @Test
  void aLeaseSurvivesAnInterruption() {
    Lease lease = client.leases().open(LONGER);
    store.advance(Duration.ofSeconds(2));
    store.failNext(5);
    Polling.await(() -> remaining(lease).equals(LONGER), "a renewal");
    assertTrue(lease.isAlive());
  }

  @Test
  void aLeaseIsLostInTimeIfNoServerAnswers() throws Exception {
    long began = System.nanoTime();
    Lease lease = client.leases().open(SHORT);
    store.failNext(Integer.MAX_VALUE);
    Polling.await(() -> !lease.isAlive(), "the end of the lease");
    long aliveMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    assertTrue(aliveMillis >= 990, "it ended early, after " + aliveMillis + " ms");
    assertEquals("shutting_down", reason(lease));
    store.failNext(0);
    assertFalse(lease.isAlive(), "a lost lease stays lost");
    lease.close();
  }

  @Test
  void aLeaseEndsWithItsClient() throws Exception {
    Lease lease = client.leases().open(SHORT);
    client.close();
    assertEquals(RaftKvException.CLOSED, reason(lease));
    assertFalse(lease.isAlive());
    lease.close();
  }

  @Test
  void aRepeatedGrantMakesOneLease() {
    store.loseNextAnswers(1);
    Lease lease = client.leases().open(SHORT);
    assertEquals(SHORT, lease.timeToLive());
    assertEquals(1, client.leases().list().leases().size());
  }
}
