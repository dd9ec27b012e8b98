package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import io.raftkv.application.budget.Reservation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ListRouteTest extends HttpTestCase {
  private static final int PAGE_BYTES_MAX = 4 << 20;

  private List<String> keys(String query) throws IOException {
    return keys(json(get("/keys" + query)));
  }

  private static List<String> keys(JsonNode page) {
    List<String> keys = new ArrayList<>();
    page.path("keys").forEach(key -> keys.add(key.asText()));
    return keys;
  }

  @Test
  void emptyStoreHasAnEmptyPage() throws IOException {
    assertEquals(
        "{\"keys\":[],\"count\":0,\"has_more\":false,\"limit\":100,\"prefix\":\"\",\"revision\":0}\n",
        get("/keys").text());
  }

  @Test
  void keysAreInByteOrderAndBoundsAreInclusive() throws IOException {
    for (String key : List.of("b", "a", "a%2F1", "a%2F2", "%C3%A9", "A")) {
      put("/keys/" + key, "x");
    }
    assertEquals(List.of("A", "a", "a/1", "a/2", "b", "é"), keys(""));
    assertEquals(List.of("a", "a/1", "a/2"), keys("?prefix=a"));
    assertEquals(List.of("a/1", "a/2", "b"), keys("?start=a/1&end=b"));
    assertEquals(List.of("b", "a/2", "a/1"), keys("?start=a/1&end=b&reverse=true"));
    assertEquals(
        "{\"keys\":[\"b\"],\"count\":1,\"has_more\":true,\"limit\":1,\"prefix\":\"\",\"start\":\"a\","
            + "\"end\":\"b\",\"reverse\":true,\"next_cursor\":\"AQFi\",\"revision\":6}\n",
        get("/keys?start=a&end=b&reverse=true&limit=1").text());
  }

  @Test
  void pageOfThePastAlsoHasTheCurrentRevision() throws IOException {
    put("/keys/a", "x");
    put("/keys/b", "x");
    JsonNode past = json(get("/keys?revision=1"));
    assertEquals(List.of("a"), keys(past));
    assertEquals("1 2", past.path("revision") + " " + past.path("current_revision"));
    assertFalse(json(get("/keys")).has("current_revision"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pagesNeitherRepeatNorSkipKeysDuringWrites(boolean reverse) throws IOException {
    for (int i = 0; i < 50; i++) {
      put("/keys/k%02d".formatted(i), "x");
    }
    List<String> seen = new ArrayList<>();
    String cursor = "";
    boolean more = true;
    for (int page = 0; more; page++) {
      JsonNode json = json(get("/keys?prefix=k&limit=7&reverse=" + reverse + "&cursor=" + cursor));
      List<String> keys = keys(json);
      assertEquals(keys.size(), json.path("count").asInt());
      seen.addAll(keys);
      more = json.path("has_more").asBoolean();
      assertEquals(more, json.has("next_cursor"));
      cursor = json.path("next_cursor").asText();
      // Delete the key that the cursor names, and add a key before the reader's position.
      delete("/keys/" + keys.getLast());
      put("/keys/k" + (reverse ? "99-" : "00-") + page, "new");
    }
    assertEquals(50, seen.size());
    assertEquals(50, seen.stream().distinct().count());
  }

  @Test
  void limitHasAMaximum() throws IOException {
    assertEquals(10_000, json(get("/keys?limit=0")).path("limit").asInt());
    assertEquals(10_000, json(get("/keys?limit=-5")).path("limit").asInt());
    assertEquals(10_000, json(get("/keys?limit=99999")).path("limit").asInt());
    assertEquals(10_000, json(get("/keys?limit=9" + "0".repeat(40))).path("limit").asInt());
    assertEquals(10_000, json(get("/keys?limit=-9" + "0".repeat(40))).path("limit").asInt());
    assertEquals(10_000, json(get("/keys?limit=3000000000")).path("limit").asInt());
    assertError(400, "invalid_limit", get("/keys?limit=ten"));
    assertError(400, "invalid_limit", get("/keys?limit=-"));
    assertError(400, "invalid_limit", get("/keys?limit=1.5"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "%21", "AQ", "AQE", "AgBh", "AQFi", "AAAA"})
  void invalidCursorGets400(String cursor) throws IOException {
    assertError(400, "invalid_cursor", get("/keys?cursor=" + cursor));
  }

  @Test
  void valuesHaveTheirMetadata() throws IOException {
    put("/keys/a", "1");
    put("/keys/a", "2");
    put("/keys/b?ttl=10s", "");
    JsonNode page = json(get("/keys?values=true"));
    assertEquals(
        "{\"key\":\"a\",\"value_base64\":\"Mg==\",\"version\":2,\"mod_revision\":2,"
            + "\"create_revision\":1,\"ttl_seconds\":null}",
        page.path("entries").path(0).toString());
    assertEquals(
        "{\"key\":\"b\",\"value_base64\":\"\",\"version\":1,\"mod_revision\":3,"
            + "\"create_revision\":3,\"ttl_seconds\":10}",
        page.path("entries").path(1).toString());
    assertEquals(3, page.path("revision").asInt());
  }

  @Test
  void keysAreCountedOnRequest() throws IOException {
    for (String key : List.of("a1", "a2", "a3", "b")) {
      put("/keys/" + key, "x");
    }
    JsonNode page = json(get("/keys?prefix=a&limit=1&count=true"));
    assertEquals(3, page.path("total").asInt());
    assertEquals(1, page.path("count").asInt());
    String cursor = page.path("next_cursor").asText();
    assertEquals(2, json(get("/keys?prefix=a&count=true&cursor=" + cursor)).path("total").asInt());
    assertFalse(json(get("/keys?prefix=a")).has("total"));
  }

  @Test
  void pageOfValuesHasALimitedSize() throws IOException {
    String value = "v".repeat(1 << 20);
    for (int i = 0; i < 5; i++) {
      put("/keys/k" + i, value);
    }
    RawHttp.Response response = get("/keys?values=true");
    assertTrue(response.body().bytes().length <= PAGE_BYTES_MAX);
    JsonNode page = json(response);
    assertEquals(2, page.path("count").asInt());
    assertEquals(2, page.path("entries").size());
    assertTrue(page.path("has_more").asBoolean());
    JsonNode next = json(get("/keys?values=true&cursor=" + page.path("next_cursor").asText()));
    assertEquals(List.of("k2", "k3"), keys(next));
  }

  @ParameterizedTest
  @ValueSource(strings = {"%01", "%22", "a", "%C3%A9", "%F0%9F%98%80"})
  void pageOfLongKeysHasALimitedSize(String character) throws IOException {
    int bytes = (character.length() + 2) / 3;
    String rest = character.repeat(4092 / bytes);
    int keys = 1200;
    for (int i = 0; i < keys; i++) {
      put("/keys/" + "%04d".formatted(i) + rest, "");
    }
    List<String> seen = new ArrayList<>();
    JsonNode page;
    String query = "";
    do {
      RawHttp.Response response = get("/keys?limit=0" + query);
      assertTrue(response.body().bytes().length <= PAGE_BYTES_MAX);
      page = json(response);
      assertEquals(10_000, page.path("limit").asInt());
      seen.addAll(keys(page));
      query = "&cursor=" + page.path("next_cursor").asText();
    } while (page.path("has_more").asBoolean());
    assertEquals(keys, seen.size());
    assertEquals(keys, seen.stream().distinct().count());
  }

  @Test
  void pageHasAtLeastOneKey() throws IOException {
    try (ServedStore roomy = new ServedStore(Duration.ofSeconds(10), 5 << 20);
        RawHttp to = roomy.connect()) {
      assertEquals(201, to.call("PUT", "/keys/a", new byte[5 << 20]).status());
      assertEquals(201, to.call("PUT", "/keys/b", NO_BODY).status());
      JsonNode page = json(to.call("GET", "/keys?values=true", NO_BODY));
      assertEquals(List.of("a"), keys(page));
      assertTrue(page.path("has_more").asBoolean());
    }
  }

  @Test
  void unreadPagesHaveAMemoryBudget() throws IOException {
    for (int i = 0; i < 200; i++) {
      put("/keys/" + "%04d".formatted(i) + "%01".repeat(4092), "x");
    }
    List<RawHttp> stuck = new ArrayList<>();
    try {
      RawHttp.Response response = get("/keys?limit=0");
      while (response.status() == 200 && stuck.size() < 10) {
        RawHttp other = server.connectWithSmallWindow();
        stuck.add(other);
        other.send("GET /keys?limit=0 HTTP/1.1\r\nHost: t\r\n\r\n");
        assertTrue(other.hasInputWithin(Duration.ofSeconds(10)));
        response = get("/keys?limit=0");
      }
      assertError(503, "overloaded", response);
      assertEquals("1", response.header("Retry-After"));
      assertEquals(1, json(get("/keys?limit=1")).path("count").asInt());
      assertEquals("x", get("/keys/0000" + "%01".repeat(4092)).text());
    } finally {
      for (RawHttp other : stuck) {
        other.close();
      }
    }
    long deadline = System.nanoTime() + 20_000_000_000L;
    while (get("/keys?limit=0").status() != 200) {
      assertTrue(System.nanoTime() < deadline, "the memory did not come back");
      Thread.onSpinWait();
    }
  }

  @Test
  void largeResponsesNeedTheBudgetThatAllApisShare() throws IOException {
    put("/keys/large", "x".repeat(500_000));
    try (Reservation other = server.responses.open(() -> {});
        Reservation medium = server.responses.open(() -> {})) {
      other.force(server.responses.limits().bytes());
      assertTrue(medium.tryReserve(server.responses.limits().bytes() / 16));
      assertError(503, "overloaded", get("/keys/large"));
      assertError(503, "overloaded", get("/keys?values=true"));
      assertError(503, "overloaded", delete("/keys?prefix=l&previous=true"));
      assertEquals(List.of("large"), keys(json(get("/keys"))));
    }
    assertEquals(200, get("/keys/large").status());
  }

  @Test
  void flagsAndConsistencyAreChecked() throws IOException {
    assertError(400, "invalid_query", get("/keys?reverse=maybe"));
    assertError(400, "invalid_query", get("/keys?values=2"));
    assertError(400, "invalid_consistency", get("/keys?consistency=x"));
    assertError(400, "key_too_large", get("/keys?start=" + "a".repeat(4097)));
    assertEquals(200, get("/keys?consistency=stale").status());
  }

  @Test
  void pagesCanBeReadAtOneRevision() throws IOException {
    put("/keys/a", "1");
    put("/keys/b", "2");
    put("/keys/c", "3");
    JsonNode page = json(get("/keys?limit=1&revision=2&values=true"));
    assertEquals(List.of("a"), keys(page));
    delete("/keys/b");
    page = json(get("/keys?revision=2&cursor=" + page.path("next_cursor").asText()));
    assertEquals(List.of("b"), keys(page));
    assertEquals(List.of("a", "c"), keys(""));
    assertError(400, "future_revision", get("/keys?revision=9"));
    assertError(400, "invalid_revision", get("/keys?revision=0"));
    for (int i = 0; i < 60; i++) {
      put("/keys/a", "later");
    }
    assertError(410, "compacted", get("/keys?revision=2"));
  }

  /** Returns the keys and the folders of each page. */
  private String pagesByFolder(String query) throws IOException {
    List<String> pages = new ArrayList<>();
    String cursor = "";
    do {
      JsonNode page = json(get("/keys?" + query + "&cursor=" + cursor));
      pages.add((page.path("keys") + "" + page.path("folders")).replace("\"", ""));
      cursor = page.path("next_cursor").asText();
    } while (!cursor.isEmpty());
    return String.join(" ", pages);
  }

  @Test
  void aDelimiterListsFolders() throws IOException {
    for (String key : List.of("a", "a%2F", "a/1", "a/b/1", "a/b/2", "a0", "c::d", "z/1", "z/2")) {
      put("/keys/" + key, "x");
    }
    assertEquals("[a,a0,c::d][a/,z/]", pagesByFolder("delimiter=/"));
    assertEquals("[a][a/] [a0,c::d][] [][z/]", pagesByFolder("delimiter=/&limit=2"));
    assertEquals("[c::d][z/] [a0][a/] [a][]", pagesByFolder("delimiter=/&limit=2&reverse=true"));
    assertEquals("[a/,a/1][a/b/]", pagesByFolder("delimiter=/&prefix=a/&limit=3"));
    assertEquals("[][c::]", pagesByFolder("delimiter=::&prefix=c"));
    assertEquals("[a0][a/]", pagesByFolder("delimiter=/&start=a/b/2&end=b"));
    assertEquals("[a][a/]", pagesByFolder("delimiter=/&revision=5"));
    JsonNode page = json(get("/keys?delimiter=/&prefix=a/&values=true&count=true"));
    assertEquals(List.of("a/", "a/1"), page.path("entries").findValuesAsText("key"));
    assertEquals("eA==", page.at("/entries/1/value_base64").asText());
    assertEquals("2 4", page.path("count") + " " + page.path("total"));
  }

  @Test
  void aRequestThatIsPipelinedBehindAListGetsItsOwnResponse() throws IOException {
    String head = " HTTP/1.1\r\nHost: t\r\n";
    String list = "GET /keys" + head + "\r\n";
    String put = "PUT /keys/a" + head + "If-Match: \"9\"\r\nContent-Length: 1\r\n\r\nx";
    for (int i = 0; i < 20; i++) {
      http.send(list + put + list + "GET /keys/a" + head + "\r\n");
      for (int status : List.of(200, 412, 200, 404)) {
        assertEquals(status, http.read(false).status());
      }
    }
  }
}
