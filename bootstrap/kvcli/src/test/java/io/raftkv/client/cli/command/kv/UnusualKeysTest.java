package io.raftkv.client.cli.command.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import io.raftkv.client.cli.transport.ChangeFeed;
import io.raftkv.client.cli.transport.GrpcChanges;
import io.raftkv.client.cli.transport.GrpcErrors;
import io.raftkv.client.cli.transport.GrpcKeys;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.testing.FakeRaftKv;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of binary and long keys, and of copy and rename. */
final class UnusualKeysTest {
  private static Ended run(CannedServer server, String line) {
    return Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), line.split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "get /w==, GET /keys/_w?key_encoding=base64url",
    "get YS9i, GET /keys/a%2Fb",
    "put _w v --ttl 1h, PUT /keys/_w?ttl=1h&key_encoding=base64url v",
    "delete /w, DELETE /keys/_w?key_encoding=base64url",
    "delete --prefix /w==, DELETE /keys?prefix=_w&key_encoding=base64url",
    "cas /w== 0 v, POST /keys/_w/cas?key_encoding=base64url",
    "ttl /w==, GET /keys/_w/ttl?key_encoding=base64url",
    "history /w==, GET /history/_w?limit=100&key_encoding=base64url",
    "diff /w== --since 1, GET /diff?prefix=_w&key_encoding=base64url&revision=1"
  })
  void argumentsInBase64ReachTheServer(String line, String request) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      run(server, line + " --base64-keys");
      assertTrue(server.requests().getFirst().startsWith(request), server.requests().toString());
    }
  }

  @Test
  void aListPrintsEveryKeyInBase64() throws IOException {
    String page = "{\"keys\":[\"a\",\"\\ufffd\"],\"keys_base64\":{\"1\":\"/w==\"}}";
    try (CannedServer server = CannedServer.http("127.0.0.1", page)) {
      assertEquals(new Ended(0, "YQ==\n/w==\n", ""), run(server, "list --keys-only --base64-keys"));
      assertEquals(new Ended(0, "Found 2 keys:\na\n\ufffd\n", ""), run(server, "list"));
      assertEquals(
          new Ended(2, "", "Error: '==' is not base64, which --base64-keys expects\n"),
          run(server, "delete --base64-keys --prefix =="));
    }
  }

  @Test
  void aWatchTellsBinaryKeysApart() throws IOException {
    String event = "event: watch\ndata: {\"key\":\"\\ufffd\",\"key_base64\":\"KEY\"}\n\n";
    try (CannedServer server =
        CannedServer.http(
            "127.0.0.1", event.replace("KEY", "4oI=") + event.replace("KEY", "4g=="))) {
      assertEquals(
          new Ended(0, "{\"key\":\"4g==\"}\n", ""),
          run(server, "watch 4g --base64-keys --json --count 1"));
    }
  }

  @Test
  void grpcKeepsTheBytesOfKeys() throws InterruptedException {
    GrpcErrors errors = new GrpcErrors("here");
    try (FakeRaftKv fake = FakeRaftKv.start();
        GrpcKeys keys = new GrpcKeys(fake.client(), errors, KeyEncoding.BASE64);
        GrpcChanges changes =
            new GrpcChanges(fake.clientBuilder().build(), errors, Duration.ofSeconds(10))) {
      keys.put("/g==", new byte[0], null, null);
      keys.put("/wA=", new byte[0], null, null);
      assertEquals(List.of("/wA="), keys.list("/w==", 0, false, false).keys());
      changes.read(
          new ChangeFeed.Wanted(KeyEncoding.BASE64, "/w==", "", 1, false),
          (_, change) -> {
            assertEquals("/wA=", change.path("key_base64").asText());
            return false;
          });
      assertTrue(keys.deleteExisting("_g"));
    }
  }

  @Test
  void aLongKeyGoesIntoTheBody() throws IOException {
    String key = "k".repeat(20_000);
    String event = "event: watch\ndata: {\"key\":\"" + key + "\"}\n\n";
    try (CannedServer server = CannedServer.responding(_ -> Reply.ok(event))) {
      assertEquals(0, run(server, "delete " + key).code());
      assertEquals(List.of("POST /keys/- key=" + key + "&"), server.requests());
      assertEquals(0, run(server, "watch --count 1 " + key).code());
      assertEquals("POST /watch prefix=" + key + "&operations=", server.writes().getLast());
    }
  }

  @Test
  void copyAndRenameAreOneRequest() throws IOException {
    try (CannedServer server = CannedServer.responding(_ -> new Reply(204, ""))) {
      assertEquals(new Ended(0, "Copied key 'a' to 'b'\n", ""), run(server, "copy a b"));
      assertEquals(
          new Ended(0, "Renamed key '_w' to 'Yg'\n", ""),
          run(server, "rename --base64-keys _w Yg"));
      assertEquals(0, run(server, "put copy rename").code());
      assertEquals(
          List.of(
              "POST /copy {\"key_base64\":\"YQ==\",\"to_base64\":\"Yg==\"}",
              "POST /rename {\"key_base64\":\"/w==\",\"to_base64\":\"Yg==\"}",
              "PUT /keys/copy rename"),
          server.requests());
    }
  }
}
