package io.raftkv.layer;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.protocol.kvstore.GetRequest;
import io.raftkv.protocol.kvstore.GetResponse;
import io.raftkv.protocol.kvstore.KVStoreGrpc;
import io.undertow.Undertow;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An HTTP server and a gRPC server, each of which is called once. */
public final class EveryServer {
  private EveryServer() {}

  /** Starts, calls and stops each server. Returns their answers in this order. */
  public static List<String> call() throws IOException {
    return List.of(http(), grpc());
  }

  private static String http() throws IOException {
    Undertow server =
        Undertow.builder()
            .addHttpListener(0, "127.0.0.1")
            .setHandler(exchange -> exchange.getResponseSender().send("served"))
            .build();
    server.start();
    try {
      InetSocketAddress address =
          (InetSocketAddress) server.getListenerInfo().getFirst().getAddress();
      URI uri = URI.create("http://127.0.0.1:" + address.getPort() + "/");
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
      return new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      server.stop();
    }
  }

  private static String grpc() throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                new KVStoreGrpc.KVStoreImplBase() {
                  @Override
                  public void get(GetRequest request, StreamObserver<GetResponse> responses) {
                    responses.onNext(GetResponse.newBuilder().setFound(true).build());
                    responses.onCompleted();
                  }
                })
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()))
            .usePlaintext()
            .build();
    try {
      GetResponse response =
          KVStoreGrpc.newBlockingStub(channel).get(GetRequest.newBuilder().setKey("k").build());
      return "found " + response.getFound();
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
