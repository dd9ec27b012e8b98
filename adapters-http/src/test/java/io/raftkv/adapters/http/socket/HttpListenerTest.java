package io.raftkv.adapters.http.socket;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.raftkv.adapters.http.ServedStore;
import io.raftkv.application.syntax.RequestIds;
import io.undertow.server.HttpHandler;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

final class HttpListenerTest {
  @Test
  void closesTwiceWhileAThreadIsTooSlowToEnd() throws Exception {
    CompletableFuture<Boolean> busy = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    HttpHandler slow =
        _ -> {
          busy.complete(true);
          released.join();
        };
    var errors =
        new ParseErrorHandler(new RequestIds(ThreadLocalRandom.current()), (_, _, _, _) -> {}, "");
    try (ServedStore other = new ServedStore();
        Socket client = new Socket()) {
      HttpListener listener = HttpListener.open(other.options, slow, slow, errors);
      client.connect(listener.address());
      client.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(US_ASCII));
      busy.join();
      listener.close();

      assertDoesNotThrow(listener::close);
    } finally {
      released.complete(true);
    }
  }
}
