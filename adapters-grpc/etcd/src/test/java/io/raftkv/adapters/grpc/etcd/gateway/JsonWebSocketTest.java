package io.raftkv.adapters.grpc.etcd.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class JsonWebSocketTest {
  private static final String WATCH = "{\"create_request\":{\"key\":\"aw==\"}}";
  private static final String KEY = "Sec-WebSocket-Key: c2l4dGVlbiBieXRlcy4uLg==\r\n";
  private static final String CLOSED = "closed";

  private final ServedEtcd served = new ServedEtcd();
  private final HttpClient http = HttpClient.newHttpClient();
  private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

  JsonWebSocketTest() throws IOException {}

  @AfterEach
  void stop() {
    http.shutdownNow();
    served.close();
  }

  private final class Listener implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
      text.append(part);
      if (last) {
        received.add(text.toString());
        text.setLength(0);
      }
      socket.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
      received.add(CLOSED);
      return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
      received.add(CLOSED);
    }
  }

  private WebSocket open(ServedEtcd server, String path) {
    URI uri = URI.create("ws://127.0.0.1:" + server.endpoint.address().getPort() + path);
    return http.newWebSocketBuilder().buildAsync(uri, new Listener()).join();
  }

  private void expect(String part) throws InterruptedException {
    String message = String.valueOf(received.poll(20, TimeUnit.SECONDS));
    assertTrue(message.contains(part), message);
  }

  @Test
  void aWatchIsCreatedGetsEventsAndIsCancelled() throws Exception {
    WebSocket socket = open(served, "/v3beta/watch");
    socket.sendText(WATCH.substring(0, 5), false).join().sendText(WATCH.substring(5), true).join();
    expect("\"created\":true");
    var _ =
        KVGrpc.newBlockingStub(served.channel)
            .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
    expect("\"events\":[{\"kv\":{\"key\":\"aw==\"");
    socket.sendText("{\"cancel_request\":{}}", true).join();
    expect("\"canceled\":true");
    assertTrue(served.endpoint.stop(Duration.ofSeconds(10)));
  }

  @Test
  void aBurstOfRequestsIsAnsweredAndKeepsNoMemory() throws Exception {
    WebSocket socket = open(served, "/v3/watch");
    for (int i = 0; i < 20; i++) {
      socket.sendText(WATCH + " ".repeat(10_000), true).join();
    }
    for (int i = 0; i < 20; i++) {
      expect("\"created\":true");
    }
    assertEquals(0, served.useCases.requestBudget().taken());
  }

  @Test
  void aBadRequestEndsTheCall() throws Exception {
    open(served, "/v3/watch").sendText("{", true).join();
    expect("\"grpc_code\":3");
    expect(CLOSED);
    var _ = open(served, "/v3/watch").sendText(WATCH + " ".repeat(20_000), true);
    expect(CLOSED);
  }

  @Test
  void aWatchNeedsCredentials() throws Exception {
    try (ServedEtcd locked = new ServedEtcd(true, null)) {
      open(locked, "/v3/watch").sendText(WATCH, true).join();
      expect("\"canceled\":true");
    }
  }

  private String handshake(String headers) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(served.endpoint.address());
      String head = "GET /v3/watch HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n";
      socket
          .getOutputStream()
          .write((head + headers + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readNBytes(12), StandardCharsets.UTF_8)
          .substring(9);
    }
  }

  @Test
  void pagesOfOtherSitesAreRefused() throws Exception {
    assertEquals("101", handshake(KEY + "Host: 127.0.0.1:1\r\nOrigin: http://127.0.0.1:1"));
    assertEquals("403", handshake(KEY + "Host: 127.0.0.1:1\r\nOrigin: http://127.0.0.1:2"));
    assertEquals("403", handshake(KEY + "Host: site.example:1\r\nOrigin: http://site.example:1"));
  }

  @Test
  void aHandshakeNeedsItsKey() throws Exception {
    assertEquals("400", handshake("Host: 127.0.0.1:1"));
  }
}
