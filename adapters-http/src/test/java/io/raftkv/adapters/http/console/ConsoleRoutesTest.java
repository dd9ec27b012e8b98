package io.raftkv.adapters.http.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.adapters.http.ServedStore;
import io.raftkv.adapters.http.options.CorsOrigins;
import io.raftkv.adapters.http.options.EdgeOptions;
import io.raftkv.adapters.http.options.TrustedProxies;
import io.raftkv.application.port.auth.RateLimiter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how the web console is served. Tests of its functions use a browser and a real server. */
final class ConsoleRoutesTest extends HttpTestCase {
  private static final Path FILES =
      Path.of("src/main/resources/io/raftkv/adapters/http/console").toAbsolutePath();

  private static final String BROWSER =
      "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";

  private static final int LINES_MAX = 400;

  /** Functions that turn text into markup or run it. */
  private static final Pattern UNSAFE =
      Pattern.compile(
          "innerHTML|outerHTML|insertAdjacentHTML|createContextualFragment|setHTML|srcdoc"
              + "|document\\.write|DOMParser|eval\\(|new Function|javascript:");

  private static final Pattern REFERENCE =
      Pattern.compile("(?:from '\\./|src=\"ui/|href=\"ui/|src: 'ui/)([^'\"]+)['\"]");

  private static List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(FILES)) {
      return files.sorted().toList();
    }
  }

  @Test
  void pageMayRunOnlyTheConsolesFiles() throws IOException {
    RawHttp.Response page = get("/ui");
    assertEquals(200, page.status());
    assertEquals("text/html; charset=utf-8", page.header("Content-Type"));
    String policy = String.valueOf(page.header("Content-Security-Policy"));
    assertTrue(policy.startsWith("default-src 'none'; script-src 'self'; style-src 'self';"));
    assertTrue(policy.contains("frame-ancestors 'none'"), policy);
    assertFalse(policy.contains("unsafe"), policy);
    assertEquals("nosniff", page.header("X-Content-Type-Options"));
    assertEquals("DENY", page.header("X-Frame-Options"));
    assertEquals("no-cache", page.header("Cache-Control"));
    assertEquals(
        "no-store", get("/keys").header("Cache-Control"), "other routes keep their header");
  }

  @Test
  void filesHaveTheRightTypeAndCanBeCached() throws IOException {
    Map<String, String> types =
        Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");
    assertTrue(files().size() > 10);
    for (Path file : files()) {
      String name = file.getFileName().toString();
      RawHttp.Response whole = get("/ui/" + name);
      assertEquals(200, whole.status(), name);
      assertEquals(Files.readString(file), whole.text(), name);
      assertEquals(types.get(name.substring(name.indexOf('.') + 1)), whole.header("Content-Type"));
      String tag = whole.header("ETag");
      RawHttp.Response known = get("/ui/" + name, "If-None-Match: W/\"1\", " + tag);
      assertEquals(304, known.status(), name);
      assertEquals(tag, known.header("ETag"));
    }
    RawHttp.Response head = http.call("HEAD", "/ui", NO_BODY);
    assertEquals(200, head.status());
    assertEquals(get("/ui").header("Content-Length"), head.header("Content-Length"));
  }

  @Test
  void referencedFilesExistAndNoTextBecomesMarkup() throws IOException {
    List<String> findings = new ArrayList<>();
    int references = 0;
    for (Path file : files()) {
      String text = Files.readString(file);
      Matcher reference = REFERENCE.matcher(text);
      while (reference.find()) {
        references++;
        if (!Files.exists(FILES.resolve(reference.group(1)))) {
          findings.add(
              file.getFileName() + " names " + reference.group(1) + ", which is not there");
        }
      }
      Matcher unsafe = UNSAFE.matcher(text);
      while (unsafe.find()) {
        findings.add(
            file.getFileName() + " has " + unsafe.group() + "; build it by dom.js instead");
      }
      if (text.lines().count() > LINES_MAX) {
        findings.add(file.getFileName() + " is long; split it by its second idea");
      }
    }
    assertTrue(references > 50, "only " + references + " were found");
    assertEquals(List.of(), findings);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nothing.js",
        "..%2Findex.html",
        "..%2FConsoleFiles.class",
        "%2Fetc%2Fpasswd",
        "index.html%00.js",
        "INDEX.html",
        "%C3%A9.js"
      })
  void unknownFilesGet404(String name) throws IOException {
    assertError(404, "not_found", get("/ui/" + name));
  }

  @Test
  void browserIsRedirectedToThePageByRelativePaths() throws IOException {
    RawHttp.Response root = get("/", BROWSER);
    assertEquals(302, root.status());
    assertEquals("ui", root.header("Location"));
    RawHttp.Response below = get("/ui/");
    assertEquals(302, below.status());
    assertEquals("../ui", below.header("Location"));
    for (String accept :
        List.of("Accept: */*", "Accept: text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2")) {
      assertEquals("RaftKV", json(get("/", accept)).path("service").asText());
    }
  }

  @Test
  void consoleCanBeSwitchedOff() throws IOException {
    EdgeOptions edge = new EdgeOptions(TrustedProxies.NONE, CorsOrigins.NONE, false, false);
    try (ServedStore without = new ServedStore(edge, RateLimiter.NONE);
        RawHttp to = without.connect()) {
      assertEquals(404, to.call("GET", "/ui", NO_BODY).status());
      assertEquals(404, to.call("GET", "/ui/main.js", NO_BODY).status());
      RawHttp.Response root = to.call("GET", "/", NO_BODY, BROWSER);
      assertEquals(200, root.status());
      assertNull(root.header("Location"));
    }
  }
}
