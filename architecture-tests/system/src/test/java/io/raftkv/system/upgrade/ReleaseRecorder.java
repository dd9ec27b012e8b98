package io.raftkv.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.ToolResult;
import io.raftkv.adapters.storage.offline.restore.Restorer;
import io.raftkv.client.ByteSequence;
import io.raftkv.client.RaftKvClient;
import io.raftkv.system.backup.LocalCluster;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Records the data of a release with the server that was just built. The data should contain
 * everything that this server can write. {@link ReleasedFoldersIT} has the command.
 */
final class ReleaseRecorder {
  /** A value so large that a few fill a segment, and so uniform that it compresses well. */
  private static final String FILLER = "filler ".repeat(100_000);

  private static final String SMALL_SEGMENTS = "--wal.segment-size=1048576";
  private static final String PASSWORD = "plover-candle-1871";
  private static final String[] AUTH = {
    "--auth.enabled", "--auth.jwt-secret=" + "of-a-release-only ".repeat(2).strip()
  };

  private final ReleasedData release;
  private final Path work;
  private final Properties expected = new Properties();

  /**
   * Creates a recorder for a release that has no recorded data yet.
   *
   * @param work an empty folder for the servers
   */
  ReleaseRecorder(ReleasedData release, Path work) {
    this.release = release;
    this.work = work;
  }

  void record() throws Exception {
    Path standalone = work.resolve(ReleasedData.STANDALONE);
    try (ServerProcess server =
        ServerProcess.launch(standalone, withBackups(ReleasedData.STANDALONE, SMALL_SEGMENTS))) {
      server.awaitReady();
      awaitBackup(server, ReleasedData.STANDALONE);
    }
    try (ServerProcess server = ServerProcess.launch(standalone, withAuth(SMALL_SEGMENTS));
        ServerClient client = new ServerClient(server.awaitReady())) {
      String key = fill(server, client);
      expected.setProperty(ReleasedData.API_KEY, key);
      Files.createDirectories(release.folder());
      Files.write(release.backup(), backup(client, key));
      for (int i = 0; i < 4; i++) {
        put(client, key, "filler", FILLER);
      }
      writeChange(client, key, "behind the snapshot");
      writeOnce(client, key, 2);
      put(client, key, "filler", "small again");
      put(client, key, "torn", "y".repeat(4_000));
      server.killHard();
    }
    tearLastWrite(standalone);
    release.pack(ReleasedData.STANDALONE, standalone);
    expect(ReleasedData.STANDALONE, ReleasedData.summary(ReleasedData.replay(standalone)));

    Path restored = work.resolve("restored");
    ToolResult<Restorer.Result> result =
        Restorer.of(release.backup(), restored, DataKeys.none(), Progress.NONE);
    assertTrue(result instanceof ToolResult.Done, result::toString);
    expect(ReleasedData.BACKUP, ReleasedData.summary(ReleasedData.replay(restored)));
    recordRestored(restored, expected.getProperty(ReleasedData.API_KEY));
    recordMember();
    recordShards();
    try (OutputStream out =
        Files.newOutputStream(release.folder().resolve("expected.properties"))) {
      expected.store(out, "The content of the data next to this file, as ReleaseRecorder found it");
    }
  }

  /** Records a killed node of a cluster. */
  private void recordMember() throws Exception {
    try (LocalCluster cluster = LocalCluster.ofProcesses(work, Map.of())) {
      LocalCluster.Node node =
          cluster.start(ReleasedData.MEMBER, withBackups(ReleasedData.MEMBER, "--raft.bootstrap"));
      awaitBackup(node.process(), ReleasedData.MEMBER);
      node = cluster.start(ReleasedData.MEMBER, withAuth());
      String key = fill(node.process(), node.client());
      expected.setProperty(ReleasedData.MEMBER + "." + ReleasedData.API_KEY, key);
      assertEquals(0, node.process().terminate());
      node = cluster.start(ReleasedData.MEMBER, withAuth("--storage.lease-checkpoint-interval=1s"));
      writeChange(node.client(), key, "in the snapshot");
      checkpointLeases(node.client(), key);
      attachToNegativeLease(node.client(), key);
      writeOnce(node.client(), key, 2);
      writeChange(node.client(), key, "behind the snapshot");
      put(node.client(), key, "behind", "the snapshot");
      node.process().killHard();
    }
    Path member = work.resolve(ReleasedData.MEMBER);
    release.pack(ReleasedData.MEMBER, member);
    expect(ReleasedData.MEMBER, ReleasedData.summary(ReleasedData.replayMember(member)));
  }

  /** Takes a snapshot with checkpoints of leases, and clears one of them in the log behind it. */
  private static void checkpointLeases(ServerClient client, String key) throws IOException {
    Await.until(
        Duration.ofSeconds(30),
        "a snapshot has checkpoints",
        () -> hasCheckpoints(backup(client, key)));
    post(client, key, "/leases/a1/renew", "");
  }

  /** Looks for the block of type 24. Blocks follow 76 bytes, and each has a header of 13. */
  private static boolean hasCheckpoints(byte[] snapshot) {
    ByteBuffer in = ByteBuffer.wrap(snapshot);
    for (int at = 76; at < snapshot.length; at += 13 + in.getInt(at + 1)) {
      if (snapshot[at] == 24) {
        return true;
      }
    }
    return false;
  }

  /** Writes two revisions as one change, in batches of format 12. */
  private static void writeChange(ServerClient client, String key, String message)
      throws IOException {
    String id = postForField(client, 200, "/changes", "", "id", "X-API-Key", key);
    String[] headers = {
      "X-API-Key", key, "X-Raft-Change", id, "X-Raft-Message", message.replace(" ", "%20")
    };
    for (String name : List.of("change%2F1", "change%2F2")) {
      assertEquals(201, client.put(name, message, headers).status());
    }
  }

  /** Takes a snapshot with a negative lease id, and writes a batch of format 11 behind it. */
  private static void attachToNegativeLease(ServerClient client, String key) throws IOException {
    post(client, key, "/leases", "{\"ttl\":\"8760h\",\"id\":\"ffffffffffffffe6\"}");
    assertEquals(19, backup(client, key)[7]);
    put(client, key, "negative?lease=ffffffffffffffe6", "until the lease ends");
  }

  /** Writes with both kinds of idempotency keys, in batches of format 13, and then one of 14. */
  private static void writeOnce(ServerClient client, String key, int number) throws IOException {
    for (String id : List.of("job-7/" + number, new UUID(7, number).toString())) {
      put(client, key, "once", "done", "Idempotency-Key", id);
    }
    put(client, key, "users/4" + number, "named like the key of a lock");
  }

  /** Records a restored server. Its log continues the backup at later revisions. */
  private void recordRestored(Path data, String key) throws Exception {
    try (ServerProcess server = ServerProcess.launch(data, withAuth(SMALL_SEGMENTS));
        ServerClient client = new ServerClient(server.awaitReady())) {
      put(client, key, "plain", "hello after the restore");
      server.killHard();
    }
    release.pack(ReleasedData.RESTORED, data);
    expect(ReleasedData.RESTORED, ReleasedData.summary(ReleasedData.replay(data)));
  }

  /** Records a node whose keys have moved to a shard, and others there and back. */
  private void recordShards() throws Exception {
    try (LocalCluster cluster = LocalCluster.ofProcesses(work, Map.of())) {
      LocalCluster.Node node = cluster.start(ReleasedData.SHARDED, "--raft.bootstrap");
      ServerClient client = node.client();
      assertEquals(
          201, client.call("POST", "/leases", "{\"ttl\":\"8760h\",\"id\":\"a1\"}").status());
      for (String key : List.of("first", "moved%2F1", "moved%2F2", "back%2F1")) {
        assertEquals(201, client.put(key + "?lease=a1", "before").status());
      }
      int back = split(node, "back/");
      assertEquals(202, client.call("DELETE", "/cluster/shards/" + back, "").status());
      awaitStage(node, "ended");
      var _ = split(node, "moved/");
      assertEquals(201, client.put("moved%2F2", "after", "Idempotency-Key", "job/1").status());
      writeOverShards(client, "kept/1/");
      assertEquals(200, client.call("POST", "/admin/snapshot", "").status());
      writeOverShards(client, "kept/2/");
      assertEquals(
          200,
          client
              .call("DELETE", "/keys?prefix=moved%2Fnone", "", "Idempotency-Key", "job/2")
              .status());
      assertEquals(201, client.put("moved%2F3", "behind the snapshot").status());
      node.process().killHard();
    }
    release.pack(ReleasedData.SHARDED, work.resolve(ReleasedData.SHARDED));
    expected.setProperty(ReleasedData.SHARDED, "kept/2/");
  }

  /** Makes a prefix a no-split range, and writes to two groups in one transaction. */
  private static void writeOverShards(ServerClient client, String prefix)
      throws IOException, InterruptedException {
    assertEquals(
        200,
        client
            .call("POST", "/cluster/shards/together", "{\"prefix\":\"" + prefix + "\"}")
            .status());
    String batch =
        """
    {"operations":[{"op":"put","key":"both","value":"%s"},
      {"op":"put","key":"moved/both","value":"%s"}]}
    """
            .formatted(prefix, prefix);
    assertEquals(
        200,
        client
            .call("POST", "/batch", batch, "Idempotency-Key", UUID.randomUUID().toString())
            .status());
  }

  /** Gives the keys with the prefix a shard, and returns its number once it serves them. */
  private static int split(LocalCluster.Node node, String prefix)
      throws IOException, InterruptedException {
    String id =
        postForField(
            node.client(), 202, "/cluster/shards", "{\"prefix\":\"" + prefix + "\"}", "id");
    awaitStage(node, "serving");
    return Integer.parseInt(id);
  }

  private static void awaitStage(LocalCluster.Node node, String stage)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (!node.client().get("/cluster/shards").text().contains("\"" + stage + "\"")) {
      assertTrue(System.nanoTime() < deadline, () -> "no shard is " + stage);
      node.process().runFor(Duration.ofMillis(50));
    }
  }

  /** Returns the flags of a server with authentication, followed by the given flags. */
  static String[] withAuth(String... flags) {
    return Stream.concat(Stream.of(AUTH), Stream.of(flags)).toArray(String[]::new);
  }

  /** Returns the flags of a server with backups. The first backup gives the store its identity. */
  private String[] withBackups(String part, String... flags) throws IOException {
    Path backupFolder = Files.createDirectories(backups(part));
    return Stream.concat(
            Stream.of(withAuth(flags)),
            Stream.of("--backup.to=" + backupFolder, "--backup.every=1s"))
        .toArray(String[]::new);
  }

  private Path backups(String part) {
    return work.resolve("backups-" + part);
  }

  /** Waits for the first backup, and stops the server. */
  private void awaitBackup(ServerProcess server, String part)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (!holdsBackup(backups(part))) {
      assertTrue(System.nanoTime() < deadline, server::out);
      server.runFor(Duration.ofMillis(50));
    }
    assertEquals(0, server.terminate());
  }

  private static boolean holdsBackup(Path backupFolder) throws IOException {
    try (Stream<Path> files = Files.list(backupFolder)) {
      return files.anyMatch(file -> file.toString().endsWith(".rkv"));
    }
  }

  private void expect(String part, String summary) {
    expected.setProperty(part, summary);
  }

  /**
   * Sends every kind of command as an authenticated user, and takes a snapshot in between.
   *
   * @return the API key of an admin
   */
  private static String fill(ServerProcess server, ServerClient client) throws IOException {
    String token = postForField(client, 200, "/auth/login", login("admin", "admin"), "token");
    String[] admin = {"Authorization", "Bearer " + token};
    String change = "{\"old_password\":\"admin\",\"new_password\":\"" + PASSWORD + "\"}";
    assertEquals(2, client.call("PUT", "/auth/password", change, admin).status() / 100);
    token = postForField(client, 200, "/auth/login", login("admin", PASSWORD), "token");
    admin[1] = "Bearer " + token;
    String ann =
        "{\"username\":\"ann\",\"password\":\""
            + PASSWORD
            + "\",\"role\":\"write\",\"scopes\":[\"team-a/\"]}";
    String id = postForField(client, 201, "/auth/users", ann, "id", admin);
    String rooted =
        "{\"username\":\"bob\",\"password\":\""
            + PASSWORD
            + "\",\"role\":\"write\",\"root\":\"b/\"}";
    assertEquals(201, client.call("POST", "/auth/users", rooted, admin).status());
    grantAsTenant(client);
    assertEquals(
        2, client.call("POST", "/auth/users/" + id + "/disable", "", admin).status() / 100);
    String key =
        postForField(
            client, 201, "/auth/api-keys", "{\"name\":\"kept\",\"role\":\"admin\"}", "key", admin);
    assertEquals(2, client.call("POST", "/auth/logout", "", admin).status() / 100);

    changeRoles(client, key, id);
    put(client, key, "plain", "hello");
    put(client, key, "%01%7F%C2%80%F0%9F%A7%8A%2F..", "\0\u0001\u00ff");
    putBytes(server, key, new byte[] {0, (byte) 0xff, '/'}, new byte[] {(byte) 0x80});
    put(client, key, "session?ttl=10m", "lapses");
    put(client, key, "lease?ttl=876000h", "stays");
    writeOnce(client, key, 1);
    post(client, key, "/admin/snapshot", "");
    put(client, key, "plain", "hello again");
    post(client, key, "/keys/counter/cas", "{\"expected_version\":0,\"new_value\":\"1\"}");
    post(
        client,
        key,
        "/batch",
        "{\"operations\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\"},{\"op\":\"delete\",\"key\":\"once\"}]}");
    post(
        client,
        key,
        "/txn",
        "{\"compare\":[{\"key\":\"a\",\"version\":1}],\"then\":[{\"op\":\"put\",\"key\":\"b\",\"value\":\"2\"}],"
            + "\"otherwise\":[{\"op\":\"get\",\"key\":\"a\"}]}");
    assertEquals(204, client.call("DELETE", "/keys/a", "", "X-API-Key", key).status());
    changeManyKeys(client, key);
    return key;
  }

  /** Grants a lease that belongs to a tenancy, which needs batches of format 13. */
  private static void grantAsTenant(ServerClient client) throws IOException {
    String token = postForField(client, 200, "/auth/login", login("bob", PASSWORD), "token");
    String lease = "{\"ttl\":\"8760h\",\"id\":\"b1\"}";
    assertEquals(
        201, client.call("POST", "/leases", lease, "Authorization", "Bearer " + token).status());
  }

  /** Sends the commands that need batches of format 3, for a user with this id. */
  private static void changeRoles(ServerClient client, String key, String id) throws IOException {
    post(
        client,
        key,
        "/auth/roles",
        "{\"name\":\"app\",\"permissions\":[{\"access\":\"read\",\"prefix\":\"app/\"}]}");
    post(client, key, "/auth/roles", "{\"name\":\"short-lived\"}");
    post(client, key, "/auth/roles/app/grant", "{\"access\":\"write\",\"key\":\"one\"}");
    post(client, key, "/auth/roles/app/grant", "{\"access\":\"read\",\"from\":\"x\",\"to\":\"z\"}");
    post(client, key, "/auth/roles/app/revoke", "{\"from\":\"x\",\"to\":\"z\"}");
    for (String role : List.of("app", "short-lived", "root")) {
      post(client, key, "/auth/users/" + id + "/grant", "{\"role\":\"" + role + "\"}");
    }
    post(client, key, "/auth/users/" + id + "/revoke", "{\"role\":\"root\"}");
    String update = "{\"role\":\"read\",\"root\":\"a/\"}"; // needs format 13, as does each tenancy
    assertEquals(200, client.call("PATCH", "/auth/users/" + id, update, "X-API-Key", key).status());
    assertEquals(
        204, client.call("DELETE", "/auth/roles/short-lived", "", "X-API-Key", key).status());
  }

  /** Sends the commands that need batches of format 2. */
  private static void changeManyKeys(ServerClient client, String key) throws IOException {
    post(client, key, "/leases", "{\"ttl\":\"8760h\",\"id\":\"a1\"}");
    post(client, key, "/leases", "{\"ttl\":\"8760h\",\"id\":\"a2\"}");
    for (int i = 0; i < 4; i++) {
      put(client, key, "leased%2F" + i + "?lease=a" + (1 + i % 2), "until the lease ends");
      put(client, key, "range%2F" + i, "one of many");
    }
    assertEquals(200, client.call("DELETE", "/leases/a2", "", "X-API-Key", key).status());
    post(
        client,
        key,
        "/txn",
        """
        {"ordered":true,
         "compare":[{"prefix":"range/","relation":"greater","version":0},{"key":"leased/0","lease":"a1"}],
         "then":[{"op":"put","key":"leased/0","value":"with the same lease","keep_lease":true},
                 {"op":"put","key":"leased/2","keep_value":true},
                 {"op":"delete_range","prefix":"range/0"},
                 {"op":"txn","compare":[],"then":[{"op":"put","key":"nested","value":"1"}],"otherwise":[]}],
         "otherwise":[{"op":"put","key":"unexpected","value":"1"}]}
        """);
    ServerClient.Reply gone = client.call("DELETE", "/keys?prefix=range/", "", "X-API-Key", key);
    assertEquals(200, gone.status(), gone.text());
    post(client, key, "/admin/compact", "{\"revision\":3}");
  }

  /** Returns the header of a new token of the admin in recorded data. */
  static String[] asAdmin(ServerClient client) throws IOException {
    String token = postForField(client, 200, "/auth/login", login("admin", PASSWORD), "token");
    return new String[] {"Authorization", "Bearer " + token};
  }

  private static String login(String name, String password) {
    return "{\"username\":\"" + name + "\",\"password\":\"" + password + "\"}";
  }

  private static void put(
      ServerClient client, String key, String name, String value, String... headers)
      throws IOException {
    String[] all =
        Stream.concat(Stream.of("X-API-Key", key), Stream.of(headers)).toArray(String[]::new);
    ServerClient.Reply reply = client.put(name, value, all);
    assertEquals(2, reply.status() / 100, reply.text());
  }

  /** Writes a key that is not valid text. HTTP cannot name such a key, so this uses gRPC. */
  private static void putBytes(ServerProcess server, String apiKey, byte[] key, byte[] value) {
    Matcher address = Pattern.compile("grpc=(\\S+)").matcher(server.out());
    assertTrue(address.find(), server.out());
    try (RaftKvClient client =
        RaftKvClient.builder().endpoints(List.of(address.group(1))).apiKey(apiKey).build()) {
      client.put(ByteSequence.of(key), ByteSequence.of(value));
    }
  }

  private static void post(ServerClient client, String key, String target, String body)
      throws IOException {
    ServerClient.Reply reply = client.call("POST", target, body, "X-API-Key", key);
    assertEquals(2, reply.status() / 100, reply.text());
  }

  /** Sends a POST request, and returns the first field with this name from the response. */
  private static String postForField(
      ServerClient client, int status, String target, String body, String name, String... headers)
      throws IOException {
    ServerClient.Reply reply = client.call("POST", target, body, headers);
    assertEquals(status, reply.status(), reply.text());
    Matcher field = Pattern.compile("\"" + name + "\":\"?([^\",]*)\"?").matcher(reply.text());
    assertTrue(field.find(), reply.text());
    return field.group(1);
  }

  private static byte[] backup(ServerClient client, String key) throws IOException {
    return client.download("/admin/backup", "X-API-Key", key);
  }

  /** Zeroes the end of the last write, as a power cut before the sync may leave it. */
  private static void tearLastWrite(Path data) throws IOException {
    Path last;
    try (Stream<Path> files = Files.list(data.resolve("wal"))) {
      last = files.filter(file -> file.toString().endsWith(".log")).sorted().toList().getLast();
    }
    byte[] bytes = Files.readAllBytes(last);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    try (RandomAccessFile file = new RandomAccessFile(last.toFile(), "rw")) {
      file.seek(end - 2_000L);
      file.write(new byte[2_000]);
    }
  }
}
