package io.raftkv.client.cli.transport;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.raftkv.client.cli.io.JsonText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** An HTTP server with prepared responses that records its requests. */
public final class CannedServer implements AutoCloseable {
  private final HttpServer server;
  private final Function<String, Reply> responder;
  private final List<String> requests = Collections.synchronizedList(new ArrayList<>());
  private final List<String> credentials = Collections.synchronizedList(new ArrayList<>());

  /**
   * A response with its status.
   *
   * @param foreign whether the response lacks the headers that a RaftKV server always sends
   */
  public record Reply(int status, String body, boolean foreign) {
    public Reply(int status, String body) {
      this(status, body, false);
    }

    public static Reply ok(String body) {
      return new Reply(200, body);
    }
  }

  private CannedServer(HttpServer server, Function<String, Reply> responder) {
    this.server = server;
    this.responder = responder;
    server.createContext("/", this::serve);
    server.start();
  }

  public static CannedServer http(String host, String responseBody) throws IOException {
    return new CannedServer(
        HttpServer.create(anyPort(host), 0),
        request ->
            request.startsWith("POST /plan") && !responseBody.contains("\"changes\"")
                ? EmptyStore.respond(request)
                : Reply.ok(responseBody));
  }

  /** Creates a server that maps a request, as {@link #requests} returns it, to a response. */
  public static CannedServer responding(Function<String, Reply> responder) throws IOException {
    return new CannedServer(HttpServer.create(anyPort("127.0.0.1"), 0), responder);
  }

  /** Creates a TLS server that requires a client certificate. */
  public static CannedServer https(SSLContext context, String responseBody) throws IOException {
    HttpsServer server = HttpsServer.create(anyPort("127.0.0.1"), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(context) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters wanted = context.getDefaultSSLParameters();
            wanted.setNeedClientAuth(true);
            parameters.setSSLParameters(wanted);
          }
        });
    return new CannedServer(server, request -> Reply.ok(responseBody));
  }

  private static InetSocketAddress anyPort(String host) {
    return new InetSocketAddress(InetAddress.ofLiteral(host), 0);
  }

  private void serve(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    String request = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body;
    requests.add(request);
    Headers sent = exchange.getRequestHeaders();
    credentials.add(
        Objects.toString(sent.getFirst("X-API-Key"), "")
            + Objects.toString(sent.getFirst("Authorization"), ""));
    Reply reply = responder.apply(request);
    boolean hasLimits = request.startsWith("GET /import") && reply.status() == 200;
    byte[] responseBody =
        (hasLimits ? withLimits(reply.body()) : reply.body()).getBytes(StandardCharsets.UTF_8);
    if (!reply.foreign()) {
      exchange.getResponseHeaders().set("X-Request-ID", "r-1");
      exchange.getResponseHeaders().set("X-Raft-State", "standalone");
      if (request.matches("(?s)(GET|POST) /watch.*")) {
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
      }
    }
    exchange.sendResponseHeaders(
        reply.status(), responseBody.length == 0 ? -1 : responseBody.length);
    exchange.getResponseBody().write(responseBody);
    exchange.close();
  }

  /** Adds the default limits that the body lacks. Each server reports them for an import. */
  private static String withLimits(String body) throws IOException {
    ObjectNode json =
        JsonText.MAPPER
            .createObjectNode()
            .put("max_request_size", 1 << 20)
            .put("max_key_size", 4_096);
    return (JsonText.MAPPER.readTree(body) instanceof ObjectNode given ? json.setAll(given) : json)
        .toString();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  /** Returns the method, target and body of each request, in order and with spaces between them. */
  public List<String> requests() {
    return List.copyOf(requests);
  }

  /** Returns the API key and the header Authorization of each request; empty for none. */
  public List<String> credentials() {
    return List.copyOf(credentials);
  }

  /** Returns the requests that write keys. */
  public List<String> writes() {
    return requests().stream()
        .filter(request -> !request.matches("(?s)(GET |POST /changes|POST /plan).*"))
        .toList();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
