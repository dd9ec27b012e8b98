package io.raftkv.adapters.http.routes.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An API key is known by its name, and has no say over the other keys of its user. */
final class ApiKeyIdentityTest extends LockedTestCase {
  private JsonNode newKey(String asWhom, String name, String role) throws IOException {
    String body = "{\"name\":\"%s\",\"role\":\"%s\"}".formatted(name, role);
    return json(send("POST", "/auth/api-keys", body, asWhom));
  }

  private static String as(JsonNode key) {
    return "X-API-Key: " + key.path("key").asText();
  }

  private static String pathOf(JsonNode key) {
    return "/auth/api-keys/" + key.path("id").asText();
  }

  private List<String> authors() throws IOException {
    List<String> authors = new ArrayList<>();
    for (String target : List.of("/changes", "/history/a")) {
      JsonNode row = json(get(target, AS_ADMIN)).findParent("author");
      authors.add(row.path("author").asText() + "/" + row.path("api_key").asText());
    }
    return authors.stream().distinct().toList();
  }

  @Test
  void theHistoryNamesTheKeyAndKeepsItsUserAfterARevocation() throws IOException {
    JsonNode billing = newKey(AS_ADMIN, "billing", "write");
    assertEquals(201, put("/keys/a", "1", as(billing)).status());
    assertEquals(List.of("admin/billing"), authors());
    assertEquals(204, delete(pathOf(billing), AS_ADMIN).status());
    assertEquals(List.of("admin/…" + billing.path("id").asText().substring(24)), authors());
  }

  @Test
  void aLimitedKeySeesAndRevokesOnlyItself() throws IOException {
    JsonNode website = newKey(AS_ADMIN, "website", "read");
    JsonNode ci = newKey(AS_ADMIN, "ci", "read");
    assertEquals(List.of("ci"), json(get("/auth/api-keys", as(ci))).findValuesAsText("name"));
    assertError(403, "forbidden", get(pathOf(website), as(ci)));
    assertError(403, "forbidden", delete(pathOf(website), as(ci)));
    assertEquals(204, delete(pathOf(ci), as(ci)).status());
    assertEquals(200, get(pathOf(website), as(website)).status());
  }

  @Test
  void aKeyWithAllRightsOfItsUserManagesTheOthers() throws IOException {
    var _ = user("ann", Role.WRITE, Scope.ALL);
    String personal = as(newKey("ann", Role.WRITE));
    JsonNode program = newKey(personal, "program", "read");
    assertEquals(2, json(get("/auth/api-keys", personal)).size());
    assertEquals(204, delete(pathOf(program), personal).status());
  }
}
