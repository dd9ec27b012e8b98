package io.raftkv.adapters.http.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Requests as the usual libraries of Python and Node write them. */
final class OtherLanguagesTest extends HttpTestCase {
  private static final String UUID_KEY = "Idempotency-Key: 8e03978e-40d5-43e8-bc93-6894a57f9324";

  @Test
  void aFlagMayBeCapitalised() throws IOException {
    put("/keys/a", "1");
    assertTrue(json(get("/keys?values=True")).has("entries"));
    assertFalse(json(get("/keys?values=False")).has("entries"));
  }

  @Test
  void aDurationMayBeANumberOfSeconds() throws IOException {
    put("/keys/a?ttl=30", "1");
    post("/batch", "{\"operations\":[{\"op\":\"put\",\"key\":\"b\",\"value\":\"\",\"ttl\":1.5}]}");
    assertEquals("30s", json(get("/keys/a/ttl")).path("ttl").asText());
    assertEquals("1.5s", json(get("/keys/b/ttl")).path("ttl").asText());
    assertEquals("30s", json(post("/leases", "{\"ttl\":30}")).path("ttl").asText());
    assertEquals("30s", json(post("/locks/l", "{\"ttl\":30,\"wait\":0}")).path("ttl").asText());
    for (String wrong : List.of("0", "-1", "1e400", "99999999999999999999")) {
      assertError(400, "invalid_ttl", post("/leases", "{\"ttl\":" + wrong + "}"));
    }
  }

  @Test
  void aUuidInAnySpellingMakesARetryHarmless() throws IOException {
    assertEquals(201, put("/keys/a", "first", UUID_KEY).status());
    put("/keys/a", "second");
    assertEquals(
        201,
        put("/keys/a", "first", "Idempotency-Key: \"8E03978E40D543E8BC936894A57F9324\"").status());
    assertEquals("second", get("/keys/a").text());
  }

  @Test
  void uuidsAreMoreThanClientsAndLeaveThemRoom() throws IOException {
    assertEquals(201, put("/keys/a", "first", UUID_KEY).status());
    for (int i = 1; i <= 10_000; i++) {
      RequestId id = RequestId.of(new UUID(0, i)).withFingerprint(i);
      var _ = server.live.store().delete(Key.of("other"), Precondition.NONE, id).join();
    }
    assertEquals(201, put("/keys/b", "", "Idempotency-Key: " + new UUID(1, 1)).status());
    assertEquals(201, put("/keys/b", "", "Idempotency-Key: worker/1").status());
    assertEquals("\"1\"", put("/keys/a", "first", UUID_KEY).header("ETag"));
  }

  @Test
  void everyValueCanBeReadAsText() throws IOException {
    String text = "größe \"€\"\n";
    String option = "value_encoding=text";
    put("/keys/a", text);
    String lease = json(post("/locks/l", "{\"ttl\":30}")).path("lease").asText();
    String holder = "{\"lease\":\"" + lease + "\",\"value\":\"größe \\\"€\\\"\\n\"}";
    for (RawHttp.Response response :
        List.of(
            post("/locks/l?" + option, holder),
            put("/locks/l?" + option, holder),
            get("/locks/l?" + option),
            get("/locks?" + option),
            get("/keys?values=true&" + option),
            get("/history/a?" + option),
            post("/txn?" + option, "{\"then\":[{\"op\":\"get\",\"key\":\"a\"}]}"),
            post("/txn?" + option, "{\"ordered\":true,\"then\":[{\"op\":\"get\",\"key\":\"a\"}]}"),
            delete("/keys?prefix=a&previous=true&" + option),
            get("/diff?prefix=a&revision=1&values=true&" + option))) {
      assertEquals(text, json(response).findPath("value").asText(), response.text());
      assertFalse(response.text().contains("value_base64"), response.text());
    }
  }

  @Test
  void otherBytesStayInBase64AndAWrongEncodingWritesNothing() throws IOException {
    String write = "[{\"op\":\"put\",\"key\":\"a\",\"value_base64\":\"/w==\"}]";
    assertError(400, "invalid_query", post("/txn?value_encoding=utf8", "{\"then\":" + write + "}"));
    assertEquals(404, get("/keys/a").status());
    post("/batch", "{\"operations\":" + write + "}");
    assertEquals(
        "/w==",
        json(get("/keys?values=true&value_encoding=text")).findPath("value_base64").asText());
  }
}
