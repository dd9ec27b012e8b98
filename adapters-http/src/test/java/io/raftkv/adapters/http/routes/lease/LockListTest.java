package io.raftkv.adapters.http.routes.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.application.syntax.ListCursor;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks {@code GET /locks}. */
final class LockListTest extends LockedTestCase {
  private void contend(String name, String lease) throws IOException {
    send("POST", "/leases", "{\"ttl\":\"1h\",\"id\":\"" + lease + "\"}", AS_ADMIN);
    String key = (name + "/" + lease).replace("/", "%2F");
    assertEquals(201, put("/keys/" + key + "?lease=" + lease, "v", AS_ADMIN).status());
  }

  /** Returns the names on each page. */
  private String pages(String query, String credential) throws IOException {
    List<List<String>> pages = new ArrayList<>();
    String cursor = "";
    do {
      JsonNode page = json(get("/locks?" + query + "&cursor=" + cursor, credential));
      pages.add(page.path("locks").findValuesAsText("name"));
      cursor = page.path("next_cursor").asText();
      assertEquals(!cursor.isEmpty(), page.required("has_more").asBoolean());
    } while (!cursor.isEmpty());
    return pages.toString();
  }

  @Test
  void showsEachLockAsItsOwnRouteDoes() throws IOException {
    assertEquals("{\"locks\":[],\"has_more\":false}\n", get("/locks", AS_ADMIN).text());
    contend("job", "f1");
    contend("job", "a1");
    JsonNode locks = json(get("/locks", AS_ADMIN)).path("locks");
    assertEquals(List.of(json(get("/locks/job", AS_ADMIN))), locks.valueStream().toList());
    assertEquals("job/f1", locks.at("/0/holder/key").asText());
    assertEquals("job/a1", locks.at("/0/waiters/0/key").asText());
    assertError(400, "invalid_cursor", get("/locks?cursor=x", AS_ADMIN));
  }

  @Test
  void ordinaryKeysAreNoLocks() throws IOException {
    contend("job", "a1");
    for (String key : List.of("users%2F42", "web%2F42?lease=a1", "%2Fa1?lease=a1", "a1?lease=a1")) {
      assertEquals(201, put("/keys/" + key, "v", AS_ADMIN).status());
    }
    assertEquals("[[job]]", pages("", AS_ADMIN));
  }

  @Test
  void nestedLocksAppearOnce() throws IOException {
    contend("a", "1");
    contend("a/b", "1");
    contend("a", "f");
    contend("c/d", "1");
    contend("c", "f");
    assertEquals("[[a], [a/b], [c/d], [c]]", pages("limit=1", AS_ADMIN));
    assertEquals("[[a, a/b, c/d, c]]", pages("limit=4", AS_ADMIN));
    assertEquals("[[a/b]]", pages("prefix=a/", AS_ADMIN));
  }

  @Test
  void newHoldersBetweenPagesNeitherRepeatNorHideALock() throws IOException {
    contend("a", "5");
    contend("b", "5");
    String cursor = json(get("/locks?limit=1", AS_ADMIN)).path("next_cursor").asText();
    delete("/leases/5", AS_ADMIN);
    contend("a", "f");
    contend("b", "1");
    assertEquals(
        List.of("b"), json(get("/locks?cursor=" + cursor, AS_ADMIN)).findValuesAsText("name"));
  }

  @Test
  void aCallerSeesOnlyWholeQueuesWithinItsRights() throws IOException {
    for (String name : List.of("other", "part", "t/job")) {
      contend(name, "a1");
    }
    user("ann", Role.READ, Scope.of(List.of(Key.of("part/a"), Key.of("t/"))));
    assertEquals("[[t/job]]", pages("", login("ann")));
    contend("t/z", "a1");
    user("cy", Role.READ, Scope.of(List.of(Key.of("other/"), Key.of("t/z/"))));
    String cursor = json(get("/locks?limit=1", login("cy"))).path("next_cursor").asText();
    assertEquals(Key.of("t/z/"), ListCursor.parse(cursor, false), "names no hidden key");
    String tenant =
        "{\"username\":\"bob\",\"password\":\"password-of-bob\",\"role\":\"read\",\"root\":\"t/\"}";
    assertEquals(201, send("POST", "/auth/users", tenant, AS_ADMIN).status());
    assertEquals("job/a1", json(get("/locks", login("bob"))).at("/locks/0/holder/key").asText());
    assertEquals("[[job, z]]", pages("", login("bob")));
  }
}
