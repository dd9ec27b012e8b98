package io.raftkv.adapters.http.routes.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TopRouteTest extends LockedTestCase {
  @Test
  void namesUsersBinaryKeysAndTheAddressOfWrongLogins() throws IOException {
    assertEquals(
        401, send("POST", "/auth/login", "{\"username\":\"x\",\"password\":\"y\"}").status());
    assertEquals(201, send("PUT", "/keys/_y9h?key_encoding=base64url", "value", AS_ADMIN).status());
    JsonNode top = json(send("GET", "/admin/top", "", AS_ADMIN));
    assertEquals("admin", top.at("/clients/1/user").asText());
    assertFalse(top.at("/clients/0").has("user"));
    assertEquals("127.0.0.1", top.at("/clients/0/address").asText());
    assertTrue(top.at("/connections/0/port").asInt() > 0);
    assertEquals("/y9h", top.at("/keys/0/key_base64").asText());
    assertEquals("/y8=", top.at("/prefixes/0/prefix_base64").asText());
    assertEquals(1, json(send("GET", "/admin/top?limit=1", "", AS_ADMIN)).path("clients").size());
    assertEquals(
        "[]", json(send("GET", "/admin/top?sort=events", "", AS_ADMIN)).path("keys").toString());
  }

  @Test
  void refusesBadParameters() throws IOException {
    for (String query : List.of("sort=size", "limit=0", "limit=101", "limit=99999999999")) {
      JsonNode error = json(send("GET", "/admin/top?" + query, "", AS_ADMIN));
      assertEquals("invalid_query", error.path("code").asText(), query);
    }
  }

  @Test
  void refusesAnAdminWhoHasARoot() throws IOException {
    String ann = "/auth/users/" + user("ann", Role.WRITE, Scope.ALL);
    assertEquals(200, send("POST", ann + "/grant", "{\"role\":\"root\"}", AS_ADMIN).status());
    assertEquals(200, send("GET", "/admin/top", "", login("ann")).status());
    assertEquals(200, send("PUT", ann + "/scopes", "{\"root\":\"ann/\"}", AS_ADMIN).status());
    assertEquals(403, send("GET", "/admin/top", "", login("ann")).status());
  }
}
