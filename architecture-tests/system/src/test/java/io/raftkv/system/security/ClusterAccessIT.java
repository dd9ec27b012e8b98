package io.raftkv.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.ClusterTls;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.KvCliProcess.Ended;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.load.AccessProbe;
import io.raftkv.system.network.Loopback;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests access control on three nodes with TLS. Each test begins with healthy nodes. */
final class ClusterAccessIT {
  private static final String JWT_SECRET = "Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o";
  private static final String OTHER_SECRET = "Qw2nB7vXc5mLk9jHg3fDs8aPo4iUy6tR";
  private static final String ADMIN_KEY = "rftkv_of-the-configuration-4711";
  private static final String ADMIN_PASSWORD = "plover-candle-1871";
  private static final String CLUSTER_TOKEN = "q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P";
  private static final String PASSWORD = "ann-in-the-woodwork";
  private static final String API_KEY = "X-API-Key";

  @RegisterExtension static final Clusters CLUSTERS = new Clusters();
  @RegisterExtension final Clusters ofOneTest = new Clusters();
  @TempDir static Path folder;
  private static ClusterTls tls;
  private static ClusterProcesses cluster;
  private static List<String> secrets = new ArrayList<>();

  @BeforeAll
  static void form() throws IOException {
    tls = new ClusterTls(folder.resolve("tls"));
    cluster = CLUSTERS.open(new Loopback(), tls, "--config=" + settings(CLUSTER_TOKEN, JWT_SECRET));
    cluster.form(3);
    for (ClusterNode node : cluster.nodes()) {
      node.identify(API_KEY, ADMIN_KEY);
    }
    secrets.addAll(
        List.of(JWT_SECRET, OTHER_SECRET, ADMIN_KEY, ADMIN_PASSWORD, CLUSTER_TOKEN, PASSWORD));
  }

  /** Writes the settings to a file. As arguments, the secrets in them would appear in the logs. */
  private static Path settings(String token, String jwtSecret) throws IOException {
    return Files.writeString(
        Files.createTempFile(folder, "kvstore", ".yaml"),
        """
        raft:
          election_timeout: 1s
          cluster_token: "%s"
        auth:
          enabled: true
          jwt_secret: %s
          admin_key: %s
          admin_password: %s
        """
            .formatted(token, jwtSecret, ADMIN_KEY, ADMIN_PASSWORD));
  }

  @BeforeEach
  void awaitHealthyNodes() throws IOException {
    for (ClusterNode node : cluster.nodes()) {
      if (!node.isRunning()) {
        node.restart();
      }
    }
    cluster.awaitReady(cluster.nodes());
    cluster.awaitLeader();
  }

  @AfterEach
  void checkThatNoLogHasASecret() {
    for (ClusterNode node : cluster.nodes()) {
      String log = node.log();
      for (String secret : secrets) {
        assertFalse(log.contains(secret), () -> secret + " is in the log of " + node);
      }
    }
  }

  private static NodeResponse expect(int status, NodeResponse response) {
    assertEquals(status, response.status(), response::toString);
    return response;
  }

  /** Returns a client of the node with this token or API key. */
  private static NodeClient as(ClusterNode node, String credential) {
    return credential.startsWith("rftkv_")
        ? node.client().with(API_KEY, credential)
        : node.client().with("Authorization", "Bearer " + credential);
  }

  private static String credentials(String name) {
    return "\"username\":\"" + name + "\",\"password\":\"" + PASSWORD + "\"";
  }

  /** Creates a user who can access keys that begin with {@code k/}, and returns its id. */
  private static String addUser(ClusterNode node, String name, String role) throws IOException {
    return expect(
            201,
            node.client()
                .post(
                    "/auth/users",
                    "{" + credentials(name) + ",\"role\":\"" + role + "\",\"scopes\":[\"k/\"]}"))
        .json()
        .text("id");
  }

  private static String login(ClusterNode node, String name) throws IOException {
    NodeResponse response =
        expect(200, node.client().with().post("/auth/login", "{" + credentials(name) + "}"));
    String token = response.json().text("token");
    secrets.add(token);
    return token;
  }

  @Test
  void aNewClusterServesLoginsAndLeasesWithTwoOfThreeMembers() throws IOException {
    ClusterProcesses fresh =
        ofOneTest.open(new Loopback(), "--config=" + settings(CLUSTER_TOKEN, JWT_SECRET));
    List<ClusterNode> started = List.of(fresh.add(), fresh.add());
    fresh.add();
    for (ClusterNode node : started) {
      node.identify(API_KEY, ADMIN_KEY);
      fresh.startAmong(node, fresh.nodes());
    }
    fresh.awaitReady(started);
    addUser(started.getFirst(), "early", "write");
    NodeClient user = as(started.getLast(), login(started.getLast(), "early"));
    String lease = expect(201, user.post("/leases", "{\"ttl\":\"1h\"}")).json().text("id");
    expect(200, user.post("/leases/" + lease + "/renew", ""));
  }

  private static String addKey(ClusterNode node, String token) throws IOException {
    NodeResponse response =
        expect(
            201,
            as(node, token).post("/auth/api-keys", "{\"role\":\"write\",\"scopes\":[\"k/\"]}"));
    String key = response.json().text("key");
    secrets.add(key);
    return key;
  }

  private static void setDisabled(ClusterNode node, String id, boolean disabled)
      throws IOException {
    expect(200, node.client().post("/auth/users/" + id + (disabled ? "/disable" : "/enable"), ""));
  }

  private static ClusterNode follower() {
    return cluster.without(cluster.awaitLeader()).getFirst();
  }

  @Test
  void everyNodeAcceptsTheTokensOfEveryNode() throws IOException {
    for (ClusterNode at : cluster.nodes()) {
      String name = "everywhere-" + at;
      var _ = addUser(at, name, "write");
      String token = login(at, name);
      String key = addKey(at, token);
      for (ClusterNode node : cluster.nodes()) {
        for (String credential : List.of(token, key)) {
          expect(200, as(node, credential).get("/auth/me"));
          expect(201, as(node, credential).put("k%2F" + name, "x"));
          expect(200, as(node, credential).read("k%2F" + name));
        }
        expect(401, node.client().with().read("k%2F" + name));
      }
      expect(200, as(at, token).post("/auth/logout", ""));
      for (ClusterNode node : cluster.nodes()) {
        // A read waits for everything acknowledged before it, including the end of its own token.
        expect(401, as(node, token).read("k%2F" + name));
      }
    }
  }

  /** Uses new API keys at other nodes. These ask the leader before they refuse an unknown key. */
  @Test
  void everyNodeAcceptsANewApiKeyAtOnce() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    var _ = addUser(leader, "gina", "write");
    String token = login(leader, "gina");
    for (int round = 0; round < 10; round++) {
      for (ClusterNode at : cluster.nodes()) {
        String key = addKey(at, token);
        for (ClusterNode other : cluster.without(at)) {
          expect(200, as(other, key).get("/auth/me"));
          expect(401, as(other, key + "x").get("/auth/me"));
        }
      }
    }
  }

  @Test
  void noNodeServesADisabledUser() throws Exception {
    ClusterNode at = follower();
    String id = addUser(at, "ann", "write");
    String token = login(at, "ann");
    String key = addKey(at, token);
    for (int round = 0; round < 6; round++) {
      try (AccessProbe probe = new AccessProbe()) {
        for (ClusterNode node : cluster.nodes()) {
          probe.call(node + " put by key", () -> as(node, key).put("k%2Fa", "x"));
          probe.call(node + " get by key", () -> as(node, key).read("k%2Fa"));
          probe.call(node + " put by token", () -> as(node, token).put("k%2Fa", "x"));
          probe.call(node + " list by token", () -> as(node, token).get("/keys?prefix=k%2F"));
        }
        probe.awaitServed();
        setDisabled(at, id, true);
        probe.revoked();
        expect(401, as(at, key).readStale("k%2Fa"));
        expect(401, as(at, token).get("/auth/me"));
        for (ClusterNode node : cluster.nodes()) {
          Await.until(
              Duration.ofSeconds(1),
              node + " refuses",
              () -> as(node, key).readStale("k%2Fa").status() == 401);
        }
        probe.verifyNoneServedSince();
      }
      setDisabled(at, id, false);
    }
  }

  @Test
  void checksTheRightsOfWritesThatAFollowerForwards() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    ClusterNode follower = follower();
    String id = addUser(leader, "carl", "write");
    String token = login(leader, "carl");
    NodeClient carl = as(follower, token);
    Await.until(
        Duration.ofSeconds(1), "carl is known", () -> carl.put("k%2Fcarl", "x").status() == 201);
    expect(403, carl.put("other", "x"));
    expect(403, carl.post("/admin/snapshot", ""));
    for (int round = 0; round < 20; round++) {
      expect(200, role(leader, id, "read"));
      // The follower may decide by an old state, but the entry is authorized by the current one.
      expect(403, carl.put("k%2Fcarl", "y"));
      expect(200, carl.read("k%2Fcarl"));
      expect(200, role(leader, id, "write"));
      Await.until(
          Duration.ofSeconds(1), "carl writes", () -> carl.put("k%2Fcarl", "x").status() == 201);
    }
    assertEquals("x", leader.client().read("k%2Fcarl").body());
  }

  private static NodeResponse role(ClusterNode node, String id, String role) throws IOException {
    return node.client().call("PUT", "/auth/users/" + id + "/role", "{\"role\":\"" + role + "\"}");
  }

  @Test
  void usersSurviveTheLossOfTheLeader() throws IOException {
    ClusterNode leader = cluster.awaitLeader();
    var _ = addUser(leader, "dora", "write");
    String token = login(leader, "dora");
    String key = addKey(leader, token);
    String out = login(leader, "dora");
    expect(200, as(leader, out).post("/auth/logout", ""));
    leader.kill();
    List<ClusterNode> left = cluster.without(leader);
    cluster.awaitLeader(left);
    for (ClusterNode node : left) {
      assertKnown(node, token, key, out);
    }
    leader.restart();
    cluster.awaitReady(List.of(leader));
    assertKnown(leader, token, key, out);
  }

  /** Checks nodes that may already lead while they replay the log, which has the users. */
  @Test
  void aChangedPasswordSurvivesARestartOfAllNodes() throws IOException {
    String admin =
        loginResponse(cluster.awaitLeader(), "admin", ADMIN_PASSWORD).json().text("token");
    String changed = "otter-lantern-1904";
    secrets.addAll(List.of(admin, changed));
    expect(
        200,
        as(cluster.awaitLeader(), admin)
            .call(
                "PUT",
                "/auth/password",
                "{\"old_password\":\"%s\",\"new_password\":\"%s\"}"
                    .formatted(ADMIN_PASSWORD, changed)));
    String token = expect(200, loginResponse(follower(), "admin", changed)).json().text("token");
    secrets.add(token);
    for (int round = 0; round < 3; round++) {
      for (ClusterNode node : cluster.nodes()) {
        node.kill();
      }
      for (ClusterNode node : cluster.nodes()) {
        node.restart();
      }
      cluster.awaitReady(cluster.nodes());
      for (ClusterNode node : cluster.nodes()) {
        expect(401, loginResponse(node, "admin", ADMIN_PASSWORD));
        expect(200, as(node, token).get("/auth/me"));
      }
    }
  }

  private static NodeResponse loginResponse(ClusterNode node, String name, String password)
      throws IOException {
    return node.client()
        .with()
        .post("/auth/login", "{\"username\":\"%s\",\"password\":\"%s\"}".formatted(name, password));
  }

  private static void assertKnown(ClusterNode node, String token, String key, String out)
      throws IOException {
    Await.until(
        ClusterProcesses.AGREEMENT,
        node + " serves dora",
        () -> as(node, token).put("k%2Fdora", "x").status() == 201);
    expect(200, as(node, key).read("k%2Fdora"));
    expect(401, as(node, out).read("k%2Fdora"));
    expect(200, as(node, login(node, "dora")).get("/auth/me"));
    expect(200, node.client().get("/auth/users"));
  }

  @Test
  void aNodeJoinsWithTheClustersTokenOrThroughAnAdmin() throws IOException {
    ClusterNode member = follower();
    ClusterProcesses newcomers =
        CLUSTERS.open(new Loopback(), tls, "--config=" + settings(CLUSTER_TOKEN, JWT_SECRET));
    ClusterNode invited = newcomers.add("n4");
    newcomers.startJoining(invited, member);
    newcomers.awaitReady(List.of(invited));
    invited.identify(API_KEY, ADMIN_KEY);
    expect(200, invited.client().get("/auth/users"));

    ClusterProcesses strangers =
        CLUSTERS.open(new Loopback(), tls, "--config=" + settings("", OTHER_SECRET));
    ClusterNode stranger = strangers.add("n5");
    strangers.startJoining(stranger, member);
    Await.until(
        ClusterProcesses.START,
        stranger + " is refused",
        () -> stranger.logOfLastStart().contains("could not join through"));
    assertTrue(stranger.logOfLastStart().contains("raft.cluster_token"), stranger.logTail());
    String body = "{\"node_id\":\"n5\",\"addr\":\"" + stranger.addresses().raftAddress() + "\"}";
    expect(401, member.client().with().post("/cluster/join", body));
    expect(401, member.client().with("X-Cluster-Token", "a guess").post("/cluster/join", body));
    var _ = addUser(member, "emil", "write");
    expect(403, as(member, login(member, "emil")).post("/cluster/join", body));
    expect(503, stranger.client().get("/auth/users"));
    expect(200, member.client().post("/cluster/join", body));
    strangers.awaitReady(List.of(stranger));
    stranger.identify(API_KEY, ADMIN_KEY);
    expect(200, stranger.client().get("/auth/users"));
    Await.until(
        ClusterProcesses.AGREEMENT,
        "the other secret is reported",
        () -> member.client().get("/health").body().contains("jwt_secret_differs"));
    for (ClusterNode gone : List.of(stranger, invited)) {
      expect(200, member.client().post("/cluster/remove", "{\"node_id\":\"" + gone.name() + "\"}"));
      gone.kill();
    }
  }

  private static Ended kvcli(Map<String, String> environment, String input, String... arguments)
      throws Exception {
    List<String> all = new ArrayList<>(List.of("--tls", "--ca-cert", tls.cas().toString()));
    all.addAll(List.of("--server", follower().addresses().httpAddress()));
    all.addAll(List.of(arguments));
    return KvCliProcess.run(folder, environment, input, all.toArray(String[]::new));
  }

  @Test
  void kvcliUsesAnApiKeyOrAToken() throws Exception {
    ClusterNode leader = cluster.awaitLeader();
    var _ = addUser(leader, "fred", "write");
    String key = addKey(leader, login(leader, "fred"));
    Ended login = kvcli(Map.of(), PASSWORD + "\n", "login", "fred", "--password-stdin");
    assertEquals(0, login.code(), login.toString());
    String token = login.out().strip();
    secrets.add(token);
    assertEquals(
        new Ended(0, "Put key 'k/f' (1 bytes)\n", ""),
        kvcli(Map.of(), "", "--api-key", key, "put", "k/f", "x"));
    assertEquals(new Ended(0, "x\n", ""), kvcli(Map.of("RAFTKV_TOKEN", token), "", "get", "k/f"));
    for (Ended refused :
        List.of(
            kvcli(Map.of(), "", "get", "k/f"),
            kvcli(Map.of("RAFTKV_API_KEY", key), "", "user", "list"))) {
      assertEquals(4, refused.code(), refused.toString());
      assertEquals(1, refused.err().lines().count(), refused.err());
    }
  }

  @Test
  void servesThePlainHttpClientOfJava() throws Exception {
    ClusterNode node = follower();
    try (HttpClient client = HttpClient.newBuilder().sslContext(tls.client()).build()) {
      HttpRequest request =
          HttpRequest.newBuilder(
                  URI.create("https://" + node.addresses().httpAddress() + "/auth/me"))
              .header(API_KEY, ADMIN_KEY)
              .build();
      HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode(), response.body());
      assertEquals("admin", Fields.of(response.body()).text("username"));
    }
  }
}
