package io.raftkv.adapters.http.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Changes;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks plain slashes in the names of keys and locks. */
final class SlashesTest extends LockedTestCase {
  private static final String JSON_TYPE = "Content-Type: application/json";

  private String field(String method, String path, String body, String name) throws IOException {
    return json(send(method, path, body, AS_ADMIN)).path(name).asText();
  }

  private void assertAdvisesEscape(int status, RawHttp.Response response) {
    assertEquals(status, response.status(), response.text());
    assertTrue(response.text().contains("%2F"), response.text());
  }

  @Test
  void everyRouteOfAKeyTakesThem() throws IOException {
    String path = "/keys/config/db/port";
    assertEquals(201, put(path, "5432", AS_ADMIN).status());
    assertEquals("5432", get("/keys/config%2Fdb%2Fport", AS_ADMIN).text());
    assertEquals("5432", get("/keys/config/db%2Fport", AS_ADMIN).text());
    assertEquals(200, send("HEAD", path, "", AS_ADMIN).status());
    assertEquals("config/db/port", field("GET", path + "/version", "", "key"));
    String cas = "{\"expected_version\":1,\"new_value\":\"1\"}";
    assertEquals("2", field("POST", path + "/cas", cas, "version"));
    assertEquals("1h0m0s", field("PUT", path + "/ttl?ttl=1h", "", "ttl"));
    assertEquals("1h0m0s", field("GET", path + "/ttl", "", "ttl"));
    assertEquals(204, delete(path, AS_ADMIN).status());
    assertEquals("key not found", field("GET", path, "", "error"));
    assertTrue(server.observed.stream().noneMatch(line -> line.contains("config")), "labels");
  }

  @Test
  void theKeyIsThePathAsSent() throws IOException {
    for (String key : List.of("a;x=1/b;y", "a/ttl/b", "a/ttl;x", "a/.b/c../...", "ttl", "a/TTL")) {
      assertEquals(201, put("/keys/" + key, "v", AS_ADMIN).status(), key);
      assertEquals(key, field("GET", "/keys/" + key + "/version", "", "key"));
    }
    assertEquals(201, put("/keys/%2Fregistry/a%2F", "v", AS_ADMIN).status());
    assertEquals("/registry/a/", field("GET", "/keys/%2Fregistry/a%2F/version", "", "key"));
    assertEquals(201, put("/keys/..", "v", AS_ADMIN).status());
    assertEquals("..", field("GET", "/keys/../version", "", "key"));
  }

  @Test
  void pathsThatProxiesRewriteAreRefused() throws IOException {
    for (String name :
        List.of("a/", "/a", "a//b", "a/./b", "a/..", "a/%2E./b", "a/..;/b", "a//ttl")) {
      assertAdvisesEscape(404, put("/keys/" + name, "v", AS_ADMIN));
      assertAdvisesEscape(404, send("POST", "/locks/" + name, "{\"ttl\":\"1h\"}", AS_ADMIN));
    }
    assertEquals("0", field("GET", "/keys", "", "revision"));
  }

  @Test
  void aKeyThatEndsInARoutesWordNeverChangesItsParent() throws IOException {
    put("/keys/a/b", "kept", AS_ADMIN);
    for (String word : List.of("ttl", "version", "cas")) {
      int status = word.equals("ttl") ? 400 : 405;
      assertAdvisesEscape(status, put("/keys/a/b/" + word, "60", AS_ADMIN));
      assertAdvisesEscape(status, put("/keys/a/b/" + word + "?ttl=1s", "60", AS_ADMIN));
      assertAdvisesEscape(405, delete("/keys/a/b/" + word, AS_ADMIN));
    }
    assertEquals("1", field("GET", "/keys", "", "revision"));
    assertEquals(201, put("/keys/app/db%2Fversion", "17", AS_ADMIN).status());
    assertEquals("17", get("/keys/app/db%2Fversion", AS_ADMIN).text());
    assertAdvisesEscape(409, get("/keys/app/db/version", AS_ADMIN));
    assertAdvisesEscape(404, get("/keys/app/other/version", AS_ADMIN));
  }

  @Test
  void aPathThatNamesAKeyAndARouteIsRefusedUntilItIsClear() throws IOException {
    put("/keys/app", "kept", AS_ADMIN);
    assertAdvisesEscape(400, put("/keys/app/ttl?ttl=1h", "{}", AS_ADMIN));
    assertEquals("app", field("GET", "/keys/app/ttl", "", "key"));

    put("/keys/app%2Fttl", "60", AS_ADMIN);
    put("/keys/app%2Fttl%2Fttl", "60", AS_ADMIN);
    assertError(409, "ambiguous_path", get("/keys/app/ttl", AS_ADMIN));
    assertError(409, "ambiguous_path", put("/keys/app/ttl?ttl=1h", "", AS_ADMIN));
    assertEquals("app", field("PUT", "/keys/YXBw/ttl?ttl=1h&key_encoding=base64url", "", "key"));
    assertEquals("app/ttl", field("GET", "/keys/app%2Fttl/ttl", "", "key"));
  }

  @Test
  void noPartOfARequestIsIgnored() throws IOException {
    put("/keys/a", "kept", AS_ADMIN);
    String lease = field("POST", "/leases", "{\"ttl\":\"1h\"}", "id");
    for (RawHttp.Response response :
        List.of(
            send("DELETE", "/keys/a", "{\"expected_version\":7}", AS_ADMIN, JSON_TYPE),
            send(
                "GET",
                "/keys",
                "prefix=b",
                AS_ADMIN,
                "Content-Type: application/x-www-form-urlencoded"),
            send("POST", "/leases/" + lease + "/renew", "{\"ttl\":\"2h\"}", AS_ADMIN),
            put("/keys/a", "ep", AS_ADMIN, "Content-Range: bytes 1-2/4"))) {
      assertError(400, "invalid_request", response);
    }
    assertError(400, "invalid_query", delete("/keys?prefix=a&prefix=b", AS_ADMIN));
    assertEquals("kept", get("/keys/a", AS_ADMIN).text());
    assertEquals(204, send("DELETE", "/keys/a", "{}", AS_ADMIN, JSON_TYPE).status());
  }

  /** A caller pastes names into paths. Each key has its own name as its value. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void anAwkwardNameIsServedOrRefusedAndNeverTakenForAnother(long seed) throws IOException {
    List<String> words =
        List.of("a", "ttl", "version", "cas", "", ".", "..", "a;b", ";", "-", "+", "a#b", "renew");
    SplittableRandom random = new SplittableRandom(seed);
    Set<String> names = new TreeSet<>(List.of("a"));
    while (names.size() < 120) {
      String parent = List.copyOf(names).get(random.nextInt(names.size()));
      String word = words.get(random.nextInt(random.nextBoolean() ? 4 : words.size()));
      names.add(random.nextInt(4) == 0 ? word + "/" + parent : parent + "/" + word);
    }
    for (String name : names) {
      assertEquals(201, put("/keys/" + escaped(name), name, AS_ADMIN).status(), name);
    }
    for (String name : names) {
      RawHttp.Response read = get("/keys/" + name, AS_ADMIN);
      assertTrue(
          read.status() == 200 ? read.text().equals(name) : read.text().contains("%2F"), name);
      RawHttp.Response history = get("/history/" + name, AS_ADMIN);
      String own = get("/history/" + escaped(name), AS_ADMIN).text();
      assertTrue(history.text().contains(history.status() == 200 ? own : "%2F"), name);
      assertChangesOnly(name, "PUT", "?ttl=1h", "new");
      assertChangesOnly(name, "PUT", "?ttl=1h", "");
      assertChangesOnly(name, "DELETE", "", "");
    }
  }

  private void assertChangesOnly(String name, String method, String query, String body)
      throws IOException {
    long before = server.live.machine().view().revision();
    RawHttp.Response response = send(method, "/keys/" + name + query, body, AS_ADMIN);
    Changes made = server.live.machine().history().at(before + 1);
    if (response.status() < 300) {
      assertEquals(name, Objects.requireNonNull(made).changes().getFirst().key().utf8());
    } else {
      assertNull(made, name);
      assertTrue(response.text().contains("%2F"), name + ": " + response.text());
    }
  }

  private static String escaped(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8);
  }

  @Test
  void locksTakeThem() throws IOException {
    String lease = field("POST", "/locks/jobs/ttl", "{\"ttl\":\"1h\"}", "lease");
    assertEquals(lease, json(get("/locks/jobs%2Fttl", AS_ADMIN)).at("/holder/lease").asText());
    assertEquals("true", field("DELETE", "/locks/jobs/ttl?lease=" + lease, "", "released"));
  }

  @Test
  void scopesApplyToTheWholeKey() throws IOException {
    user("ann", Role.WRITE, Scope.of(List.of(Key.of("app/a/"))));
    String ann = login("ann");
    assertEquals(201, put("/keys/app/a/1", "v", ann).status());
    assertError(403, "forbidden", put("/keys/app/b/1", "v", ann));
    assertError(403, "forbidden", get("/keys/app/a/version", ann));
  }
}
