package io.raftkv.adapters.grpc.etcd.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.adapters.grpc.server.RequestMemory;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.PutResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory of a connection whose client stalls, or sends requests ahead of the responses. */
final class JsonRequestsTest {
  private static final String BODY = "{\"value\":\"" + "A".repeat(20_000) + "\"}";
  private static final String PUT =
      "POST /v3/kv/put HTTP/1.1\r\nContent-Length: " + BODY.length() + "\r\n\r\n" + BODY;
  private static final Pattern STATUS = Pattern.compile("HTTP/1.1 (\\d+)");

  private final Queue<ServerCall<PutRequest, PutResponse>> calls = new ArrayDeque<>();
  private final Queue<Runnable> parsing = new ArrayDeque<>();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final ServedEtcd served;
  private final ByteBudget budget;

  JsonRequestsTest() throws IOException {
    served = new ServedEtcd();
    budget = served.useCases.requestBudget();
    ServerServiceDefinition puts =
        ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
            .addMethod(
                KVGrpc.getPutMethod(),
                (call, _) -> {
                  calls.add(call);
                  return new ServerCall.Listener<>() {};
                })
            .build();
    channel.freezeTime();
    JsonConnection.addTo(
        channel.pipeline(),
        new JsonServer(List.of(puts), served.useCases, served.options, () -> "", parsing::add));
  }

  @AfterEach
  void stop() {
    var _ = channel.finishAndReleaseAll();
    served.close();
  }

  private void send(String text) {
    var _ = channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
  }

  private void response() {
    ServerCall<PutRequest, PutResponse> call = calls.remove();
    call.sendMessage(PutResponse.getDefaultInstance());
    call.close(Status.OK, new Metadata());
    channel.runPendingTasks();
  }

  private void waitForTheTimeout() {
    channel.advanceTimeBy(RequestMemory.READ_TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS);
    channel.runPendingTasks();
  }

  private List<String> statuses() {
    StringBuilder text = new StringBuilder();
    channel
        .outboundMessages()
        .forEach(part -> text.append(((ByteBuf) part).toString(StandardCharsets.UTF_8)));
    return STATUS.matcher(text).results().map(status -> status.group(1)).toList();
  }

  @Test
  void aBodyThatStallsLosesItsMemory() {
    send(PUT.substring(0, 15_000));
    assertTrue(budget.taken() > 0);
    waitForTheTimeout();
    assertEquals(0, budget.taken());

    send(PUT.substring(15_000) + PUT);
    waitForTheTimeout(); // which does not concern a whole request
    response();
    assertEquals(List.of("503", "200"), statuses());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeBodyIsParsedByAnotherThreadUnlessItsClientHasGone(boolean isGone) {
    String body = "{\"value\":\"" + "A".repeat(40_000) + "\"}";
    ByteBuf request =
        Unpooled.copiedBuffer(
            "POST /v3/kv/put HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n" + body,
            StandardCharsets.UTF_8);
    var _ = channel.writeInbound(request);
    assertTrue(calls.isEmpty());
    if (isGone) {
      var _ = channel.pipeline().fireChannelInactive();
      assertEquals(0, request.refCnt());
    }
    parsing.remove().run();
    channel.runPendingTasks();
    assertEquals(isGone ? 0 : 1, calls.size());
    assertEquals(0, request.refCnt());
  }

  @Test
  void anAnsweredRequestLosesItsMemoryWhileOthersWait() {
    send(PUT);
    for (int i = 0; i < 5; i++) {
      send(PUT);
      response();
      assertEquals(BODY.length(), budget.taken());
    }
    send(PUT.substring(0, PUT.length() - 1));
    response();
    assertEquals(BODY.length() - 1, budget.taken());
  }

  @Test
  void requestsBehindARefusedOneAreAnsweredInTheirOrder() {
    send(PUT);
    long rest = ServedEtcd.REQUEST_MEMORY_BYTES - budget.taken();
    assertTrue(budget.take(rest));
    send(PUT);
    budget.give(rest);
    send("GET /absent HTTP/1.1\r\n\r\n" + PUT);

    response();
    assertEquals(List.of("200", "503", "404"), statuses());
    response();
    assertEquals(0, budget.taken());
  }

  @Test
  void aPathWithABrokenEscapeIsABadRequest() {
    send(PUT + "GET /%zz HTTP/1.1\r\n\r\n");
    response();
    assertEquals(List.of("200", "400"), statuses());
    assertFalse(channel.isOpen());
  }

  /** The client would take an early 413 for the response to its first request. */
  @ParameterizedTest
  @ValueSource(strings = {"", "Expect: 100-continue\r\n"})
  void theRefusalOfALargeBodyOvertakesNoResponse(String header) {
    String large = "POST /v3/kv/put HTTP/1.1\r\n" + header + "Content-Length: 9000000\r\n\r\n";
    send(PUT + large);
    assertEquals(List.of(), statuses());
    assertFalse(channel.isOpen());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"GET /version HTTP/1.1\r\n\r\n", "GET / HTTP/1.1\r\nExpect: more\r\n\r\n"})
  void responsesDoNotPileUpForAClientThatReadsNothing(String request) {
    channel
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void flush(ChannelHandlerContext context) {
                // The socket takes nothing.
              }
            });
    for (int i = 0; i < 5_000 && channel.isOpen(); i++) {
      send(request);
    }
    assertFalse(channel.isOpen());
  }
}
