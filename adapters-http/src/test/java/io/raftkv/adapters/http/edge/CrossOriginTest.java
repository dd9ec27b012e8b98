package io.raftkv.adapters.http.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import io.raftkv.adapters.http.options.CorsOrigins;
import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.adapters.http.options.TrustedProxies;
import io.raftkv.application.port.auth.RateLimiter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the CORS headers, and the refusal of writes by foreign pages. */
final class CrossOriginTest {
  private static final String UI = "https://ui.example";
  private static final String ASKED = "Access-Control-Request-Method: PUT";

  private static RawHttp.Response call(
      String origins, String method, String target, String... headers) throws IOException {
    EdgeOptions edge =
        new EdgeOptions(TrustedProxies.NONE, CorsOrigins.parse(origins), false, true);
    try (ServedStore server = new ServedStore(edge, RateLimiter.NONE);
        RawHttp http = server.connect()) {
      RawHttp.Response response = http.call(method, target, HttpTestCase.NO_BODY, headers);
      assertFalse(response.headers().containsKey("access-control-allow-credentials"));
      assertEquals(200, http.call("GET", "/health", HttpTestCase.NO_BODY).status());
      return response;
    }
  }

  private static void assertNoCors(RawHttp.Response response) {
    Map<String, String> headers = response.headers();
    assertTrue(
        headers.keySet().stream().noneMatch(name -> name.startsWith("access-control-")),
        headers.toString());
  }

  @Test
  void noCorsHeadersWithoutConfiguredOrigins() throws IOException {
    RawHttp.Response preflight = call("", "OPTIONS", "/keys/a", "Origin: " + UI, ASKED);
    HttpTestCase.assertError(405, "method_not_allowed", preflight);
    RawHttp.Response read = call("", "GET", "/keys/a", "Origin: " + UI);
    assertEquals(404, read.status());
    for (RawHttp.Response response : List.of(preflight, read)) {
      assertNoCors(response);
      assertFalse(response.headers().containsKey("vary"));
    }
  }

  @ParameterizedTest
  @CsvSource({UI + "," + UI, "'http://a.example, " + UI + ":443'," + UI, "*,*"})
  void preflightOfAnAllowedOriginGetsMethodsAndHeaders(String origins, String allowedOrigin)
      throws IOException {
    RawHttp.Response response = call(origins, "OPTIONS", "/keys/a%2Fb", "Origin: " + UI, ASKED);
    assertEquals(204, response.status());
    assertEquals(allowedOrigin, response.header("Access-Control-Allow-Origin"));
    assertEquals("DELETE, GET, HEAD, PUT", response.header("Access-Control-Allow-Methods"));
    String sent = String.valueOf(response.header("Access-Control-Allow-Headers"));
    for (String name : List.of("Authorization", "X-API-Key", "If-Match", "Idempotency-Key")) {
      assertTrue(sent.contains(name), sent);
    }
    assertEquals("600", response.header("Access-Control-Max-Age"));
    assertEquals("Origin", response.header("Vary"));
  }

  @ParameterizedTest
  @CsvSource({UI + "," + UI, "*,*"})
  void scriptsOfAnAllowedOriginCanReadResponsesAndErrors(String origins, String allowedOrigin)
      throws IOException {
    for (String target : List.of("/keys", "/keys/none", "/nothing", "/keys?limit=x")) {
      RawHttp.Response response = call(origins, "GET", target, "Origin: " + UI);
      assertEquals(allowedOrigin, response.header("Access-Control-Allow-Origin"), target);
      String read = String.valueOf(response.header("Access-Control-Expose-Headers"));
      for (String name : List.of("ETag", "X-Raft-Version", "X-Request-ID", "Retry-After")) {
        assertTrue(read.contains(name), read);
      }
      assertEquals("Origin", response.header("Vary"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://ui.example.evil.example",
        "https://evil.example",
        "http://ui.example",
        "https://ui.example:8443",
        "HTTPS://UI.EXAMPLE",
        "null",
        "",
        "https://ui.example, https://evil.example",
      })
  void otherOriginsGetNoCorsHeaders(String origin) throws IOException {
    RawHttp.Response preflight = call(UI, "OPTIONS", "/keys/a", "Origin: " + origin, ASKED);
    HttpTestCase.assertError(403, "origin_not_allowed", preflight);
    RawHttp.Response read = call(UI, "GET", "/keys/a", "Origin: " + origin);
    assertEquals(404, read.status(), "reads are not refused");
    for (RawHttp.Response response : List.of(preflight, read)) {
      assertNoCors(response);
      assertEquals("Origin", response.header("Vary"));
    }
  }

  /** Browsers send these writes for a page without a preflight request. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Sec-Fetch-Site: cross-site",
        "Sec-Fetch-Site: same-site",
        "Sec-Fetch-Site: cross-site|Origin: https://evil.example",
        "Origin: https://evil.example",
        "Origin: null",
        "Origin: http://x|Origin: http://x",
      })
  void writeOfAForeignPageIsRefused(String headers) throws IOException {
    for (String method : List.of("PUT", "DELETE")) {
      RawHttp.Response refused = call(UI, method, "/keys/a", headers.split("\\|", -1));
      HttpTestCase.assertError(403, "origin_not_allowed", refused);
    }
    assertEquals(404, call(UI, "GET", "/keys/a", headers.split("\\|", -1)).status());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Sec-Fetch-Site: same-origin|Origin: https://behind.a.proxy.example",
        "Sec-Fetch-Site: none",
        "Sec-Fetch-Site: cross-site|Origin: " + UI,
        "Origin: " + UI,
        "Origin: http://test", // the same host as in the Host header
      })
  void ownPagesAndAllowedOriginsMayWrite(String headers) throws IOException {
    assertEquals(201, call(UI, "PUT", "/keys/a", headers.split("\\|", -1)).status());
  }

  @Test
  void repeatedOriginHeadersAreIgnored() throws IOException {
    RawHttp.Response response = call(UI, "GET", "/keys/a", "Origin: " + UI, "Origin: " + UI);
    assertNoCors(response);
  }

  @Test
  void optionsWithoutAPreflightHeaderGets405() throws IOException {
    RawHttp.Response response = call(UI, "OPTIONS", "/keys/a", "Origin: " + UI);
    HttpTestCase.assertError(405, "method_not_allowed", response);
    HttpTestCase.assertError(
        404, "not_found", call(UI, "OPTIONS", "/nothing", "Origin: " + UI, ASKED));
  }

  @ParameterizedTest
  @CsvSource({
    "https://ui.example,https://ui.example",
    "'https://UI.example , http://[::1]:80','https://ui.example,http://[::1]'",
    "http://localhost:3000,http://localhost:3000",
    "*,*",
    "'',''",
  })
  void originsAreNormalisedAsBrowsersWriteThem(String text, String written) {
    assertEquals(written, CorsOrigins.parse(text).toString());
    assertEquals(written, CorsOrigins.parse(written).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ui.example",
        "https://ui.example/",
        "https://ui.example/x",
        "https://ui.example?",
        "https://ui.example#x",
        "https://u@ui.example",
        "https://ui.example:",
        "https://ui.example:0",
        "https://ui.example:65536",
        "https://ui.example:08443",
        "https://*.example",
        "ftp://ui.example",
        "null",
        "*,https://ui.example",
        "https://ui.example,",
        "https://bücher.example",
        "https://",
        "https://a b",
      })
  void malformedOriginIsRefused(String text) {
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> CorsOrigins.parse(text));
    String message = String.valueOf(refused.getMessage());
    assertTrue(message.startsWith("origins such as https://ui.example:8443"), message);
  }
}
