package io.raftkv.adapters.grpc.etcd.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.api.admin.NodeStatus;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The probes of a node that requires credentials, which no probe has. */
final class HealthTest {
  private final ServedEtcd served = new ServedEtcd(true, null);
  private final HttpClient http = HttpClient.newHttpClient();

  HealthTest() throws IOException {}

  @AfterEach
  void stop() {
    http.shutdownNow();
    served.close();
  }

  private String get(String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + served.endpoint.address().getPort() + path);
    HttpResponse<String> response =
        http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private void becomes(String code) {
    served.notReady = new NodeStatus.NotReady(code, "why");
    served.endpoint.tick();
  }

  @Test
  void checksCanBeListedChosenAndExcluded() throws Exception {
    assertEquals("200 [+]serializable_read ok\nok\n", get("/livez?verbose"));
    assertEquals("200 ok\n", get("/livez/serializable_read"));
    assertEquals(
        "200 [+]linearizable_read ok\n[+]non_learner ok\nok\n",
        get("/readyz?verbose&exclude=data_corruption&exclude=serializable_read&exclude=other"));
    for (String unknown : List.of("/livez/linearizable_read", "/readyz/", "/readyzz")) {
      assertTrue(get(unknown).startsWith("404 "), unknown);
    }
  }

  @Test
  void withoutALeaderOnlyLinearizableChecksFail() throws Exception {
    becomes("no_leader");
    assertTrue(get("/readyz").startsWith("503 [+]data_corruption ok\n"));
    assertEquals("503 [-]linearizable_read failed: why\n\n", get("/readyz/linearizable_read"));
    assertEquals("200 ok\n", get("/readyz?exclude=linearizable_read"));
    assertEquals(
        "503 {\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}",
        get("/health?serializable=false"));
  }

  @Test
  void livenessProbesPassWhileARestartWouldNotHelp() throws Exception {
    for (String code : List.of("no_leader", "recovering", "disk_full")) {
      becomes(code);
      assertEquals("200 ok\n", get("/livez"), code);
      assertTrue(get("/health?serializable=true&exclude=NOSPACE").startsWith("200 "), code);
    }
  }

  @Test
  void alarmsHaveTheirNames() throws Exception {
    becomes("disk_full");
    assertTrue(get("/health?serializable=true").contains("ALARM NOSPACE"));
    becomes("diverged");
    assertTrue(get("/health?exclude=NOSPACE").contains("ALARM CORRUPT"));
    assertTrue(get("/readyz/data_corruption").startsWith("503 "));
  }

  @Test
  void grpcHealthFollowsTheNodeAndDelaysNoStop() throws Exception {
    HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(served.channel);
    HealthCheckRequest server = HealthCheckRequest.getDefaultInstance();
    becomes("no_leader");
    assertEquals(ServingStatus.SERVING, health.check(server).getStatus());
    Iterator<HealthCheckResponse> watch = health.watch(server);
    assertEquals(ServingStatus.SERVING, watch.next().getStatus());
    becomes("removed");
    assertEquals(ServingStatus.NOT_SERVING, watch.next().getStatus());
    assertTrue(served.endpoint.stop(Duration.ofSeconds(10)));
  }
}
