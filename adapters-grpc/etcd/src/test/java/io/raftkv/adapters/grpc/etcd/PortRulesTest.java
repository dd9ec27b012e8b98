package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions.Protocols;
import io.raftkv.application.admission.MetricsAuth;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PortRulesTest {
  private static final String PUT = "POST /v3/kv/put";
  private static final String HOST = "Host: a";

  private final ServedEtcd served = new ServedEtcd();
  private final List<EtcdEndpoint> endpoints = new ArrayList<>();

  PortRulesTest() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    for (EtcdEndpoint endpoint : endpoints) {
      endpoint.abort();
      var _ = endpoint.stop(Duration.ZERO);
    }
    served.close();
  }

  private SocketAddress start(String socket, Protocols protocols, EtcdOptions.Http http)
      throws IOException {
    EtcdOptions.Port port = new EtcdOptions.Port("127.0.0.1", 0, socket, null, true, protocols);
    Duration minute = Duration.ofMinutes(1);
    EtcdOptions.Grpc grpc = new EtcdOptions.Grpc(7, minute, minute, minute);
    endpoints.add(
        served.start(
            new EtcdOptions(
                List.of(port),
                List.of(),
                20,
                1_000,
                MetricsAuth.WITH_TENANTS,
                ServedEtcd.BEHAVIOR,
                grpc,
                http)));
    return socket.isEmpty() ? endpoints.getLast().address() : UnixDomainSocketAddress.of(socket);
  }

  private static String send(SocketAddress address, String line, String... headers)
      throws IOException {
    try (SocketChannel channel = SocketChannel.open(address)) {
      channel.write(
          StandardCharsets.UTF_8.encode(
              line
                  + " HTTP/1.1\r\n"
                  + String.join("\r\n", headers)
                  + "\r\nConnection: close\r\nContent-Length: 14\r\n\r\n{\"key\":\"aw==\"}"));
      return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void assertStatus(int status, String response) {
    assertTrue(response.startsWith("HTTP/1.1 " + status), response);
  }

  /** Returns the limit of streams in the server's first HTTP/2 frame; 0 if it speaks no HTTP/2. */
  private static int streams(SocketAddress address) throws IOException {
    try (SocketChannel channel = SocketChannel.open(address)) {
      channel.write(StandardCharsets.UTF_8.encode("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
      DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
      byte[] head = in.readNBytes(9);
      Map<Integer, Integer> settings = new HashMap<>();
      for (int i = 0; head[0] == 0 && i < head[2] / 6; i++) {
        settings.put(in.readUnsignedShort(), in.readInt());
      }
      return settings.getOrDefault(3, 0);
    }
  }

  @Test
  void aUnixSocketServesBothProtocols(@TempDir Path folder) throws IOException {
    SocketAddress socket = start(folder.resolve("s").toString(), Protocols.ALL, ServedEtcd.HTTP);
    assertStatus(200, send(socket, PUT, HOST));
    assertEquals(7, streams(socket));
    assertTrue(send(socket, "GET /metrics", HOST).contains("etcd_mvcc_put_total 1\n"));
  }

  @Test
  void aPortForOneProtocolServesNoOther() throws IOException {
    SocketAddress grpc = start("", Protocols.GRPC, ServedEtcd.HTTP);
    assertEquals("", send(grpc, PUT, HOST));
    assertEquals(7, streams(grpc));
    SocketAddress http = start("", Protocols.HTTP, ServedEtcd.HTTP);
    assertStatus(200, send(http, PUT, HOST));
    assertEquals(0, streams(http));
  }

  @Test
  void withoutTheGatewayOnlyPagesRemain() throws IOException {
    SocketAddress port =
        start("", Protocols.ALL, new EtcdOptions.Http(false, List.of(), List.of("*")));
    assertStatus(404, send(port, PUT, HOST));
    assertStatus(404, send(port, "GET /v3/watch", HOST, "Upgrade: websocket"));
    assertStatus(200, send(port, "GET /version", HOST));
  }

  @Test
  void onlyListedHostsAreServed() throws IOException {
    SocketAddress port =
        start("", Protocols.ALL, new EtcdOptions.Http(true, List.of(), List.of("a", "::1")));
    for (String host : List.of("a", "A:2379", "[::1]", "[::1]:2379")) {
      assertStatus(200, send(port, PUT, "Host: " + host));
    }
    for (String header : List.of("Host: b", "Host: a.b:1", "Accept: */*")) {
      assertStatus(421, send(port, PUT, header));
    }
  }

  @Test
  void onlyPagesOfListedOriginsMayCall() throws IOException {
    SocketAddress port =
        start("", Protocols.ALL, new EtcdOptions.Http(true, List.of("https://ui"), List.of("*")));
    for (String line : List.of("OPTIONS /v3/kv/put", PUT)) {
      String allowed = send(port, line, HOST, "Origin: https://ui");
      assertStatus(200, allowed);
      assertTrue(allowed.contains("access-control-allow-origin: https://ui\r"), allowed);
      String refused = send(port, line, HOST, "Origin: https://ui.other");
      assertStatus(403, refused);
      assertFalse(refused.contains("access-control"), refused);
    }
  }
}
