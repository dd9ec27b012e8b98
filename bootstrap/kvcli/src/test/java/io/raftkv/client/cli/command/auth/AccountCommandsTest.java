package io.raftkv.client.cli.command.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the commands on users, API keys and tokens. */
final class AccountCommandsTest {
  private static final String SESSION =
      "{\"token\":\"t.o.k\",\"expires_at\":\"2026-11-26T01:00:00Z\",\"user\":{\"username\":\"ann\"}}";
  private static final String USERS =
      "[{\"id\":\"i-1\",\"username\":\"admin\",\"role\":\"admin\",\"disabled\":false,\"scopes\":[]},"
          + "{\"id\":\"i-2\",\"username\":\"ann\",\"role\":\"write\",\"disabled\":true,"
          + "\"scopes\":[\"a/\",\"b\\u001B/\"]}]";
  private static final String KEYS =
      "[{\"id\":\"k-1\",\"name\":\"ci\",\"role\":\"read\",\"expires_at\":null,\"last_used\":"
          + "\"2026-11-26T01:00:00Z\",\"disabled\":false,\"scopes\":[]}]";

  private final Deque<String> typed = new ArrayDeque<>();
  private final List<String> questions = new ArrayList<>();
  private CannedServer server;

  @BeforeEach
  void startServer() throws IOException {
    server = CannedServer.http("127.0.0.1", "{}");
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  private Ended cli(String input, String... arguments) {
    InputStream in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    return Ended.of(
        in,
        question -> {
          questions.add(question);
          return typed.poll();
        },
        Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()),
        arguments);
  }

  /** Replaces the server. The new server answers each request with this text. */
  private void respondWith(String reply) throws IOException {
    server.close();
    server = CannedServer.http("127.0.0.1", reply);
  }

  private void assertPrints(String out, Ended ended) {
    assertEquals(new Ended(0, out, ""), ended);
  }

  @Test
  void loginPrintsOnlyTheTokenAndExplainsItsUse() throws IOException {
    respondWith(SESSION);
    typed.add("secret of ann");
    Ended ended = cli("", "login", "ann");
    assertEquals(0, ended.code(), ended.toString());
    assertEquals("t.o.k\n", ended.out());
    assertTrue(ended.err().contains("until 2026-11-26T01:00:00Z"), ended.err());
    assertTrue(ended.err().contains("export RAFTKV_TOKEN=$(kvcli login ann)"), ended.err());
    assertEquals(List.of("Password for ann"), questions);
    assertPrints(
        SESSION + "\n", cli("secret of ann\n", "--json", "login", "ann", "--password-stdin"));
    String request = "POST /auth/login {\"username\":\"ann\",\"password\":\"secret of ann\"}";
    assertEquals(List.of(request, request), server.requests());
    assertEquals(1, questions.size());
  }

  @Test
  void loginNeedsATerminalOrPasswordStdin() throws IOException {
    respondWith(SESSION);
    Ended ended = cli("secret", "login", "ann");
    assertEquals(CliException.USAGE, ended.code());
    assertTrue(ended.err().contains("--password-stdin"), ended.err());
    assertEquals(List.of(), server.requests());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "\r\n"})
  void refusesAnEmptyPassword(String input) throws IOException {
    respondWith(SESSION);
    Ended ended = cli(input, "login", "ann", "--password-stdin");
    assertEquals(CliException.USAGE, ended.code());
    assertEquals(List.of(), server.requests());
  }

  @Test
  void readsOneLineOfTextAsThePassword() throws IOException {
    respondWith(SESSION);
    assertEquals(0, cli("säcret \r\nmore", "login", "ann", "--password-stdin").code());
    assertTrue(server.requests().getFirst().endsWith("\"password\":\"säcret \"}"));
    Ended ended = cli("x".repeat(5_000), "login", "ann", "--password-stdin");
    assertEquals(CliException.USAGE, ended.code());
    assertFalse(ended.err().contains("xx"), ended.err());
  }

  @Test
  void userAddAsksTwiceForThePassword() {
    typed.addAll(List.of("one password", "one password"));
    assertPrints(
        "Added user 'ann'\n",
        cli("", "user", "add", "ann", "--role", "write", "--scope", "a/", "--scope", "b/"));
    assertEquals(
        List.of(
            "POST /auth/users {\"username\":\"ann\",\"password\":\"one password\","
                + "\"role\":\"write\",\"scopes\":[\"a/\",\"b/\"]}"),
        server.requests());
    typed.addAll(List.of("one password", "another"));
    Ended ended = cli("", "user", "add", "ann", "--role", "write");
    assertEquals(CliException.USAGE, ended.code());
    assertTrue(ended.err().contains("the two passwords differ"), ended.err());
    assertEquals(1, server.requests().size());
  }

  @Test
  void aUserCanHaveARootInsteadOfScopes() throws IOException {
    typed.addAll(List.of("one password", "one password"));
    assertPrints(
        "Added user 'acme'\n",
        cli("", "user", "add", "acme", "--role", "write", "--root", "t/acme/"));
    assertEquals(
        List.of(
            "POST /auth/users {\"username\":\"acme\",\"password\":\"one password\","
                + "\"role\":\"write\",\"root\":\"t/acme/\"}"),
        server.requests());
    respondWith(
        "[{\"username\":\"acme\",\"role\":\"write\",\"disabled\":false,"
            + "\"scopes\":[\"t/acme/\"],\"root\":\"t/acme/\"}]");
    assertPrints(
        "Found 1 users:\nacme  write  enabled  a store of its own below t/acme/\n",
        cli("", "user", "list"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "none | []         | no keys",
        "none | [\"app\"]  | the keys of its named roles app",
        "read | [\"app\"]  | all keys, and the keys of its named roles app",
        "none | [\"root\"] | all keys, as an admin by the named role root",
      })
  void listsTheKeysThatAUserReachesByAllItsRoles(String role, String named, String keys)
      throws IOException {
    respondWith(
        "[{\"username\":\"ann\",\"role\":\"%s\",\"scopes\":[],\"named_roles\":%s}]"
            .formatted(role, named));
    assertPrints(
        "Found 1 users:\nann  " + role + "  enabled  " + keys + "\n", cli("", "user", "list"));
  }

  @Test
  void listsUsers() throws IOException {
    respondWith(USERS);
    assertPrints(
        "Found 2 users:\nadmin  admin  enabled   all keys\nann    write  disabled  a/,b?/\n",
        cli("", "user", "list"));
    assertPrints("{\"users\":" + USERS + ",\"count\":2}\n", cli("", "--json", "user", "list"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "user delete ann      | Deleted user 'ann'            | DELETE /auth/users/i-2",
        "user disable ann     | Disabled user 'ann'           | POST /auth/users/i-2/disable",
        "user enable ann      | Enabled user 'ann'            | POST /auth/users/i-2/enable",
        "user role ann read   | User 'ann' has the role read  | PUT /auth/users/i-2/role"
            + " {\"role\":\"read\"}",
        "user scopes ann a b  | User 'ann' reaches a,b        | PUT /auth/users/i-2/scopes"
            + " {\"scopes\":[\"a\",\"b\"]}",
        "user scopes ann --all| User 'ann' reaches all keys   | PUT /auth/users/i-2/scopes"
            + " {\"scopes\":[]}",
        "user password ann --password-stdin | Changed the password of 'ann'; earlier tokens have"
            + " ended | PUT /auth/users/i-2/password {\"new_password\":\"the new one\"}",
      })
  void userCommandsChangeTheNamedUser(String line, String said, String request) throws IOException {
    respondWith(USERS);
    assertPrints(said + "\n", cli("the new one\n", line.split(" ")));
    assertEquals(List.of("GET /auth/users", request), stripped());
    List<String> json = new ArrayList<>(List.of("--json"));
    json.addAll(List.of(line.split(" ")));
    assertPrints(
        "{\"username\":\"ann\",\"status\":\"success\"}\n",
        cli("the new one\n", json.toArray(String[]::new)));
  }

  private List<String> stripped() {
    return server.requests().stream().map(String::strip).toList();
  }

  @Test
  void reportsAnUnknownUser() throws IOException {
    respondWith(USERS);
    Ended ended = cli("", "user", "delete", "an");
    assertEquals(
        new Ended(1, "", "Error: there is no user named an; see kvcli user list\n"), ended);
    assertEquals(List.of("GET /auth/users"), stripped());
  }

  @Test
  void changingOnesOwnPasswordNeedsTheOldOne() throws IOException {
    respondWith("{\"username\":\"ann\"}");
    assertPrints(
        "Changed the password of 'ann'; earlier tokens have ended\n",
        cli("old one\nnew one\n", "user", "password", "--password-stdin"));
    typed.addAll(List.of("old one", "new one", "new one"));
    assertEquals(0, cli("", "user", "password").code());
    assertEquals(
        List.of("Password for ann", "New password for ann", "Repeat the new password"), questions);
    String change =
        "PUT /auth/password {\"old_password\":\"old one\",\"new_password\":\"new one\"}";
    assertEquals(List.of("GET /auth/me", change, "GET /auth/me", change), stripped());
  }

  @Test
  void apikeyCreatePrintsOnlyTheKey() throws IOException {
    respondWith("{\"key\":\"rftkv_x\",\"id\":\"k-1\"}");
    Ended ended =
        cli("", "apikey", "create", "--role", "read", "--name", "ci", "--expires-in", "720h");
    assertEquals(0, ended.code(), ended.toString());
    assertEquals("rftkv_x\n", ended.out());
    assertTrue(ended.err().contains("k-1"), ended.err());
    assertFalse(ended.err().contains("rftkv_"), ended.err());
    assertPrints(
        "{\"key\":\"rftkv_x\",\"id\":\"k-1\"}\n",
        cli("", "--json", "apikey", "create", "--role", "read", "--scope", "a/"));
    assertEquals(
        List.of(
            "POST /auth/api-keys {\"name\":\"ci\",\"role\":\"read\",\"expires_in\":\"720h\"}",
            "POST /auth/api-keys {\"name\":\"\",\"role\":\"read\",\"scopes\":[\"a/\"]}"),
        server.requests());
  }

  @Test
  void listsAndRevokesApiKeys() throws IOException {
    respondWith(KEYS);
    assertPrints(
        """
        Found 1 API keys:
        k-1  read  good  expires never  used 2026-11-26T01:00:00Z  all keys  ci
        """,
        cli("", "apikey", "list"));
    assertPrints("{\"api_keys\":" + KEYS + ",\"count\":1}\n", cli("", "--json", "apikey", "list"));
    assertPrints("Revoked API key k-1\n", cli("", "apikey", "revoke", "k-1"));
    assertEquals("DELETE /auth/api-keys/k-1", stripped().getLast());
  }

  @Test
  void logoutEndsTheToken() throws IOException {
    respondWith("{\"message\":\"Logged out successfully\"}");
    assertPrints("Logged out\n", cli("", "--token", "t.o.k", "logout"));
    assertEquals(List.of("POST /auth/logout"), stripped());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "user                          | Missing required subcommand; see kvcli user --help",
        "user frob                     | unknown command frob",
        "user add ann                  | Missing required option: '--role=<role>'; see",
        "user add ann pw --role read   | unexpected argument pw; see kvcli user add --help",
        "user scopes ann               | give one or more of PREFIX, or --all",
        "user scopes ann a --all       | give one or more of PREFIX, or --all",
        "user scopes ann a --root b/   | give one or more of PREFIX, or --all, or --root",
        "user add ann --role read --scope a --root b/ | give either --scope or --root",
        "apikey create --role read --expires-in 5y | --expires-in must be a positive duration",
        "apikey revoke rftkv_x         | that is the key itself",
      })
  void reportsUsageErrorsInOneLine(String line, String expected) {
    Ended ended = cli("", line.split(" "));
    assertEquals(CliException.USAGE, ended.code(), ended.toString());
    assertEquals("", ended.out());
    assertEquals(1, ended.err().lines().count(), ended.err());
    assertTrue(ended.err().contains(expected), ended.err());
    assertEquals(List.of(), server.requests());
  }

  @Test
  void commandGroupsPrintTheirHelp() {
    assertTrue(cli("", "user", "--help").out().contains("scopes"));
    assertTrue(cli("", "apikey", "create", "--help").out().contains("--expires-in"));
    assertTrue(cli("", "login", "--help").out().contains("RAFTKV_TOKEN"));
  }
}
