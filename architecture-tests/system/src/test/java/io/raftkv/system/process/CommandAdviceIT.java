package io.raftkv.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.KvCli;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.RaftFiles;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ToolRun;
import io.raftkv.testkit.LoopbackPort;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs command lines that are refused, and then those that their errors advise, all in this JVM. In
 * a line, {@code ~} is the test's folder, {@code ^} the refused line, and {@code ;} ends a command.
 */
final class CommandAdviceIT {
  private static final String KEY = "rftkv_of-the-admin-of-this-server";
  private static final String LARGE = "x".repeat(5_000); // is kept in a value file
  private static InProcessServer server;

  @TempDir Path folder;
  private final int raftPort = LoopbackPort.next();
  private final Map<String, String> environment = new HashMap<>(Map.of("RAFTKV_API_KEY", KEY));

  @BeforeAll
  static void startServer(@TempDir Path data) {
    server =
        InProcessServer.start(
            data,
            "--auth",
            "--auth.jwt-secret=" + KEY,
            "--auth.admin-key=" + KEY,
            "--auth.admin-password=" + KEY);
  }

  @BeforeEach
  void nameServer() {
    environment.put("RAFTKV_SERVER", server.awaitReady().getAuthority());
  }

  @AfterAll
  static void stopServer() {
    server.close();
  }

  private ToolRun run(String line) {
    List<String> words =
        Stream.of(
                line.replace("NODE", "--raft.enabled --raft.node-id=n1 --raft.raft-addr=ADDR")
                    .replace("NOW", Instant.now().toString())
                    .replace("ADDR", "127.0.0.1:" + raftPort)
                    .split(" ", -1))
            .map(word -> word.replace("~", folder.toString()))
            .toList();
    List<String> arguments = words.subList(1, words.size());
    return switch (words.getFirst()) {
      case "raftkv" -> ToolRun.of(arguments.toArray(String[]::new));
      case "kvstore" -> startAndStop(arguments);
      default -> kvcli(words);
    };
  }

  /** The first argument is the data folder. The output is the value of the key {@code k}. */
  private static ToolRun startAndStop(List<String> arguments) {
    String[] flags = arguments.stream().skip(1).toArray(String[]::new);
    try (InProcessServer started = InProcessServer.start(Path.of(arguments.getFirst()), flags);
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
            environment);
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
          """)
  void serverAndToolsSayHowToStart(String commands, String advice, String cure) {
    restore();
    assertEquals(LARGE, follow(commands, advice, cure));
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
    String flags =
        "--raft.enabled --raft.bootstrap --raft.node-id=n1 --raft.raft-addr=127.0.0.1:" + raftPort;
    try (InProcessServer node = InProcessServer.start(folder.resolve("d"), flags.split(" ", -1))) {
      environment.put("RAFTKV_SERVER", node.awaitReady().getAuthority());
      succeed("shard split s; put s 1");
      Await.until(
          Duration.ofMinutes(1),
          "shard 1 serves",
          () -> succeed("shard list").lines().anyMatch(line -> line.matches(" *1 .*serving.*")));
    }
    follow(
        "raftkv recover ~/d --force-new-cluster",
        "recover --to-backup FILE",
        "raftkv recover ~/d --to-backup ~/all");
    follow(
        "raftkv restore --from ~/all --data-dir ~/e --node-id n1",
        "--initial-cluster",
        "^ --initial-cluster n1=ADDR");
    assertEquals(LARGE, succeed("kvstore ~/e NODE --raft.initial-cluster=n1=ADDR"));
    RaftFiles.remove(folder.resolve("d/shards"));
    follow("raftkv recover ~/d --to-backup ~/rest", "with --accept-missing", "^ --accept-missing");
    assertEquals(LARGE, succeed("raftkv restore --from ~/rest --data-dir ~/f; kvstore ~/f"));
  }

  @Test
  void anInterruptedRestoreIsRepeated() throws IOException {
    restore();
    Path snapshot = RaftFiles.named(folder.resolve("d"), ".*\\.rkv").getLast();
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
}
