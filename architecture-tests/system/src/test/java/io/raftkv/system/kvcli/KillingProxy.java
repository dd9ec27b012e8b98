package io.raftkv.system.kvcli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.system.harness.ServerClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * A proxy that loses the response to one of its client's writes, or kills the client in place of
 * passing one on.
 */
final class KillingProxy implements AutoCloseable {
  private static final List<String> PASSED =
      List.of("Authorization", "X-Raft-Change", "X-Raft-Message", "Idempotency-Key");

  private final HttpServer proxy =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ServerClient server;
  private final AtomicInteger writesLeft;
  private final boolean losesResponse;
  private final AtomicBoolean hasLost = new AtomicBoolean();
  private final CompletableFuture<Process> client = new CompletableFuture<>();

  /** Creates a proxy that passes on so many writes, and may lose the first one's response. */
  KillingProxy(ServerClient server, int writes, boolean losesResponse) throws IOException {
    this.server = server;
    this.losesResponse = losesResponse;
    this.writesLeft = new AtomicInteger(writes);
    proxy.createContext("/", this::serve);
    proxy.start();
  }

  String address() {
    return "127.0.0.1:" + proxy.getAddress().getPort();
  }

  void watch(Process process) {
    client.complete(process);
  }

  boolean hasKilled() {
    return writesLeft.get() < 0;
  }

  boolean hasLostResponse() {
    return hasLost.get();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      boolean isWrite = exchange.getRequestURI().getPath().equals("/revert") && !body.isEmpty();
      if (isWrite && writesLeft.decrementAndGet() < 0) {
        client.join().destroyForcibly().onExit().join();
        return;
      }
      String[] headers =
          PASSED.stream()
              .filter(exchange.getRequestHeaders()::containsKey)
              .flatMap(name -> Stream.of(name, exchange.getRequestHeaders().getFirst(name)))
              .toArray(String[]::new);
      ServerClient.Reply reply =
          server.call(
              exchange.getRequestMethod(), exchange.getRequestURI().toString(), body, headers);
      if (isWrite && losesResponse && !hasLost.getAndSet(true)) {
        return;
      }
      byte[] bytes = reply.text().getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().set("X-Request-ID", "proxied");
      exchange.getResponseHeaders().set("X-Raft-State", "leader");
      exchange.sendResponseHeaders(reply.status(), bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  @Override
  public void close() {
    proxy.stop(0);
  }
}
