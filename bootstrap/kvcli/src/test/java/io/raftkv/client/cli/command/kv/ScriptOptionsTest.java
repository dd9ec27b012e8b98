package io.raftkv.client.cli.command.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import io.raftkv.client.cli.transport.GrpcErrors;
import io.raftkv.client.cli.transport.GrpcKeys;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.testing.FakeRaftKv;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests of the options of list and delete that are meant for scripts. */
final class ScriptOptionsTest {
  private static Ended run(CannedServer server, String line) {
    return Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), line.split(" "));
  }

  @Test
  void bareKeysComeFromAllPages() throws IOException {
    String first = "{\"keys\":[" + "\"a\",".repeat(999) + "\"a\"],\"next_cursor\":\"c\"}";
    try (CannedServer server =
        CannedServer.responding(
            request -> Reply.ok(request.contains("cursor=c") ? "{\"keys\":[\"b c\"]}" : first))) {
      assertEquals(new Ended(0, "a\n".repeat(1000) + "b c\n", ""), run(server, "list --keys-only"));
      assertEquals(2, run(server, "list --keys-only --values").code());
    }
  }

  @Test
  void noKeyLooksLikeOtherKeys() throws IOException {
    try (CannedServer lines = CannedServer.http("127.0.0.1", "{\"keys\":[\"a\",\"b\\nc\"]}");
        CannedServer binary = CannedServer.http("127.0.0.1", "{\"keys\":[\"b\\u0000c\"]}")) {
      assertEquals(new Ended(0, "a\0b\nc\0", ""), run(lines, "list --null"));
      assertEquals(
          new Ended(1, "", "Error: the key 'b?c' has a line break; use --null\n"),
          run(lines, "list --keys-only"));
      assertEquals(
          new Ended(1, "", "Error: the key 'b?c' is not text; use --base64-keys\n"),
          run(binary, "list --null"));
    }
  }

  @Test
  void anEmptyPrefixListsNothingAndFailsADeletion() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{\"keys\":[],\"deleted\":0}")) {
      assertEquals(new Ended(0, "", ""), run(server, "list --keys-only"));
      assertEquals(new Ended(0, "Deleted 0 keys\n", ""), run(server, "delete --prefix a"));
      assertEquals(
          new Ended(1, "", "Error: no key begins with 'a'\n"),
          run(server, "delete --must-exist --prefix a"));
    }
  }

  @Test
  void aMissingKeyFailsTheDeletionAfterTheOtherKeys() throws IOException {
    try (CannedServer server =
        CannedServer.responding(
            request -> new Reply(request.contains("/keys/a") ? 412 : 204, ""))) {
      assertEquals(
          new Ended(1, "Deleted key 'b'\n", "Error: key not found: 'a'\n"),
          run(server, "delete --must-exist a b"));
    }
  }

  @Test
  void grpcTellsWhetherTheKeyExisted() {
    try (FakeRaftKv fake = FakeRaftKv.start();
        GrpcKeys keys = new GrpcKeys(fake.client(), new GrpcErrors("here"), KeyEncoding.TEXT)) {
      keys.put("a", new byte[0], null, null);
      assertTrue(keys.deleteExisting("a"));
      assertFalse(keys.deleteExisting("a"));
    }
  }
}
