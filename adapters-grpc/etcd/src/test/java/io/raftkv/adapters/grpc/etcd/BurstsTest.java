package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.budget.BodyTurn;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.fairness.ClientId;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.LeaseGrantRequest;
import io.raftkv.protocol.etcd.LeaseGrpc;
import io.raftkv.protocol.etcd.LeaseKeepAliveRequest;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.PutResponse;
import io.raftkv.protocol.etcd.RangeRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bursts of large requests that exceed the node's memory for requests. */
final class BurstsTest {
  private static final int PUTS = 16;
  private static final int VALUE_BYTES = 1_200_000;

  private final ServedEtcd served;
  private final ByteBudget budget;
  private final BodyTurn blocker;

  /** Takes all memory for turns, so that the whole burst has to wait. */
  BurstsTest() throws IOException {
    served = new ServedEtcd();
    budget = served.useCases.requestBudget();
    blocker = budget.awaitTurn(ClientId.INTERNAL, budget.turnBytes(), new Unheard());
  }

  private static final class Unheard implements BodyTurn.Listener {
    @Override
    public void begun() {}

    @Override
    public void refused() {}

    @Override
    public void stalled() {}
  }

  @AfterEach
  void stop() {
    try {
      awaitTaken(bytes -> bytes == 0);
    } finally {
      served.close();
    }
  }

  private void awaitTaken(LongPredicate condition) {
    long deadline = System.nanoTime() + 20_000_000_000L;
    while (!condition.test(budget.taken())) {
      assertTrue(System.nanoTime() < deadline, () -> budget.taken() + " bytes are taken");
      LockSupport.parkNanos(100_000);
    }
  }

  private void awaitFirstBytesOfAll() {
    awaitTaken(bytes -> bytes > budget.turnBytes() + PUTS * ByteBudget.SMALL_BYTES);
    assertTrue(budget.taken() < budget.turnBytes() + PUTS * (64 << 10), "the rest is not read");
  }

  @Test
  void putsWaitAtTheirClientAndHoldUpNoRenewalOnTheirConnection() throws Exception {
    long lease =
        LeaseGrpc.newBlockingStub(served.channel)
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
            .getID();
    PutRequest put = putOf(VALUE_BYTES);
    List<Future<PutResponse>> replies = new ArrayList<>();
    for (int i = 0; i < PUTS; i++) {
      replies.add(KVGrpc.newFutureStub(served.channel).put(put));
    }
    awaitFirstBytesOfAll();
    var renewals = LeaseGrpc.newBlockingV2Stub(served.channel).leaseKeepAlive();
    assertTrue(renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
    assertEquals(600, renewals.read().getTTL());
    renewals.halfClose();
    assertTrue(replies.removeFirst().cancel(true));
    assertTrue(replies.remove(PUTS / 2).cancel(true));
    blocker.end();
    for (Future<PutResponse> reply : replies) {
      assertTrue(reply.get().hasHeader());
    }
  }

  private static PutRequest putOf(int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("a"))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  /**
   * Each burst is larger than the node's memory for requests, or inflates to more.
   *
   * @param earlier the number of large puts that wait before the burst, and crowd the connection
   */
  @ParameterizedTest
  @CsvSource({
    "64, 1200, 15000, identity",
    "8, 1200, 17000, identity",
    "64, 1200, 15000, gzip",
    "0, 20, 1200000, gzip"
  })
  void mediumAndCompressedPutsWaitToo(int earlier, int puts, int bytes, String encoding)
      throws Exception {
    PutRequest put = putOf(bytes);
    var kv = KVGrpc.newFutureStub(served.channel).withCompression(encoding);
    List<Future<PutResponse>> replies = new ArrayList<>();
    try {
      for (int i = 0; i < earlier; i++) {
        replies.add(KVGrpc.newFutureStub(served.channel).put(putOf(400_000)));
      }
      awaitTaken(taken -> taken >= budget.turnBytes() + earlier * 4_000L);
      for (int i = 0; i < puts; i++) {
        replies.add(kv.put(put));
      }
      awaitTaken(taken -> taken > budget.turnBytes() + puts * 2_000L);
      RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("b")).build();
      assertEquals(0, kv.range(get).get().getCount(), "a small request passes");
    } finally {
      blocker.end();
    }
    for (Future<PutResponse> reply : replies) {
      assertTrue(reply.get().hasHeader());
    }
    assertTrue(kv.put(put).get().hasHeader(), "the connection goes on with its usual window");
  }

  /** Otherwise a few connections would fill the memory with the first windows of their calls. */
  @Test
  void onceSomePutsWaitTheFurtherOnesOfTheirConnectionSendLittle() throws Exception {
    int puts = 50;
    var kv = KVGrpc.newFutureStub(served.channel);
    RangeRequest get = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("b")).build();
    List<Future<PutResponse>> replies = new ArrayList<>();
    try {
      for (int i = 0; i < puts; i++) {
        assertEquals(0, kv.range(get).get().getCount()); // the client learns the newest window
        replies.add(kv.put(putOf(270_000)));
      }
      awaitTaken(taken -> taken > budget.turnBytes() + puts * 4_000L);
      assertTrue(budget.taken() < budget.turnBytes() + puts * 8_000L, budget.taken() + " bytes");
    } finally {
      blocker.end();
    }
    for (Future<PutResponse> reply : replies) {
      assertTrue(reply.get().hasHeader());
    }
  }

  @Test
  void aCompressedPutAsksForNoMoreMemoryThanItIsLikelyToNeed() throws Exception {
    byte[] value = new byte[40_000];
    new Random(1).nextBytes(value);
    PutRequest put = putOf(0).toBuilder().setValue(ByteString.copyFrom(value)).build();
    try { // it fits the reserve, which a turn of the greatest size would not
      assertTrue(
          KVGrpc.newBlockingStub(served.channel).withCompression("gzip").put(put).hasHeader());
    } finally {
      blocker.end();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void jsonBodiesWaitInTheirSockets(boolean hasLength) throws Exception {
    URI put = URI.create("http://127.0.0.1:" + served.endpoint.address().getPort() + "/v3/kv/put");
    var body =
        HttpRequest.BodyPublishers.ofString(
            "{\"key\":\"YQ==\",\"value\":\"" + "A".repeat(VALUE_BYTES) + "\"}");
    HttpRequest request =
        HttpRequest.newBuilder(put)
            .POST(hasLength ? body : HttpRequest.BodyPublishers.fromPublisher(body))
            .build();
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      List<Future<HttpResponse<String>>> replies = new ArrayList<>();
      for (int i = 0; i < PUTS; i++) {
        replies.add(client.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
      }
      try {
        awaitFirstBytesOfAll();
      } finally {
        blocker.end();
      }
      for (var reply : replies) {
        assertEquals(200, reply.get().statusCode(), reply.get().body());
      }
    }
  }
}
