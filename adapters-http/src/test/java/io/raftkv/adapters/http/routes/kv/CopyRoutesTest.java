package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of {@code /copy} and {@code /rename}. */
final class CopyRoutesTest extends LockedTestCase {
  private RawHttp.Response ask(String path, String body, String as) throws IOException {
    return send("POST", path, body.replace('\'', '"'), as);
  }

  private RawHttp.Response ask(String path, String body) throws IOException {
    return ask(path, body, AS_ADMIN);
  }

  private void assertStore(String keys, long revision) throws IOException {
    JsonNode page = json(get("/keys", AS_ADMIN));
    assertEquals(keys, page.path("keys").toString().replace("\"", ""));
    assertEquals(revision, page.path("revision").asLong());
  }

  @Test
  void theLargestValueKeepsItsDeadlineAndItsLease() throws IOException {
    String value = "\0".repeat(ServedStore.REQUEST_BYTES_MAX);
    ask("/leases", "{'ttl':'1h','id':'ab'}");
    put("/keys/a?ttl=90500ms&lease=ab", value, AS_ADMIN);
    assertEquals(204, ask("/copy", "{'key':'a','to_base64':'/w=='}").status());
    assertEquals(204, ask("/rename", "{'key_base64':'/w==','to':'b','mod_revision':2}").status());
    assertStore("[a,b]", 3);
    assertEquals(value, get("/keys/b", AS_ADMIN).text());
    JsonNode life = json(get("/keys/b/ttl", AS_ADMIN));
    assertEquals("1m30.5s", life.path("ttl").asText());
    assertEquals("00000000000000ab", life.path("lease").asText());
  }

  @ParameterizedTest
  @ValueSource(strings = {"/copy", "/rename"})
  void aRefusalChangesNothing(String path) throws IOException {
    put("/keys/a", "1", AS_ADMIN);
    put("/keys/b", "2", AS_ADMIN);
    assertError(409, "key_exists", ask(path, "{'key':'a','to':'b'}"));
    assertError(412, "precondition_failed", ask(path, "{'key':'a','to':'c','mod_revision':2}"));
    assertError(404, "key_not_found", ask(path, "{'key':'c','to':'d'}"));
    assertError(400, "duplicate_key", ask(path, "{'key':'a','to':'a'}"));
    assertError(400, "invalid_key", ask(path, "{'key':'a','to':''}"));
    assertError(400, "invalid_request", ask(path, "{'key':'a'}"));
    JsonNode made = json(ask("/auth/api-keys", "{'name':'n','role':'write','scopes':['a']}"));
    String limited = "X-API-Key: " + made.path("key").asText();
    assertError(403, "forbidden", ask(path, "{'key':'a','to':'c'}", limited));
    assertError(403, "forbidden", ask(path, "{'key':'b','to':'a2'}", limited));
    assertStore("[a,b]", 2);
  }

  @Test
  void aLeaseWithTheKeysOfOthersIsNamedAsTheCause() throws IOException {
    ask("/leases", "{'ttl':'1h','id':'ab'}");
    put("/keys/a?lease=ab", "1", AS_ADMIN);
    put("/keys/b?lease=ab", "2", AS_ADMIN);
    JsonNode made = json(ask("/auth/api-keys", "{'name':'n','role':'write','scopes':['a']}"));
    String limited = "X-API-Key: " + made.path("key").asText();
    String refusal = ask("/rename", "{'key':'a','to':'a2'}", limited).text();
    assertTrue(refusal.contains("without that lease"), refusal);
    assertEquals(201, put("/keys/a2", "1", limited).status());
  }

  @Test
  void aRetriedCopyIsAppliedOnce() throws IOException {
    put("/keys/a", "1", AS_ADMIN);
    String headers = AS_ADMIN + "\r\nIdempotency-Key: c/1";
    assertEquals(204, ask("/copy", "{'key':'a','to':'b'}", headers).status());
    delete("/keys/b", AS_ADMIN);
    assertEquals(204, ask("/copy", "{'key':'a','to':'b'}", headers).status());
    assertStore("[a]", 3);
  }

  @Test
  void onlyOneOfTwoConcurrentRenamesSucceeds() throws IOException {
    try (RawHttp other = server.connect()) {
      for (int round = 0; round < 50; round++) {
        put("/keys/a", "1", AS_ADMIN);
        String body = "{\"key\":\"a\",\"to\":\"to/1\"}";
        other.send(
            "POST /rename HTTP/1.1\r\nHost: t\r\n"
                + AS_ADMIN
                + "\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body);
        int status = ask("/rename", "{'key':'a','to':'to/2'}").status();
        assertEquals(status != 204, other.read(false).status() == 204);
        assertEquals(1, json(delete("/keys?all=true", AS_ADMIN)).path("deleted").asInt());
      }
    }
  }

  @Test
  void aRetriedRenameSucceedsAlthoughTheOldKeyIsGone() throws IOException {
    put("/keys/a", "1", AS_ADMIN);
    String headers = AS_ADMIN + "\r\nIdempotency-Key: c/";
    assertEquals(204, ask("/rename", "{'key':'a','to':'b'}", headers + 1).status());
    assertEquals(204, ask("/rename", "{'key':'a','to':'b'}", headers + 1).status());
    assertError(422, "idempotency_key_reused", ask("/rename", "{'key':'a','to':'c'}", headers + 1));
    assertError(404, "key_not_found", ask("/rename", "{'key':'a','to':'b'}", headers + 2));
    assertStore("[b]", 2);
  }
}
