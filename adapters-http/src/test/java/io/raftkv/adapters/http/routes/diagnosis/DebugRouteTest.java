package io.raftkv.adapters.http.routes.diagnosis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.http.HttpTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.application.api.admin.DebugArchives;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DebugRouteTest extends HttpTestCase {
  @Test
  void refusesInvalidSeconds() throws IOException {
    for (String seconds : List.of("", "-1", "31", "5s", "99999999999")) {
      assertError(400, "invalid_query", post("/admin/debug?seconds=" + seconds, ""));
    }
  }

  @Test
  void makesOneArchiveAtATime() throws Exception {
    CompletableFuture<Integer> asked = new CompletableFuture<>();
    CompletableFuture<ByteBuffer> archive = new CompletableFuture<>();
    server.debugArchives =
        seconds -> {
          asked.complete(seconds);
          return archive;
        };
    try (RawHttp first = server.connect()) {
      first.send("POST /admin/debug?seconds=30 HTTP/1.1\r\nHost: t\r\nContent-Length: 0\r\n\r\n");
      assertEquals(30, asked.get(10, TimeUnit.SECONDS));
      assertError(409, "debug_under_way", post("/admin/debug", ""));
      archive.complete(ISO_8859_1.encode("zip"));
      assertEquals("zip", first.read(false).text());
    }
  }

  @Test
  void aFailureFreesTheRoute() throws IOException {
    DebugArchives working = server.debugArchives;
    server.debugArchives =
        _ -> {
          throw new IllegalStateException("on purpose");
        };
    assertError(500, "internal", post("/admin/debug", ""));
    server.debugArchives = working;
    assertEquals(200, post("/admin/debug", "").status());
  }
}
