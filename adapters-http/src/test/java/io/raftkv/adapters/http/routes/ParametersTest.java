package io.raftkv.adapters.http.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.application.syntax.DidYouMean;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a mistyped query parameter is an error, and what else a query may contain. */
final class ParametersTest extends HttpTestCase {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PUT    | /keys/a?tll=5s | , tll; did you mean ttl? PUT /keys/{key} has key_encoding, lease, ttl",
        "PUT    | /keys/a?TTL=5s | , TTL; did you mean ttl? PUT /keys/{key} has key_encoding, lease, ttl",
        "GET    | /keys/a?rev=1  | , rev; GET /keys/{key} has at, consistency, key_encoding, revision",
        "GET    | /keys?prefx=a  | , prefx; did you mean prefix? GET /keys has at, consistency, count,",
        "GET    | /watch?startRevision=1 | , startRevision; did you mean start_revision? GET /watch",
        "DELETE | /keys/a?if=1   | , if; DELETE /keys/{key} has key_encoding",
        "POST   | /batch?%C3%A9  | ; POST /batch has no parameters",
      })
  void unknownParameterIsRefusedWithTheNearestName(String method, String target, String message)
      throws IOException {
    put("/keys/a", "kept");
    RawHttp.Response response = http.call(method, target, NO_BODY);
    assertError(400, "invalid_query", response);
    String error = json(response).path("error").asText();
    String start = "there is an unknown query parameter" + message;
    assertEquals(start, error.substring(0, Math.min(start.length(), error.length())));
    assertEquals("kept", get("/keys/a").text());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/keys?_=1700000000",
        "/keys/a?_cb=1&consistency=stale",
        "/keys?&",
        "/health?t=1",
        "/ready?t=1",
        "/metrics?format=prometheus",
        "/ui?v=2",
        "/openapi.json?v=2",
        "/?utm_source=x",
      })
  void parametersOfCachesProbesAndBrowsersAreIgnored(String target) throws IOException {
    put("/keys/a", "x");
    assertEquals(200, get(target).status());
  }

  @Test
  void nearestNameIsNoWildGuess() {
    List<String> names = List.of("limit", "prefix", "start_revision");
    assertEquals("limit", DidYouMean.nearest("limits", names));
    assertEquals("start_revision", DidYouMean.nearest("start-revison", names));
    assertNull(DidYouMean.nearest("page", names));
    assertNull(DidYouMean.nearest("", names));
    assertNull(DidYouMean.nearest("limit".repeat(1000), names));
  }
}
