package io.raftkv.client.cli.command.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.io.StopSignals;
import io.raftkv.client.cli.migrate.CopiedLeases;
import io.raftkv.client.cli.migrate.CopyWriter;
import io.raftkv.client.cli.migrate.MirrorTail;
import io.raftkv.client.cli.migrate.StepProgress;
import io.raftkv.client.cli.migrate.etcd.EtcdConnection;
import io.raftkv.client.cli.migrate.etcd.EtcdStore;
import io.raftkv.client.cli.migrate.etcd.FakeEtcd;
import io.raftkv.client.cli.migrate.raftkv.RaftKvStore;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import io.raftkv.client.cli.transport.EmptyStore;
import io.raftkv.protocol.etcd.WatchResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of imports from a running etcd. */
final class EtcdImportTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** A page of RaftKV with the keys a, b and d, of which etcd lacks the last one. */
  private static final String STORED =
      "{\"entries\":[{\"key\":\"a\",\"value_base64\":\"MQ==\"},"
          + "{\"key\":\"b\",\"value_base64\":\"Mg==\"},"
          + "{\"key\":\"d\",\"value_base64\":\"\"}],\"has_more\":false}";

  private static Ended cli(CannedServer server, String... arguments) {
    return Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments);
  }

  private static List<String> batches(CannedServer server) {
    return server.requests().stream()
        .filter(request -> request.startsWith("POST /batch"))
        .map(request -> request.replace("POST /batch ", "").replace('"', '\''))
        .toList();
  }

  @Test
  void copiesAllPagesAndCompares() throws IOException {
    try (FakeEtcd etcd = new FakeEtcd().with("a", "1", 0).with("b", "2", 60).with("d", "", 0);
        CannedServer server = CannedServer.http("127.0.0.1", STORED)) {
      assertEquals(
          new Ended(
              0,
              """
              Copied 3 keys of etcd as of revision 7
              Leases copied with them: 1
              Compared with revision 7 of etcd: 3 keys are equal, 0 missing, 0 different
              """,
              ""),
          cli(server, "import", "--from-etcd", etcd.url(), "--no-follow"));
      assertEquals(
          List.of(
              "{'operations':[{'op':'put','key':'a','value':'1'},"
                  + "{'op':'put','key':'b','value':'2','lease':'000000000000003c'},"
                  + "{'op':'put','key':'d','value':''}]}"),
          batches(server));
      List<String> others =
          server.requests().stream().filter(each -> each.startsWith("POST /leases")).toList();
      assertEquals(
          List.of(
              "POST /leases {\"id\":\"000000000000003c\",\"ttl\":\"60s\"}",
              "POST /leases/000000000000003c/renew "),
          others);
    }
  }

  @Test
  void revisionsOfAnEmptyStoreGoOnAboveThoseOfEtcd() throws IOException {
    String empty = "{\"entries\":[],\"count\":0,\"revision\":0}";
    try (FakeEtcd etcd = new FakeEtcd();
        CannedServer server = CannedServer.http("127.0.0.1", empty)) {
      assertEquals(0, cli(server, "import", "--from-etcd", etcd.url(), "--no-follow").code());
      assertTrue(server.requests().contains("POST /admin/revision {\"above\":7}"));
    }
    String full = "{\"entries\":[],\"count\":1,\"revision\":1}";
    try (FakeEtcd etcd = new FakeEtcd();
        CannedServer server = CannedServer.http("127.0.0.1", full)) {
      Ended ended = cli(server, "import", "--from-etcd", etcd.url(), "--no-follow");
      assertTrue(ended.err().contains("because it has keys already"), ended.err());
      assertTrue(server.requests().stream().noneMatch(each -> each.contains("/admin/")));
    }
  }

  @Test
  void namesDifferencesAndExitsWith1() throws IOException {
    ByteString binary = ByteString.copyFrom(new byte[] {(byte) 0xff});
    try (FakeEtcd etcd =
            new FakeEtcd()
                .with("a", "1", 0)
                .with("b", "x", 0)
                .with("c", "", 0)
                .with(binary, "", 0);
        CannedServer server = CannedServer.http("127.0.0.1", STORED)) {
      Ended ended = cli(server, "import", "--from-etcd", etcd.url(), "--no-follow");
      assertEquals(CliException.REFUSED, ended.code());
      String batch = String.join("", batches(server));
      assertTrue(batch.endsWith("{'op':'put','key_base64':'/w==','value':''}]}"), batch);
      assertTrue(
          ended
              .out()
              .endsWith(
                  """
                  different: b
                  missing: c
                  missing: \ufffd
                  Compared with revision 7 of etcd: 1 keys are equal, 2 missing, 1 different
                  RaftKV has 1 more keys, which etcd does not have
                  """),
          ended.out());
      String json = cli(server, "--json", "import", "--from-etcd", etcd.url(), "--no-follow").out();
      assertEquals(
          "{\"revision\":7,\"changes\":0,\"equal\":1,\"missing\":2,\"different\":1,"
              + "\"only_in_raftkv\":1,\"status\":\"different\"}\n",
          json);
    }
  }

  @Test
  void copiesLeasesWithoutKeysButNotThoseOfOtherPrefixes() throws IOException {
    try (FakeEtcd etcd = new FakeEtcd().with("a", "1", 61).with("d", "", 0).withLease(60);
        CannedServer server = CannedServer.http("127.0.0.1", STORED)) {
      Ended ended =
          cli(server, "import", "--from-etcd", etcd.url(), "--no-follow", "--prefix", "d");
      assertTrue(ended.out().contains("Leases without keys: 1\n"), ended.toString());
      assertEquals(
          List.of("POST /leases {\"id\":\"000000000000003c\",\"ttl\":\"60s\"}"),
          server.writes().stream().filter(each -> each.startsWith("POST /leases ")).toList());
    }
  }

  @Test
  void deletesKeysThatEtcdLacksOnlyIfTold() throws IOException {
    try (FakeEtcd etcd = new FakeEtcd().with("a", "1", 0).with("b", "2", 0);
        CannedServer server = CannedServer.http("127.0.0.1", STORED)) {
      String sound = "'" + etcd.url() + "' is sound: 2 keys would be imported\n";
      assertEquals(
          new Ended(0, sound + "only in RaftKV: d\n1 keys would be deleted\n", ""),
          cli(server, "import", "--from-etcd", etcd.url(), "--dry-run", "--delete"));
      assertEquals(List.of(), server.writes());
      assertEquals(0, cli(server, "import", "--from-etcd", etcd.url(), "--no-follow").code());
      assertEquals(1, batches(server).size());
      int before = server.requests().size();
      Ended ended =
          cli(
              server,
              "import",
              "--from-etcd",
              etcd.url(),
              "--no-follow",
              "--delete",
              "--prefix",
              "a");
      assertTrue(ended.out().startsWith("Deleted 1 keys that etcd does not have\n"), ended.out());
      assertEquals("{'operations':[{'op':'delete','key':'d'}]}", batches(server).get(1));
      assertEquals(
          List.of("GET /keys?limit=0&values=true&prefix=a&count=true "),
          server.requests().stream()
              .skip(before)
              .filter(each -> each.contains("values=true"))
              .distinct()
              .toList());
    }
  }

  @Test
  void aKeyWithALeaseGoesOnlyOnRequestAndThatOfALockNever() throws IOException {
    String stored =
        """
        {"entries":[{"key":"job/2a","value":"","lease":"000000000000002a"},
          {"key":"worker","value":"","lease":"000000000000002a"}]}""";
    try (FakeEtcd etcd = new FakeEtcd().with("a", "1", 0);
        CannedServer server = CannedServer.http("127.0.0.1", stored)) {
      String command = "import --dry-run --delete --from-etcd " + etcd.url();
      assertTrue(
          cli(server, command.split(" ")).out().endsWith("imported\n0 keys would be deleted\n"));
      String out = cli(server, (command + " --with-leases").split(" ")).out();
      assertTrue(out.endsWith("imported\nonly in RaftKV: worker\n1 keys would be deleted\n"), out);
      assertEquals(
          "[{\"key_base64\":\"YQ==\",\"value_base64\":\"MQ==\"},{\"key_base64\":\"d29ya2Vy\",\"absent\":true}]",
          EmptyStore.bodyOf(
                  server.requests().stream()
                      .filter(each -> each.startsWith("POST /plan"))
                      .toList()
                      .getLast())
              .path("entries")
              .toString());
    }
  }

  @Test
  void anEmptySourceDeletesNothing() throws IOException {
    try (FakeEtcd etcd = new FakeEtcd();
        CannedServer server = CannedServer.http("127.0.0.1", STORED)) {
      Ended ended = cli(server, "import", "--from-etcd", etcd.url(), "--delete", "--no-follow");
      assertEquals(List.of(), server.writes());
      assertEquals(1, ended.code());
      assertTrue(ended.err().contains("etcd has no keys, so --delete would"), ended.err());
      assertEquals(
          ended, cli(server, "import", "--from-etcd", etcd.url(), "--delete", "--dry-run"));
    }
  }

  @Test
  void aValueThatIsTooLargeIsRefusedBeforeTheRevisionIsBumped() throws IOException {
    try (FakeEtcd etcd = new FakeEtcd().with("a", "1", 60).with("z", "x".repeat(101), 0);
        CannedServer server = CannedServer.http("127.0.0.1", "{\"max_request_size\":100}")) {
      Ended ended = cli(server, "import", "--from-etcd", etcd.url());
      assertTrue(ended.err().contains("the key z has a value of 101 bytes"), ended.err());
      assertEquals(ended, cli(server, "import", "--from-etcd", etcd.url(), "--dry-run"));
      assertEquals(List.of(), server.writes());
    }
  }

  /** A {@link MirrorTail} between a fake etcd and a server with prepared responses. */
  private static MirrorTail tail(
      EtcdStore etcd, RaftKvStore server, StopSignals signals, CliContext cli) {
    StepProgress progress = new StepProgress(cli);
    CopiedLeases leases = new CopiedLeases(etcd, server, System::nanoTime);
    CopyWriter writer = new CopyWriter(server, leases, signals, progress);
    return new MirrorTail(etcd, "", writer, signals, progress, 7);
  }

  static EtcdStore connect(FakeEtcd fake) {
    return new EtcdStore(EtcdConnection.open(URI.create(fake.url()), null, null, TIMEOUT));
  }

  static CliContext quiet(CannedServer server) {
    PrintStream nowhere = new PrintStream(new ByteArrayOutputStream());
    return new CliContext(
        new ByteArrayInputStream(new byte[0]),
        nowhere,
        nowhere,
        _ -> null,
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
        () -> false);
  }

  @Test
  void followsOverALostConnectionUntilASignal() throws IOException {
    try (FakeEtcd fake = new FakeEtcd();
        CannedServer raftkv = CannedServer.responding(new BusyOnce()::reply);
        StopSignals signals = StopSignals.catching();
        EtcdStore etcd = connect(fake);
        RaftKvStore server = new RaftKvStore(quiet(raftkv)::connect)) {
      fake.responding(
              (request, to) -> {
                assertEquals(8, request.getCreateRequest().getStartRevision());
                to.onNext(FakeEtcd.put("a", "1", 8));
                to.onNext(FakeEtcd.put("a", "2", 9));
                to.onError(Status.UNAVAILABLE.asException());
              })
          .responding(
              (request, to) -> {
                to.onNext(FakeEtcd.progress(20).toBuilder().setCreated(true).build());
                to.onNext(FakeEtcd.deletion("a", request.getCreateRequest().getStartRevision()));
                fake.setRevision(12);
                signals.add(new StopSignals.Signal("INT"));
              })
          .responding((_, to) -> to.onNext(FakeEtcd.progress(12)));
      MirrorTail tail = tail(etcd, server, signals, quiet(raftkv));
      assertEquals(12, tail.run());
      assertEquals(3, tail.changes());
      String all = String.join("", batches(raftkv));
      assertTrue(all.contains("'value':'2'"), all);
      assertTrue(all.endsWith("{'op':'delete','key':'a'}]}"), all);
    }
  }

  @Test
  void writesWhatItHasReadWhenTheWatchEnds() throws IOException {
    try (FakeEtcd fake = new FakeEtcd();
        CannedServer raftkv = CannedServer.http("127.0.0.1", "{}");
        StopSignals signals = StopSignals.catching();
        EtcdStore etcd = connect(fake);
        RaftKvStore server = new RaftKvStore(quiet(raftkv)::connect)) {
      fake.responding(
          (_, to) -> {
            to.onNext(FakeEtcd.put("a", "1", 8));
            to.onError(Status.PERMISSION_DENIED.asException());
          });
      MirrorTail tail = tail(etcd, server, signals, quiet(raftkv));
      // Both wait in the queue, so that the follower finds no pause between them.
      List.of(signals.take(), signals.take()).forEach(signals::add);
      assertThrows(CliException.class, tail::run);
      assertEquals(List.of("{'operations':[{'op':'put','key':'a','value':'1'}]}"), batches(raftkv));
    }
  }

  /** A server that refuses its first request for a moment. */
  private static final class BusyOnce {
    private boolean served;

    Reply reply(String request) {
      Reply busy = new Reply(503, "{\"error\":\"no leader\",\"code\":\"no_leader\"}");
      Reply reply = served ? Reply.ok("{}") : busy;
      served = true;
      return reply;
    }
  }

  @Test
  void aCompactedWatchSaysHowToStartAgain() throws IOException {
    try (FakeEtcd fake = new FakeEtcd();
        CannedServer raftkv = CannedServer.http("127.0.0.1", "{}");
        StopSignals signals = StopSignals.catching();
        EtcdStore etcd = connect(fake);
        RaftKvStore server = new RaftKvStore(quiet(raftkv)::connect)) {
      fake.responding(
          (_, to) ->
              to.onNext(
                  WatchResponse.newBuilder().setCanceled(true).setCompactRevision(30).build()));
      MirrorTail tail = tail(etcd, server, signals, quiet(raftkv));
      CliException error = assertThrows(CliException.class, tail::run);
      assertEquals(CliException.REFUSED, error.exitCode());
      assertTrue(error.text().contains("has compacted changes"), error.text());
    }
  }

  @Test
  void saysThatEtcdIsUnreachable() throws IOException {
    FakeEtcd stopped = new FakeEtcd();
    stopped.close();
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      Ended ended = cli(server, "import", "--from-etcd", stopped.url());
      assertEquals(CliException.UNREACHABLE, ended.code(), ended.toString());
      assertTrue(ended.err().contains("could not reach etcd at " + stopped.url()), ended.err());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "import                                        | 2 | name the FILE to import",
        "import --prefix a                             | 2 | go with --from-etcd URL",
        "import --from-etcd http://127.0.0.1:1 FILE    | 2 | do not go with --from-etcd",
        "import --delete FILE                          | 2 | add --all if you want that",
        "import --from-etcd ftp://127.0.0.1            | 2 | must be http or https",
        "import --from-etcd a,b                        | 2 | the address of one member",
        "import --from-etcd a --etcd-ca-cert x         | 2 | need https://",
        "import --from-etcd https://a --etcd-ca-cert / | 2 | --etcd-ca-cert /: ",
        "import --from-etcd a --etcd-user root         | 2 | --password-stdin",
        "import --from-etcd a --from-etcd-snapshot b   | 2 | does not go with --from-etcd",
        "import --from-etcd-snapshot b --no-follow     | 2 | go with --from-etcd-snapshot",
        "import --from-etcd-snapshot b --skip 1        | 2 | go with --from-etcd-snapshot",
        "import --from-etcd-snapshot /none             | 2 | there is no such file",
        "import --from-etcd-snapshot /                 | 2 | / is a folder",
        "export                                        | 2 | name the FILE to write",
        "export --to-etcd a FILE                       | 2 | do not go with --to-etcd",
        "export --no-follow FILE                       | 2 | go with --to-etcd URL",
        "export --to-etcd a,b                          | 2 | the address of one member",
      })
  void explainsBadOptions(String line, int code, String reason) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      Ended ended = cli(server, line.split(" ", -1));
      assertEquals(code, ended.code(), ended.toString());
      assertEquals(1, ended.err().lines().count(), ended.err());
      assertTrue(ended.err().contains(reason), ended.err());
    }
  }
}
