package io.raftkv.adapters.http.routes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Takes unusual keys through the routes. Each character of a key here is one byte. */
final class EveryKeyTest extends HttpTestCase {
  static final List<String> TEXTS =
      List.of(
          ".",
          "..",
          "/",
          "/a//b/",
          "a/../b",
          "%2F?#+&=; ",
          "a\r\nb\0",
          "<b>\"",
          "ttl",
          "a/ttl",
          "a/cas",
          "a/version",
          "\1".repeat(4_096));
  static final List<String> BINARY =
      List.of("\377", "a/\303/b", "\355\240\200", "\376".repeat(4_096));
  private static final String ENCODED = "key_encoding=base64url";

  private static String base64(String key) {
    return Base64.getEncoder().encodeToString(key.getBytes(ISO_8859_1));
  }

  private static void assertNames(String key, JsonNode text, JsonNode encoded) {
    assertEquals(base64(key), encoded.asText(base64(text.asText())));
  }

  private static void assertNames(String key, JsonNode object) {
    assertNames(key, object.path("key"), object.path("key_base64"));
  }

  private static void assertLists(String key, JsonNode page) {
    assertNames(key, page.at("/keys/0"), page.at("/keys_base64/0"));
  }

  private void serveKeysOfEtcd() throws IOException {
    stopServer();
    server = new ServedStore(new ServedStore.Setup().with(setup -> setup.etcdBytesMax = 3 << 19));
    http = server.connect();
  }

  private RawHttp.Response send(String path, String body) throws IOException {
    return post(path, body.replace('\'', '"'));
  }

  @ParameterizedTest(name = "{index}")
  @FieldSource("TEXTS")
  void textIsPercentEncoded(String key) throws IOException {
    useAllRoutes(key, URLEncoder.encode(key, ISO_8859_1).replace("+", "%20"), "");
  }

  @ParameterizedTest(name = "{index}")
  @FieldSource({"TEXTS", "BINARY"})
  void base64NamesEveryKey(String key) throws IOException {
    useAllRoutes(key, Base64.getUrlEncoder().encodeToString(key.getBytes(ISO_8859_1)), ENCODED);
  }

  private void useAllRoutes(String key, String name, String encoding) throws IOException {
    String path = "/keys/" + name;
    String prefix = "?prefix=" + name + "&" + encoding;
    put("/keys/other", "");
    send("/leases", "{'ttl':'1h','id':'ab'}");
    assertEquals(201, put(path + "?lease=ab&" + encoding, "one").status());
    assertLists(key, json(get("/leases/ab")));
    assertEquals(
        200, send(path + "/cas?" + encoding, "{'expected_version':1,'new_value':'two'}").status());
    assertEquals("two", get(path + "?" + encoding).text());
    assertNames(key, json(put(path + "/ttl?ttl=1h&" + encoding, "")));
    assertNames(key, json(get(path + "/ttl?" + encoding)));
    assertNames(key, json(get(path + "/version?" + encoding)));
    assertEquals(3, json(get("/history/" + name + "?" + encoding)).path("events").size());
    assertLists(key, json(get("/keys" + prefix + "&delimiter=/&start=" + name + "&end=" + name)));
    assertNames(key, json(get("/changes" + prefix)).at("/changes/0"));
    assertNames(key, json(get("/usage" + prefix)).at("/largest_keys/0"));
    assertNames(key, json(get("/diff" + prefix + "&revision=1")).at("/changes/0"));
    String range = "{'ordered':true,'then':[{'op':'range','prefix_base64':'" + base64(key) + "'}]}";
    assertNames(key, json(send("/txn", range)).at("/results/0/entries/0"));
    assertEquals(204, delete(path + "?" + encoding).status());
    assertEquals(201, put(path + "?" + encoding, "three", "If-None-Match: *").status());
    assertEquals(1, json(delete("/keys" + prefix)).path("deleted").asInt());
    assertEquals("[\"other\"]", json(get("/keys")).path("keys").toString());
  }

  @Test
  void foldersAndLocksMayHaveBinaryNames() throws IOException {
    JsonNode holder = json(send("/locks/_w?" + ENCODED, "{'ttl':'1h'}"));
    assertEquals("/w==", holder.path("name_base64").asText());
    assertTrue(holder.has("key_base64"));
    assertEquals(
        "/w==", json(get("/locks?prefix=_w&" + ENCODED)).at("/locks/0/name_base64").asText());
    assertEquals(base64("\377/"), json(get("/keys?delimiter=/")).at("/folders_base64/0").asText());
  }

  @Test
  void aLongKeyOfEtcdIsReadAndDeletedButNotCreated() throws IOException {
    serveKeysOfEtcd();
    String key = "k".repeat(10_000);
    assertError(400, "key_too_large", put("/keys/" + key, "v"));
    assertEquals(204, send("/import", "{'op':'put','key':'" + key + "','value':'v'}").status());
    assertEquals("v", get("/keys/" + key).text());
    assertEquals(200, get("/history/" + key).status());
    assertLists(key, json(get("/keys?start=" + key)));
    assertNames(
        key, json(send("/txn", "{'then':[{'op':'get','key':'" + key + "'}]}")).at("/results/0"));
    assertEquals(204, delete("/keys/" + key).status());
    assertEquals(404, get("/keys/" + key).status());
  }

  @Test
  void aListGetsPastAKeyThatFitsIntoNoCursor() throws IOException {
    serveKeysOfEtcd();
    List<String> keys = List.of("a", "b".repeat(100_000), "c", "d");
    for (String key : keys) {
      assertEquals(204, send("/import", "{'op':'put','key':'" + key + "','value':''}").status());
    }
    List<String> listed = new ArrayList<>();
    String cursor = "";
    do {
      JsonNode page = json(get("/keys?limit=2&cursor=" + cursor));
      page.path("keys").forEach(key -> listed.add(key.asText()));
      cursor = page.path("next_cursor").asText();
    } while (!cursor.isEmpty());
    assertEquals(keys, listed);
  }

  @Test
  void aWrongEncodingIsRefused() throws IOException {
    assertError(400, "invalid_query", put("/keys/YQ?key_encoding=hex", ""));
    assertError(400, "invalid_key", put("/keys/a+b?" + ENCODED, ""));
    assertError(400, "invalid_key", delete("/keys?prefix=a&" + ENCODED));
  }

  private RawHttp.Response overridden(String method, String path, String query) throws IOException {
    return http.call("POST", path, query.getBytes(ISO_8859_1), "X-HTTP-Method-Override: " + method);
  }

  @Test
  void keysThatFitIntoNoUrlAreNamedInTheBody() throws IOException {
    serveKeysOfEtcd();
    String stem = "k".repeat(1_200_000);
    List<String> keys = List.of(stem + "a", stem + "b", stem + "c");
    for (String key : keys) {
      assertEquals(204, send("/import", "{'op':'put','key':'" + key + "','value':'v'}").status());
    }
    String cursor = "";
    for (String key : keys) {
      JsonNode page = json(overridden("GET", "/keys", "limit=1&cursor=" + cursor));
      assertLists(key, page);
      cursor = page.path("next_cursor").asText();
    }
    assertEquals("", cursor);
    String first = "key=" + keys.getFirst();
    assertEquals("v", overridden("GET", "/keys/-", first).text());
    assertEquals(200, overridden("PUT", "/keys/-/ttl", first + "&ttl=1h").status());
    assertEquals(204, overridden("DELETE", "/keys/-", first).status());
    assertEquals(204, send("/rename", "{'key':'" + stem + "b','to':'short'}").status());
    assertEquals(1, json(overridden("DELETE", "/keys", "prefix=" + stem)).path("deleted").asInt());
    assertEquals("[\"short\"]", json(get("/keys")).path("keys").toString());
  }

  @Test
  void aWrongOverrideChangesNothing() throws IOException {
    put("/keys/a", "v");
    assertError(400, "invalid_request", overridden("PUT", "/keys/-", "key=a"));
    assertError(400, "invalid_key", overridden("DELETE", "/keys/-", ""));
    assertError(400, "invalid_query", overridden("DELETE", "/keys/b", "key=a"));
    assertError(400, "invalid_query", overridden("DELETE", "/keys?prefix=b", "prefix=a"));
    assertError(400, "invalid_query", overridden("DELETE", "/keys/-", "key=a&typo=1"));
    assertError(
        400, "invalid_query", overridden("DELETE", "/keys/-", "key=a" + "&_".repeat(1_000)));
    assertError(405, "method_not_allowed", overridden("GET", "/stats", ""));
    assertEquals("v", get("/keys/a", "X-HTTP-Method-Override: DELETE").text());
    assertError(413, "request_too_large", overridden("GET", "/keys", "_".repeat(100_000)));
  }

  @Test
  void aWatchDoesNotKeepItsBodyInTheBudget() throws IOException {
    stopServer();
    server = new ServedStore(Duration.ofMillis(300));
    http = server.connect();
    http.send(
        "POST /watch HTTP/1.1\r\nHost: localhost\r\nX-HTTP-Method-Override: GET\r\nContent-Length: 8\r\n\r\nprefix=a");
    assertEquals("HTTP/1.1 200 OK", http.line());

    int bytes = 0;
    while (!http.closedByServer()) {
      assertTrue(++bytes < 2_000, "the watch goes on");
    }
  }
}
