package io.raftkv.adapters.http.routes.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaseRoutesTest extends LockedTestCase {
  private static final String ID = "00000000000000ab";

  private RawHttp.Response grant(String body) throws IOException {
    return send("POST", "/leases", body, AS_ADMIN);
  }

  /** Creates a lease with this id, which does not end during the test. */
  private void grantId(String id) throws IOException {
    RawHttp.Response response = grant("{\"ttl\":\"1h\",\"id\":\"" + id + "\"}");
    assertEquals(201, response.status(), response.text());
  }

  private void putWithLease(String key, String lease) throws IOException {
    RawHttp.Response response = put("/keys/" + key + "?lease=" + lease, "v", AS_ADMIN);
    assertEquals(201, response.status(), response.text());
  }

  @Test
  void newLeaseHasAnIdOfItsOwn() throws IOException {
    RawHttp.Response response = grant("{\"ttl\":\"30s\"}");
    assertEquals(201, response.status(), response.text());
    JsonNode lease = json(response);
    String id = lease.path("id").asText();
    assertTrue(id.matches("[0-7][0-9a-f]{15}"), id);
    assertEquals(
        "{\"id\":\""
            + id
            + "\",\"ttl\":\"30s\",\"ttl_seconds\":30,\"remaining\":\"30s\",\"remaining_seconds\":30}\n",
        response.text());
    assertEquals("1s", json(grant("{\"ttl\":\"5ms\"}")).path("ttl").asText(), "the shortest time");
  }

  @Test
  void leaseCanBeRenewedAndRevokedWithItsKeys() throws IOException {
    grantId("ab");
    putWithLease("b", "ab");
    putWithLease("a", ID);
    RawHttp.Response renewed = send("POST", "/leases/AB/renew", "", AS_ADMIN);
    assertEquals(200, renewed.status(), renewed.text());
    assertEquals(ID, json(renewed).path("id").asText());
    assertEquals("1h0m0s", json(renewed).path("ttl").asText());
    JsonNode shown = json(get("/leases/" + ID, AS_ADMIN));
    assertEquals("[\"a\",\"b\"]", shown.path("keys").toString());
    assertEquals("false", shown.path("has_more").toString());
    JsonNode one = json(get("/leases/ab?keys=1", AS_ADMIN));
    assertEquals("[\"a\"] true", one.path("keys") + " " + one.path("has_more"));
    assertEquals("[]", json(get("/leases/ab?keys=0", AS_ADMIN)).path("keys").toString());
    RawHttp.Response ended = delete("/leases/ab", AS_ADMIN);
    assertEquals("{\"deleted\":2,\"revision\":3}\n", ended.text());
    assertError(404, "key_not_found", get("/keys/a", AS_ADMIN));
    for (RawHttp.Response gone :
        List.of(
            delete("/leases/ab", AS_ADMIN),
            get("/leases/ab", AS_ADMIN),
            send("POST", "/leases/ab/renew", "", AS_ADMIN),
            put("/keys/a?lease=ab", "v", AS_ADMIN))) {
      assertError(404, "lease_not_found", gone);
      assertTrue(gone.text().contains("grant a new one"), gone.text());
    }
  }

  @Test
  void leaseThatNobodyRenewsEndsWithItsKeys() throws IOException {
    assertEquals(201, grant("{\"ttl\":\"1s\",\"id\":\"7\"}").status());
    putWithLease("a", "7");
    while (get("/keys/a", AS_ADMIN).status() == 200) {
      Thread.onSpinWait();
    }
    assertError(404, "lease_not_found", get("/leases/7", AS_ADMIN));
  }

  @Test
  void listHasPages() throws IOException {
    for (String id : List.of("8000000000000000", "1", "ffffffffffffffff", "7fffffffffffffff")) {
      grantId(id);
    }
    List<String> ids = new ArrayList<>();
    JsonNode page = json(get("/leases?limit=3", AS_ADMIN));
    assertEquals(
        "3 true 3", page.path("count") + " " + page.path("has_more") + " " + page.path("limit"));
    page.path("leases").forEach(lease -> ids.add(lease.path("id").asText()));
    String cursor = page.path("next_cursor").asText();
    page = json(get("/leases?limit=3&cursor=" + cursor, AS_ADMIN));
    assertEquals("1 false", page.path("count") + " " + page.path("has_more"));
    assertTrue(page.path("next_cursor").isMissingNode());
    page.path("leases").forEach(lease -> ids.add(lease.path("id").asText()));
    assertEquals(
        List.of("0000000000000001", "7fffffffffffffff", "8000000000000000", "ffffffffffffffff"),
        ids);
  }

  @Test
  void detailsOfAKeyShowItsLease() throws IOException {
    grantId("ab");
    putWithLease("k", "ab");
    assertEquals(201, put("/keys/other", "v", AS_ADMIN).status());
    assertEquals(ID, get("/keys/k", AS_ADMIN).header("X-Raft-Lease"));
    assertNull(get("/keys/other", AS_ADMIN).header("X-Raft-Lease"));
    assertEquals(ID, json(get("/keys/k/version", AS_ADMIN)).path("lease").asText());
    JsonNode ttl = json(get("/keys/k/ttl", AS_ADMIN));
    assertEquals(ID, ttl.path("lease").asText());
    assertEquals("the key lives as long as its lease", ttl.path("message").asText());
    JsonNode entries = json(get("/keys?values=true", AS_ADMIN)).path("entries");
    assertEquals(ID, entries.path(0).path("lease").asText());
    assertTrue(entries.path(1).path("lease").isMissingNode());
  }

  @Test
  void otherWritesTakeALeaseToo() throws IOException {
    grantId("ab");
    String put = "{\"op\":\"put\",\"key\":\"%s\",\"value\":\"v\",\"lease\":\"ab\"}";
    String batch = "{\"operations\":[" + put.formatted("a") + "]}";
    assertEquals(200, send("POST", "/batch", batch, AS_ADMIN).status());
    String txn = "{\"then\":[" + put.formatted("b") + ",{\"op\":\"get\",\"key\":\"b\"}]}";
    RawHttp.Response done = send("POST", "/txn", txn, AS_ADMIN);
    assertEquals(ID, json(done).at("/results/1/lease").asText(), done.text());
    String cas = "{\"expected_version\":0,\"new_value\":\"v\",\"lease\":\"ab\"}";
    assertEquals(200, send("POST", "/keys/c/cas", cas, AS_ADMIN).status());
    assertEquals("[\"a\",\"b\",\"c\"]", json(get("/leases/ab", AS_ADMIN)).path("keys").toString());
    for (String body : List.of(batch, txn)) {
      String path = body.equals(batch) ? "/batch" : "/txn";
      assertError(
          404, "lease_not_found", send("POST", path, body.replace("\"ab\"", "\"9\""), AS_ADMIN));
      assertError(
          400, "invalid_lease", send("POST", path, body.replace("\"ab\"", "\"\""), AS_ADMIN));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{}                               | invalid_ttl     | ttl is missing",
        "{\"ttl\":\"30x\"}                | invalid_ttl     | such as 10s",
        "{\"ttl\":\"-1s\"}                | invalid_ttl     | positive",
        "{\"ttl\":true}                   | invalid_request | ttl must be a",
        "{\"ttl\":\"1s\",\"id\":\"0\"}    | invalid_lease   | hexadecimal",
        "{\"ttl\":\"1s\",\"id\":\"x\"}    | invalid_lease   | hexadecimal",
        "{\"ttl\":\"1s\",\"id\":\"-1\"}   | invalid_lease   | hexadecimal",
        "{\"ttl\":\"1s\",\"id\":7}        | invalid_request | id must be a string",
        "{\"ttl\":\"1s\",\"id\":\"00000000000000001\"} | invalid_lease | up to 16",
        "{\"ttl\":\"1s\",\"name\":\"x\"}  | invalid_request | unknown field, name",
        "[]                               | invalid_json    | object",
      })
  void invalidLeaseIsNotCreated(String body, String code, String message) throws IOException {
    RawHttp.Response response = grant(body);
    assertError(400, code, response);
    assertTrue(response.text().contains(message), response.text());
    assertEquals(0, json(get("/leases", AS_ADMIN)).path("count").asInt(-1));
  }

  @ParameterizedTest
  @CsvSource({
    "GET, /leases/x, invalid_lease",
    "GET, /leases/%FF, invalid_key",
    "GET, /leases/0, invalid_lease",
    "GET, /leases/1?keys=many, invalid_limit",
    "GET, /leases?limit=x, invalid_limit",
    "GET, /leases?cursor=x, invalid_cursor",
    "GET, /leases?prefix=a, invalid_query",
    "DELETE, /leases/x, invalid_lease",
    "POST, /leases/x/renew, invalid_lease",
    "PUT, /keys/a?lease=, invalid_lease",
    "PUT, /keys/a?lease=0, invalid_lease",
    "PUT, /keys/a?lease=1%202, invalid_lease"
  })
  void invalidParametersAreRefused(String method, String path, String code) throws IOException {
    assertError(400, code, send(method, path, "", AS_ADMIN));
    assertError(404, "key_not_found", get("/keys/a", AS_ADMIN));
  }

  @Test
  void idThatIsTakenIsRefusedAndConditionsAreToo() throws IOException {
    grantId("ab");
    assertError(409, "lease_exists", grant("{\"ttl\":\"1h\",\"id\":\"ab\"}"));
    assertError(
        400,
        "invalid_precondition",
        send("POST", "/leases/ab/renew", "", AS_ADMIN, "If-Match: \"1\""));
    assertError(
        400, "invalid_request", delete("/leases/ab", AS_ADMIN, "Idempotency-Key: client/1"));
  }

  @Test
  void callersSeeAndRevokeOnlyWhatTheirScopeAllows() throws IOException {
    grantId("ab");
    grantId("cd");
    putWithLease("app%2Fa", "ab");
    putWithLease("zoo", "ab");
    putWithLease("zebra", "cd");
    user("ann", Role.WRITE, Scope.of(List.of(Key.of("app/"))));
    user("bob", Role.READ, Scope.ALL);
    String ann = login("ann");
    assertEquals("[\"app/a\"]", json(get("/leases/ab", ann)).path("keys").toString());
    assertEquals(1, json(get("/leases", ann)).path("count").asInt());
    assertError(403, "forbidden", delete("/leases/ab", ann));
    assertError(403, "forbidden", delete("/leases/ab", login("bob")));
    assertEquals(2, json(get("/leases", login("bob"))).path("count").asInt());
    assertError(401, "unauthenticated", get("/leases"));
  }
}
