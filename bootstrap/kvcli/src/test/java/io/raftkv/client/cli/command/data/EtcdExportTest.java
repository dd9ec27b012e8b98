package io.raftkv.client.cli.command.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.StopSignals;
import io.raftkv.client.cli.migrate.CopiedLeases;
import io.raftkv.client.cli.migrate.CopyWriter;
import io.raftkv.client.cli.migrate.MirrorTail;
import io.raftkv.client.cli.migrate.StepProgress;
import io.raftkv.client.cli.migrate.etcd.EtcdStore;
import io.raftkv.client.cli.migrate.etcd.FakeEtcd;
import io.raftkv.client.cli.migrate.raftkv.RaftKvStore;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import io.raftkv.client.cli.transport.EventServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests of exports to a running etcd. */
final class EtcdExportTest {
  private static final String KEYS =
      """
      {"keys":["a","b","c"],"count":3,"total":3,"revision":9,"entries":[
      {"key":"a","value_base64":"MQ==","ttl_seconds":null},
      {"key":"b","value_base64":"Mg==","lease":"000000000000003c","ttl_seconds":null},
      {"key":"c","value_base64":"Mw==","ttl_seconds":20}]}
      """;

  private static Reply reply(String request) {
    if (request.startsWith("GET /leases/000000000000003c?")) {
      return Reply.ok("{\"id\":\"000000000000003c\",\"ttl_seconds\":45}");
    }
    return Reply.ok(
        request.startsWith("GET /leases?")
            ? "{\"leases\":[{\"id\":\"000000000000003c\"}],\"has_more\":false}"
            : KEYS);
  }

  @Test
  void copiesKeysWithTheirLeasesAndTimesToLive() throws IOException {
    try (FakeEtcd etcd = new FakeEtcd().with("only here", "", 0);
        CannedServer server = CannedServer.responding(EtcdExportTest::reply)) {
      assertEquals(
          new Ended(
              0,
              """
              Copied 3 keys of RaftKV as of revision 9
              Leases copied with them: 1
              Compared with revision 9 of RaftKV: 3 keys are equal, 0 missing, 0 different
              etcd has 1 more keys, which RaftKV does not have
              """,
              ""),
          Ended.of(
              Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
              "export",
              "--to-etcd",
              etcd.url(),
              "--no-follow"));
      assertEquals(List.of("a=1", "b=2 for 45s", "c=3 for 20s", "only here="), etcd.content());
      assertTrue(etcd.leases().containsAll(Set.of(60L)));
    }
  }

  @Test
  void followsUntilEverythingBeforeTheEndHasArrived() throws IOException {
    String events =
        EventServer.event("open", "", "{\"revision\":9}")
            + EventServer.put("10", "d", "4", 10)
            + EventServer.event(
                "watch", "11", "{\"key\":\"a\",\"operation\":\"delete\",\"revision\":11}")
            + EventServer.event("progress", "12", "{\"revision\":12}");
    try (FakeEtcd fake = new FakeEtcd().with("a", "1", 0);
        CannedServer server =
            CannedServer.responding(
                request ->
                    Reply.ok(request.startsWith("GET /watch") ? events : "{\"revision\":12}"));
        StopSignals signals = StopSignals.catching();
        EtcdStore etcd = EtcdImportTest.connect(fake);
        RaftKvStore raftkv = new RaftKvStore(EtcdImportTest.quiet(server)::connect)) {
      StepProgress progress = new StepProgress(EtcdImportTest.quiet(server));
      CopiedLeases leases = new CopiedLeases(raftkv, etcd, System::nanoTime);
      CopyWriter writer = new CopyWriter(etcd, leases, signals, progress);
      MirrorTail tail = new MirrorTail(raftkv, "", writer, signals, progress, 9);
      signals.add(new StopSignals.Signal("INT"));
      assertEquals(12, tail.run());
      assertEquals(List.of("d=4"), fake.content());
      assertTrue(
          server.requests().contains("GET /watch?progress=1s&start_revision=10&prefix= "),
          server.requests().toString());
    }
  }

  @Test
  void aComparisonLooksUpABinaryKeyInBase64() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "");
        RaftKvStore raftkv = new RaftKvStore(EtcdImportTest.quiet(server)::connect)) {
      assertTrue(raftkv.has(ByteString.fromHex("ff")));
      assertEquals("HEAD /keys/_w==?key_encoding=base64url", server.requests().getLast().strip());
    }
  }
}
