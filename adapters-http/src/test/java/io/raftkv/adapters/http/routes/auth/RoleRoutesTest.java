package io.raftkv.adapters.http.routes.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.RawHttp;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks the routes for named roles, and what the roles allow. */
final class RoleRoutesTest extends LockedTestCase {
  @Test
  void aUserWithoutOtherKeysReachesThoseOfItsNamedRoles() throws IOException {
    String ann = "{\"username\":\"ann\",\"password\":\"password-of-ann\",\"role\":\"none\"}";
    String id = json(send("POST", "/auth/users", ann, AS_ADMIN)).path("id").asText();
    String role =
        "{\"name\":\"app\",\"permissions\":[{\"access\":\"readwrite\",\"prefix\":\"app/\"}]}";
    assertEquals(201, send("POST", "/auth/roles", role, AS_ADMIN).status());
    String user = "/auth/users/" + id;
    String given = send("POST", user + "/grant", "{\"role\":\"app\"}", AS_ADMIN).text();
    assertEquals(true, given.contains("\"role\":\"none\""), given);
    assertEquals(true, given.contains("\"named_roles\":[\"app\"]"), given);
    String token = login("ann");
    assertEquals(201, send("PUT", "/keys/app%2F1", "v", token).status());
    assertError(403, "forbidden", send("PUT", "/keys/other", "v", token));
    String one = "{\"access\":\"write\",\"key\":\"other\"}";
    assertEquals(200, send("POST", "/auth/roles/app/grant", one, AS_ADMIN).status());
    assertEquals(201, send("PUT", "/keys/other", "v", token).status());
    assertError(403, "forbidden", get("/keys/other", token));
    assertEquals(
        "{\"name\":\"app\",\"permissions\":[{\"access\":\"readwrite\",\"prefix\":\"app/\"}]}\n",
        send("POST", "/auth/roles/app/revoke", "{\"key\":\"other\"}", AS_ADMIN).text());
    assertEquals(200, send("POST", user + "/revoke", "{\"role\":\"app\"}", AS_ADMIN).status());
    assertError(403, "forbidden", get("/keys/app%2F1", token));
  }

  /** Adds the user ann with the role none, and returns its path. */
  private String annWithoutRole() throws IOException {
    String ann = "{\"username\":\"ann\",\"password\":\"password-of-ann\",\"role\":\"none\"}";
    return "/auth/users/" + json(send("POST", "/auth/users", ann, AS_ADMIN)).path("id").asText();
  }

  @Test
  void aUserWithOneKeyWatchesOnlyThatKey() throws IOException {
    String role = "{\"name\":\"one\",\"permissions\":[{\"access\":\"read\",\"key\":\"a\"}]}";
    send("POST", "/auth/roles", role, AS_ADMIN);
    send("POST", annWithoutRole() + "/grant", "{\"role\":\"one\"}", AS_ADMIN);
    send("PUT", "/keys/a", "v", AS_ADMIN);
    send("PUT", "/keys/b", "v", AS_ADMIN);
    assertEquals("event: watch", secondEventForAnn("a"));
    assertEquals("event: progress", secondEventForAnn("b"));
  }

  private String secondEventForAnn(String key) throws IOException {
    try (RawHttp stream = server.connect()) {
      stream.send(
          "GET /watch?send_initial_value=true&key=%s HTTP/1.0\r\nHost: t\r\n%s\r\n\r\n"
              .formatted(key, login("ann")));
      stream.skipHead();
      assertEquals("event: open", stream.line());
      stream.skipHead(); // an event ends with an empty line, too
      return stream.line();
    }
  }

  private String put(String path, String body) throws IOException {
    JsonNode user = json(send("PUT", path, body, AS_ADMIN));
    return user.path("role").asText() + " " + user.path("scopes");
  }

  private String rights(String token) throws IOException {
    JsonNode credential = json(get("/auth/me", token)).path("credential");
    return credential.path("role").asText()
        + " "
        + credential.path("permissions").toString().replace("\"", "");
  }

  @Test
  void aRoleHoldsAtOnceOrIsRefused() throws IOException {
    String user = annWithoutRole();
    String token = login("ann");
    assertError(400, "invalid_role", send("PUT", user + "/role", "{\"role\":\"write\"}", AS_ADMIN));
    assertEquals("read []", put(user + "/scopes", "{\"scopes\":[]}"));
    assertError(403, "forbidden", send("PUT", "/keys/k", "v", token));
    assertEquals("admin []", put(user + "/role", "{\"role\":\"admin\"}"));
    assertError(400, "invalid_role", send("PUT", user + "/role", "{\"role\":\"none\"}", token));
    assertEquals("none []", put(user + "/role", "{\"role\":\"none\"}"));
    assertError(403, "forbidden", get("/keys/k", token));
    assertEquals("read [\"a/\"]", put(user + "/scopes", "{\"scopes\":[\"a/\"]}"));
    String bob = "{\"username\":\"bob\",\"password\":\"password-of-bob\",\"role\":\"none\",";
    assertError(
        400, "invalid_scope", send("POST", "/auth/users", bob + "\"root\":\"b/\"}", AS_ADMIN));
  }

  @Test
  void meShowsTheRightsThatHold() throws IOException {
    String user = annWithoutRole();
    String token = login("ann");
    assertEquals("none []", rights(token));
    String role =
        "{\"name\":\"app\",\"permissions\":[{\"access\":\"readwrite\",\"prefix\":\"app/\"}]}";
    assertEquals(201, send("POST", "/auth/roles", role, AS_ADMIN).status());
    assertEquals(200, send("POST", user + "/grant", "{\"role\":\"app\"}", AS_ADMIN).status());
    assertEquals("none [{access:readwrite,prefix:app/}]", rights(token));
    assertEquals("read []", put(user + "/scopes", "{\"scopes\":[]}"));
    assertEquals("read [{access:read,prefix:},{access:write,prefix:app/}]", rights(token));
  }

  @Test
  void errorsNameTheirCause() throws IOException {
    assertError(404, "role_not_found", get("/auth/roles/app", AS_ADMIN));
    String role = "{\"name\":\"app\"}";
    assertEquals(201, send("POST", "/auth/roles", role, AS_ADMIN).status());
    assertError(409, "role_taken", send("POST", "/auth/roles", role, AS_ADMIN));
    assertError(
        400, "invalid_role_name", send("POST", "/auth/roles", "{\"name\":\"a b\"}", AS_ADMIN));
    String range = "{\"access\":\"all\",\"key\":\"a\"}";
    assertError(400, "invalid_request", send("POST", "/auth/roles/app/grant", range, AS_ADMIN));
    assertError(
        404,
        "permission_not_found",
        send("POST", "/auth/roles/app/revoke", "{\"key\":\"a\"}", AS_ADMIN));
    assertEquals(204, send("DELETE", "/auth/roles/app", "", AS_ADMIN).status());
  }
}
