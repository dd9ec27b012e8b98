package io.raftkv.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.KvCli;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.migrate.ChangeStream;
import io.raftkv.client.cli.migrate.raftkv.RaftKvStore;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.system.harness.ToolRun;
import io.raftkv.testkit.LoopbackPort;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs command lines that are refused, and then those that their errors advise, all in this JVM. In
 * a line, {@code ~} is the test's folder, {@code ^} the refused line, and {@code ;} ends a command.
 * {@link #run} has the commands and the words in capitals.
 */
final class CommandAdviceIT {
  private static final String KEY = "rftkv_of-the-admin-of-this-server";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String LARGE = "x".repeat(5_000); // is kept in a value file
  private static final String AUTH =
      "--auth --auth.jwt-secret=%1$s --auth.admin-key=%1$s --auth.admin-password=%1$s"
          .formatted(KEY);
  private static InProcessServer server;

  @TempDir Path folder;
  private @Nullable InProcessServer own;
  private final int raftPort = LoopbackPort.next();
  private final Map<String, String> environment = new HashMap<>(Map.of("RAFTKV_API_KEY", KEY));

  @BeforeAll
  static void startServer(@TempDir Path data) {
    server = InProcessServer.start(data, AUTH.split(" ", -1));
  }

  @BeforeEach
  void nameServer() {
    environment.put("RAFTKV_SERVER", server.awaitReady().getAuthority());
  }

  @AfterEach
  void stopOwnServer() {
    if (own != null) {
      own.close();
    }
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  private ToolRun run(String line) {
    List<String> words =
        Stream.of(
                line.replace("NODE", "--raft.enabled --raft.node-id=n1 --raft.raft-addr=ADDR")
                    .replace("AUTH", AUTH)
                    .replace("PEER", "--standby.peer=http://SHARED --standby.api-key=" + KEY)
                    .replace("SHARED", server.awaitReady().getAuthority())
                    .replace("USER", "user add --password-stdin --role")
                    .replace("CONTINUOUS", "--backup.to=~/to --backup.continuous")
                    .replace("LATEST", "raftkv export --from ~/to --to latest")
                    .replace("PASSWORD", KEY)
                    .replace("HEX", "12".repeat(32))
                    .replace("LARGE", LARGE)
                    .replace("HUGE", LARGE.repeat(14))
                    .replace("NOW", Instant.now().toString())
                    .replace("ADDR", "127.0.0.1:" + raftPort)
                    .split(" ", -1))
            .map(word -> word.replace("~", folder.toString()))
            .map(word -> word.equals("SNAPSHOT") ? newestSnapshot().toString() : word)
            .toList();
    try {
      return run(words);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ToolRun run(List<String> words) throws IOException {
    List<String> arguments = words.subList(1, words.size());
    return switch (words.getFirst()) {
      case "raftkv" -> ToolRun.of(arguments.toArray(String[]::new));
      case "kvstore" -> startAndStop(arguments);
      case "GET", "PUT", "POST" -> http(words);
      case "serve" -> serve(arguments);
      case "stop" -> {
        stopOwnServer();
        yield done("");
      }
      case "shared" ->
          with(
              Map.of("RAFTKV_SERVER", server.awaitReady().getAuthority(), "RAFTKV_API_KEY", KEY),
              arguments);
      case "as" ->
          with(
              Map.of("RAFTKV_TOKEN", succeed("login --password-stdin " + words.get(1)).strip()),
              words.subList(2, words.size()));
      case "await" ->
          Await.value(
              TIMEOUT,
              arguments.toString(),
              () -> {
                ToolRun attempt = run(arguments);
                return attempt.code() == 0 ? attempt : null;
              });
      case "write" -> done(Files.writeString(Path.of(words.get(1)), words.get(2)));
      case "move" ->
          done(Files.move(Path.of(words.get(1)), Path.of(words.get(2)), REPLACE_EXISTING));
      case "copy" -> {
        RaftFiles.copy(Path.of(words.get(1)), Path.of(words.get(2)));
        yield done("");
      }
      case "damage" -> {
        RaftFiles.flipBit(RaftFiles.named(folder.resolve("d"), words.get(1)).getFirst(), 100);
        yield done("");
      }
      default -> kvcli(words);
    };
  }

  private static ToolRun done(Object output) {
    return new ToolRun(0, output.toString(), "");
  }

  private Path newestSnapshot() {
    return RaftFiles.named(folder.resolve("d/snapshots"), ".*\\.rkv").getLast();
  }

  /** Replaces the test's own server, to which the later commands go. */
  private ToolRun serve(List<String> arguments) {
    stopOwnServer();
    own = start(arguments);
    environment.put("RAFTKV_SERVER", own.awaitReady().getAuthority());
    return done("");
  }

  /** Runs a command with these variables in place of the API key. */
  private ToolRun with(Map<String, String> variables, List<String> words) throws IOException {
    Map<String, String> before = Map.copyOf(environment);
    environment.remove("RAFTKV_API_KEY");
    environment.putAll(variables);
    ToolRun result = run(words);
    environment.clear();
    environment.putAll(before);
    return result;
  }

  /** The words are the method, the target, the body, and the names and values of headers. */
  private ToolRun http(List<String> words) throws IOException {
    String token = environment.get("RAFTKV_TOKEN");
    Stream<String> credentials =
        token == null ? Stream.of("X-API-Key", KEY) : Stream.of("Authorization", "Bearer " + token);
    String[] headers = Stream.concat(words.stream().skip(3), credentials).toArray(String[]::new);
    try (var client = new ServerClient(URI.create("http://" + environment.get("RAFTKV_SERVER")))) {
      var reply =
          client.call(words.get(0), words.get(1), words.size() > 2 ? words.get(2) : "", headers);
      return reply.status() < 300 ? done(reply.text()) : new ToolRun(1, "", reply.text());
    }
  }

  /** The first argument is the data folder. */
  private static InProcessServer start(List<String> arguments) {
    return InProcessServer.start(
        Path.of(arguments.getFirst()), arguments.stream().skip(1).toArray(String[]::new));
  }

  /** The output is the value of the key {@code k}. */
  private static ToolRun startAndStop(List<String> arguments) {
    try (InProcessServer started = start(arguments);
        ServerClient client = new ServerClient(started.awaitReady())) {
      return new ToolRun(0, client.call("GET", "/keys/k", "", "X-API-Key", KEY).text(), "");
    } catch (IllegalArgumentException | IllegalStateException | IOException e) {
      return new ToolRun(1, "", e.toString());
    }
  }

  private ToolRun kvcli(List<String> arguments) {
    var in = new ByteArrayInputStream(KEY.getBytes(UTF_8));
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var context =
        new CliContext(
            in,
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            _ -> null,
            environment,
            () -> false);
    int code = new KvCli(context).run(arguments.toArray(String[]::new));
    return new ToolRun(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  /** Runs commands that must succeed, and returns the output of the last one. */
  private String succeed(String commands) {
    String out = "";
    for (String command : commands.split("; ", -1)) {
      out = run(command).assertSucceeded().out();
    }
    return out;
  }

  /** The last of the commands must fail with the advice. Returns the output of the cure. */
  private String follow(String commands, String advice, String cure) {
    List<String> lines = new ArrayList<>(List.of(commands.split("; ", -1)));
    String last = lines.removeLast();
    lines.forEach(this::succeed);
    ToolRun refused = run(last);
    assertNotEquals(0, refused.code(), last);
    assertTrue(refused.err().contains(advice), refused.err());
    return succeed(cure.replace("^", last));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          get k --raw --details | one of --raw and --details | get k --details
          get k --revision=1 --at=1s | one of --revision and --at | get k --at=NOW
          put k | one of VALUE and --file | ^ v
          delete | either KEY or --prefix | ^ k
          delete --prefix= | add --all | ^ --all
          delete k --all | --all needs --prefix | delete --all --prefix=
          list k --prefix=k | one of PREFIX and --prefix | list k
          list --keys-only --values | do not go with --values | list --keys-only
          list --delimiter=/ --protocol=grpc | needs --protocol http | list --delimiter=/ --protocol=http
          user list --protocol=grpc | needs http | user list --protocol=http
          revert k | give --to | ^ --to=NOW --yes
          revert  --to=NOW --yes | add --all | ^ --all
          standby promote | give --yes | ^ --yes
          backup ~/b; backup ~/b | replace it with --force | ^ --force
          backup ~ | name a file in it | ^/b
          export ~/e; import | name the FILE | ^ ~/e
          backup ~/b; restore ~/b | raftkv restore --from FILE --data-dir | raftkv restore --from ~/b --data-dir ~/d
          login admin | pass it with --password-stdin | ^ --password-stdin
          role add a; role add a | --replace replaces | ^ --replace
          role add b; role grant b read | give one of --prefix | ^ --prefix=k
          role add c; role grant c read --prefix= | role grant --all | role grant c read --all
          put k \ufffd | pass the value with - | put k -
          USER read twin; USER read twin | choose another one | ^2
          USER none n; user role n write | set its scopes first | user scopes n k; ^
          USER admin o; as o user role o none | ask another admin | user role o none
          USER read r; as r put k w | ask an admin | user role r write; ^
          USER read s; as s apikey create --role write | no more than you have | as s apikey create --role read
          USER write t --scope t; export ~/e --prefix k; as t import ~/e | use other credentials | import ~/e
          role add d; POST /auth/roles {"name":"d"} | choose another one | POST /auth/roles {"name":"e"}
          POST /leases {"ttl":"1h","id":"a"}; POST /leases {"ttl":"1h","id":"a"} | leave it out | POST /leases {"ttl":"1h"}
          put to v; POST /copy {"key":"k","to":"to"} | delete that key | delete to; ^
          POST /txn {"then":[{"op":"txn"}]} | is for ordered | POST /txn {"ordered":true,"then":[{"op":"txn"}]}
          POST /txn {"ordered":true,"then":[{"op":"delete_range","prefix":""}]} | to do that, add | POST /txn {"ordered":true,"then":[{"op":"delete_range","prefix":"","all":true}]}
          PUT /keys/k v Idempotency-Key c/1; POST /txn {"then":[{"op":"delete","key":"k"}]} Idempotency-Key c/1 | a new UUID | ^0
          """)
  void kvcliSaysHowToCorrectACommand(String commands, String advice, String cure) {
    follow("put k v; " + commands, advice, cure);
  }

  @Test
  void kvcliSaysHowToSeeEverything() {
    follow("put a\nb 1; put c 1; put c 2; list --keys-only", "use --null", "list --null");

    assertTrue(run("history c --limit 1").toString().contains("--limit 0 lists all"));
    assertFalse(run("history c --limit 0").assertSucceeded().toString().contains("lists all"));
  }

  @Test
  void kvcliSaysHowToLogIn() {
    environment.remove("RAFTKV_API_KEY");
    String token =
        follow("list", "RAFTKV_TOKEN=$(kvcli login NAME)", "login admin --password-stdin");
    environment.put("RAFTKV_TOKEN", token.strip());
    succeed("list");
  }

  /** Each case begins with a backup {@code b} that is restored to {@code d}, and keeps its key. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kvstore ~/b | another --storage.data-dir | kvstore ~/d
          kvstore ~/d/below | name that folder as storage.data_dir | kvstore ~/d
          kvstore ~/d --observability.audit-file=~/no/a | a folder that exists | kvstore ~/d --observability.audit-file=~/a
          kvstore ~/d --backup.continuous | set backup.to | ^ --backup.to=~/to
          kvstore ~/d --backup.to=~/d/to | choose a folder | kvstore ~/d --backup.to=~/to
          kvstore ~/d --raft.bootstrap | set raft.enabled | ^ NODE
          kvstore ~/d NODE | raft.bootstrap | ^ --raft.bootstrap
          kvstore ~/d NODE --raft.join-addr=http://ADDR | in raft.initial_cluster | kvstore ~/d NODE --raft.initial-cluster=n1=ADDR
          kvstore ~/d NODE --raft.bootstrap --raft.raft-dir=~/b | another --raft.raft-dir | ^2
          raftkv restore --from ~/b | --data-dir is missing | ^ --data-dir ~/e; kvstore ~/e
          raftkv restore --from ~/b --data-dir ~/d | start the server with it | kvstore ~/d
          kvstore ~/d; raftkv restore --from ~/b --data-dir ~/d | into a new folder | ^2; kvstore ~/d2
          raftkv verify --data-dir ~ | as storage.data_dir | ^/d; kvstore ~/d
          raftkv recover --force-new-cluster ~/d | a server alone starts with it | kvstore ~/d
          kvstore ~/d --server.http-addr=SHARED | another --server.http-addr | kvstore ~/d --server.http-addr=ADDR
          kvstore ~/d --server.grpc-addr=SHARED | --server.enable-grpc=false | ^ --server.enable-grpc=false
          serve ~/e --etcd.addr=ADDR; kvstore ~/d --etcd.addr=ADDR | stop it, or change it in --etcd.addr | kvstore ~/d --etcd.addr=127.0.0.1:0; stop; ^
          kvstore ~/d --raft.enabled --raft.bootstrap --raft.raft-addr=SHARED | another --raft.raft-addr | kvstore ~/d --raft.enabled --raft.bootstrap --raft.raft-addr=ADDR
          serve ~/d; kvstore ~/d | stop that one first | stop; ^
          serve ~/d NODE --raft.bootstrap; kvstore ~/d NODE | stop that one first | stop; ^
          write ~/m HEX; serve ~/d; kvstore ~/d --encryption.key=file:~/m | stop that one first | stop; ^
          kvstore ~/d --encryption.key=file:~/m | repair that | write ~/m HEX; ^
          write ~/c {"cache":{"ttl":"${T}"}}; kvstore ~/d --config=~/c | ${T:-default} | write ~/c {"cache":{"ttl":"${T:-1s}"}}; ^
          serve ~/d; cluster remove n2 | run raftkv migrate | stop; raftkv migrate ~/d; kvstore ~/d NODE --raft.bootstrap
          kvstore ~/d; write SNAPSHOT x; kvstore ~/d | a backup into a new folder | raftkv restore --from ~/b --data-dir ~/e; kvstore ~/e
          write SNAPSHOT x; raftkv verify --data-dir ~/d | a backup into a new folder | raftkv restore --from ~/b --data-dir ~/e; kvstore ~/e
          serve ~/d; POST /admin/snapshot; stop; write SNAPSHOT x; raftkv verify --data-dir ~/d | start one, and take a backup | serve ~/d; backup ~/c; raftkv restore --from ~/c --data-dir ~/e; kvstore ~/e
          raftkv restore --from ~/b --data-dir ~/e --encryption.enabled=true | give --encryption.key | write ~/m HEX; ^ --encryption.key=file:~/m; kvstore ~/e --encryption.key=file:~/m
          write SNAPSHOT x; kvstore ~/d NODE --raft.bootstrap | another backup into a new folder | raftkv restore --from ~/b --data-dir ~/e; kvstore ~/e NODE --raft.bootstrap
          serve ~/d; put j v; POST /admin/snapshot; stop; damage .*val; raftkv migrate ~/d | overwrite or delete the keys | serve ~/d; put k LARGE; stop; ^; kvstore ~/d NODE --raft.bootstrap
          serve ~/d NODE --raft.bootstrap; put j v; POST /admin/snapshot; stop; damage .*val; raftkv recover --force-new-cluster ~/d | of the cluster, or restore a backup | raftkv restore --from ~/b --data-dir ~/e; kvstore ~/e
          serve ~/d NODE --raft.bootstrap; put j LARGE; put j v; stop; damage log_.*; raftkv recover --force-new-cluster ~/d | snapshot or backup into a new folder | raftkv restore --from SNAPSHOT --data-dir ~/e; kvstore ~/e
          """)
  void serverAndToolsSayHowToStart(String commands, String advice, String cure) {
    restore();
    assertEquals(LARGE, follow(commands, advice, cure));
  }

  /** Each case begins with a stopped node in {@code d}, which was restored from {@code b}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kvstore ~/d --raft.enabled --raft.raft-addr=ADDR | with raft.node_id=n1 | ^ --raft.node-id=n1
          write ~/m HEX; kvstore ~/d --raft.enabled --raft.raft-addr=ADDR --encryption.key=file:~/m | with that raft.node_id | ^ --raft.node-id=n1
          move ~/d/snapshots ~/s; kvstore ~/d NODE | bring the files back | move ~/s ~/d/snapshots; ^
          write ~/m HEX; move ~/d/snapshots ~/s; kvstore ~/d NODE --encryption.key=file:~/m | bring the files back | move ~/s ~/d/snapshots; ^
          write SNAPSHOT x; kvstore ~/d NODE | or restore a backup | raftkv restore --from ~/b --data-dir ~/e; kvstore ~/e
          move ~/d/member.properties ~/p; write ~/d/member.properties x; kvstore ~/d NODE | put the file back | move ~/p ~/d/member.properties; ^
          raftkv dump --data-dir ~/d | its snapshots by --from | raftkv dump --from SNAPSHOT; kvstore ~/d NODE
          """)
  void aNodeSaysHowToStart(String commands, String advice, String cure) {
    serverAndToolsSayHowToStart("kvstore ~/d NODE --raft.bootstrap; " + commands, advice, cure);
  }

  /** Each case starts a server of its own. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          serve ~/e; PUT /keys/%ff v | key_encoding=base64url | PUT /keys/_w?key_encoding=base64url v
          serve ~/e; PUT /keys/_w?key_encoding=base64url v; list --null | use --base64-keys | ^ --base64-keys
          serve ~/e; put k 1; put k 2; put k 3; POST /admin/compact {"revision":2}; watch k --count 1 --start-revision 1 | --start-revision 2 | watch k --count 1 --start-revision 2
          serve ~/e; write ~/i {"key":"LARGE","value":""}; import ~/i | raise that setting | serve ~/e --performance.max-key-size=5000; ^
          serve ~/e; write ~/i {"key":"HUGE","value":""}; import ~/i | set etcd.addr | serve ~/e --etcd.addr=ADDR; ^
          serve ~/e --performance.max-request-size=4000; POST /import {"op":"put","key":"k","value":"LARGE"} | value is longer | serve ~/e --performance.max-request-size=5000; ^
          serve ~/e --etcd.addr=ADDR; shared put z v; shared import --from-etcd ADDR --no-follow --prefix z --delete | kvcli delete --prefix | shared delete --prefix z; ^
          serve ~/e --etcd.addr=ADDR AUTH; shared import --from-etcd ADDR --dry-run | --etcd-user | ^ --etcd-user admin --password-stdin
          serve ~/e; standby follow | standby.peer or standby.from | serve ~/e PEER; ^
          shared put k v; serve ~/e; put k v; serve ~/e --standby.peer=http://SHARED; standby follow | a valid standby.api_key | serve ~/e PEER; ^ --discard --yes
          serve ~/e CONTINUOUS; put k v; await LATEST; raftkv restore --from ~/to --data-dir ~/r | add --to latest | ^ --to latest
          serve ~/e; user list | with an auth.jwt_secret | serve ~/e AUTH; ^
          serve ~/e --backup.to=~/to; put k v; POST /admin/backups; LATEST | with backup.continuous | serve ~/e CONTINUOUS; await ^
          serve ~/e --backup.to=~/to; put k v; POST /admin/backups; serve ~/f --standby.from=~/to; standby follow | set backup.continuous | serve ~/e CONTINUOUS; await LATEST; serve ~/f --standby.from=~/to; ^; await get --stale k
          kvstore ~/e; raftkv migrate ~/e | another, empty folder | serve ~/f NODE --raft.bootstrap; put k v
          serve ~/f; put k 1; put k 2; serve ~/e CONTINUOUS; put j 1; await LATEST; put j 2; serve ~/f --standby.from=~/to; standby follow --discard --yes | take a newer backup there | serve ~/e CONTINUOUS; POST /admin/backups; serve ~/f --standby.from=~/to; ^; await get --stale j
          USER write w --scope w; USER write x --root x/; as x POST /leases {"ttl":"1h","id":"b"}; serve ~/e --etcd.addr=ADDR; POST /leases {"ttl":"1h","id":"b"}; PUT /keys/w?lease=b v; shared as w import --from-etcd ADDR --no-follow --prefix w | import as an admin | shared import --from-etcd ADDR --no-follow --prefix w; shared get w
          """)
  void aServerSaysHowToGetARequestThrough(String commands, String advice, String cure)
      throws IOException {
    Files.createDirectory(folder.resolve("to"));
    follow(commands, advice, cure);
  }

  private void restore() {
    succeed("put k " + LARGE + "; backup ~/b; raftkv restore --from ~/b --data-dir ~/d");
  }

  @Test
  void errorsLeadThroughARecovery() {
    restore();
    String start = "kvstore ~/d NODE --raft.bootstrap --raft.raft-dir=~/log";
    succeed(start);
    follow("raftkv recover ~/d --raft-dir ~/log --to-backup ~/b", "name a new file", "^2");
    follow(
        "raftkv recover ~/d --raft-dir ~/log --dry-run",
        "give --force-new-cluster",
        "^ --force-new-cluster");
    follow("raftkv recover ~/d --force-new-cluster", "by --raft-dir", "^ --raft-dir ~/log");
    assertEquals(LARGE, succeed(start));
    assertEquals(LARGE, succeed("raftkv restore --from ~/b2 --data-dir ~/e; kvstore ~/e"));
  }

  @Test
  void errorsLeadThroughARecoveryWithShards() throws IOException {
    restore();
    serveWithAShard();
    succeed("POST /admin/snapshot; stop");
    follow(
        "raftkv restore --from SNAPSHOT --dry-run",
        "recover --to-backup",
        "raftkv recover ~/d --to-backup ~/c; raftkv restore --from ~/c --dry-run");
    follow(
        "serve ~/o NODE --raft.bootstrap; put k v; stop; raftkv recover ~/d ~/o --to-backup ~/one",
        "leave it out",
        "raftkv recover ~/d --to-backup ~/one");
    follow(
        "raftkv recover ~/d --force-new-cluster",
        "recover --to-backup FILE",
        "raftkv recover ~/d --to-backup ~/all");
    follow(
        "raftkv restore --from ~/all --data-dir ~/e --node-id n1",
        "--initial-cluster",
        "^ --initial-cluster n1=ADDR");
    follow(
        "write ~/e/shards/1/first-members x; raftkv verify --data-dir ~/e",
        "again, into a new folder",
        "raftkv restore --from ~/all --data-dir ~/e2 --node-id n1 --initial-cluster n1=ADDR; ^2");
    assertEquals(
        LARGE,
        follow(
            "move ~/e2/snapshots ~/e2/restoring; kvstore ~/e2 NODE --raft.initial-cluster=n1=ADDR",
            "run raftkv restore again",
            "raftkv restore --from ~/all --data-dir ~/e2 --node-id n1 --initial-cluster n1=ADDR; ^"));
    RaftFiles.remove(folder.resolve("d/shards"));
    follow("raftkv recover ~/d --to-backup ~/rest", "with --accept-missing", "^ --accept-missing");
    assertEquals(LARGE, succeed("raftkv restore --from ~/rest --data-dir ~/f; kvstore ~/f"));
  }

  @Test
  void anInterruptedRestoreIsRepeated() throws IOException {
    restore();
    Path snapshot = newestSnapshot();
    Files.move(snapshot, snapshot.resolveSibling("snapshot-adopted.rkv.tmp"));
    assertEquals(
        LARGE,
        follow("kvstore ~/d", "restore again", "raftkv restore --from ~/b --data-dir ~/d; ^"));
  }

  @Test
  void aFolderWithoutItsLogIsRestoredFromItsSnapshot() throws IOException {
    Path data = folder.resolve("d");
    try (InProcessServer lost = InProcessServer.start(data);
        ServerClient client = new ServerClient(lost.awaitReady())) {
      for (String value : List.of("old", LARGE)) {
        assertEquals(201, client.put("k", value).status());
        assertEquals(200, client.call("POST", "/admin/snapshot", "").status());
      }
    }
    RaftFiles.remove(data.resolve("wal"));
    Path snapshot = folder.relativize(RaftFiles.named(data, ".*\\.rkv").getLast());
    assertEquals(
        LARGE,
        follow(
            "kvstore ~/d",
            "raftkv restore --from SNAPSHOT --data-dir NEW",
            "raftkv restore --from ~/" + snapshot + " --data-dir ~/e; kvstore ~/e"));
  }

  private void serveWithAShard() {
    succeed("serve ~/d NODE --raft.bootstrap; shard split s; put s 1");
    Await.until(
        TIMEOUT,
        "shard 1 serves",
        () -> succeed("shard list").lines().anyMatch(line -> line.matches(" *1 .*serving.*")));
  }

  @Test
  void aStoreWithShardsSaysWhatItTakes() {
    serveWithAShard();
    follow("GET /keys?delimiter=/&revision=1", "leave out revision", "GET /keys?delimiter=/");
    follow("GET /diff?revision=1", "give a time", "GET /diff?since=NOW");
    succeed("await shard keep-together s --quota 64KiB");
    Await.until(TIMEOUT, "the quota holds", () -> run("put s/NOW HUGE").code() != 0);
    follow(
        "put s HUGE",
        "keep-together PREFIX --quota",
        "shard keep-together s --quota 1GiB; await ^");
    follow("serve ~/d NODE PEER; standby follow", "move their folders away", "serve ~/e PEER; ^");
  }

  @Test
  void aRestoreSaysHowToRevokeTheApiKeysThatComeBack() {
    String revoke =
        succeed("backup ~/b; raftkv restore --from ~/b --data-dir ~/d")
            .replaceAll("(?s).*kvcli (apikey revoke \\S+) +# admin.*", "$1");
    String left = succeed("serve ~/d AUTH; " + revoke + "; as admin apikey list");
    assertFalse(left.contains(revoke.replace("apikey revoke ", "")), left);
  }

  /** The server warns during the commands. The cure ends with the command that needed it. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup ~/b; raftkv restore --from ~/b --data-dir ~/e; serve ~/e --auth --auth.jwt-secret=HEX --auth.admin-key=rftkv_HEX | by POST /auth/api-keys | as admin apikey create --role admin
          serve ~/d; put k v; POST /admin/snapshot; put j v; stop; copy ~/d/snapshots ~/e/snapshots; serve ~/e | copy it again, into an empty folder | copy ~/d ~/f; serve ~/f; get j
          serve ~/e AUTH; serve ~/e AUTH --auth.reset-admin | remove auth.reset_admin | as admin PUT /auth/password {"old_password":"PASSWORD","new_password":"HEX"}; serve ~/e AUTH; POST /auth/login {"username":"admin","password":"HEX"}
          """)
  void aWarningSaysWhatToDo(String commands, String advice, String cure) throws IOException {
    Runnable warned = InProcessServer.expectLog(advice);
    succeed(commands);
    warned.run();
    succeed(cure);
  }

  @Test
  void aRevertNeedsADiffWithValues() {
    succeed("serve ~/e; put k old; put k new");
    UnaryOperator<String> revert =
        diff -> "POST /revert " + succeed(diff).replaceAll("(?s).*(\"changes\":\\[.*]).*", "{$1}");
    follow(
        revert.apply("GET /diff?revision=1"),
        "with values=true",
        revert.apply("GET /diff?revision=1&values=true"));
    assertEquals("old", succeed("GET /keys/k"));
  }

  @Test
  void longListsSayHowToSeeTheRest() throws IOException {
    Files.write(
        folder.resolve("i"),
        IntStream.rangeClosed(0, 1_000)
            .mapToObj("{\"key\":\"k%04d\",\"value\":\"\"}"::formatted)
            .toList());
    succeed(
        "serve ~/e; POST /locks/a {\"ttl\":\"1h\"}; POST /locks/last {\"ttl\":\"1h\"}; import ~/i");
    assertTrue(succeed("list").contains("k1000"));
    assertTrue(succeed("list --limit 0").contains("k1000"));
    assertTrue(run("locks --limit 1").err().contains("--limit 0 lists all"));
    assertTrue(succeed("locks --limit 0").contains("last"));
    assertTrue(run("revert k --to 1").out().contains("--dry-run lists all"));
    assertTrue(succeed("revert k --to 1 --dry-run").contains("k1000"));
    ToolRun first = run("lease list --limit 1");
    String cursor = first.err().replaceFirst(".*: add ", "").strip();
    assertEquals(2, (first.out() + succeed("lease list " + cursor)).lines().distinct().count());
  }

  @Test
  void aDamagedPlanIsAbandoned() throws IOException {
    environment.put("XDG_STATE_HOME", folder.toString());
    String keySpace = succeed("GET /revert").replaceAll("(?s).*\"key_space\":\"([^\"]*).*", "$1");
    Path plans = Files.createDirectories(folder.resolve("raftkv/reverts"));
    Files.writeString(
        plans.resolve(UUID.nameUUIDFromBytes((keySpace + "\nk").getBytes(UTF_8)).toString()), "x");
    follow(
        "put k v; revert k --to NOW --yes", "--abandon deletes it", "revert k --abandon --yes; ^");
  }

  @Test
  void anAdminRevokesTheApiKeyOfAnotherUser() {
    String id =
        succeed("apikey create --role read --json").replaceAll("(?s).*\"id\": ?\"([^\"]*).*", "$1");
    follow(
        "USER write v; as v apikey revoke " + id,
        "somebody else; ask an admin",
        "apikey revoke " + id);
  }

  @Test
  void aSecondRestoreNeedsAFolderOfItsOwn() throws IOException {
    Path lock = Files.createDirectories(folder.resolve("e/wal")).resolve("LOCK");
    try (FileChannel first = FileChannel.open(Files.createFile(lock), StandardOpenOption.WRITE);
        var _ = first.lock()) {
      follow(
          "backup ~/b; raftkv restore --from ~/b --data-dir ~/e",
          "another restore; restore into a new folder",
          "^2");
    }
  }

  @Test
  void aRestoredNodeCreatesItsClusterWithoutASilentOne() throws IOException {
    restore();
    String silent = "127.0.0.1:" + LoopbackPort.next();
    String http = "127.0.0.1:" + LoopbackPort.next();
    String flags =
        "--raft.enabled --raft.node-id=n1 --raft.raft-addr=%1$s --raft.initial-cluster=n1=%1$s,n2=%2$s --raft.join-addr=http://%2$s --server.http-addr=%3$s"
            .formatted("127.0.0.1:" + raftPort, silent, http);
    String advice = " --raft.initial-cluster= --raft.join-addr= --raft.bootstrap";
    List<String> command = Distribution.server();
    command.addAll(List.of(flags.split(" ", -1)));
    command.addAll(
        List.of("--server.grpc-addr=127.0.0.1:0", "--storage.data-dir=" + folder.resolve("d")));
    try (var waiting = ServerProcess.run(command, Map.of());
        var client = new ServerClient(URI.create("http://" + http))) {
      Await.until(TIMEOUT, advice, () -> (waiting.out() + waiting.err()).contains(advice));
      String notReady = client.get("/ready").text();
      assertTrue(notReady.contains("waiting for n2") && notReady.contains(advice), notReady);
    }
    assertEquals(LARGE, succeed("kvstore ~/d NODE" + advice));
  }

  /** Starts a further node, which causes a warning. The node must be ready after the cure. */
  private void admit(
      String data, String name, String address, String flag, String advice, String cure)
      throws IOException {
    Runnable warned = InProcessServer.expectLog(advice);
    String flags =
        "%s --raft.enabled --raft.node-id=%s --raft.raft-addr=%s %s"
            .formatted(AUTH, name, address, flag);
    try (var node = InProcessServer.start(folder.resolve(data), flags.split(" ", -1))) {
      warned.run();
      succeed(cure.replace("JOIN", "await cluster join --learner " + name + " " + address));
      var _ = node.awaitReady();
    }
  }

  @Test
  void warningsSayHowANodeGetsIntoItsCluster() throws IOException {
    succeed("serve ~/d NODE --raft.bootstrap AUTH");
    String joins = "--raft.join-addr=http://" + environment.get("RAFTKV_SERVER");
    String waits = "--raft.await-admission";
    String second = "127.0.0.1:" + LoopbackPort.next();
    String third = "127.0.0.1:" + LoopbackPort.next();

    admit("e", "n2", second, joins, "a raft.cluster_token, or have an admin", "JOIN");
    admit("empty", "n2", second, waits, "there, remove it first", "cluster remove n2; JOIN");
    admit("f", "n3", third, waits, "waits until it is added", "JOIN");
    admit(
        "f",
        "n3",
        second,
        waits,
        "remove that one first; to try again: kvcli cluster join n3",
        "await cluster remove n2; JOIN");
  }

  /** Returns the first message for an export to etcd that has copied only the first revision. */
  private Object followAsExport() {
    var cli =
        new CliContext(
            InputStream.nullInputStream(),
            System.out,
            System.err,
            _ -> null,
            environment,
            () -> false);
    CompletableFuture<Object> first = new CompletableFuture<>();
    try (RaftKvStore store = new RaftKvStore(cli::connect)) {
      ChangeStream changes = store.follow("", 2, first::complete);
      Object message = first.join();
      changes.close();
      return message;
    }
  }

  @Test
  void anExportToEtcdNamesTheLimitOfTheHistory() {
    String writes = "; PUT /keys/k v".repeat(9);
    succeed("serve ~/e --storage.history-revisions=2" + writes);
    Await.until(
        TIMEOUT,
        "the history ends",
        () ->
            followAsExport() instanceof ChangeStream.Ended(var _, var why)
                && why.text().contains("storage.history_revisions"));
    succeed("serve ~/f --storage.history-revisions=20" + writes);
    assertInstanceOf(ChangeStream.Changes.class, followAsExport());
  }
}
