package io.raftkv.client.cli.command.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests of the commands for named roles. Single quotes in JSON stand for double quotes. */
final class RoleCommandsTest {
  private static final String ROLE =
      "{'name':'r','permissions':[{'access':'read','prefix':'a/'},{'access':'write','key':'k'},"
          + "{'access':'readwrite','from':'m','to':''}]}";

  private List<String> changes = List.of();

  private static Reply reply(String request) {
    String body =
        switch (request.strip()) {
          case "GET /auth/users" -> "[{'id':'i','username':'ann','named_roles':['r']}]";
          case "GET /auth/roles" -> "[{'name':'e','permissions':[]}," + ROLE + "]";
          default -> ROLE;
        };
    return request.startsWith("POST /auth/roles {\"name\":\"r\"")
        ? new Reply(409, "{\"error\":\"taken\",\"code\":\"role_taken\"}")
        : Reply.ok(body.replace('\'', '"'));
  }

  private Ended cli(String line) throws IOException {
    try (CannedServer server = CannedServer.responding(RoleCommandsTest::reply)) {
      Ended ended =
          Ended.of(Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), line.split(" ", -1));
      changes =
          server.requests().stream()
              .filter(request -> !request.startsWith("GET"))
              .map(request -> request.replace('"', '\'').strip())
              .toList();
      return ended;
    }
  }

  @Test
  void listsRoles() throws IOException {
    assertEquals(
        """
        Found 2 roles:
        e  -          no keys
        r  read       prefix a/
        r  write      key k
        r  readwrite  keys from m
        """,
        cli("role list").out());
    assertTrue(cli("role list --json").out().endsWith("}]}],\"count\":2}\n"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          role add n --write b/ | POST /auth/roles {'name':'n','permissions':[{'prefix':'b/','access':'write'}]}
          role grant r read --all | POST /auth/roles/r/grant {'prefix':'','access':'read'}
          role grant r write --to z | POST /auth/roles/r/grant {'from':'','to':'z','access':'write'}
          role revoke r --exact k | POST /auth/roles/r/revoke {'key':'k'}
          role delete a/b | DELETE /auth/roles/a%2Fb
          user grant ann r | POST /auth/users/i/grant {'role':'r'}
          user revoke ann r | POST /auth/users/i/revoke {'role':'r'}
          """)
  void sendsAChange(String line, String request) throws IOException {
    Ended ended = cli("--json " + line);
    assertTrue(ended.out().endsWith("\"status\":\"success\"}\n"), ended.toString());
    assertEquals(List.of(request), changes);
  }

  @Test
  void replacesOnlyWhatDiffersAndGrantsFirst(@TempDir Path folder) throws IOException {
    assertTrue(cli("role add r --read a/").err().contains("--replace"));
    assertEquals(1, changes.size());
    assertEquals(0, cli("role add r --read a/ --read b/ --replace").code());
    assertEquals(
        List.of(
            "POST /auth/roles/r/grant {'prefix':'b/','access':'read'}",
            "POST /auth/roles/r/revoke {'key':'k'}",
            "POST /auth/roles/r/revoke {'from':'m','to':''}"),
        changes.subList(1, 4));
    Path shown = Files.writeString(folder.resolve("r.json"), cli("role show r --json").out());
    assertTrue(Files.readString(shown).endsWith("\"users\":[\"ann\"]}\n"));
    assertEquals(0, cli("role add r --replace --file " + shown).code());
    assertEquals(1, changes.size());
  }

  @ParameterizedTest
  @CsvSource({
    "'role grant r read --prefix ', is empty",
    "'role add n --read ', is empty",
    "role grant r read, give one of",
    "role revoke r --all --prefix a, give one of",
    "role grant r all --all, ACCESS must be",
    "role add n --read a --write a, the same keys",
    "role add n --file /dev/null, holds no JSON"
  })
  void refusesBadOptionsBeforeAnyChange(String line, String message) throws IOException {
    Ended ended = cli(line);
    assertEquals(CliException.USAGE, ended.code());
    assertTrue(ended.err().contains(message), ended.err());
    assertEquals(List.of(), changes);
  }
}
