package io.raftkv.client;

import static io.raftkv.client.NearestEndpoint.UNUSABLE;
import static io.raftkv.client.NearestEndpoint.choose;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.v1.ClusterGrpc;
import io.raftkv.protocol.v1.StatusRequest;
import io.raftkv.protocol.v1.StatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

final class NearestEndpointTest {
  private static final long MS = 1_000_000;

  @Test
  void theClientMovesOnlyForAClearGain() {
    assertEquals(2, choose(0, List.of(40 * MS, 20 * MS, MS)));
    assertEquals(0, choose(0, List.of(2 * MS, MS)));
    assertEquals(0, choose(0, List.of(45 * MS, 40 * MS)));
    assertEquals(1, choose(0, List.of(UNUSABLE, 40 * MS)));
    assertEquals(1, choose(1, List.of(UNUSABLE, UNUSABLE)));
  }

  /** Returns a server that answers health checks after the delay, and reports its name. */
  private static Server serve(String name, ServingStatus status, long delayMillis)
      throws IOException {
    var health =
        new HealthGrpc.HealthImplBase() {
          @Override
          public void check(
              HealthCheckRequest request, StreamObserver<HealthCheckResponse> client) {
            client.onNext(HealthCheckResponse.newBuilder().setStatus(status).build());
            CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS)
                .execute(client::onCompleted);
          }
        };
    var cluster =
        new ClusterGrpc.ClusterImplBase() {
          @Override
          public void status(StatusRequest request, StreamObserver<StatusResponse> client) {
            client.onNext(StatusResponse.newBuilder().setNodeId(name).build());
            client.onCompleted();
          }
        };
    return InProcessServerBuilder.forName(name)
        .addService(health)
        .addService(cluster)
        .build()
        .start();
  }

  @RepeatedTest(4) // the first endpoint is random
  void callsGoToTheNearestReadyEndpointWhileItLives() throws IOException {
    Server near = serve("near", ServingStatus.SERVING, 10);
    Server far = serve("far", ServingStatus.SERVING, 100);
    Server unready = serve("unready", ServingStatus.NOT_SERVING, 0);
    try (RaftKvClient client =
        RaftKvClient.builder()
            .endpoints("in-process:near", "in-process:far", "in-process:unready")
            .preferNearest(true)
            .build()) {
      Polling.await(() -> client.cluster().status().nodeId().equals("near"), "the nearest");
      near.shutdownNow();
      assertEquals("far", client.cluster().status().nodeId());
    } finally {
      List.of(near, far, unready).forEach(Server::shutdownNow);
    }
  }
}
