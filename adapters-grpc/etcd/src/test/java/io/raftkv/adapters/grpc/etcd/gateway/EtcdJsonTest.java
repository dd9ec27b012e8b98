package io.raftkv.adapters.grpc.etcd.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.admission.ServerTls;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.protocol.etcd.ClusterGrpc;
import io.raftkv.protocol.etcd.MemberListRequest;
import io.raftkv.testkit.fuzz.Allocations;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls as JSON over HTTP, on the port that also serves gRPC. */
final class EtcdJsonTest {
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private ServedEtcd served;

  @BeforeEach
  void start() throws IOException {
    served = new ServedEtcd();
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(
        URI.create("http://localhost:" + served.endpoint.address().getPort() + path));
  }

  private String post(String path, String body) throws IOException, InterruptedException {
    HttpResponse<String> response =
        client.send(
            request(path).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
            HttpResponse.BodyHandlers.ofString());
    // The header has ids that differ between runs.
    return response.statusCode() + " " + response.body().replaceFirst("\"header\":\\{[^}]*},?", "");
  }

  @Test
  void writesReadsAndErrorsAreJson() throws Exception {
    assertEquals("200 {}", post("/v3/kv/put", "{\"key\":\"Zm9v\",\"value\":\"YmFy\"}"));
    assertEquals(
        "200 {\"kvs\":[{\"key\":\"Zm9v\",\"create_revision\":\"2\",\"mod_revision\":\"2\","
            + "\"version\":\"1\",\"value\":\"YmFy\"}],\"count\":\"1\"}",
        post("/v3/kv/range", "{\"key\":\"Zm9v\",\"rangeEnd\":\"\",\"unknown\":1}"));
    assertEquals(
        "400 {\"error\":\"etcdserver: key is not provided\",\"code\":3,"
            + "\"message\":\"etcdserver: key is not provided\"}",
        post("/v3/kv/range", ""));
    assertTrue(post("/v3/kv/range", "{").startsWith("400 "));
    assertTrue(post("/v3/kv/nothing", "{}").startsWith("404 "));
  }

  @Test
  void aBodyOfTooManyValuesIsRefusedBeforeItsTreeIsBuilt() {
    String body = "{\"other\":[" + "0,".repeat(1_000_000) + "0]}";
    Allocations allocations = new Allocations();
    assertThrows(
        EtcdException.class,
        () -> EtcdJson.parse(body, MemberListRequest.getDefaultInstance(), false));
    assertTrue(allocations.bytes() < 10L * body.length(), allocations.bytes() + " bytes");
  }

  private String get(String path) throws IOException, InterruptedException {
    HttpResponse<String> response =
        client.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  @Test
  void probesAndDashboardsGetTheirPages() throws Exception {
    assertEquals("200 " + JsonServer.VERSION, get("/version"));
    assertEquals("200 {\"health\":\"true\",\"reason\":\"\"}", get("/health?serializable=true"));
    assertEquals("200 ok\n", get("/livez"));
    assertEquals("200 ok\n", get("/readyz"));
    post("/v3/kv/put", "{\"key\":\"Zm9v\"}");
    String metrics = get("/metrics");
    assertTrue(metrics.contains("\netcd_server_has_leader 1\n"), metrics);
    assertTrue(metrics.contains("\netcd_debugging_mvcc_current_revision 2\n"), metrics);
    assertTrue(metrics.contains("\netcd_server_version{server_version=\"3.7.4\"} 1\n"), metrics);
    assertTrue(get("/elsewhere").startsWith("404 "));
  }

  @Test
  void browsersAreRefused() throws Exception {
    HttpRequest foreign =
        request("/v3/kv/put")
            .header("Origin", "https://elsewhere.example")
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"Zm9v\"}"))
            .build();
    assertEquals(403, client.send(foreign, HttpResponse.BodyHandlers.discarding()).statusCode());
  }

  @Test
  void streamsAreLines() throws Exception {
    HttpRequest watch =
        request("/v3/watch")
            .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"Zm9v\"}}"))
            .build();
    try (InputStream body = client.send(watch, HttpResponse.BodyHandlers.ofInputStream()).body();
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      assertTrue(lines.readLine().endsWith("\"created\":true}}"));
      assertEquals("200 {}", post("/v3/kv/put", "{\"key\":\"Zm9v\"}"));
      assertTrue(lines.readLine().contains("\"events\":[{\"kv\":{\"key\":\"Zm9v\""));
    }
  }

  /** APISIX compares the status, which is no longer in the response's headers, with 500. */
  @Test
  void errorThatEndsAStreamHasTheStatusOfHttp() throws Exception {
    HttpRequest watch =
        request("/v3/watch")
            .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"Zm9v\"}}"))
            .build();
    try (InputStream body = client.send(watch, HttpResponse.BodyHandlers.ofInputStream()).body();
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      assertTrue(lines.readLine().endsWith("\"created\":true}}"));
      served.live.watches().stop();
      assertEquals(
          "{\"error\":{\"error\":\"etcdserver: server stopped\",\"code\":14,"
              + "\"message\":\"etcdserver: server stopped\",\"grpc_code\":14,"
              + "\"http_code\":503,\"http_status\":\"Service Unavailable\"}}",
          lines.readLine());
    }
  }

  @Test
  void oneTlsPortServesBothVersionsOfHttp() throws Exception {
    TestCa authority = TestCa.named("authority");
    SSLContext own = authority.context(authority.issue(CertificateSpec.server()));
    try (ServedEtcd secured =
            new ServedEtcd(
                false,
                new ServerTls(() -> own, false, false, List.of("TLSv1.3", "TLSv1.2"), List.of()));
        HttpClient secure =
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_2) // offers both in ALPN
                .sslContext(authority.context(authority.issue(CertificateSpec.client("ann"))))
                .build()) {
      int port = secured.endpoint.address().getPort();
      HttpResponse<String> version =
          secure.send(
              HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/version")).build(),
              HttpResponse.BodyHandlers.ofString());
      assertEquals(HttpClient.Version.HTTP_1_1, version.version());
      assertEquals(JsonServer.VERSION, version.body());
    }
  }

  @Test
  void aPortThatAllowsPlainListsTheMembersWithTheSchemeOfTheCall() throws Exception {
    TestCa authority = TestCa.named("authority");
    SSLContext own = authority.context(authority.issue(CertificateSpec.server()));
    try (ServedEtcd both =
            new ServedEtcd(
                false,
                new ServerTls(() -> own, false, true, List.of("TLSv1.3", "TLSv1.2"), List.of()));
        HttpClient any = HttpClient.newBuilder().sslContext(authority.context(null)).build()) {
      both.cluster.members =
          List.of(
              new Cluster.Member(
                  "n1", "n1:7000", true, "leader", null, "1", 9, 9, 0, null, null, Map.of()));
      for (String scheme : List.of("https://", "http://")) {
        URI list =
            URI.create(
                scheme
                    + "localhost:"
                    + both.endpoint.address().getPort()
                    + "/v3/cluster/member/list");
        String members =
            any.send(
                    HttpRequest.newBuilder(list)
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build(),
                    HttpResponse.BodyHandlers.ofString())
                .body();
        assertTrue(members.contains("[\"" + scheme), members);
      }
      var overGrpc =
          ClusterGrpc.newBlockingStub(both.channel)
              .memberList(MemberListRequest.getDefaultInstance());
      assertTrue(overGrpc.getMembers(0).getPeerURLs(0).startsWith("http://"), overGrpc::toString);
      assertEquals(2, both.endpoint.connections().plainAccepted());
    }
  }
}
