package io.raftkv.adapters.http.routes.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CompactRouteTest extends HttpTestCase {
  @Test
  void earlierRevisionsCanNoLongerBeRead() throws IOException {
    for (int i = 1; i <= 3; i++) {
      assertEquals(201, put("/keys/k", "v" + i).status());
    }
    assertEquals("v1", get("/keys/k?revision=1").text());
    RawHttp.Response done = post("/admin/compact", "{\"revision\":2}");
    assertEquals("200 {\"oldest_revision\":2}\n", done.status() + " " + done.text());
    assertEquals("v2", get("/keys/k?revision=2").text());
    assertError(410, "compacted", get("/keys/k?revision=1"));
    RawHttp.Response again = post("/admin/compact", "{\"revision\":1}");
    assertError(410, "compacted", again);
    assertEquals(2, json(again).path("oldest_revision").asInt());
    assertError(400, "future_revision", post("/admin/compact", "{\"revision\":4}"));
    assertError(400, "invalid_request", post("/admin/compact", "{\"revision\":3,\"all\":true}"));
    assertEquals("{\"oldest_revision\":3}\n", post("/admin/compact", "{\"all\":true}").text());
    assertError(410, "compacted", get("/keys/k?revision=2"));
  }

  @Test
  void revisionsGoOnAboveThoseOfAnotherStore() throws IOException {
    RawHttp.Response done = post("/admin/revision", "{\"above\":1234567890123}");
    assertEquals(200, done.status(), done.text());
    long revision = json(done).path("revision").asLong();
    assertTrue(revision > 1_234_567_890_123L, done.text());
    RawHttp.Response again = post("/admin/revision", "{\"above\":1234567890124}");
    assertEquals(done.text(), again.text(), "it is far enough already");
    assertEquals(201, put("/keys/k", "v").status());
    assertEquals(revision + 1, json(get("/keys/k/version")).path("mod_revision").asLong());
    assertError(400, "invalid_revision", post("/admin/revision", "{\"above\":4503599627370497}"));
    assertError(400, "invalid_request", post("/admin/revision", "{\"revision\":1}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{}                              | invalid_request  | revision must be an integer",
        "{\"revision\":\"2\"}            | invalid_request  | revision must be an integer",
        "{\"revision\":-1}               | invalid_request  | negative",
        "{\"revision\":0}                | invalid_revision | positive",
        "{\"revision\":1,\"force\":true} | invalid_request  | unknown field, force",
        "``                              | invalid_json     | JSON",
      })
  void invalidRequestIsRefused(String body, String code, String message) throws IOException {
    RawHttp.Response response = post("/admin/compact", body);
    assertError(400, code, response);
    assertTrue(response.text().contains(message), response.text());
  }

  @Test
  void aWatchFromTheOldestRevisionDoesNotShowWhatThatRevisionHasReplaced() throws IOException {
    put("/keys/password", "leaked");
    put("/keys/password", "new");
    long oldest = json(post("/admin/compact", "{\"all\":true}")).path("oldest_revision").asLong();
    put("/keys/password", "newer");
    URI watch =
        URI.create(
            "http://127.0.0.1:%s/watch?previous=true&start_revision=%s"
                .formatted(server.endpoint.address().getPort(), oldest));
    try (var events =
        new BufferedReader(
            new InputStreamReader(watch.toURL().openStream(), StandardCharsets.UTF_8))) {
      List<String> changes =
          events.lines().filter(line -> line.contains("operation")).limit(2).toList();
      assertFalse(changes.getFirst().contains("previous"), changes.getFirst());
      assertTrue(changes.getLast().contains("\"previous\":{\"value\":\"new\""), changes.getLast());
    }
  }
}
