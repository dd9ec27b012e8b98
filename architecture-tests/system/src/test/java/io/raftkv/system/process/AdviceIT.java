package io.raftkv.system.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerClient.Reply;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.testkit.LoopbackPort;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Causes alarms and errors, does what their messages say, and checks that they are over. */
final class AdviceIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path folder;
  private final List<AutoCloseable> opened = new ArrayList<>();

  @AfterEach
  void stopAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.removeLast().close();
    }
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.add(resource);
    return resource;
  }

  private ServerClient connect(URI server) {
    return open(new ServerClient(URI.create("http://" + server.getAuthority())));
  }

  private ServerClient restart(String... flags) throws Exception {
    stopAll();
    return connect(open(InProcessServer.start(folder.resolve("data"), flags)).awaitReady());
  }

  private static String find(String regex, String text) {
    Matcher found = Pattern.compile(regex).matcher(text);
    assertTrue(found.find(), () -> regex + " is not in " + text);
    return found.group(1);
  }

  private static String flag(String setting, Object value) {
    return "--" + setting.replace('_', '-') + "=" + value;
  }

  private static String awaitStatus(ServerClient client, String part) {
    return Await.value(
        TIMEOUT,
        "the status has " + part,
        () -> {
          String status = client.get("/cluster/leadership").text();
          return status.contains(part) ? status : null;
        });
  }

  /** Waits for an alarm, and returns its message. */
  private static String awaitAlarm(ServerClient client, String code) {
    return find(code + "\",\"message\":\"([^\"]+)", awaitStatus(client, '"' + code + '"'));
  }

  /** Waits until a node that has evaluated its alarms has none whose code begins like this. */
  private static void awaitNoAlarm(ServerClient client, String code) {
    Await.until(
        TIMEOUT,
        code + " is over",
        () -> !awaitStatus(client, "\"alarms\"").contains("\"code\":\"" + code));
  }

  private static Reply write(ServerClient client, int batch, int valueBytes) throws IOException {
    String put = "{\"op\":\"put\",\"key\":\"k%d/%d\",\"value\":\"" + "x".repeat(valueBytes) + "\"}";
    return client.call(
        "POST",
        "/batch",
        IntStream.range(0, 50)
            .mapToObj(i -> put.formatted(batch, i))
            .collect(Collectors.joining(",", "{\"operations\":[", "]}")));
  }

  /** Fills the store, checks that it looks full, and returns the message of its alarm. */
  private static String fill(ServerClient client, int valueBytes) throws IOException {
    for (int batch = 1; write(client, batch, valueBytes).status() == 200; batch++) {
      assertTrue(batch < 2_000, "the store never became full");
    }
    assertEquals("store_full", write(client, -1_000, valueBytes).code());
    String message = awaitAlarm(client, "store_full");
    assertNearLimit(client.get("/cluster/nodes").text(), "\"size_bytes", "\"limit_bytes");
    assertNearLimit(
        client.get("/metrics").text(),
        "\nkvstore_storage_memory_bytes",
        "\nraftkv_storage_limit_bytes");
    return message;
  }

  private static void assertNearLimit(String text, String size, String limit) {
    String number = "[\": ]+([0-9.E]+)";
    assertEquals(
        1,
        Double.parseDouble(find(size + number, text))
            / Double.parseDouble(find(limit + number, text)),
        0.1);
  }

  private static void assertHasRoom(ServerClient client, int valueBytes) throws IOException {
    assertEquals(200, write(client, -1_000, valueBytes).status());
    long index = Long.parseLong(find("\"applied_index\":([0-9]+)", awaitStatus(client, "term")));
    Await.until(
        TIMEOUT,
        "the alarms know the write",
        () ->
            Long.parseLong(find("\"state_index\":([0-9]+)", awaitStatus(client, "state_index")))
                >= index);
    awaitNoAlarm(client, "store_");
  }

  @ParameterizedTest
  @CsvSource({
    "2000000, 0, 900, 1",
    "2000000, 90000000, 900, 1",
    "0, 2000000, 900, 1",
    "0, 2000000, 2000, 1",
    "2000000, 2000000, 900, 2"
  })
  void aFullStoreNamesTheQuotasToRaise(long heap, long disk, int valueBytes, int named)
      throws Exception {
    String inHeap = "storage.quota_bytes";
    String onDisk = "storage.disk_quota_bytes";
    String message = fill(restart(flag(inHeap, heap), flag(onDisk, disk)), valueBytes);
    assertEquals(
        named, Pattern.compile("_bytes above 2000000").matcher(message).results().count(), message);
    assertHasRoom(
        restart(
            flag(inHeap, message.contains(inHeap) ? 2 * heap : heap),
            flag(onDisk, message.contains(onDisk) ? 2 * disk : disk)),
        valueBytes);
  }

  @Test
  void aStoreThatFillsItsHeapNeedsALargerOneOrFewerKeys() throws Exception {
    String etcd = "127.0.0.1:" + LoopbackPort.next();
    String message = fill(restartWithHeap("-Xmx64m", etcd), 900);
    assertTrue(
        message.endsWith(
            "delete keys, or restart each node with a larger heap (-Xmx in KVSTORE_OPTS)"),
        message);
    Reply status =
        connect(URI.create("http://" + etcd)).call("POST", "/v3/maintenance/status", "{}");
    assertNearLimit(status.text(), "dbSize", "dbSizeQuota");

    ServerClient client = restartWithHeap("-Xmx70m", etcd);
    assertEquals(200, write(client, 0, 900).status());
    assertTrue(awaitAlarm(client, "store_almost_full").contains("delete keys"));
    assertEquals(200, client.call("DELETE", "/keys?prefix=k1", "").status());
    assertHasRoom(client, 900);
  }

  private ServerClient restartWithHeap(String heap, String etcd) throws Exception {
    stopAll();
    List<String> command = Distribution.server(heap);
    command.addAll(
        List.of(
            "--server.http-addr=127.0.0.1:0",
            "--server.grpc-addr=127.0.0.1:0",
            "--etcd.addr=" + etcd,
            "--storage.data-dir=" + folder));
    return connect(open(ServerProcess.run(command, Map.of())).awaitReady());
  }

  /** The retention tells this server's warning from those of others in the same log. */
  @ParameterizedTest
  @CsvSource({
    "storage.history_revisions, 10, 4711",
    "storage.history_bytes, 100000, 4712",
    "storage.disk_quota_bytes, 200000, 4713"
  })
  void aFullHistoryNamesTheLimitToRaise(String setting, long limit, int seconds) throws Exception {
    String retention = flag("storage.history_retention", seconds + "s");
    assertFalse(keepsHistory(restart(retention, flag(setting, limit))));
    Pattern warning =
        Pattern.compile(seconds + " s of storage.history_retention;.* raise " + setting);
    Await.until(
        TIMEOUT,
        warning.pattern(),
        () -> warning.matcher(Files.readString(InProcessServer.LOG)).find());
    assertTrue(keepsHistory(restart(retention, flag(setting, 100 * limit))));
  }

  private static boolean keepsHistory(ServerClient client) throws IOException {
    String first = find("\"revision\":([0-9]+)", write(client, 0, 900).text());
    for (int i = 0; i < 150; i++) { // the history also gets the room that the keys leave
      assertEquals(200, write(client, 0, 900).status());
    }
    return client.get("/keys/k0/0?revision=" + first).status() == 200;
  }

  @Test
  void refusedRequestsSucceedWithTheSettingsThatTheirErrorsName() throws Exception {
    record Refused(String method, String target, String body, Object cure) {}
    List<Refused> requests =
        List.of(
            new Refused("PUT", "/keys/" + "k".repeat(5_000), "", 5_000),
            new Refused("PUT", "/keys/large", "x".repeat(2_000), 2_000),
            new Refused(
                "POST", "/admin/backups", "", Files.createDirectory(folder.resolve("backups"))));
    ServerClient client = restart("--performance.max-request-size=1000");
    List<String> flags = new ArrayList<>();
    for (Refused request : requests) {
      String error = client.call(request.method(), request.target(), request.body()).text();
      flags.add(flag(find("\"error\":.* ([a-z]+\\.[a-z_]+)", error), request.cure()));
    }
    client = restart(flags.toArray(String[]::new));
    for (Refused request : requests) {
      Reply reply = client.call(request.method(), request.target(), request.body());
      assertEquals(2, reply.status() / 100, reply.text());
    }
  }

  @Test
  void aFullPortNeedsAHigherLimit() throws Exception {
    for (int limit : List.of(2, 20)) {
      stopAll();
      URI server =
          open(InProcessServer.start(folder, flag("performance.max_connections", limit)))
              .awaitReady();
      ServerClient first = connect(server);
      assertEquals(200, first.get("/keys").status());
      assertEquals(200, connect(server).get("/keys").status());
      assertEquals(limit == 2 ? 503 : 200, connect(server).get("/keys").status());
      if (limit == 2) {
        assertTrue(
            awaitAlarm(first, "connections_full").contains("raise performance.max_connections"));
      } else {
        awaitNoAlarm(first, "connections_full");
      }
    }
  }

  @Test
  void aCertificateAndAMasterKeyAreRepairedWithoutARestart() throws Exception {
    TestCa ca = TestCa.named("authority");
    issue(ca, Duration.ofDays(1));
    Path masterKey = Files.writeString(folder.resolve("master"), "12".repeat(32));
    ServerClient client =
        restart(
            "--tls",
            "--tls.allow-plain",
            "--tls-cert=" + folder.resolve("cert.pem"),
            "--tls-key=" + folder.resolve("key.pem"),
            "--encryption.key=file:" + masterKey);
    assertTrue(awaitAlarm(client, "certificate_expiring").contains("renew it"));
    Path away = Files.move(masterKey, folder.resolve("away"));
    issue(ca, Duration.ofSeconds(15)); // the server must read the file before that
    assertTrue(awaitAlarm(client, "master_key_unusable").contains("repair that"));
    Files.move(away, masterKey);
    assertTrue(awaitAlarm(client, "certificate_expired").contains("renew it"));
    issue(ca, Duration.ofDays(90));
    awaitNoAlarm(client, "certificate_");
    awaitNoAlarm(client, "master_key_unusable");
  }

  private void issue(TestCa ca, Duration life) throws IOException {
    Instant now = Instant.now();
    ca.issue(CertificateSpec.server().valid(now.minusSeconds(60), now.plus(life)))
        .write(folder.resolve("cert.pem"), folder.resolve("key.pem"));
  }

  @Test
  void aMemberIsStartedWithTheCommonSecretOrRemoved() throws IOException {
    List<String> members =
        IntStream.range(0, 3).mapToObj(i -> "n" + i + "=127.0.0.1:" + LoopbackPort.next()).toList();
    InProcessServer first = member(members, 0, "a");
    var _ = member(members, 1, "a");
    InProcessServer last = member(members, 2, "b");
    ServerClient client = connect(first.awaitReady());
    assertTrue(awaitAlarm(client, "jwt_secret_differs").contains("set the same on all nodes"));
    last.stop();
    assertTrue(awaitAlarm(client, "member_silent").contains("start it"));
    last = member(members, 2, "a");
    awaitNoAlarm(client, "member_silent");
    awaitNoAlarm(client, "jwt_secret_differs");

    last.stop();
    assertTrue(awaitAlarm(client, "member_silent").contains("remove a member"));
    Reply login =
        client.call("POST", "/auth/login", "{\"username\":\"admin\",\"password\":\"admin\"}");
    String token = "Bearer " + find("\"token\":\"([^\"]+)", login.text());
    Reply removed =
        client.call("POST", "/cluster/remove", "{\"node_id\":\"n2\"}", "Authorization", token);
    assertEquals(200, removed.status(), removed.text());
    awaitNoAlarm(client, "member_silent");
  }

  @Test
  void aLoneNodeWithALongerListServesOnceTheOthersHaveStarted() {
    List<String> members =
        IntStream.range(0, 3).mapToObj(i -> "n" + i + "=127.0.0.1:" + LoopbackPort.next()).toList();
    InProcessServer alone = listed(members.subList(0, 1), 0);
    var _ = alone.awaitReady();
    alone.stop();

    String http = "127.0.0.1:" + LoopbackPort.next();
    InProcessServer first = listed(members, 0, "--server.http-addr=" + http);
    ServerClient client = connect(URI.create("http://" + http));
    assertTrue(awaitAlarm(client, "members_differ").contains("start n1,n2"));

    var _ = listed(members, 1);
    var _ = listed(members, 2);
    var _ = first.awaitReady();
    awaitNoAlarm(client, "members_differ");
  }

  private InProcessServer listed(List<String> members, int number, String... more) {
    List<String> flags = new ArrayList<>(List.of(more));
    flags.addAll(
        List.of(
            "--raft.enabled",
            "--raft.follow-list",
            "--raft.node-id=n" + number,
            "--raft.raft-addr=" + members.get(number).split("=", 2)[1],
            "--raft.initial-cluster=" + String.join(",", members)));
    return open(InProcessServer.start(folder.resolve("n" + number), flags.toArray(String[]::new)));
  }

  private InProcessServer member(List<String> members, int number, String secret) {
    return open(
        InProcessServer.start(
            folder.resolve("n" + number),
            "--raft.enabled",
            "--raft.node-id=n" + number,
            "--raft.raft-addr=" + members.get(number).split("=", 2)[1],
            "--raft.initial-cluster=" + String.join(",", members),
            "--auth",
            "--auth.allow-anonymous",
            "--auth-jwt-secret=" + secret.repeat(32)));
  }
}
