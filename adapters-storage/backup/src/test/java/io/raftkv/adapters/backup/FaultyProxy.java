package io.raftkv.adapters.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;

/** A proxy in front of an S3 server, which lets one kind of request fail. */
final class FaultyProxy implements AutoCloseable {
  /** The requests that the store makes. */
  enum Request {
    LIST,
    PUT,
    BEGIN,
    PART,
    COMPLETE,
    GET,
    DELETE,
    OTHER
  }

  /** The ways in which a request fails. */
  enum Fault {
    SLOW_DOWN,
    INTERNAL_ERROR,
    LOST_REQUEST,
    /** The server carries the request out. */
    LOST_RESPONSE,
    ERROR_INSIDE_200,
    /** The response ends after the blanks that keep its connection alive. */
    BLANKS,
    WEB_PAGE
  }

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final AtomicInteger left = new AtomicInteger();
  private final int target;
  private volatile Request failing = Request.OTHER;
  private volatile Fault fault = Fault.SLOW_DOWN;

  FaultyProxy(int target) throws IOException {
    this.target = target;
    server.createContext("/", this::handle);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  void fail(Request request, Fault how, int times) {
    failing = request;
    fault = how;
    left.set(times);
  }

  /** Returns whether all failures that were asked for have happened. */
  boolean isSpent() {
    return left.get() <= 0;
  }

  private static Request kindOf(HttpExchange exchange) {
    String query = String.valueOf(exchange.getRequestURI().getQuery());
    boolean isOfUpload = query.contains("uploadId=");
    return switch (exchange.getRequestMethod()) {
      case "GET" -> query.contains("list-type") ? Request.LIST : Request.GET;
      case "PUT" -> isOfUpload ? Request.PART : Request.PUT;
      case "POST" -> isOfUpload ? Request.COMPLETE : Request.BEGIN;
      case "DELETE" -> isOfUpload ? Request.OTHER : Request.DELETE;
      default -> Request.OTHER;
    };
  }

  private void handle(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readAllBytes();
    if (kindOf(exchange) != failing || left.getAndDecrement() <= 0) {
      relay(forward(exchange, body), exchange);
      return;
    }
    switch (fault) {
      case SLOW_DOWN -> send(exchange, 503, error("SlowDown"));
      case INTERNAL_ERROR -> send(exchange, 500, error("InternalError"));
      case LOST_REQUEST -> throw new IOException("the proxy closes the connection");
      case LOST_RESPONSE -> {
        var _ = forward(exchange, body);
        throw new IOException("the proxy closes the connection");
      }
      case ERROR_INSIDE_200 -> send(exchange, 200, error("InternalError"));
      case BLANKS -> send(exchange, 200, "    ".getBytes(UTF_8));
      case WEB_PAGE -> {
        exchange.getResponseHeaders().add("Content-Type", "text/html");
        send(exchange, 200, "<html><body>Welcome</body></html>".getBytes(UTF_8));
      }
    }
  }

  private static byte[] error(String code) {
    return ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8);
  }

  /**
   * Returns the whole response, as ISO 8859-1. The request keeps its signed Host, which the JDK's
   * clients would replace. With HTTP/1.0, the response has no chunks.
   */
  private String forward(HttpExchange exchange, byte[] body) throws IOException {
    StringBuilder head =
        new StringBuilder(
            exchange.getRequestMethod() + " " + exchange.getRequestURI() + " HTTP/1.0\r\n");
    exchange
        .getRequestHeaders()
        .forEach(
            (name, values) -> {
              if (!name.matches("(?i)connection|expect")) {
                head.append(name).append(": ").append(values.getFirst()).append("\r\n");
              }
            });
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), target)) {
      socket.getOutputStream().write(head.append("\r\n").toString().getBytes(ISO_8859_1));
      socket.getOutputStream().write(body);
      return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
  }

  private static void relay(String response, HttpExchange exchange) throws IOException {
    int end = response.indexOf("\r\n\r\n");
    for (String line : response.substring(0, end).lines().toList()) {
      if (line.matches("(?i)(etag|content-(type|range)|x-amz-[^:]*): .*")) {
        String[] header = line.split(": ", 2);
        exchange.getResponseHeaders().add(header[0], header[1]);
      }
    }
    int status = Integer.parseInt(response.split(" ", 3)[1]);
    send(exchange, status, response.substring(end + 4).getBytes(ISO_8859_1));
  }

  private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
