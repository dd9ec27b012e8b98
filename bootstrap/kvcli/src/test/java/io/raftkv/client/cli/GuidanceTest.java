package io.raftkv.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.context.CliContext;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests of the texts that lead a user to the right command. */
final class GuidanceTest {
  @ParameterizedTest
  @CsvSource({"set,put", "keys,list", "ls,list", "del,delete", "rm,delete"})
  void namesTheCommandThatOtherToolsCallDifferently(String typed, String command) {
    assertEquals(
        new Ended(
            CliException.USAGE,
            "",
            "Error: unknown command "
                + typed
                + "; did you mean "
                + command
                + "? See kvcli --help\n"),
        Ended.of(Map.of(), typed, "x"));
  }

  @ParameterizedTest
  @CsvSource({
    "lsit, ; did you mean list?",
    "delte, ; did you mean delete?",
    "incr, ''",
    "sync, ''",
    "get --revison=1 k, ; did you mean --revision?",
    "get --colour k, ''"
  })
  void suggestsOnlyNamesThatMayBeMeant(String line, String suggestion) {
    String error = Ended.of(Map.of(), line.split(" ", -1)).err();
    assertEquals(
        suggestion, error.replaceAll("(?s)^.*unknown (command|option) [-a-z]*|(; s| S)ee .*$", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "put k -h",
    "put k --version",
    "put k -Vq3",
    "put -h v",
    "put --file f -h",
    "delete -hV",
    "delete -h=true",
    "lock job df -h",
    "user add ann -h",
    "-h db1 snapshot",
    "-V snapshot"
  })
  void anArgumentIsNotTakenForARequestForHelp(String line) throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{}")) {
      Ended ended =
          Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), line.split(" "));
      assertEquals(CliException.USAGE, ended.code(), ended.toString());
      assertTrue(ended.err().contains("write -- before"), ended.err());
    }
  }

  @ParameterizedTest
  @CsvSource({"-h put", "put --json -h", "put --ttl 1h --help", "user add -h", "get -V"})
  void aRequestForHelpSucceeds(String line) {
    assertEquals(0, Ended.of(Map.of(), line.split(" ")).code());
  }

  @Test
  void helpIsACommand() {
    assertEquals(Ended.of(Map.of(), "--help"), Ended.of(Map.of(), "help"));
    assertEquals(Ended.of(Map.of(), "put", "--help"), Ended.of(Map.of(), "help", "put"));
  }

  @Test
  void saysHowToLogIn() throws IOException {
    String refusal =
        "{\"error\":\"no credentials; send X-API-Key, or Authorization: Bearer with a token that"
            + " POST /auth/login gives\",\"code\":\"unauthenticated\"}";
    try (CannedServer server = CannedServer.responding(_ -> new CannedServer.Reply(401, refusal))) {
      Map<String, String> environment = Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port());
      for (String command : new String[] {"get", "watch"}) {
        assertEquals(
            new Ended(
                CliException.NOT_AUTHORISED,
                "",
                "Error: no credentials; log in with: export RAFTKV_TOKEN=$(kvcli login NAME), or"
                    + " set RAFTKV_API_KEY\n"),
            Ended.of(environment, command, "k"));
      }
    }
  }

  @Test
  void masksControlCharactersInKeysOnATerminal() throws IOException {
    try (CannedServer server = CannedServer.http("127.0.0.1", "{\"keys\":[\"a\\u001b[2Jb\"]}")) {
      Map<String, String> environment = Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port());
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
      KvCli cli =
          new KvCli(
              new CliContext(
                  new ByteArrayInputStream(new byte[0]),
                  print,
                  print,
                  question -> null,
                  environment,
                  () -> true));
      assertEquals(0, cli.run("list"));
      assertEquals("Found 1 keys:\na?[2Jb\n", out.toString(StandardCharsets.UTF_8));
      assertEquals("Found 1 keys:\na\u001b[2Jb\n", Ended.of(environment, "list").out());
    }
  }

  /** Each paragraph is one text, which picocli wraps. A sentence in two texts would break. */
  @Test
  void helpTextsDoNotBreakWithinASentence() {
    PrintStream nothing =
        new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
    KvCli cli =
        new KvCli(
            new CliContext(
                new ByteArrayInputStream(new byte[0]),
                nothing,
                nothing,
                question -> null,
                Map.of(),
                () -> false));
    checkDescriptions(cli.commands());
  }

  private static void checkDescriptions(CommandLine command) {
    for (String text : command.getCommandSpec().usageMessage().description()) {
      assertTrue(
          text.isEmpty() || text.startsWith("  ") || text.matches(".*[.:)]"),
          command.getCommandName() + ": " + text);
    }
    command.getSubcommands().values().forEach(GuidanceTest::checkDescriptions);
  }
}
