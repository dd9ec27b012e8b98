package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.problem.Problems;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.protocol.etcd.WatchRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests while others take nearly all of the node's memory for requests. */
final class LargeRequestsTest {
  private static final int FREE_BYTES = 50_000;
  private static final int TAKEN_BYTES = ServedEtcd.REQUEST_MEMORY_BYTES - FREE_BYTES;
  private static final String REFUSAL = Problems.noMemoryForRequest().message();

  private ServedEtcd served;
  private ByteBudget budget;

  @BeforeEach
  void start() throws IOException {
    served = new ServedEtcd();
    budget = served.useCases.requestBudget();
    assertTrue(budget.take(TAKEN_BYTES));
  }

  @AfterEach
  void stop() {
    try {
      awaitRelease();
    } finally {
      served.close();
    }
  }

  private void awaitRelease() {
    long deadline = System.nanoTime() + 10_000_000_000L;
    while (budget.taken() != TAKEN_BYTES) {
      assertTrue(System.nanoTime() < deadline, "requests keep memory");
      LockSupport.parkNanos(100_000);
    }
  }

  private static ByteString bytes(int count) {
    return ByteString.copyFromUtf8("x".repeat(count));
  }

  private static void assertRefused(Status status) {
    assertEquals(Status.Code.UNAVAILABLE, status.getCode());
    assertEquals("etcdserver: " + REFUSAL, status.getDescription());
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void aPutThatDoesNotFitChangesNothing(String compression) {
    var kv = KVGrpc.newBlockingStub(served.channel).withCompression(compression);
    PutRequest large = PutRequest.newBuilder().setKey(bytes(1)).setValue(bytes(1 << 20)).build();
    assertRefused(assertThrows(StatusRuntimeException.class, () -> kv.put(large)).getStatus());
    PutRequest fitting = large.toBuilder().setValue(bytes(40_000)).build();
    assertEquals(2, kv.put(fitting).getHeader().getRevision());
  }

  @Test
  void aStreamCountsOneMessageAtATime() throws Exception {
    var call = WatchGrpc.newBlockingV2Stub(served.channel).watch();
    for (int i = 0; i < 3; i++) {
      assertTrue(call.write(watch(40_000)));
      assertTrue(call.read().getCreated());
    }
    awaitRelease();
    assertTrue(call.write(watch(60_000)));
    assertRefused(assertThrows(StatusException.class, call::read).getStatus());
  }

  private static WatchRequest watch(int keyBytes) {
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(keyBytes)))
        .build();
  }

  @Test
  void aJsonBodyThatDoesNotFitChangesNothing() throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      assertTrue(post(client, 1 << 20).matches("503 .*" + REFUSAL + ".*"));
      assertTrue(post(client, 40_000).matches("200 .*\"revision\":\"2\".*"));
      assertTrue(post(client, 40_000).matches("200 .*\"revision\":\"3\".*"));
      awaitRelease();
    }
  }

  private String post(HttpClient client, int bytes) throws Exception {
    URI put = URI.create("http://127.0.0.1:" + served.endpoint.address().getPort() + "/v3/kv/put");
    String body = "{\"key\":\"YQ==\",\"value\":\"" + "A".repeat(bytes) + "\"}";
    HttpResponse<String> response =
        client.send(
            HttpRequest.newBuilder(put).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
            HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }
}
