package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The undoing of one change, by {@code /diff?change=} and {@code /revert}. */
final class ChangeDiffTest extends HttpTestCase {
  private String newestChange() throws IOException {
    return json(get("/changes?limit=1")).findPath("id").asText();
  }

  private void batch(String... operations) throws IOException {
    String body = "{'operations':[" + String.join(",", operations) + "]}";
    assertEquals(200, post("/batch", body.replace('\'', '"')).status());
  }

  private static String write(String key, String value) {
    return "{'op':'put','key':'%s','value':'%s'}".formatted(key, value);
  }

  private static String remove(String key) {
    return "{'op':'delete','key':'%s'}".formatted(key);
  }

  /** Reads all pages, sends them, and returns the responses. */
  private List<JsonNode> undo(String query) throws IOException {
    List<JsonNode> pages = new ArrayList<>();
    String cursor = "";
    do {
      RawHttp.Response page = get("/diff?values=true&" + query + "&cursor=" + cursor);
      assertEquals(200, page.status(), page.text());
      pages.add(json(page));
      cursor = pages.getLast().path("next_cursor").asText();
    } while (!cursor.isEmpty());
    List<JsonNode> results = new ArrayList<>();
    for (JsonNode page : pages) {
      results.add(json(post("/revert", page.toString())));
    }
    return results;
  }

  private Map<String, String> keys() throws IOException {
    Map<String, String> keys = new TreeMap<>();
    json(get("/keys?limit=0&values=true&value_encoding=text"))
        .path("entries")
        .forEach(entry -> keys.put(entry.path("key").asText(), entry.path("value").asText()));
    return keys;
  }

  @Test
  void keepsLaterWritesNamesConflictsAndCanItselfBeUndone() throws IOException {
    batch(write("a", "1"), write("b", "1"), write("c", "1"), write("d", "1"), write("e", "1"));
    batch(
        write("a", "2"),
        remove("b"),
        write("new", "2"),
        write("c", "2"),
        remove("d"),
        write("e", "2"));
    String accident = newestChange();
    batch(write("c", "3"), write("d", "3"), write("e", "1"), write("later", "3"));
    Map<String, String> before = keys();

    JsonNode plan = json(get("/diff?values=true&value_encoding=text&change=" + accident));
    assertEquals(List.of("a", "b", "c", "d", "new"), plan.findValuesAsText("key"));
    assertEquals("2", plan.at("/changes/0/new/value").asText());
    assertEquals(List.of("changed", "changed"), plan.findValuesAsText("obstacle"));

    JsonNode result = undo("change=" + accident).getFirst();
    assertEquals(List.of("c", "d"), result.path("skipped").findValuesAsText("key"));
    assertEquals(Map.of("a", "1", "b", "1", "c", "3", "d", "3", "e", "1", "later", "3"), keys());
    for (JsonNode id : result.path("change_ids")) {
      var _ = undo("change=" + id.asText());
    }
    assertEquals(before, keys());
  }

  @Test
  void changesOfOneKeyCanBeUndoneFromTheNewestBack() throws IOException {
    for (String value : List.of("1", "2", "3")) {
      put("/keys/a", value);
    }
    var _ = undo("change=3");
    var _ = undo("change=2");
    assertEquals(Map.of("a", "1"), keys());
  }

  @Test
  void aLargeDeletionComesInPagesAndAPrefixLimitsIt() throws IOException {
    server.live.writeLargeDeletion();
    assertEquals(2, undo("prefix=k1&change=4").size());
    assertEquals(1_000, keys().size());
    assertEquals(6, undo("change=4").size());
    assertEquals(3_000, keys().size());
  }

  @Test
  void largeValuesComeOneInAPage() throws IOException {
    String large = "x".repeat(1 << 20);
    put("/keys/a", large);
    put("/keys/b", large);
    put("/keys/a", large.replace('x', 'y'));
    batch(remove("a"), remove("b"));
    assertEquals(2, undo("change=4").size());
    assertEquals(1, undo("change=3").getFirst().path("reverted").asInt());
    assertEquals(large, get("/keys/a").text());
  }

  @Test
  void refusesAChangeThatIsGoneOrWasNeverMade() throws IOException {
    put("/keys/a", "secret");
    put("/keys/a", "2");
    post("/admin/compact", "{\"all\":true}");
    assertError(410, "compacted", get("/diff?values=true&change=2"));
    assertError(400, "future_revision", get("/diff?change=3"));
    assertError(400, "invalid_query", get("/diff?change=x"));
    assertError(400, "invalid_time", get("/diff?change=2&revision=1"));
    assertError(400, "invalid_cursor", get("/diff?change=2&cursor=x"));
  }

  @Test
  void anUndoTakesNoLockAway() throws IOException {
    String lease = json(post("/leases", "{\"ttl\":\"1h\"}")).path("id").asText();
    assertEquals(200, post("/locks/job", "{\"lease\":\"" + lease + "\"}").status());
    Map<String, String> before = keys();

    JsonNode result = undo("change=" + newestChange()).getFirst();

    assertEquals(List.of("lock"), result.findValuesAsText("obstacle"));
    assertEquals(before, keys());
  }

  private String beginChange() throws IOException {
    return json(post("/changes", "")).path("id").asText();
  }

  private void putIn(String change, String key, String value) throws IOException {
    assertEquals(2, put("/keys/" + key, value, "X-Raft-Change: " + change).status() / 100);
  }

  @Test
  void theWritesOfAChangeAreOneRowOnPagesOfAnySize() throws IOException {
    String first = beginChange();
    String second = beginChange();
    put("/keys/a", "1", "X-Raft-Change: " + first, "X-Raft-Message: gr%C3%BC%C3%9F%0A%3Cb%3E");
    for (int i = 0; i < 5; i++) {
      putIn(second, "b" + i, "1");
      putIn(first, "a" + i, "1");
    }
    put("/keys/alone", "1");

    for (int limit : List.of(1, 2, 20)) {
      List<String> rows = new ArrayList<>();
      String cursor = "";
      do {
        JsonNode page = json(get("/changes?by=change&limit=" + limit + "&cursor=" + cursor));
        for (JsonNode row : page.path("changes")) {
          rows.add(
              row.path("id").asText() + " " + row.path("written") + row.path("message").asText());
        }
        cursor = page.path("next_cursor").asText();
      } while (!cursor.isEmpty());
      assertEquals(List.of("12 1", first + " 6grüß\n<b>", second + " 5"), rows);
    }
    assertEquals(12, json(get("/changes")).path("changes").size());
  }

  @Test
  void anUndoByIdLeavesTheWritesOfOthersBetweenTheSteps() throws IOException {
    put("/keys/a", "old");
    String change = beginChange();
    putIn(change, "a", "1");
    putIn(change, "b", "1");
    put("/keys/b", "foreign");
    put("/keys/c", "foreign");
    putIn(change, "a", "2");
    putIn(change, "d", "1");

    JsonNode result = undo("change=" + change).getFirst();

    assertEquals(List.of("b"), result.path("skipped").findValuesAsText("key"));
    assertEquals(Map.of("a", "old", "b", "foreign", "c", "foreign"), keys());
  }

  @Test
  void aListOfChangesGoesBackToTheStateBeforeTheFirst() throws IOException {
    batch(write("a", "old"), write("b", "old"));
    batch(remove("a"), remove("b"));
    batch(write("a", "new"), write("b", "old"), write("c", "new"));

    var _ = undo("change=2..3");

    assertEquals(Map.of("a", "old", "b", "old"), keys());
  }

  @Test
  void aDeletionInStepsIsOneChangeWithoutAnId() throws IOException {
    server.live.writeLargeDeletion();
    var _ = undo("change=4");
    assertEquals(200, delete("/keys?prefix=k").status());

    JsonNode row = json(get("/changes?by=change&limit=1")).at("/changes/0");
    assertEquals(3_000, row.path("deleted").asInt(), row::toString);
    var _ = undo("change=" + row.path("id").asText());
    assertEquals(3_000, keys().size());
  }

  @Test
  void aWriteWithABadIdOrMessageIsRefused() throws IOException {
    assertEquals(400, put("/keys/a", "1", "X-Raft-Change: mine").status());
    assertEquals(400, put("/keys/a", "1", "X-Raft-Message: " + "x".repeat(1_001)).status());
    assertEquals(Map.of(), keys());
  }
}
