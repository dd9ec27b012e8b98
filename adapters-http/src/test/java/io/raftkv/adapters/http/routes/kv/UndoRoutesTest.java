package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests of reads at a time, and of {@code /history}, {@code /diff} and {@code /revert}. */
final class UndoRoutesTest extends HttpTestCase {
  /** Returns the time of the writes so far, and lets a second pass. */
  private String tick() {
    return Instant.ofEpochMilli(server.millis.getAndAdd(1_000)).toString();
  }

  private List<JsonNode> diff(String since) throws IOException {
    List<JsonNode> pages = new ArrayList<>();
    String cursor = "";
    do {
      RawHttp.Response response = get("/diff?values=true&since=" + since + "&cursor=" + cursor);
      assertEquals(200, response.status(), response.text());
      pages.add(json(response));
      cursor = pages.getLast().path("next_cursor").asText();
    } while (!cursor.isEmpty());
    return pages;
  }

  private static List<String> texts(JsonNode node, String field) {
    return node.findValuesAsText(field);
  }

  @Test
  void tellsTheStoresTime() throws IOException {
    long millis = server.millis.addAndGet(86_400_000);

    assertEquals(Instant.ofEpochMilli(millis).toString(), json(get("/time")).get("time").asText());

    server.knowsTime = false;
    assertError(503, "recovering", get("/time"));
  }

  @Test
  void readsAndListsAtATime() throws IOException {
    String empty = tick();
    put("/keys/a/1", "old");
    put("/keys/b", "old");
    String full = tick();
    delete("/keys/a/1");
    put("/keys/b", "new");

    assertEquals("old", get("/keys/b?at=" + full).text());
    assertEquals(full, get("/keys/b?at=" + full).header("X-Raft-At"));
    assertError(404, "key_not_found", get("/keys/b?at=" + empty));
    assertEquals(0, json(get("/keys?count=true&at=" + empty)).get("total").asInt());
    assertEquals(2, json(get("/keys?count=true&at=" + full)).get("total").asInt());
    assertEquals("[\"a/\"]", json(get("/keys?delimiter=/&at=" + full)).get("folders").toString());
  }

  @Test
  void aTimeThatWasReadGetsNoFurtherWrites() throws IOException {
    put("/keys/a", "old");
    String time = tick();
    assertEquals("old", get("/keys/a?at=" + time).text());

    server.millis.addAndGet(-1_000); // as under a new leader whose clock is behind
    put("/keys/a", "new");

    assertEquals("old", get("/keys/a?at=" + time).text());
  }

  @Test
  void refusesATimeThatTheStoreHasPassedTwice() throws IOException {
    put("/keys/a", "ancient");
    server.millis.addAndGet(3_600_000);
    for (int i = 0; i < 10; i++) {
      put("/keys/other", "1");
    }
    server.millis.addAndGet(-3_590_000);
    put("/keys/a", "good");
    String moment = tick();
    put("/keys/a", "accident");

    RawHttp.Response response = get("/keys/a?at=" + moment);
    assertError(400, "ambiguous_time", response);
    assertTrue(response.text().contains("any revision from 1 to 13"), response.text());
  }

  @Test
  void refusesATimeWithASecondMeaningUnlessNothingHasChangedBetween() throws IOException {
    put("/keys/a", "old");
    String early = tick();
    long other = server.millis.get();
    String same = tick();
    put("/keys/a", "new");
    String late = tick();
    server.alsoMeans(List.of(other));

    assertEquals("old", get("/keys/a?at=" + early).text());
    assertEquals("old", get("/keys/a?at=" + same).text());
    assertError(400, "ambiguous_time", get("/keys/a?at=" + late));
  }

  @Test
  void refusesTimesOutsideTheHistory() throws IOException {
    put("/keys/a", "1");
    String gone = tick();
    put("/keys/a", "2");
    String oldest = tick();
    put("/keys/a", "3");
    post("/admin/compact", "{\"revision\":2}");

    for (String target : List.of("/keys/a?at=", "/keys?at=", "/diff?since=")) {
      assertError(410, "compacted", get(target + gone));
      assertTrue(get(target + gone).text().contains(oldest));
      assertEquals(200, get(target + oldest).status());
      assertError(400, "future_time", get(target + "2999-01-01T00:00:00+02:00"));
      for (String typed : List.of("+00:00+UTC", "+00:00:00++0100", "%2000:00%2B01")) {
        assertError(400, "future_time", get(target + "2999-01-01" + typed));
      }
      assertError(400, "invalid_time", get(target + "14:05"));
      assertError(400, "invalid_time", get(target + "1970-01-01T00:00:00Z"));
      assertError(400, "invalid_time", get(target + oldest + "&revision=2"));
    }
    assertEquals(List.of("3", "2"), texts(json(get("/history/a")), "revision"));
  }

  @Test
  void takesTheRevisionsOfEtcdsApi() throws IOException {
    put("/keys/a", "1");
    put("/keys/a", "2");

    assertEquals("1", get("/keys/a?revision=etcd:2").text());
    assertEquals(List.of("changed"), texts(json(get("/diff?revision=etcd:2")), "kind"));
    assertError(400, "invalid_revision", get("/keys/a?revision=etcd:1"));
    assertEquals(
        "{\"oldest_revision\":2}\n", post("/admin/compact", "{\"revision\":\"etcd:3\"}").text());
  }

  @Test
  void aHistoryHasEveryKindOfChangeInPages() throws IOException {
    put("/keys/a/b", "1");
    String first = tick();
    put("/keys/a%2Fb/ttl?ttl=1h", "");
    delete("/keys/a/b");
    put("/keys/a/b", "2");

    JsonNode page = json(get("/history/a/b?limit=3"));
    assertEquals(List.of("put", "delete", "ttl"), texts(page, "kind"));
    assertTrue(page.get("has_more").asBoolean());
    assertEquals(List.of(first), texts(json(get("/history/a/b?before=2")), "time"));
  }

  @Test
  void aRevertNeedsNoHistorySparesLaterWritesAndCanBeRepeated() throws IOException {
    put("/keys/changed", "old");
    put("/keys/raced", "old");
    post("/import", "{\"op\":\"put\",\"key_base64\":\"/wA=\",\"value_base64\":\"/g==\"}");
    String time = tick();
    delete("/keys?prefix=&all=true");
    put("/keys/changed", "new");
    put("/keys/created", "new");
    JsonNode plan = diff(time).getFirst();
    assertEquals(List.of("changed", "created", "deleted", "deleted"), texts(plan, "kind"));
    put("/keys/raced", "later");
    assertEquals(200, post("/admin/compact", "{\"revision\":7}").status());

    for (int i = 0; i < 2; i++) {
      String written = i == 0 ? "\"8\"" : "";
      assertEquals(
          "{\"reverted\":3,\"change_ids\":[%s],\"skipped\":[{\"key\":\"raced\",\"obstacle\":\"changed\",\"reason\":\"it has changed since the plan\"}]}\n"
              .formatted(written),
          post("/revert", plan.toString()).text());
    }
    JsonNode now = json(get("/keys?values=true"));
    assertEquals(List.of("b2xk", "bGF0ZXI=", "/g=="), texts(now, "value_base64"));
    assertEquals(List.of("/wA="), texts(now, "key_base64"));
  }

  @Test
  void aKeyThatWasCreatedAnewCountsAsCreated() throws IOException {
    for (String key : List.of("anew", "changed", "deleted")) {
      put("/keys/" + key, "old");
    }
    String time = tick();
    delete("/keys/anew");
    delete("/keys/deleted");
    for (String key : List.of("anew", "changed", "created")) {
      put("/keys/" + key, "new");
    }

    assertEquals(
        List.of("changed", "deleted"), texts(diff(time + "&keep_created=true").getFirst(), "key"));
  }

  @Test
  void keysKeepTheirLeasesAndDeadlinesOrStayAway() throws IOException {
    String lives = json(post("/leases", "{\"ttl\":\"1h\"}")).get("id").asText();
    String ends = json(post("/leases", "{\"ttl\":\"1h\"}")).get("id").asText();
    put("/keys/a?lease=" + lives, "");
    put("/keys/b?lease=" + ends, "");
    put("/keys/c?ttl=60s", "");
    put("/keys/d?ttl=1s", "");
    String time = tick();
    delete("/keys?prefix=&all=true");
    delete("/leases/" + ends);

    assertEquals(
        List.of("leased", "lease_ended", "expired"), texts(diff(time).getFirst(), "obstacle"));
    JsonNode plan = diff(time + "&with_leases=true").getFirst();
    assertEquals(List.of("lease_ended", "expired"), texts(plan, "obstacle"));
    assertEquals(
        texts(plan, "obstacle"), texts(json(post("/revert", plan.toString())), "obstacle"));
    assertEquals(lives, get("/keys/a").header("X-Raft-Lease"));
    assertEquals(59, json(get("/keys/c/ttl")).get("ttl_seconds").asInt());
  }

  @Test
  void pagesOfManyKeysAndOfLargeValuesMissNothing() throws IOException {
    putMany(2);
    put("/keys/1500x", "x".repeat(ServedStore.REQUEST_BYTES_MAX));
    List<String> before = texts(json(get("/keys?limit=0&values=true")), "key");
    String time = tick();
    delete("/keys?prefix=1");
    putMany(3);

    for (JsonNode page : diff(time)) {
      assertEquals("[]", json(post("/revert", page.toString())).path("skipped").toString());
    }

    assertEquals(before, texts(json(get("/keys?limit=0&values=true")), "key"));
    assertTrue(diff(time).stream().allMatch(page -> page.get("changes").isEmpty()));
  }

  @Test
  void conflictsDoNotSplitTheOtherKeysIntoManyChanges() throws IOException {
    putMany(1);
    String time = tick();
    delete("/keys?prefix=&all=true");
    JsonNode plan = diff(time).getFirst();
    put("/keys/10", "later");
    put("/keys/300", "later");

    JsonNode done = json(post("/revert", plan.toString()));

    assertEquals(List.of("10", "300"), texts(done.get("skipped"), "key"));
    assertEquals(plan.get("changes").size() - 2, done.get("reverted").asInt());
    assertEquals(1, done.get("change_ids").size());
  }

  private void putMany(int step) throws IOException {
    String puts =
        IntStream.range(0, 1_000)
            .mapToObj(
                i -> "{\"op\":\"put\",\"key\":\"%s\",\"value\":\"%s\"}".formatted(i * step, step))
            .collect(Collectors.joining(","));
    assertEquals(200, post("/batch", "{\"operations\":[" + puts + "]}").status());
  }

  @Test
  void aPlanWithoutValuesOrConditionsIsRefused() throws IOException {
    for (String fields :
        List.of("\"mod_revision\":1", "\"old\":null", "\"mod_revision\":1,\"old\":{\"size\":1}")) {
      assertError(
          400,
          "invalid_request",
          post("/revert", "{\"changes\":[{\"key\":\"a\"," + fields + "}]}"));
    }
  }

  @Test
  void listsRecentChangesInPagesAndBetweenTimes() throws IOException {
    put("/keys/a/1", "1");
    String first = tick();
    put("/keys/a/2", "1");
    put("/keys/b", "1");
    String second = tick();
    delete("/keys?prefix=a/");

    JsonNode page = json(get("/changes?prefix=a/&limit=2"));
    assertEquals(List.of("2", "0"), texts(page, "deleted"));
    assertEquals(List.of("a/1", "a/2"), texts(page, "key"));
    assertEquals(List.of("3", "1"), texts(page, "before"));
    JsonNode last = json(get("/changes?prefix=a/&cursor=" + page.get("next_cursor").asText()));
    assertEquals(List.of(first), texts(last, "time"));
    assertEquals(List.of("b"), texts(diff(texts(last, "before").getFirst()).getFirst(), "key"));
    assertEquals(
        List.of("3", "2"),
        texts(json(get("/changes?since=" + second + "&until=" + second)), "revision"));
    assertEquals(List.of("true"), texts(json(get("/changes?min_keys=9")), "bulk_delete"));
    assertError(400, "invalid_query", get("/changes?min_keys=-1"));
    assertError(400, "invalid_cursor", get("/changes?cursor=1-0-" + "9".repeat(19)));
  }
}
