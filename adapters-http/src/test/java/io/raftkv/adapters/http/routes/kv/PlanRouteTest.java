package io.raftkv.adapters.http.routes.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.application.api.admin.Cluster;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans by {@code POST /plan}, and their steps by {@code POST /revert}. */
final class PlanRouteTest extends HttpTestCase {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The keys of all pages, and the last page. */
  private record Plan(List<JsonNode> keys, JsonNode last) {
    String refusal() {
      return last.at("/refusal/code").asText();
    }

    /** Returns lines such as {@code skip a leased}. */
    List<String> lines() {
      return keys.stream()
          .map(
              key ->
                  (key.path("action").asText()
                          + " "
                          + key.path("key").asText()
                          + " "
                          + key.path("obstacle").asText())
                      .strip())
          .toList();
    }

    List<String> steps() {
      Map<Long, ObjectNode> steps = new TreeMap<>();
      for (JsonNode key : keys) {
        if (key.has("step")) {
          steps
              .computeIfAbsent(
                  key.get("step").asLong(),
                  _ -> JSON.createObjectNode().set("atomic", last.get("atomic")))
              .withArray("changes")
              .add(key);
        }
      }
      return steps.values().stream().map(ObjectNode::toString).toList();
    }
  }

  /** Reads a plan. An import's entries are sent a few at a time. */
  private Plan plan(String fields) throws IOException {
    ObjectNode request = (ObjectNode) JSON.readTree("{" + fields.replace('\'', '"') + "}");
    List<JsonNode> entries = request.path("entries").valueStream().toList();
    List<JsonNode> keys = new ArrayList<>();
    for (int from = 0; ; ) {
      if (request.has("entries")) {
        int to = Math.min(entries.size(), from + (entries.size() < 10 ? 1 : 700));
        request
            .put("more_entries", to < entries.size())
            .putArray("entries")
            .addAll(entries.subList(from, to));
      }
      RawHttp.Response response = post("/plan", request.put("values", true).toString());
      assertEquals(200, response.status(), response.text());
      JsonNode page = json(response);
      page.path("changes").forEach(keys::add);
      from += page.path("entries_taken").asInt();
      if (!page.has("next_cursor")) {
        return new Plan(keys, page);
      }
      request.set("cursor", page.get("next_cursor"));
    }
  }

  /** Writes a plan as one change, and returns the change's id. */
  private String write(Plan plan) throws IOException {
    assertEquals("", plan.refusal());
    String change = json(post("/changes", "")).path("id").asText();
    for (String step : plan.steps()) {
      RawHttp.Response response = post("/revert", step, "X-Raft-Change: " + change);
      assertEquals("[]", json(response).path("skipped").toString(), response.text());
    }
    return change;
  }

  private Map<String, String> keys() throws IOException {
    Map<String, String> keys = new TreeMap<>();
    json(get("/keys?limit=0&values=true&value_encoding=text"))
        .path("entries")
        .forEach(entry -> keys.put(entry.path("key").asText(), entry.path("value").asText()));
    return keys;
  }

  private String lease() throws IOException {
    return json(post("/leases", "{\"ttl\":\"1h\"}")).path("id").asText();
  }

  private String lock(String name) throws IOException {
    return json(post("/locks/" + name, "{\"lease\":\"" + lease() + "\"}")).path("key").asText();
  }

  private static String entries(int count, String value) {
    return IntStream.range(10_000, 10_000 + count)
        .mapToObj(i -> "{'key':'a/%s','value':'%s'}".formatted(i, value))
        .collect(Collectors.joining(",", "'prefix':'a/','entries':[", "]"));
  }

  @Test
  void noPlanTouchesALockAndOnlyAnExplicitOneALease() throws IOException {
    put("/keys/a/host", "1");
    String lock = lock("a/job");
    put("/keys/a/worker?lease=" + lease(), "up");
    List<String> leftOut = List.of("left_out " + lock + " lock", "left_out a/worker leased");
    assertEquals(leftOut, plan("'prefix':'a/','revision':1").lines());
    assertEquals(
        List.of(leftOut.getFirst(), "delete a/worker"),
        plan("'prefix':'a/','revision':1,'with_leases':true").lines());
    assertEquals(
        leftOut,
        plan("'prefix':'a/','delete':true,'entries':[{'key':'a/host','value':'1'}]")
            .lines()
            .subList(1, 3));
    assertEquals(
        "keys_refused",
        plan("'prefix':'a/','entries':[{'key':'a/worker','value':'up'}]").refusal());
    assertEquals("keys_refused", plan("'prefix':'b/','copy_of':'a/','rename':true").refusal());
    write(plan("'prefix':'b/','copy_of':'a/','rename':true,'with_leases':true"));
    assertEquals(Set.of(lock, "b/host", "b/worker"), keys().keySet());
  }

  @Test
  void noWriteOfAClientTakesALockOffItsLease() throws IOException {
    String lock = lock("job");
    assertError(409, "key_of_lock", put("/keys/" + lock, "x"));
    String edited = "{\"changes\":[{\"key\":\"" + lock + "\",\"mod_revision\":1,\"old\":null}]}";
    assertEquals(List.of("lock"), json(post("/revert", edited)).findValuesAsText("obstacle"));
    assertError(409, "lock_taken", post("/locks/job", "{\"ttl\":\"1m\"}"));
  }

  @Test
  void aTwinMustHaveTheSameDeadlineAndIsACondition() throws IOException {
    put("/keys/old/a?ttl=1h", "1");
    put("/keys/new/a?ttl=1s", "1");
    String rename = "'prefix':'new/','copy_of':'old/','rename':true";
    assertEquals(List.of("skip new/a exists"), plan(rename).lines());
    put("/keys/new/a?ttl=1h", "1");
    Plan plan = plan(rename);
    assertEquals(List.of("unchanged new/a", "delete old/a"), plan.lines());
    delete("/keys/new/a");
    assertEquals(
        List.of("new/a"), json(post("/revert", plan.steps().getFirst())).findValuesAsText("key"));
    assertEquals(Set.of("old/a"), keys().keySet());
  }

  @ParameterizedTest
  @ValueSource(strings = {"'revision':1", "'delete':true,'entries':[{'key':'a','value':'1'}]"})
  void aRetryGetsTheFirstOutcomeWhateverHasHappenedSince(String target) throws IOException {
    put("/keys/a", "1");
    put("/keys/a", "2");
    put("/keys/b", "2");
    String step = plan("'prefix':''," + target).steps().getFirst();
    String key = "Idempotency-Key: " + UUID.randomUUID();
    JsonNode first = json(post("/revert", step, key));
    assertEquals(2, first.path("reverted").asInt());
    put("/keys/a", "later");
    assertEquals(first, json(post("/revert", step, key)));
    assertEquals(Map.of("a", "later"), keys());
  }

  @Test
  void aListIsOneValue() throws IOException {
    for (String key : List.of("l/0", "l/1", "l/10/x", "l/name", "m/404", "p[0]", "p[1].x")) {
      put("/keys/" + URLEncoder.encode(key, StandardCharsets.UTF_8), "1");
    }
    write(
        plan(
            "'prefix':'','overwrite':true,'entries':[{'key':'l','list':'/'},{'key':'l/0','value':'1'},{'key':'m/500','value':'1'},{'key':'p','list':'['}]"));
    assertEquals(Set.of("l/0", "l/name", "m/404", "m/500"), keys().keySet());
  }

  @Test
  void aThousandDifferencesAmongManyKeysAreOneStep() throws IOException {
    write(plan(entries(5_000, "1")));
    Plan plan = plan("'delete':true," + entries(4_000, "1"));
    assertEquals(
        "{\"create\":0,\"change\":0,\"delete\":1000,\"unchanged\":4000,\"skip\":0,\"left_out\":0}",
        plan.last.path("totals").toString());
    assertEquals(1, plan.steps().size());
    write(plan);
    assertEquals(3_999, plan("'delete':true," + entries(1, "1")).last.at("/totals/delete").asInt());
  }

  @Test
  void theStateOfAPreviewFitsOnlyItsKeysOrItsResult() throws IOException {
    put("/keys/a/x", "1");
    String file = "'delete':true," + entries(2, "1");
    String state = "'if_state':'" + plan(file).last.path("state").asText() + "',";
    assertEquals("source_changed", plan(state + "'delete':true," + entries(2, "2")).refusal());
    Plan wanted = plan(state + file);
    put("/keys/a/y", "1");
    assertEquals("store_changed", plan(state + file).refusal());
    delete("/keys/a/y");
    write(wanted);
    assertEquals("", plan(state + file).refusal());
  }

  @Test
  void halfOfARenameIsNoPlan() throws IOException {
    put("/keys/old/a", "1");
    put("/keys/old/b", "1");
    String undo =
        "'change':'" + write(plan("'prefix':'new/','copy_of':'old/','rename':true")) + "',";
    assertEquals("half_of_rename", plan(undo + "'prefix':'new/'").refusal());
    Plan early = plan(undo + "'prefix':''");
    put("/keys/old/a", "taken");
    assertEquals(0, json(post("/revert", early.steps().getFirst())).path("reverted").asInt());
    Plan plan = plan(undo + "'prefix':''");
    assertEquals(
        List.of(
            "skip old/a changed", "create old/b", "skip new/a only_copy", "skip new/b only_copy"),
        plan.lines());
    write(plan);
    assertEquals(Map.of("old/a", "taken", "old/b", "1", "new/a", "1", "new/b", "1"), keys());
  }

  @Test
  void anUnknownIdInAListIsRefused() throws IOException {
    String known = write(plan(entries(1, "1")));
    assertEquals(
        "unknown_change",
        plan("'prefix':'','change':'" + known + "," + known.substring(0, 12) + "000000000'")
            .refusal());
  }

  /** Each key is written several times, singly and in batches, and some old values are large. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void anUndoHasEachKeyOnceWhereverItsPagesEnd(long seed) throws IOException {
    Random random = new Random(seed);
    write(plan(entries(900, "1")));
    for (int i = 0; i < 5; i++) {
      put("/keys/a/" + (10_000 + random.nextInt(30)), "x".repeat(100_000));
    }
    Map<String, String> before = keys();
    String change = json(post("/changes", "")).path("id").asText();
    for (int i = 0; i < 12; i++) {
      int spread = random.nextBoolean() ? 30 : 1_200;
      String operations =
          random
              .ints(random.nextBoolean() ? 1 : 700, 10_000, 10_000 + spread)
              .distinct()
              .boxed()
              .toList()
              .stream()
              .map(
                  key ->
                      (seed % 2 == 0 && random.nextInt(4) == 0
                              ? "{'op':'delete','key':'a/%s'}"
                              : "{'op':'put','key':'a/%s','value':'2'}")
                          .formatted(key))
              .collect(Collectors.joining(","));
      post(
          "/batch",
          ("{'operations':[" + operations + "]}").replace('\'', '"'),
          "X-Raft-Change: " + change);
    }
    Plan plan = plan("'prefix':'a/','change':'" + change + "'");
    assertEquals(
        plan.keys.size(), plan.keys.stream().map(key -> key.get("key")).distinct().count());
    write(plan);
    assertEquals(before, keys());
  }

  @Test
  void aPlanSaysYesOnlyIfEachStepFits() throws IOException {
    server.cluster.members =
        List.of(
            new Cluster.Member("n1", "", true, "leader", null, "1", 1, 1, 1, null, null, Map.of()));
    write(plan(entries(3_000, "x".repeat(100))));
    server.live.store().limit(server.live.machine().bytes() + 60_000);
    write(plan("'prefix':'b/','copy_of':'a/','rename':true"));
    assertEquals("store_full", plan("'prefix':'c/','copy_of':'b/'").refusal());
    // The result would fit, but the old keys go only after the new ones have come.
    String replacement =
        "'delete':true," + entries(3_000, "x").replace("'prefix':'a/'", "'prefix':''");
    assertEquals("store_full", plan(replacement).refusal());
    assertError(
        507,
        "store_full",
        post("/revert", plan("'ignore_quota':true," + replacement).steps().getFirst()));
  }

  @Test
  void aValueThatReplacesAnotherNeedsOnlyTheDifference() throws IOException {
    server.cluster.members =
        List.of(
            new Cluster.Member("n1", "", true, "leader", null, "1", 1, 1, 1, null, null, Map.of()));
    write(plan(entries(500, "x".repeat(100))));
    server.live.store().limit(server.live.machine().bytes() + 10_000);
    assertEquals("store_full", plan(entries(500, "y".repeat(200))).refusal());
    write(plan(entries(500, "y".repeat(100))));
  }

  @Test
  void aKeyThatOnlyBeginsLikeAnElementIsNoPartOfAList() throws IOException {
    for (String key : List.of("1", "1/port", "2fa", "10.0.0.1/port", "007")) {
      put("/keys/hosts/" + key, "1");
    }
    assertEquals(
        List.of("delete hosts/1", "delete hosts/1/port"),
        plan("'prefix':'','entries':[{'key':'hosts','list':'/'}]").lines());
  }

  @Test
  void anOnlyCopyStaysWhateverItsNewNameIs() throws IOException {
    put("/keys/p1:a", "A");
    put("/keys/p1:b", "B");
    String rename = write(plan("'prefix':'p2:','copy_of':'p1:','rename':true"));
    put("/keys/p1:a", "other");
    write(plan("'prefix':'','change':'" + rename + "'"));
    assertEquals(Map.of("p1:a", "other", "p1:b", "B", "p2:a", "A"), keys());
  }

  @Test
  void anAbsentEntryDeletesItsKey() throws IOException {
    put("/keys/a", "1");
    put("/keys/b", "1");
    assertEquals(
        List.of("delete a"),
        plan("'prefix':'','entries':[{'key':'a','absent':true},{'key':'c','absent':true}]")
            .lines());
  }

  @Test
  void hiddenKeysStayOnRequest() throws IOException {
    for (String key : List.of(".a", "b/.c/d", "e.f")) {
      put("/keys/d/" + key, "1");
    }
    assertEquals(
        List.of("left_out d/.a hidden", "left_out d/b/.c/d hidden", "delete d/e.f", "create d/g"),
        plan("'prefix':'d/','delete':true,'keep_hidden':true,'entries':[{'key':'d/g','value':''}]")
            .lines());
  }

  @Test
  void refusesWhatIsNoPlan() throws IOException {
    assertEquals("empty_source", plan("'prefix':'a','delete':true,'entries':[]").refusal());
    assertEquals("folders_overlap", plan("'prefix':'a/b/','copy_of':'a/'").refusal());
    assertEquals(
        List.of("skip a too_large"),
        plan("'prefix':'','entries':[{'key':'a','value':'" + "x".repeat(2 << 20) + "'}]").lines());
    for (String fields :
        List.of(
            "'revision':1,'change':'1'",
            "'revision':1,'delete':true",
            "'revision':1,'cursor':'1.2'",
            "'entries':[],'more_entries':true",
            "'entries':[{'key':'ab','value':''},{'key':'aa','value':''}]",
            "'entries':[{'key':'b','value':''}]",
            "'entries':[{'key':'a','value':'','ttl':0}]",
            "'entries':[{'key':'a','value':'','absent':true}]",
            "'entries':[{'key':'a','list':'.'}]")) {
      assertEquals(
          400,
          post("/plan", ("{'prefix':'a'," + fields + "}").replace('\'', '"')).status(),
          fields);
    }
  }

  @Test
  void anExportHasNoKeyThatWouldBecomePermanent() throws IOException {
    put("/keys/a/db/port", "1");
    lock("a/job");
    assertEquals(
        "{\"text\":\"db:\\n  port: 1\\n\",\"count\":1,\"left_out\":1}\n",
        get("/export?prefix=a/&format=yaml").text());
    put("/keys/a/session?ttl=1h", "1");
    assertError(409, "format_unfit", get("/export?prefix=a/&format=yaml"));
    assertError(400, "invalid_query", get("/export?format=env"));
  }
}
