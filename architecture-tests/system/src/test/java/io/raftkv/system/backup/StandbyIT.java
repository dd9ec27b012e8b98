package io.raftkv.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.bootstrap.inprocess.InProcessNode;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.WatchListener;
import io.raftkv.client.WatchQuery;
import io.raftkv.client.WatchSignal;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Takes two sites with access control through a planned and a forced promotion. */
final class StandbyIT {
  private static final String KEY = "rftkv_of-the-admin-of-both-sites";

  @TempDir Path folder;
  private final HttpClient http = NodeClient.connections();
  private final List<InProcessNode> running = new ArrayList<>();
  private final int eastPort = LoopbackPort.next();
  private final int westPort = LoopbackPort.next();
  private final NodeClient east = client(eastPort);
  private final NodeClient west = client(westPort);

  private NodeClient client(int port) {
    return new NodeClient(http, URI.create("http://127.0.0.1:" + port)).with("X-API-Key", KEY);
  }

  private InProcessNode start(int port, int peer) {
    return start(port, peer, true);
  }

  private InProcessNode start(int port, int peer, boolean hasAuth, String... more) {
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--server.http-addr=127.0.0.1:" + port,
                "--server.grpc-addr=127.0.0.1:0",
                "--etcd.addr=127.0.0.1:0",
                "--storage.data-dir=" + folder.resolve("data" + port),
                "--observability.audit-file=" + folder.resolve("audit" + port),
                "--auth.enabled=" + hasAuth,
                "--auth.jwt-secret=Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o",
                "--auth.admin-key=" + KEY,
                "--auth.admin-password=password-" + port,
                "--standby.api-key=" + KEY,
                "--standby.peer=" + (peer == 0 ? "" : "http://127.0.0.1:" + peer)));
    flags.addAll(List.of(more));
    InProcessNode node = InProcessServer.node(flags);
    running.add(node);
    await(client(port), "/ready", "ready");
    return node;
  }

  private void stop(InProcessNode node) {
    running.remove(node);
    node.close();
  }

  @AfterEach
  void stopAll() {
    running.forEach(InProcessNode::close);
    http.shutdownNow();
  }

  private static void await(NodeClient site, String target, String text) {
    Await.until(
        NodeClient.TIMEOUT, target + " has " + text, () -> site.get(target).body().contains(text));
  }

  private static void awaitKey(NodeClient site, String key, String value) {
    await(site, "/keys/" + key + "?consistency=stale", value);
  }

  private static void expect(int status, NodeResponse response) {
    assertEquals(status, response.status(), response::toString);
  }

  private KvCliProcess.Ended kvcli(String server, String input, String... arguments)
      throws Exception {
    return KvCliProcess.run(
        folder, Map.of("RAFTKV_SERVER", server, "RAFTKV_API_KEY", KEY), input, arguments);
  }

  @Test
  void aStandbyWithoutItsPrimaryRaisesAnAlarm() throws Exception {
    InProcessNode eastNode = start(eastPort, westPort);
    var _ = start(westPort, eastPort);
    expect(201, east.put("copied", "first"));
    expect(200, west.post("/admin/standby/follow", ""));
    awaitKey(west, "copied", "first");

    stop(eastNode);
    Await.until(
        Duration.ofMinutes(1),
        "the alarm names the primary",
        () ->
            west.get("/cluster/nodes")
                .body()
                .matches("(?s).*standby_stalled.*:" + eastPort + ".*"));

    var _ = start(eastPort, westPort);
    Await.until(
        NodeClient.TIMEOUT,
        "the alarm ends",
        () -> !west.get("/cluster/nodes").body().contains("standby_stalled"));
  }

  @Test
  void theNewPrimaryIsNotToldToGiveUpItsKeys() throws Exception {
    var _ = start(eastPort, westPort);
    var _ = start(westPort, eastPort, true, "--standby.follow-when-empty");
    expect(201, east.put("a", "old"));
    awaitKey(west, "a", "old");
    expect(200, west.post("/admin/standby/promote", ""));
    expect(201, west.put("a", "new"));
    assertAdvises(
        "run this at the other site", west.post("/admin/standby/follow?discard=true", ""));
    await(west, "/admin/standby", "no current copy");
  }

  @Test
  void anEmptiedSiteFollowsOnceTheOtherIsPromoted() throws Exception {
    var _ = start(eastPort, westPort);
    expect(201, east.put("a", "kept"));
    expect(200, east.post("/admin/standby/demote", ""));
    var _ = start(westPort, eastPort, true, "--standby.follow-when-empty");
    await(west, "/admin/standby", "start that site, or promote it");
    expect(200, east.post("/admin/standby/promote?force=true", ""));
    awaitKey(west, "a", "kept");
  }

  @Test
  void aPromotedSiteCanGiveUpTheLostOne() throws Exception {
    InProcessNode eastNode = start(eastPort, westPort);
    InProcessNode westNode = start(westPort, eastPort, true, "--standby.follow-when-empty");
    expect(201, east.put("a", "old"));
    awaitKey(west, "a", "old");
    stop(eastNode);
    assertTrue(west.post("/admin/standby/promote", "").body().contains("only if its site is lost"));
    for (int i = 0; i < 2; i++) {
      expect(200, west.post("/admin/standby/promote?force=true", ""));
      await(west, "/admin/standby", "remove standby.peer");
    }
    stop(westNode);
    var _ = start(westPort, 0);
    assertTrue(
        west.post("/admin/standby/promote?force=true", "").body().contains("\"role\":\"primary\""));
  }

  @Test
  void sitesChangeRoles() throws Exception {
    InProcessNode eastNode = start(eastPort, westPort);
    InProcessNode westNode = start(westPort, eastPort);
    expect(201, east.put("copied", "first"));
    await(west, "/admin/standby", "demoted");
    expect(503, west.readStale("copied"));
    expect(200, west.post("/admin/standby/follow", ""));
    awaitKey(west, "copied", "first");
    long revision = east.put("followed", "second").revision();
    awaitKey(west, "followed", "second");
    assertEquals(revision, west.readStale("followed").revision());
    checkStandby();
    assertEquals("following", rangeByJson(westNode).header("X-Raft-Stale"));
    assertTrue(rangeByJson(westNode).header("X-Raft-Lag-Ms").matches("\\d+"));
    assertEquals("", rangeByJson(eastNode).header("X-Raft-Stale"));
    checkGrpc(westNode.grpcAddress().orElseThrow(), eastNode.grpcAddress().orElseThrow());

    stop(westNode);
    westNode = start(westPort, eastPort, false);
    NodeClient anybody = new NodeClient(http, URI.create("http://127.0.0.1:" + westPort));
    expect(401, anybody.read("copied"));
    expect(401, anybody.post("/admin/standby/promote", ""));

    expect(201, east.put("last", "third"));
    expect(200, west.post("/admin/standby/promote", ""));
    expect(401, anybody.read("copied"));
    assertEquals("third", west.read("last").body());
    assertEquals("standby", east.put("late", "x").code());
    assertEquals("demoted", east.readStale("last").header("X-Raft-Stale"));
    checkDemoted(eastNode);
    expect(409, east.post("/admin/standby/follow", ""));
    expect(200, east.post("/admin/standby/follow?discard=true", ""));
    await(east, "/admin/standby", "following");

    stop(westNode);
    String server = "127.0.0.1:" + eastPort;
    assertTrue(kvcli(server, "", "standby", "promote", "--force").err().contains("--yes"));
    expect(503, east.post("/admin/standby/promote", ""));
    expect(400, east.post("/admin/standby/promote?now=true", ""));
    KvCliProcess.Ended forced = kvcli(server, "y\n", "standby", "promote", "--force", "--now");
    assertTrue(forced.out().contains("It has all writes up to 20"), forced::toString);
    expect(201, east.put("after", "x"));
    var _ = start(westPort, eastPort);
    await(west, "/admin/standby", "demoted");

    stop(eastNode);
    long polls =
        Files.readAllLines(folder.resolve("audit" + eastPort)).stream()
            .filter(line -> line.contains("/standby/changes"))
            .count();
    assertTrue(polls == 1 || polls == 2, "one in each hour, not " + polls);
  }

  /** Leaves both sites with keys of their own, each unknown to the other. The west is ahead. */
  private void writeApart() throws IOException {
    for (int port : List.of(eastPort, westPort, westPort)) {
      InProcessNode node = start(port, LoopbackPort.next());
      expect(201, client(port).put("k", "of " + port));
      stop(node);
    }
  }

  private static void assertAdvises(String advice, NodeResponse response) {
    assertTrue(response.status() >= 400 && response.body().contains(advice), response::toString);
  }

  @Test
  void errorsLeadFromTwoPrimariesToAPrimaryAndItsStandby() throws IOException {
    writeApart();
    var _ = start(eastPort, westPort);
    var _ = start(westPort, eastPort);
    await(west, "/admin/standby", "demoted");
    assertAdvises("Use --force only if", west.post("/admin/standby/promote", ""));
    assertAdvises("ahead of the other site", west.post("/admin/standby/follow", ""));
    expect(200, west.post("/admin/standby/promote?force=true", ""));
    await(east, "/admin/standby", "demoted");
    assertAdvises("add --discard", east.post("/admin/standby/follow", ""));
    expect(200, east.post("/admin/standby/follow?discard=true", ""));
    awaitKey(east, "k", "of " + westPort);
  }

  @ParameterizedTest
  @CsvSource({"promote?force=true, lost", "follow?discard=true, kept"})
  void aStandbyOfARolledBackPrimaryKeepsOrDiscardsItsWrites(String cure, String value)
      throws IOException {
    Path data = folder.resolve("data" + eastPort);
    InProcessNode eastNode = start(eastPort, westPort);
    expect(201, east.put("k", "first"));
    stop(eastNode);
    RaftFiles.copy(data, folder.resolve("copy"));
    eastNode = start(eastPort, westPort);
    expect(201, east.put("k", "lost"));
    InProcessNode westNode = start(westPort, eastPort);
    expect(200, west.post("/admin/standby/follow", ""));
    awaitKey(west, "k", "lost");
    stop(westNode);
    stop(eastNode);
    RaftFiles.remove(data);
    Files.move(folder.resolve("copy"), data);
    var _ = start(eastPort, westPort);
    expect(201, east.put("k", "kept"));
    var _ = start(westPort, eastPort);
    await(west, "/admin/standby", "the primary has lost writes");
    expect(200, west.post("/admin/standby/" + cure, ""));
    awaitKey(west, "k", value);
    assertFalse(west.get("/admin/standby").body().contains("has lost writes"));
  }

  @Test
  void aSiteThatNamesItselfNeedsAnotherPeer() throws IOException {
    InProcessNode node = start(eastPort, eastPort);
    await(east, "/admin/standby", "correct that setting");
    stop(node);
    var _ = start(eastPort, westPort);
    expect(201, east.put("k", "v"));
  }

  @ParameterizedTest
  @CsvSource({"promote?force=true, old", "follow?discard=true, new"})
  void aStandbyOfAReplacedStoreKeepsOrDiscardsItsKeys(String cure, String value)
      throws IOException {
    InProcessNode eastNode = start(eastPort, westPort);
    expect(201, east.put("k", "old"));
    var _ = start(westPort, eastPort);
    expect(200, west.post("/admin/standby/follow", ""));
    awaitKey(west, "k", "old");
    stop(eastNode);
    Files.move(folder.resolve("data" + eastPort), folder.resolve("away"));
    var _ = start(eastPort, LoopbackPort.next());
    expect(201, east.put("k", "new"));
    await(west, "/admin/standby", "the store there is");
    await(
        west,
        "/admin/standby",
        "promote --force, or save them (kvcli backup --stale) and replace them by kvcli standby follow --discard");
    expect(503, west.post("/admin/standby/promote", ""));
    expect(409, west.post("/admin/standby/follow", ""));
    expect(200, west.post("/admin/standby/" + cure, ""));
    awaitKey(west, "k", value);
    assertEquals(value.equals("old") ? 201 : 503, west.put("other", "v").status());
  }

  private NodeResponse rangeByJson(InProcessNode node) throws IOException {
    NodeResponse response =
        new NodeClient(http, node.etcdUri().orElseThrow())
            .with("X-API-Key", KEY)
            .post("/v3/kv/range", "{\"key\":\"aw==\",\"serializable\":true}");
    expect(200, response);
    return response;
  }

  private static void checkRefusesReads(NodeClient site) throws IOException {
    for (String target :
        List.of(
            "/keys/copied",
            "/keys",
            "/history/copied",
            "/changes",
            "/usage",
            "/leases",
            "/locks",
            "/watch?prefix=&send_initial_value=true",
            "/admin/backup")) {
      assertAdvises("consistency=stale", site.get(target));
    }
    assertEquals("standby", site.post("/admin/backups", "").code());
    for (String target :
        List.of("/keys", "/history/copied", "/changes", "/usage", "/admin/backup")) {
      expect(200, site.get(target + "?consistency=stale"));
    }
  }

  private void checkDemoted(InProcessNode node) throws Exception {
    checkRefusesReads(east);
    assertEquals("standby", east.get("/watch?prefix=").code());
    NodeClient etcd = new NodeClient(http, node.etcdUri().orElseThrow()).with("X-API-Key", KEY);
    assertAdvises("use the primary", etcd.post("/v3/kv/range", "{\"key\":\"aw==\"}"));
    assertTrue(etcd.post("/v3/maintenance/snapshot", "{}").body().contains("use the primary"));
    expect(201, west.put("last", "fourth"));
    String both = "127.0.0.1:" + eastPort + ",127.0.0.1:" + westPort;
    assertEquals("fourth\n", kvcli(both, "", "get", "last").out());
    assertTrue(kvcli(both, "", "export", "--prefix=last", "-").out().contains("fourth"));
  }

  private void checkStandby() throws IOException {
    checkRefusesReads(west);
    assertEquals("following", west.readStale("copied").header("X-Raft-Stale"));
    assertTrue(west.readStale("copied").header("X-Raft-Lag-Ms").matches("\\d+"));
    assertEquals("", east.read("copied").header("X-Raft-Stale"));
    assertEquals("standby", west.put("k", "v").code());
    assertEquals("standby", west.post("/leases", "{\"ttl\":\"1m\"}").code());
    assertEquals("standby", west.get("/ready?primary=true").code());
    expect(200, east.get("/ready?primary=true"));
    assertTrue(west.get("/revert").body().contains("\"standby\":true"));
    assertFalse(east.get("/revert").body().contains("standby"));
    expect(
        200,
        west.post(
            "/auth/login", "{\"username\":\"admin\",\"password\":\"password-" + eastPort + "\"}"));
    await(west, "/metrics", "raftkv_standby_role{role=\"following\"} 1");
    assertFalse(west.get("/metrics").body().contains("raftkv_standby_lag_seconds 0.0\n"));
    expect(409, east.post("/admin/standby/follow?discard=true", ""));
    expect(400, east.post("/admin/standby/changes", "no position"));
  }

  private void checkGrpc(String standby, String primary) throws Exception {
    KvCliProcess.Ended read = kvcli(standby, "", "--protocol=grpc", "get", "--stale", "copied");
    assertTrue(read.err().contains("ms behind its primary"), read::toString);
    try (RaftKvClient both =
            RaftKvClient.builder().endpoints(standby, primary).apiKey(KEY).build();
        RaftKvClient brief =
            RaftKvClient.builder()
                .endpoints(standby)
                .apiKey(KEY)
                .deadline(Duration.ofSeconds(2))
                .build();
        RaftKvClient one =
            RaftKvClient.builder()
                .endpoints(standby)
                .apiKey(KEY)
                .deadline(Duration.ofMinutes(1))
                .build()) {
      assertEquals(
          "standby", assertThrows(RaftKvException.class, () -> brief.get("copied")).code());
      assertEquals("first", both.get("copied").orElseThrow().utf8());
      assertEquals(1, both.put("moved", "on").version());
      assertTimeout(
          NodeClient.TIMEOUT,
          () ->
              assertEquals(
                  "standby", assertThrows(RaftKvException.class, () -> one.put("k", "v")).code()));
    }
  }

  @Test
  void bothSitesNeedTheSameAuthSettings() throws IOException {
    InProcessNode westNode = start(westPort, eastPort);
    InProcessNode eastNode = start(eastPort, westPort, false);
    expect(201, east.put("k", "copied"));
    expect(200, west.post("/admin/standby/follow", ""));
    await(west, "/admin/standby", "give both sites the same auth settings");
    stop(westNode); // spares the pause after a failed copy
    stop(eastNode);
    var _ = start(eastPort, westPort);
    westNode = start(westPort, eastPort);
    awaitKey(west, "k", "copied");

    stop(westNode);
    Runnable warned = InProcessServer.expectLog("give it the auth settings of the primary");
    westNode = start(westPort, eastPort, false);
    warned.run();
    stop(westNode);
    var _ = start(westPort, eastPort);
    expect(
        200,
        west.post(
            "/auth/login", "{\"username\":\"admin\",\"password\":\"password-" + eastPort + "\"}"));
  }

  @Test
  void aWatchLeavesTheDemotedSiteForThePrimary() throws Exception {
    InProcessNode eastNode = start(eastPort, westPort);
    expect(201, east.put("k", "first"));
    InProcessNode westNode = start(westPort, eastPort);
    expect(200, west.post("/admin/standby/follow", ""));
    awaitKey(west, "k", "first");
    List<Long> seen = new CopyOnWriteArrayList<>();
    WatchListener listener =
        new WatchListener() {
          @Override
          public void initial(WatchSignal.Initial keys) { // which only the primary lists
            seen.add(keys.revision());
          }

          @Override
          public void changes(WatchSignal.Changes changes) {
            seen.add(changes.revision());
          }
        };
    try (RaftKvClient client =
            RaftKvClient.builder()
                .endpoints(
                    eastNode.grpcAddress().orElseThrow(), westNode.grpcAddress().orElseThrow())
                .apiKey(KEY)
                .build();
        var _ = client.watch(WatchQuery.key("k").withInitial(), listener)) {
      Await.until(NodeClient.TIMEOUT, "the watch has begun", () -> !seen.isEmpty());
      expect(200, west.post("/admin/standby/promote", ""));
      long revision = west.put("k", "second").revision();
      Await.until(NodeClient.TIMEOUT, "the watch has moved", () -> seen.contains(revision));
    }
  }

  @Test
  void aStandbyWithoutAKeyFollowsAnEncryptedPrimaryOnlyOnPurpose() throws IOException {
    Path keys = Files.writeString(folder.resolve("keys"), "ab".repeat(32));
    var _ = start(eastPort, westPort, true, "--encryption.key=file:" + keys);
    expect(201, east.put("k", "secret"));
    InProcessNode westNode = start(westPort, eastPort);
    assertAdvises("encryption.enabled: false", west.post("/admin/standby/follow", ""));
    expect(503, west.readStale("k"));
    stop(westNode);
    var _ = start(westPort, eastPort, true, "--encryption.enabled=false");
    expect(200, west.post("/admin/standby/follow", ""));
    awaitKey(west, "k", "secret");
  }
}
