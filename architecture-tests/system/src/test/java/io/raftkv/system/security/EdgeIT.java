package io.raftkv.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the settings for proxies, origins, rate limits and the audit log with a real server. */
final class EdgeIT {
  private static final int RATE = 10;

  @TempDir Path folder;

  private static HttpResponse<String> get(HttpClient client, URI uri, String from)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .header("X-Forwarded-For", "6.6.6.6, " + from)
            .header("Origin", "https://ui.example")
            .build();
    return client.send(request, BodyHandlers.ofString());
  }

  @Test
  void eachClientBehindAProxyHasItsOwnRateLimit() throws Exception {
    Path audit = folder.resolve("audit.log");
    try (ServerProcess server =
            ServerProcess.start(
                folder.resolve("data"),
                "--auth.enabled=false",
                "--server.trusted-proxies=127.0.0.0/8",
                "--server.cors-origins=https://ui.example",
                "--performance.enable-rate-limit",
                "--performance.rate-limit=" + RATE,
                "--observability.audit-file=" + audit);
        HttpClient client = HttpClient.newHttpClient()) {
      URI uri = server.awaitReady();
      URI key = uri.resolve("/keys/a");
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      HttpResponse<String> response = get(client, key, "192.0.2.1");
      int admitted = 0;
      while (response.statusCode() != 429) {
        assertEquals(404, response.statusCode());
        assertTrue(System.nanoTime() < deadline, "no request is refused");
        admitted++;
        response = get(client, key, "192.0.2.1");
      }
      assertTrue(admitted >= RATE, "refused after " + admitted);
      assertEquals("1", response.headers().firstValue("Retry-After").orElse(""));
      assertEquals(
          "https://ui.example",
          response.headers().firstValue("Access-Control-Allow-Origin").orElse(""));
      assertTrue(response.body().contains("\"code\":\"rate_limited\""), response.body());
      assertEquals(404, get(client, key, "192.0.2.2").statusCode());
      assertEquals(404, get(client, key, "[2001:db8::1]:443").statusCode());
      assertEquals(200, get(client, uri.resolve("/health"), "192.0.2.1").statusCode());
      while (response.statusCode() == 429) {
        assertTrue(System.nanoTime() < deadline, "no request is admitted again");
        response = get(client, key, "192.0.2.1");
      }
      assertEquals(404, response.statusCode());
      assertEquals(
          "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(audit)));
      assertEquals(0, server.terminate());
    }
  }
}
