package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PrefixDeletionRouteTest extends LockedTestCase {
  private void putAll(String... keys) throws IOException {
    for (String key : keys) {
      assertEquals(201, put("/keys/" + key.replace("/", "%2F"), "x", AS_ADMIN).status());
    }
  }

  private String keys() throws IOException {
    return json(get("/keys?limit=0", AS_ADMIN)).path("keys").toString();
  }

  @Test
  void onlyKeysWithThePrefixAreDeleted() throws IOException {
    putAll("ap", "app/", "app/1", "app/2/3", "app0", "b");
    RawHttp.Response response = delete("/keys?prefix=app/", AS_ADMIN);
    assertEquals(200, response.status());
    assertEquals("{\"deleted\":3,\"revision\":7}\n", response.text());
    assertEquals("[\"ap\",\"app0\",\"b\"]", keys());
    assertEquals(0, json(delete("/keys?prefix=app/", AS_ADMIN)).path("deleted").asInt(-1));
  }

  @Test
  void deletedKeysAreReturnedOnRequest() throws IOException {
    putAll("a/1", "a/2");
    assertEquals(
        "{\"deleted\":2,\"revision\":3,\"previous\":["
            + "{\"key\":\"a/1\",\"value_base64\":\"eA==\",\"version\":1,\"mod_revision\":1,"
            + "\"create_revision\":1,\"ttl_seconds\":null},"
            + "{\"key\":\"a/2\",\"value_base64\":\"eA==\",\"version\":1,\"mod_revision\":2,"
            + "\"create_revision\":2,\"ttl_seconds\":null}],\"has_all_previous\":true}\n",
        delete("/keys?prefix=a/&previous=true", AS_ADMIN).text());
    for (int i = 0; i < 5; i++) {
      assertEquals(201, put("/keys/large" + i, "x".repeat(1_000_000), AS_ADMIN).status());
    }
    JsonNode large = json(delete("/keys?prefix=large&previous=true", AS_ADMIN));
    assertEquals("5 false", large.path("deleted") + " " + large.path("has_all_previous"));
    assertEquals(3, large.path("previous").size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?prefix=", "?prefix", "?prefix=&all=false", "?all=0"})
  void emptyPrefixIsRefused(String query) throws IOException {
    putAll("a");
    RawHttp.Response response = delete("/keys" + query, AS_ADMIN);
    assertError(400, "invalid_prefix", response);
    assertTrue(json(response).path("error").asText().contains("all=true"), response.text());
    assertEquals("[\"a\"]", keys());
  }

  @Test
  void allKeysAreDeletedIfTheCallerSaysSo() throws IOException {
    putAll("a", "b/c");
    assertEquals(2, json(delete("/keys?all=true", AS_ADMIN)).path("deleted").asInt());
    putAll("a", "b");
    assertEquals(1, json(delete("/keys?prefix=b&all=true", AS_ADMIN)).path("deleted").asInt());
    assertEquals("[\"a\"]", keys());
  }

  @ParameterizedTest
  @CsvSource({
    "prefx=a, invalid_query",
    "prefix=a&limit=1, invalid_query",
    "prefix=a&all=yes, invalid_query",
    "prefix=a&previous=yes, invalid_query",
    "prefix=%FF, invalid_query"
  })
  void invalidParametersAreRefused(String query, String code) throws IOException {
    putAll("a");
    assertError(400, code, delete("/keys?" + query, AS_ADMIN));
    assertError(400, "key_too_large", delete("/keys?prefix=" + "a".repeat(4097), AS_ADMIN));
    assertError(400, "invalid_precondition", delete("/keys?prefix=a", AS_ADMIN, "If-Match: *"));
    assertEquals("[\"a\"]", keys());
  }

  @Test
  void retryGetsTheFirstOutcome() throws IOException {
    String id = "Idempotency-Key: c/1";
    putAll("a/1", "a/2");
    RawHttp.Response first = delete("/keys?prefix=a/", AS_ADMIN, id);
    putAll("a/3");
    assertEquals(first.text(), delete("/keys?prefix=a/", AS_ADMIN, id).text());
    assertEquals("[\"a/3\"]", keys());
    assertError(422, "idempotency_key_reused", delete("/keys?prefix=a", AS_ADMIN, id));
  }

  @Test
  void onlyVisibleKeysAreDeletedAndReadersMayNotDelete() throws IOException {
    putAll("app/1", "apq", "zoo");
    user("ann", Role.WRITE, Scope.of(List.of(Key.of("app/"))));
    user("bob", Role.READ, Scope.ALL);
    assertError(403, "forbidden", delete("/keys?prefix=a", login("bob")));
    assertError(401, "unauthenticated", delete("/keys?prefix=a"));
    assertEquals(1, json(delete("/keys?all=true", login("ann"))).path("deleted").asInt());
    assertEquals("[\"apq\",\"zoo\"]", keys());
  }

  /** Keys are deleted five hundred at a time. */
  @Test
  void manyKeysGoAtOneRevisionOrNotAtAll() throws IOException {
    for (int i = 0; i < 501; i++) {
      putAll("k%03d".formatted(i));
    }
    server.log.appendReply = new AppendReply.Refused(Refusal.NO_LEADER);
    assertEquals(503, delete("/keys?prefix=k", AS_ADMIN).status());
    server.log.appendReply = null;
    assertEquals(
        "{\"deleted\":501,\"revision\":502}", delete("/keys?prefix=k", AS_ADMIN).text().strip());
    assertEquals("[]", keys());
  }
}
