package io.raftkv.operator.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.operator.api.Specs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the changes of one user, against a stand-in that has the store's rules for users. */
final class AccountsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String TOO_LONG = "too-long/";

  private final HttpServer server;
  private final Accounts accounts;
  private final ObjectNode user = JSON.createObjectNode().put("id", "1").put("username", "ann");
  private final List<String> changes = new ArrayList<>();

  AccountsTest() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::respond);
    server.start();
    URI base = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    accounts = new Accounts(new StoreClient("", "store", "secret").at(base, "pod", false), "mark");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private synchronized void respond(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String last = path.substring(path.lastIndexOf('/') + 1);
    JsonNode body = JSON.readTree(exchange.getRequestBody());
    boolean changesUser =
        path.startsWith("/auth/users/") && !exchange.getRequestMethod().equals("GET");
    boolean accepted = !changesUser || change(last, body);
    String text =
        switch (last) {
          case "users" -> "[" + user + "]";
          case "api-keys" -> "[{\"user_id\":\"1\",\"name\":\"raftkv-operator mark a\"}]";
          default -> user.toString();
        };
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(accepted ? 200 : 400, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private boolean change(String what, JsonNode body) {
    ObjectNode after = user.deepCopy();
    switch (what) {
      case "role" -> after.set("role", body.get("role"));
      case "scopes" -> {
        after.set("scopes", body.get("scopes"));
        after.put("role", user.path("role").asText().replace("none", "read"));
      }
      case "revoke" -> after.putArray("named_roles");
      default -> after.put("disabled", what.equals("disable"));
    }
    if ((after.path("role").asText().equals("admin") && !after.path("scopes").isEmpty())
        || Reply.texts(after.path("scopes")).contains(TOO_LONG)) {
      return false;
    }
    user.setAll(after);
    changes.add(what.equals("1") ? "delete" : what);
    return true;
  }

  private synchronized void given(String fields) {
    user.setAll(Specs.YAML.unmarshal("---\n{" + fields + "}", ObjectNode.class));
  }

  private synchronized String changes() {
    return String.join(" ", changes);
  }

  private static Account account(String role, String scope) {
    return new Account(
        "ann", "password", role, scope.isEmpty() ? List.of() : List.of(scope), List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "role: admin|write|a/|role scopes",
        "role: write, scopes: [a/]|read|''|role scopes",
        "role: read|write|a/|scopes role",
        "role: read, scopes: [a/]|admin|''|scopes role",
        "role: none|read|''|scopes",
        "role: read, named_roles: [root]|read|''|revoke",
        "role: admin, disabled: true|read|''|role enable",
        "role: write, scopes: [a/]|write|a/|''"
      })
  void reachesTheRightsOfTheSpecWithoutWiderOnesOnTheWay(
      String before, String role, String scope, String expected) {
    given(before);
    accounts.ensure(account(role, scope));
    assertEquals(expected, changes());
  }

  @Test
  void disablesAUserWhoseRightsCannotBeReduced() {
    given("role: admin");
    StoreException error =
        assertThrows(StoreException.class, () -> accounts.ensure(account("read", TOO_LONG)));
    assertTrue(String.valueOf(error.getMessage()).contains("the user is disabled"));
    accounts.ensure(account("read", "a/"));
    assertEquals("role disable scopes enable", changes());
  }

  @Test
  void aUserWhoseRightsCannotGrowKeepsWorking() {
    given("role: read, scopes: [a/]");
    Account wider = new Account("ann", "password", "read", List.of("a/", TOO_LONG), List.of());
    StoreException error = assertThrows(StoreException.class, () -> accounts.ensure(wider));
    assertFalse(String.valueOf(error.getMessage()).contains("disabled"));
    assertEquals("", changes());
  }

  @Test
  void restrictsOnlyAUserWithMoreRights() {
    given("role: write, scopes: [a/]");
    accounts.restrict(account("admin", ""));
    assertEquals("", changes());
    accounts.restrict(account("write", "a/b/"));
    assertEquals("scopes", changes());
  }

  @Test
  void deletesOnlyItsOwnUsersThatAreNoLongerWanted() {
    accounts.deleteAllBut(() -> Set.of("ann"));
    new Accounts(accounts.node(), "other").deleteAllBut(Set::of);
    assertEquals("", changes());
    accounts.deleteAllBut(Set::of);
    assertEquals("delete", changes());
  }
}
