package io.raftkv.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
  void nothingReplacesAnEmptyCredential(String variable) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{\"token\":\"t\"}")) {
      String file = file("api-key = SECRET\nserver = 127.0.0.1:" + server.port());
      Map<String, String> empty = Map.of("KVCLI_CONFIG", file, variable, "");
      for (String protocol : List.of("http", "grpc")) {
        Ended ended = Ended.of(empty, "--protocol", protocol, "get", "k");
        assertEquals(4, ended.code());
        assertTrue(ended.err().contains(variable + " is empty"), ended.err());
      }
      assertEquals(
          4, Ended.of(Map.of("KVCLI_CONFIG", file, variable, "x"), "--token=", "get", "k").code());
      assertEquals(List.of(), server.requests());
      assertEquals(0, Ended.of(input("secret"), empty, "login", "ann", "--password-stdin").code());
    }
  }

  private static InputStream input(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void anOptionOverridesAVariableAndTwoEqualsAreRefused() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "one")) {
      Map<String, String> both =
          Map.of(
              "RAFTKV_SERVER",
              "127.0.0.1:" + server.port(),
              "RAFTKV_TOKEN",
              "t",
              "RAFTKV_API_KEY",
              "k");
      assertTrue(Ended.of(both, "get", "k").err().contains("both RAFTKV_TOKEN and RAFTKV_API_KEY"));
      assertEquals(2, Ended.of(both, "--token=a", "--api-key=b", "get", "k").code());
      assertEquals(0, Ended.of(both, "--token=a", "get", "k").code());
      assertEquals(List.of("Bearer a"), server.credentials());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "login ann --password-stdin|wrong, SECRET;",
    "login ann --no-such-option, SECRET",
    "logout, SECRET;SECRET",
    "login ann --password-stdin|right, SECRET;;Bearer t"
  })
  void aShellNeverReturnsToTheKeyOfTheFile(String lines, String sent) throws IOException {
    try (CannedServer server =
        CannedServer.responding(
            request ->
                new CannedServer.Reply(
                    request.contains("wrong") ? 401 : 200, "{\"token\":\"t\"}"))) {
      String file = file("api-key = SECRET\nserver = 127.0.0.1:" + server.port());
      String script = "get k\n" + lines.replace('|', '\n') + "\nget k\n";
      Ended ended = Ended.of(input(script), Map.of("KVCLI_CONFIG", file), "shell");
      assertEquals(sent, String.join(";", server.credentials()), ended::toString);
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
