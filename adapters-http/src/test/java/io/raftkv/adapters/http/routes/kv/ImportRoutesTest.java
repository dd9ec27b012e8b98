package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.ServedStore;
import java.io.IOException;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** Tests of {@code /import}. */
final class ImportRoutesTest extends HttpTestCase {
  private static final int MIB = 1 << 20;

  private static String putOf(String key, int valueBytes) {
    return "{\"op\":\"put\",\"key\":\"%s\",\"value_base64\":\"%s\"}"
        .formatted(key, Base64.getEncoder().encodeToString(new byte[valueBytes]));
  }

  @Test
  void takesWhatAPutTakesAndNoMore() throws IOException {
    String key = "k".repeat(4_096);
    assertEquals(204, post("/import", putOf(key, MIB)).status());
    assertEquals(MIB, get("/keys/" + key).body().bytes().length);
    assertError(413, "request_too_large", post("/import", putOf("a", MIB + 1)));
    assertError(400, "key_too_large", post("/import", putOf(key + "k", 1)));
    assertError(400, "invalid_request", post("/import", "{\"op\":\"get\",\"key\":\"a\"}"));
  }

  @Test
  void takesWhatClientsOfEtcdMayWrite() throws IOException {
    stopServer();
    server = new ServedStore(new ServedStore.Setup().with(setup -> setup.etcdBytesMax = 3 << 19));
    http = server.connect();
    String key = "k".repeat(700_000);
    int room = (3 << 19) - key.length();
    assertError(413, "request_too_large", post("/import", putOf(key, room + 1)));
    assertEquals(204, post("/import", putOf(key, room)).status());
    assertEquals(1, json(get("/keys")).path("count").asInt());
    assertEquals(204, post("/import", "{\"op\":\"delete\",\"key\":\"" + key + "\"}").status());
    assertEquals(0, json(get("/keys")).path("count").asInt());
  }

  @Test
  void reportsTheLimits() throws IOException {
    JsonNode limits = json(get("/import"));
    assertEquals(MIB, limits.path("max_request_size").asInt());
    assertEquals(4_096, limits.path("max_key_size").asInt());
    assertEquals(0, limits.path("etcd_request_size").asInt());
    assertEquals("[{}]", limits.path("writable").toString());
  }

  @Test
  void listsTheKeysOfAConfigurationFile() throws IOException {
    assertEquals(
        "{\"entries\":[{\"line\":2,\"key_base64\":\"YS9i\",\"value_base64\":\"MDEw\"}],\"lists\":[],\"losses\":[]}",
        json(post("/import/parse?name=app.yml", "a:\n  b: 010\n")).toString());
    assertEquals(404, get("/keys/a%2Fb").status());
    assertEquals(
        "line 2: it is not NAME=value",
        json(post("/import/parse?name=.env", "A=1\nno name")).path("error").asText());
    assertError(400, "invalid_request", post("/import/parse?name=app.ini", "a=1"));
  }
}
