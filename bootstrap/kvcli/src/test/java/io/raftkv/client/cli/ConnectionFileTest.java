package io.raftkv.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.transport.CannedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of {@code --config}. SecureClusterRecipesIT tests its credentials and certificates. */
final class ConnectionFileTest {
  @TempDir Path folder;

  private String file(String text) throws IOException {
    return Files.writeString(folder.resolve("kvcli.conf"), text).toString();
  }

  @Test
  void aVariableOverridesTheFile() throws IOException {
    try (CannedServer one = CannedServer.http("127.0.0.1", "one");
        CannedServer two = CannedServer.http("127.0.0.1", "two")) {
      String file = file("# a comment\r\n\r\nserver = 127.0.0.1:" + one.port() + "\r\n");
      assertEquals(new Ended(0, "one\n", ""), Ended.of(Map.of("KVCLI_CONFIG", file), "get", "k"));
      assertEquals(
          new Ended(0, "two\n", ""),
          Ended.of(
              Map.of("RAFTKV_SERVER", "127.0.0.1:" + two.port()), "get", "k", "--config", file));
    }
  }

  @ParameterizedTest
  @CsvSource({"RAFTKV_TOKEN", "RAFTKV_API_KEY"})
  void warnsIfTheFileReplacesAnEmptyCredential(String variable) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "one")) {
      String file = file("api-key = SECRET\nserver = 127.0.0.1:" + server.port());
      String warning = " is empty, so this command uses the API key in " + file + "\n";
      assertEquals(
          new Ended(0, "one\n", "Warning: " + variable + warning),
          Ended.of(Map.of("KVCLI_CONFIG", file, variable, ""), "get", "k"));
      assertEquals(new Ended(0, "one\n", ""), Ended.of(Map.of("KVCLI_CONFIG", file), "get", "k"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "apikey = SECRET, line 2 must be",
    "SECRET, line 2 must be",
    "server = SECRET, line 2 must be",
    "api-key = SECRET 2, --config holds",
    "-----BEGIN CERTIFICATE-----, is for TLS"
  })
  void aBadLineIsNotShownAndNothingIsSent(String line, String reason) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "")) {
      Ended ended =
          Ended.of(
              Map.of(),
              "--config",
              file("server = http://127.0.0.1:" + server.port() + "\n" + line),
              "get",
              "k");
      assertEquals(2, ended.code());
      assertTrue(ended.err().contains(reason), ended.err());
      assertFalse(ended.err().contains("SECRET"));
      assertEquals(List.of(), server.requests());
    }
  }
}
