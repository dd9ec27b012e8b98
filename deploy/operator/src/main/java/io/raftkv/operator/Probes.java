package io.raftkv.operator;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;

/** The operator's own liveness and readiness endpoints, for Kubernetes probes. */
final class Probes {
  private Probes() {}

  /**
   * Serves {@code /health}, which responds while the process lives, and {@code /ready}.
   *
   * @param ready whether the operator watches its resources
   */
  static HttpServer serve(InetSocketAddress address, BooleanSupplier ready) throws IOException {
    HttpServer server = HttpServer.create(address, 0);
    server.createContext("/health", exchange -> respond(exchange, true));
    server.createContext("/ready", exchange -> respond(exchange, ready.getAsBoolean()));
    server.start();
    return server;
  }

  private static void respond(HttpExchange exchange, boolean good) throws IOException {
    try (exchange) {
      byte[] body =
          (good ? "ok\n" : "not watching its resources yet\n").getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(good ? 200 : 503, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
