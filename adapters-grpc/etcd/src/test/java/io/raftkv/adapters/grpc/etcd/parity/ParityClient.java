package io.raftkv.adapters.grpc.etcd.parity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.raftkv.protocol.etcd.RangeResponse;
import io.raftkv.protocol.etcd.RangeStreamResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client of one server. It returns responses and errors as JSON, whichever protocol has carried
 * them.
 */
final class ParityClient implements AutoCloseable {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The token of each user who has logged in. */
  final Map<String, String> tokens = new HashMap<>();

  private final int port;
  private final ManagedChannel channel;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** A call under way. Over JSON, it takes no further requests. */
  static final class Call {
    final BlockingQueue<JsonObject> responses = new LinkedBlockingQueue<>();
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    Consumer<Message> send = _ -> {};
    Runnable cancel = () -> {};
  }

  ParityClient(int port) {
    this.port = port;
    this.channel =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .usePlaintext()
            .directExecutor()
            .build();
  }

  static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the only response to a request, or its error. */
  JsonObject call(Rpc rpc, Message request, String user, boolean asJson) throws Exception {
    Call call = open(rpc, List.of(request), user, asJson);
    call.ended.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertEquals(1, call.responses.size(), call.responses::toString);
    return call.responses.remove();
  }

  Call open(Rpc rpc, List<Message> requests, String user, boolean asJson) {
    return asJson
        ? overJson(rpc, requests, tokens.get(user))
        : overGrpc(rpc, requests, tokens.get(user));
  }

  private Call overJson(Rpc rpc, List<Message> requests, @Nullable String token) {
    String body = requests.stream().map(ParityClient::print).collect(Collectors.joining());
    HttpRequest.Builder post =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/" + rpc.path))
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (token != null) {
      post.header("Authorization", token);
    }
    Call call = new Call();
    Thread reader = Thread.startVirtualThread(() -> read(post.build(), call));
    call.cancel = reader::interrupt;
    return call;
  }

  private void read(HttpRequest post, Call call) {
    try {
      HttpResponse<Stream<String>> response = http.send(post, HttpResponse.BodyHandlers.ofLines());
      try (Stream<String> lines = response.body()) {
        lines.forEach(
            line -> {
              JsonObject parsed = JsonParser.parseString(line).getAsJsonObject();
              parsed.addProperty("http", response.statusCode());
              call.responses.add(parsed);
            });
      }
      call.ended.complete(null);
    } catch (IOException | InterruptedException | RuntimeException e) {
      call.ended.completeExceptionally(e);
    }
  }

  private Call overGrpc(Rpc rpc, List<Message> requests, @Nullable String token) {
    Metadata headers = new Metadata();
    if (token != null) {
      headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    }
    Call call = new Call();
    ClientCall<Message, Message> grpc =
        channel.newCall(rpc.method, CallOptions.DEFAULT.withWaitForReady());
    grpc.start(new Listener(call), headers);
    grpc.request(Integer.MAX_VALUE);
    requests.forEach(grpc::sendMessage);
    if (rpc != Rpc.WATCH) {
      grpc.halfClose();
    }
    call.send = grpc::sendMessage;
    call.cancel = () -> grpc.cancel("compared", null);
    return call;
  }

  private static final class Listener extends ClientCall.Listener<Message> {
    private final Call call;
    private final RangeResponse.Builder parts = RangeResponse.newBuilder();

    Listener(Call call) {
      this.call = call;
    }

    @Override
    public void onMessage(Message response) {
      if (!(response instanceof RangeStreamResponse part)) {
        call.responses.add(JsonParser.parseString(print(response)).getAsJsonObject());
      } else if (parts.mergeFrom(part.getRangeResponse()).hasHeader()) {
        onMessage(parts.build());
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!status.isOk()) {
        JsonObject error = new JsonObject();
        error.addProperty("code", status.getCode().value());
        error.addProperty("message", status.getDescription());
        call.responses.add(error);
      }
      call.ended.complete(null);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    http.shutdownNow();
  }
}
