package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.WatchCreateRequest;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.protocol.etcd.WatchRequest;
import io.raftkv.protocol.etcd.WatchResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Clients wait for a node that starts, and for a short election. */
final class WaitingClientsTest {
  private static final RangeRequest READ =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
  private static final Leadership NO_LEADER =
      new Leadership(
          "n1", Leadership.FOLLOWER, null, null, null, null, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  @Test
  void aStartingNodeAnswersProbesButGreetsNoGrpcClient() throws Exception {
    try (ServedEtcd warm = new ServedEtcd()) { // so that no loading of classes uses up the wait
      var _ = KVGrpc.newBlockingStub(warm.channel).range(READ);
    }
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        ServedEtcd served = ServedEtcd.starting()) {
      Future<RangeResponse> read = KVGrpc.newFutureStub(served.channel).range(READ);
      URI version =
          URI.create("http://127.0.0.1:" + served.endpoint.address().getPort() + "/version");
      for (int i = 0; i < 5; i++) {
        assertEquals(
            200,
            http.send(
                    HttpRequest.newBuilder(version).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode());
      }
      assertNotEquals(ConnectivityState.READY, served.channel.getState(false));

      served.notReady = null;

      assertEquals(0, read.get().getCount());
    }
  }

  @Test
  void aStreamThatNeedsALeaderFailsOnlyIfTheElectionTakesLong() throws Exception {
    try (ServedEtcd served = new ServedEtcd()) {
      var _ = KVGrpc.newBlockingStub(served.channel).range(READ);
      Leadership led = served.cluster.leadership;
      assertTrue(watchWithLeader(served).get().getCreated());
      served.cluster.leadership = NO_LEADER;
      var unary =
          KVGrpc.newFutureStub(served.channel).withInterceptors(needingLeader()).range(READ);
      Throwable refused = assertThrows(ExecutionException.class, unary::get);
      assertEquals("etcdserver: no leader", Status.fromThrowable(refused).getDescription());
      Throwable error = assertThrows(ExecutionException.class, watchWithLeader(served)::get);
      assertEquals("etcdserver: no leader", Status.fromThrowable(error).getDescription());
      served.cluster.leadership = led;
      served.endpoint.tick();

      served.cluster.leadership = NO_LEADER;
      Future<WatchResponse> waiting = watchWithLeader(served);
      var _ = KVGrpc.newBlockingStub(served.channel).range(READ); // arrives after the other call
      served.cluster.leadership = led;

      assertTrue(waiting.get().getCreated());
    }
  }

  private static ClientInterceptor needingLeader() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  private static Future<WatchResponse> watchWithLeader(ServedEtcd served) {
    CompletableFuture<WatchResponse> first = new CompletableFuture<>();
    WatchGrpc.newStub(served.channel)
        .withInterceptors(needingLeader())
        .watch(
            new StreamObserver<>() {
              @Override
              public void onNext(WatchResponse response) {
                first.complete(response);
              }

              @Override
              public void onError(Throwable error) {
                first.completeExceptionally(error);
              }

              @Override
              public void onCompleted() {}
            })
        .onNext(
            WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(READ.getKey()))
                .build());
    return first;
  }
}
