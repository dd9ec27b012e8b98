package io.raftkv.client.cli.command.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.client.DeletedRange;
import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.GrpcErrors;
import io.raftkv.client.cli.transport.GrpcKeys;
import io.raftkv.client.cli.transport.KeyEncoding;
import io.raftkv.client.testing.FakeRaftKv;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of {@code kvcli delete --prefix}. */
final class DeletePrefixTest {
  private static Map<String, String> environment(int port) {
    return Map.of("RAFTKV_SERVER", "127.0.0.1:" + port);
  }

  @Test
  void printsHowManyKeysWereDeletedOverHttp() throws IOException {
    try (CannedServer server =
        CannedServer.http("127.0.0.1", "{\"deleted\":12,\"revision\":345}")) {
      Map<String, String> environment = environment(server.port());
      assertEquals(
          new Ended(0, "Deleted 12 keys\n", ""),
          Ended.of(environment, "delete", "--prefix", "app/"));
      assertEquals(
          new Ended(0, "{\"prefix\":\"\",\"deleted\":12,\"revision\":345}\n", ""),
          Ended.of(environment, "--json", "delete", "--prefix", "", "--all"));
      assertEquals(
          List.of("DELETE /keys?prefix=app%2F ", "DELETE /keys?prefix=&all=true "),
          server.requests());
    }
  }

  @Test
  void deletesOverGrpc() {
    try (FakeRaftKv fake = FakeRaftKv.start();
        GrpcKeys keys = new GrpcKeys(fake.client(), new GrpcErrors("here"), KeyEncoding.TEXT)) {
      for (String key : List.of("a/1", "a/2", "b")) {
        keys.put(key, new byte[] {1}, null, null);
      }
      assertEquals(new DeletedRange(4, 2), keys.deletePrefix("a/"));
      assertEquals(new DeletedRange(5, 1), keys.deletePrefix(""));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "delete                    | give either KEY or --prefix; see kvcli delete --help",
        "delete k --prefix a       | give either KEY or --prefix; see kvcli delete --help",
        "delete --prefix=          | an empty --prefix deletes every key; add --all if you want that",
        "delete --all              | give either KEY or --prefix; see kvcli delete --help",
        "delete k --all            | --all needs --prefix",
      })
  void refusesWhatMayDeleteTooMuch(String line, String reason) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      assertEquals(
          new Ended(CliException.USAGE, "", "Error: " + reason + "\n"),
          Ended.of(environment(server.port()), line.split(" ")));
      assertEquals(List.of(), server.requests());
    }
  }
}
