package io.raftkv.adapters.grpc.etcd.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.WatchGrpc;
import io.raftkv.testkit.fuzz.FuzzTarget;
import io.raftkv.testkit.fuzz.Fuzzer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Any bytes on a connection of HTTP/1.1 get a response for each request, and never a status of 500
 * or above. The services behind the connection accept every call.
 */
final class JsonConnectionFuzzTest implements FuzzTarget<List<String>> {
  private static final Pattern STATUS = Pattern.compile("HTTP/1.1 ([2-9]\\d\\d) ");

  private final ServedEtcd served = new ServedEtcd();
  private final JsonServer server =
      new JsonServer(
          Stream.of(KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor())
              .map(JsonConnectionFuzzTest::accepting)
              .toList(),
          served.useCases,
          served.options,
          () -> "",
          Runnable::run);

  JsonConnectionFuzzTest() throws IOException {}

  private static ServerServiceDefinition accepting(ServiceDescriptor service) {
    ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
    service
        .getMethods()
        .forEach(method -> definition.addMethod(method, JsonConnectionFuzzTest::accept));
    return definition.build();
  }

  private static <Q, R> ServerCall.Listener<Q> accept(ServerCall<Q, R> call, Metadata headers) {
    call.close(Status.OK, headers);
    return new ServerCall.Listener<>() {};
  }

  @AfterEach
  void stop() {
    served.close();
  }

  @Test
  void anyRequestGetsAResponse() throws Exception {
    Fuzzer.run(this, 1_000);
  }

  @Test
  void aFoldedHeaderIsRefusedAndAnIndentedBodyIsNot() {
    String folded =
        "GET /version HTTP/1.1\r\nHost: "
            + "a".repeat(3_000)
            + "\r\n b: c".repeat(800)
            + "\r\n\r\n";
    String indented = "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 5\r\n\r\n{\n \n}";
    for (int part : new int[] {1, 7, 10_000}) {
      assertTrue(responseTo(folded, part).startsWith("HTTP/1.1 400 "));
      assertEquals(2, responseTo(indented + indented, part).split("HTTP/1.1 200 ", -1).length - 1);
    }
  }

  @Test
  void nothingIsAnsweredAfterARequestThatClosesTheConnection() {
    String last = "POST /v3/kv/put HTTP/1.1\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}";
    assertEquals(List.of("200"), parse((last + "e\n").getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void theResponseToHeadHasNoBody() {
    String response = responseTo("HEAD /version HTTP/1.1\r\n\r\n", 100);
    assertTrue(response.startsWith("HTTP/1.1 404 ") && response.endsWith("\r\n\r\n"), response);
  }

  private String responseTo(String request, int partBytes) {
    EmbeddedChannel channel = new EmbeddedChannel();
    JsonConnection.addTo(channel.pipeline(), server);
    byte[] bytes = request.getBytes(StandardCharsets.UTF_8);
    for (int at = 0; at < bytes.length && channel.isOpen(); at += partBytes) {
      var _ =
          channel.writeInbound(
              Unpooled.copiedBuffer(bytes, at, Math.min(partBytes, bytes.length - at)));
    }
    return finish(channel);
  }

  /** Closes the channel, and returns all that it has sent. */
  private static String finish(EmbeddedChannel channel) {
    StringBuilder sent = new StringBuilder();
    channel
        .outboundMessages()
        .forEach(part -> sent.append(((ByteBuf) part).toString(StandardCharsets.UTF_8)));
    var _ = channel.finishAndReleaseAll();
    return sent.toString();
  }

  @Override
  public List<byte[]> samples() {
    String body = "Content-Length: 14\r\n\r\n{\"key\":\"YQ==\"}";
    return Stream.of(
            "GET /health?serializable=true HTTP/1.1\r\nHost: a\r\n\r\nGET /version HTTP/1.0\r\n\r\n",
            "POST /v3/kv/put HTTP/1.1\r\nAuthorization: abc\r\nX-Request-Id: 7\r\n" + body,
            "POST /v3/kv/range HTTP/1.1\r\nExpect: 100-continue\r\n" + body,
            "POST /v3/watch HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n")
        .map(request -> request.getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public List<String> words() {
    return List.of(
        "%",
        "%00",
        "\r\n",
        " ",
        "\r\n a",
        "9999999",
        "HEAD ",
        "Connection: close\r\n",
        "Origin: a\r\n",
        "Content-Length: 3000000\r\n",
        "Transfer-Encoding: chunked\r\n");
  }

  /** Returns the statuses of the responses; null if a request was refused. */
  @Override
  public @Nullable List<String> parse(byte[] input) {
    EmbeddedChannel channel = new EmbeddedChannel();
    JsonConnection.addTo(channel.pipeline(), server);
    RequestCounter requests = new RequestCounter();
    channel.pipeline().addBefore(channel.pipeline().lastContext().name(), null, requests);
    // Each line is sent alone, because too many requests at once end a connection.
    for (int from = 0, at = 0; at < input.length && channel.isOpen(); at++) {
      if (input[at] == '\n' || at == input.length - 1) {
        var _ = channel.writeInbound(Unpooled.copiedBuffer(input, from, at + 1 - from));
        from = at + 1;
      }
    }
    int count = requests.count;
    String sent = finish(channel);

    List<String> statuses = STATUS.matcher(sent).results().map(status -> status.group(1)).toList();
    assertTrue(statuses.size() >= count, () -> count + " requests got " + statuses);
    assertTrue(statuses.stream().allMatch(status -> status.charAt(0) < '5'), sent);
    assertEquals(0, served.useCases.requestBudget().taken());
    return Set.copyOf(statuses).equals(Set.of("200")) ? statuses : null;
  }

  @Override
  public long allocationMax(int inputBytes) {
    return (256 << 10) + 2_000L * inputBytes; // a short request can have a long response
  }

  /**
   * A handler that counts the requests that arrive while the connection is open. None may be
   * answered after one that closes the connection (RFC 9112, section 9.6).
   */
  private static final class RequestCounter extends ChannelInboundHandlerAdapter {
    private int count;
    private boolean keepsAlive = true;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof FullHttpRequest request && keepsAlive && context.channel().isOpen()) {
        count++;
        keepsAlive = HttpUtil.isKeepAlive(request);
      }
      context.fireChannelRead(message);
    }
  }
}
