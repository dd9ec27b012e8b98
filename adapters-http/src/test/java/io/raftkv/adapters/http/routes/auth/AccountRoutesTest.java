package io.raftkv.adapters.http.routes.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the routes for users, passwords, tokens and API keys. */
final class AccountRoutesTest extends LockedTestCase {
  private static final String USERS = "/auth/users";
  private static final String KEYS = "/auth/api-keys";

  @Test
  void keyCanHaveAGivenText() throws IOException {
    String text = "rftkv_" + "k".repeat(43);
    String body = "{\"role\":\"read\",\"key\":\"" + text + "\"}";
    assertEquals(text, json(send("POST", KEYS, body, AS_ADMIN)).get("key").asText());
    assertEquals(200, get("/auth/me", "X-API-Key: " + text).status());
    assertError(409, "api_key_taken", send("POST", KEYS, body, AS_ADMIN));
    assertError(400, "invalid_api_key", send("POST", KEYS, body.replace("kkk", ""), AS_ADMIN));
    assertTrue(send("POST", KEYS, body, AS_ADMIN).text().contains("or leave it out"));
    assertEquals(201, send("POST", KEYS, "{\"role\":\"read\"}", AS_ADMIN).status());
  }

  @Test
  void loginReturnsATokenAndTheUser() throws IOException {
    user("ann", Role.WRITE, Scope.ALL);
    RawHttp.Response session =
        send("POST", "/auth/login", "{\"username\":\"ann\",\"password\":\"password-of-ann\"}");
    JsonNode body = json(session);
    assertEquals(200, session.status());
    assertEquals("ann", body.path("user").path("username").asText());
    assertEquals("write", body.path("user").path("role").asText());
    assertEquals(
        Instant.ofEpochMilli(server.millis.get()).plusSeconds(3600),
        Instant.parse(body.path("expires_at").asText()));
    assertFalse(session.text().contains("password"), session.text());
    RawHttp.Response me = get("/auth/me", "authorization: bearer " + body.path("token").asText());
    ObjectNode response = (ObjectNode) json(me);
    JsonNode credential = response.remove("credential");
    assertEquals(body.path("user"), response);
    assertEquals(body.path("expires_at"), credential.path("expires_at"));
    assertEquals("write", credential.path("role").asText());
  }

  @Test
  void aUserWithARootHasAStoreOfItsOwn() throws IOException {
    String user =
        "{\"username\":\"acme\",\"password\":\"" + passwordOf("acme") + "\",\"role\":\"write\",%s}";
    assertError(
        400,
        "invalid_scope",
        send("POST", USERS, user.formatted("\"root\":\"t/acme/\",\"scopes\":[]"), AS_ADMIN));
    assertError(
        400, "invalid_scope", send("POST", USERS, user.formatted("\"root\":\"\""), AS_ADMIN));
    RawHttp.Response added = send("POST", USERS, user.formatted("\"root\":\"t/acme/\""), AS_ADMIN);
    assertEquals("t/acme/", json(added).path("root").asText(), added.text());
    String acme = login("acme");
    assertEquals(201, send("PUT", "/keys/motd", "hi", acme).status());
    assertEquals("hi", get("/keys/t%2Facme%2Fmotd", AS_ADMIN).text());
    assertNotEquals(
        json(get("/revert", AS_ADMIN)).required("key_space"),
        json(get("/revert", acme)).required("key_space"));
    assertEquals("motd", json(get("/keys", acme)).path("keys").path(0).asText());
    String path = USERS + "/" + json(added).path("id").asText() + "/scopes";
    assertFalse(json(send("PUT", path, "{\"scopes\":[\"t/acme/\"]}", AS_ADMIN)).has("root"));
    assertEquals(403, get("/keys/motd", acme).status(), "it sees whole keys now");
    assertEquals(200, send("PUT", path, "{\"root\":\"t/\"}", AS_ADMIN).status());
    assertEquals("hi", get("/keys/acme%2Fmotd", acme).text());
  }

  @Test
  void meShowsTheRightsOfTheApiKey() throws IOException {
    user("ann", Role.WRITE, Scope.ALL);
    JsonNode me = json(get("/auth/me", "X-API-Key: " + keyOf("ann", Role.READ)));
    assertEquals("write", me.path("role").asText(), "the user's role");
    assertEquals("read", me.path("credential").path("role").asText());
    assertTrue(me.path("credential").path("expires_at").isNull());
  }

  @Test
  void wrongNameAndWrongPasswordGetTheSameResponse() throws IOException {
    user("ann", Role.WRITE, Scope.ALL);
    RawHttp.Response name =
        send("POST", "/auth/login", "{\"username\":\"bob\",\"password\":\"password-of-ann\"}");
    RawHttp.Response password =
        send("POST", "/auth/login", "{\"username\":\"ann\",\"password\":\"other\"}");
    assertError(401, "unauthenticated", name);
    assertEquals(name.text(), password.text());
    assertEquals("Bearer", name.header("WWW-Authenticate"));
  }

  @Test
  void failedLoginsAreLimitedWithRetryAfter() throws IOException {
    String wrong = "{\"username\":\"admin\",\"password\":\"guess\"}";
    for (int i = 0; i < AccessUseCases.FAILURES_MAX; i++) {
      assertError(401, "unauthenticated", send("POST", "/auth/login", wrong));
    }
    RawHttp.Response slowed = send("POST", "/auth/login", wrong);
    assertError(429, "too_many_attempts", slowed);
    assertEquals("7", slowed.header("Retry-After"));
    assertEquals(200, get("/auth/me", AS_ADMIN).status(), "logins with an API key are not limited");
  }

  @Test
  void loginIsRefusedWhileTooManyPasswordsAreChecked() throws IOException {
    server.useCases.passwords().busy(true);
    RawHttp.Response busy =
        send("POST", "/auth/login", "{\"username\":\"admin\",\"password\":\"first-password\"}");
    assertError(429, "too_many_attempts", busy);
    assertEquals("1", busy.header("Retry-After"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{\"username\":\"a\"}",
        "{\"username\":1,\"password\":\"x\"}",
        "{\"username\":\"a\",\"password\":\"b\",\"role\":\"admin\"}",
        "[]",
        ""
      })
  void malformedLoginIsRefused(String body) throws IOException {
    assertEquals(400, send("POST", "/auth/login", body).status());
  }

  @Test
  void logoutRevokesOnlyTheSentToken() throws IOException {
    user("ann", Role.READ, Scope.ALL);
    String first = login("ann");
    String second = login("ann");
    RawHttp.Response out = send("POST", "/auth/logout", "", first);
    assertEquals("{\"message\":\"Logged out successfully\"}\n", out.text());
    assertError(401, "unauthenticated", get("/auth/me", first));
    assertEquals(200, get("/auth/me", second).status());
    assertError(400, "token_required", send("POST", "/auth/logout", "", AS_ADMIN));
  }

  @Test
  void logoutEndsTheTokensFromBeforeAndAfterARefresh() throws IOException {
    user("ann", Role.READ, Scope.ALL);
    String first = login("ann");
    String second = refreshed(first);
    String third = refreshed(second);
    assertEquals(200, send("POST", "/auth/logout", "", second).status());
    for (String token : List.of(first, second, third)) {
      assertError(401, "unauthenticated", get("/auth/me", token));
    }
  }

  private String refreshed(String token) throws IOException {
    return "Authorization: Bearer "
        + json(send("POST", "/auth/refresh", "", token)).required("token").asText();
  }

  private RawHttp.Response patch(String path, String body, String etag) throws IOException {
    return send("PATCH", path, body.replace('\'', '"'), AS_ADMIN, "If-Match: " + etag);
  }

  private String pathOf(String name) throws IOException {
    return USERS + "/" + json(get("/auth/me", login(name))).required("id").asText();
  }

  @Test
  void aUserIsUpdatedWholeOrNotAtAll() throws IOException {
    user("ann", Role.READ, Scope.of(List.of(Key.of("a/"))));
    assertEquals(201, send("POST", "/auth/roles", "{\"name\":\"app\"}", AS_ADMIN).status());
    String ann = pathOf("ann");
    JsonNode before = json(get(ann, AS_ADMIN));
    String etag = before.required("etag").asText();
    assertEquals(etag, get(ann, AS_ADMIN).header("ETag"));

    assertError(400, "scoped_admin", patch(ann, "{'named_roles':['app'],'role':'admin'}", etag));
    assertError(404, "role_not_found", patch(ann, "{'named_roles':['x'],'role':'write'}", etag));
    assertError(400, "invalid_scope", patch(ann, "{'root':'t/','scopes':[]}", etag));
    for (String body : List.of("{'scopes':null}", "{'disabled':1}", "{'named_roles':[1]}")) {
      assertError(400, "invalid_request", patch(ann, body, etag));
    }
    assertEquals(before, json(get(ann, AS_ADMIN)));

    JsonNode after =
        json(
            patch(ann, "{'role':'write','root':'t/','named_roles':['app'],'disabled':true}", etag));
    assertEquals("write", after.required("role").asText());
    assertEquals("t/", after.required("root").asText());
    assertEquals("[\"app\"]", after.required("named_roles").toString());
    assertTrue(after.required("disabled").asBoolean());
    assertError(412, "user_changed", patch(ann, "{'disabled':false}", etag));
    assertEquals("t/", json(patch(ann, "{'disabled':false}", "*")).required("root").asText());
  }

  @Test
  void anUpdateGivesNoKeysUnaskedAndKeepsAnAdmin() throws IOException {
    user("ann", Role.READ, Scope.ALL);
    String ann = pathOf("ann");
    assertEquals("none", json(patch(ann, "{'role':'none'}", "*")).required("role").asText());
    assertError(400, "invalid_scope", patch(ann, "{'role':'write'}", "*"));
    assertEquals(200, patch(ann, "{'role':'write','scopes':['a/']}", "*").status());
    String admin = USERS + "/" + json(get("/auth/me", AS_ADMIN)).required("id").asText();
    assertError(409, "last_admin", patch(admin, "{'role':'read'}", "*"));
  }

  @Test
  void refreshNeedsAToken() throws IOException {
    user("ann", Role.READ, Scope.ALL);
    String token = login("ann");
    RawHttp.Response fresh = send("POST", "/auth/refresh", "", token);
    assertEquals(200, fresh.status(), fresh.text());
    assertEquals(
        200,
        get("/auth/me", "Authorization: Bearer " + json(fresh).path("token").asText()).status());
    assertError(400, "token_required", send("POST", "/auth/refresh", "", AS_ADMIN));
  }

  @Test
  void newPasswordRevokesEarlierTokens() throws IOException {
    user("ann", Role.READ, Scope.ALL);
    String token = login("ann");
    String change = "{\"old_password\":\"%s\",\"new_password\":\"%s\"}";
    assertError(
        400,
        "invalid_password",
        send("PUT", "/auth/password", change.formatted("wrong", "another-password"), token));
    assertError(
        400,
        "weak_password",
        send("PUT", "/auth/password", change.formatted(passwordOf("ann"), "short"), token));
    assertError(
        400,
        "weak_password",
        send("PUT", "/auth/password", change.formatted(passwordOf("ann"), "x".repeat(73)), token));
    RawHttp.Response done =
        send(
            "PUT",
            "/auth/password",
            change.formatted(passwordOf("ann"), "another-password"),
            token);
    assertEquals("{\"message\":\"Password changed successfully\"}\n", done.text());
    assertError(401, "unauthenticated", get("/auth/me", token));
    assertError(
        401,
        "unauthenticated",
        send("POST", "/auth/login", "{\"username\":\"ann\",\"password\":\"password-of-ann\"}"));
  }

  @Test
  void adminsManageUsers() throws IOException {
    String id = user("ann", Role.READ, Scope.ALL);
    assertError(
        409,
        "username_taken",
        send(
            "POST",
            USERS,
            "{\"username\":\"ann\",\"password\":\"long-enough\",\"role\":\"read\"}",
            AS_ADMIN));
    JsonNode all = json(get(USERS, AS_ADMIN));
    assertEquals(2, all.size());
    assertEquals("admin", all.get(0).path("username").asText());
    RawHttp.Response role =
        send("PUT", USERS + "/" + id + "/role", "{\"role\":\"write\"}", AS_ADMIN);
    assertEquals("write", json(role).path("role").asText());
    assertEquals(json(role), json(get(USERS + "/" + id, AS_ADMIN)));
    String token = login("ann");
    assertEquals(
        "{\"message\":\"User disabled\"}\n",
        send("POST", USERS + "/" + id + "/disable", "", AS_ADMIN).text());
    assertError(401, "unauthenticated", get("/auth/me", token));
    assertEquals(
        "{\"message\":\"User enabled\"}\n",
        send("POST", USERS + "/" + id + "/enable", "", AS_ADMIN).text());
    assertEquals(200, get("/auth/me", token).status());
    assertEquals(204, delete(USERS + "/" + id, AS_ADMIN).status());
    assertError(401, "unauthenticated", get("/auth/me", token));
    assertError(404, "user_not_found", get(USERS + "/" + id, AS_ADMIN));
    assertError(404, "user_not_found", get(USERS + "/nobody", AS_ADMIN));
  }

  @Test
  void adminCanResetAPassword() throws IOException {
    String id = user("ann", Role.READ, Scope.ALL);
    String token = login("ann");
    assertEquals(
        200,
        send(
                "PUT",
                USERS + "/" + id + "/password",
                "{\"new_password\":\"reset-by-admin\"}",
                AS_ADMIN)
            .status());
    assertError(401, "unauthenticated", get("/auth/me", token));
    assertEquals(
        200,
        send("POST", "/auth/login", "{\"username\":\"ann\",\"password\":\"reset-by-admin\"}")
            .status());
  }

  @Test
  void lastAdminCannotBeRemoved() throws IOException {
    String id = json(get("/auth/me", AS_ADMIN)).path("id").asText();
    assertError(409, "last_admin", delete(USERS + "/" + id, AS_ADMIN));
    assertError(409, "last_admin", send("POST", USERS + "/" + id + "/disable", "", AS_ADMIN));
    assertError(
        409,
        "last_admin",
        send("PUT", USERS + "/" + id + "/role", "{\"role\":\"read\"}", AS_ADMIN));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"username\":\"a b\",\"password\":\"long-enough\",\"role\":\"read\"}",
        "{\"username\":\"\",\"password\":\"long-enough\",\"role\":\"read\"}",
        "{\"username\":\"ann\",\"password\":\"short\",\"role\":\"read\"}",
        "{\"username\":\"longenough\",\"password\":\"LongEnough\",\"role\":\"read\"}",
        "{\"username\":\"ann\",\"password\":\"long-enough\",\"role\":\"root\"}",
        "{\"username\":\"ann\",\"password\":\"long-enough\"}",
        "{\"username\":\"ann\",\"password\":\"long-enough\",\"role\":\"admin\",\"scopes\":[\"a\"]}",
        "{\"username\":\"ann\",\"password\":\"long-enough\",\"role\":\"read\",\"scopes\":\"a\"}",
        "{\"username\":\"ann\",\"password\":\"long-enough\",\"role\":\"read\",\"scopes\":[\"\"]}",
        "{\"username\":\"ann\",\"password\":\"long-enough\",\"role\":\"read\",\"admin\":true}"
      })
  void invalidUserIsRefused(String body) throws IOException {
    assertEquals(400, send("POST", USERS, body, AS_ADMIN).status());
    assertEquals(1, json(get(USERS, AS_ADMIN)).size());
  }

  @Test
  void apiKeyIsShownOnceAndRevokedAtOnce() throws IOException {
    user("ann", Role.WRITE, Scope.ALL);
    JsonNode made = newKey("ann", Role.READ);
    String text = made.path("key").asText();
    assertTrue(text.matches("rftkv_[A-Za-z0-9_-]{43}"), text);
    String id = made.path("id").asText();
    String byKey = "X-API-Key: " + text;
    assertEquals(200, get("/keys", byKey).status());
    assertError(403, "forbidden", put("/keys/k", "v", byKey));
    RawHttp.Response shown = get(KEYS + "/" + id, login("ann"));
    assertFalse(shown.text().contains(text));
    assertTrue(json(shown).path("key").isMissingNode());
    assertEquals("read", json(shown).path("role").asText());
    assertFalse(json(shown).path("last_used").isNull(), shown.text());
    assertEquals(1, json(get(KEYS, login("ann"))).size());
    assertEquals(2, json(get(KEYS, AS_ADMIN)).size(), "an admin sees all");
    assertEquals(204, delete(KEYS + "/" + id, login("ann")).status());
    assertError(401, "unauthenticated", get("/keys", byKey));
    assertError(404, "api_key_not_found", get(KEYS + "/" + id, AS_ADMIN));
  }

  @Test
  void apiKeyExpires() throws IOException {
    RawHttp.Response made =
        send("POST", KEYS, "{\"name\":\"k\",\"role\":\"read\",\"expires_in\":\"1h\"}", AS_ADMIN);
    String byKey = "X-API-Key: " + json(made).path("key").asText();
    server.millis.addAndGet(3_599_999);
    assertEquals(200, get("/keys", byKey).status());
    server.millis.incrementAndGet();
    assertError(401, "unauthenticated", get("/keys", byKey));
    assertError(
        400,
        "invalid_expires_in",
        send("POST", KEYS, "{\"role\":\"read\",\"expires_in\":\"-1h\"}", AS_ADMIN));
  }

  @Test
  void tokenExpires() throws IOException {
    user("ann", Role.READ, Scope.ALL);
    String token = login("ann");
    server.millis.addAndGet(3_599_999);
    assertEquals(200, get("/auth/me", token).status());
    server.millis.addAndGet(1_001);
    assertError(401, "unauthenticated", get("/auth/me", token));
  }

  @Test
  void unsupportedIdempotencyKeyIsRefused() throws IOException {
    assertError(
        400,
        "invalid_request",
        send(
            "POST",
            USERS,
            "{\"username\":\"ann\",\"password\":\"long-enough\",\"role\":\"read\"}",
            AS_ADMIN,
            "Idempotency-Key: c/1"));
  }

  @Test
  void userRoutesDoNotExistWithoutAccessControl() throws IOException {
    try (ServedStore open = new ServedStore();
        RawHttp client = open.connect()) {
      RawHttp.Response none = client.call("GET", USERS, NO_BODY);
      assertError(404, "auth_disabled", none);
    }
  }

  @Test
  void credentialsAreNotRefusedBeforeUsersAreLoaded() throws IOException {
    try (ServedStore early =
            new ServedStore(new ServedStore.Setup().with(setup -> setup.locked = true));
        RawHttp client = early.connect()) {
      assertError(503, "recovering", client.call("GET", "/keys/k", NO_BODY, AS_ADMIN));
      assertEquals(200, client.call("GET", "/health", NO_BODY).status());
    }
  }
}
