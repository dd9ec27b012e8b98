package io.raftkv.adapters.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** A small server on loopback that takes the place of a key service. */
abstract class StandIn implements AutoCloseable {
  /** A response, whose body may have single quotes in the place of double quotes. */
  record Answer(int status, String body) {}

  /** The headers of all requests so far. */
  final List<Headers> requests = new CopyOnWriteArrayList<>();

  /** The response to all requests, if the service is out of order. */
  volatile Optional<Answer> fault = Optional.empty();

  /** The responses to the next requests, before the service works again. */
  final Queue<Answer> nextFaults = new ConcurrentLinkedQueue<>();

  private final HttpServer server;

  StandIn(HttpServer server) throws IOException {
    this.server = server;
    server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  /** Responds to a request, whose body is given as strings by JSON pointers. */
  abstract Answer answer(String path, Headers headers, Map<String, String> body);

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Headers headers = exchange.getRequestHeaders();
      requests.add(headers);
      Map<String, String> body = VaultJson.strings(exchange.getRequestBody().readAllBytes());
      Answer answer =
          fault
              .or(() -> Optional.ofNullable(nextFaults.poll()))
              .orElseGet(() -> answer(exchange.getRequestURI().getPath(), headers, body));
      byte[] bytes = answer.body().replace('\'', '"').getBytes(UTF_8);
      if (answer.status() == 307) {
        exchange.getResponseHeaders().add("Location", answer.body());
      }
      exchange.sendResponseHeaders(answer.status(), bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  final String url() {
    String scheme = server instanceof HttpsServer ? "https" : "http";
    return scheme + "://127.0.0.1:" + server.getAddress().getPort();
  }

  /** Returns a random text in base64, which stands for a ciphertext. */
  static String randomText() {
    return Base64.getEncoder().encodeToString(UUID.randomUUID().toString().getBytes(UTF_8));
  }

  @Override
  public final void close() {
    server.stop(0);
  }
}
