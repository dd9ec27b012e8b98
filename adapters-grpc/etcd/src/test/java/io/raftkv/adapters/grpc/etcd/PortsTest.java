package io.raftkv.adapters.grpc.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.adapters.grpc.etcd.options.EtcdOptions;
import io.raftkv.application.admission.MetricsAuth;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.PutRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PortsTest {
  private static final EtcdOptions.Port ANY =
      new EtcdOptions.Port("127.0.0.1", 0, "", null, true, EtcdOptions.Protocols.ALL);
  private static final int FIRST = 0;
  private static final int SECOND = 1;
  private static final int MONITORING = 2;

  private final ServedEtcd served = new ServedEtcd();
  private final EtcdEndpoint endpoint =
      served.start(
          new EtcdOptions(
              List.of(ANY, ANY),
              List.of(ANY),
              1,
              3 << 20,
              MetricsAuth.WITH_TENANTS,
              ServedEtcd.BEHAVIOR,
              ServedEtcd.GRPC,
              ServedEtcd.HTTP));
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<ManagedChannel> channels = new ArrayList<>();

  PortsTest() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    channels.forEach(ManagedChannel::shutdownNow);
    http.shutdownNow();
    assertTrue(endpoint.stop(Duration.ofSeconds(10)));
    served.close();
  }

  private KVGrpc.KVBlockingStub connect(int port) {
    channels.add(
        NettyChannelBuilder.forAddress(endpoint.addresses().get(port)).usePlaintext().build());
    return KVGrpc.newBlockingStub(channels.getLast());
  }

  private static PutRequest put(int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setValue(ByteString.copyFrom(new byte[bytes]))
        .build();
  }

  private int status(int port, String method, String path, String body) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + endpoint.addresses().get(port).getPort() + path);
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Test
  void clientPortsShareOneLimitThatKeepsNoProbeOut() throws Exception {
    assertTrue(connect(SECOND).put(put(1)).hasHeader());
    assertThrows(StatusRuntimeException.class, () -> connect(FIRST).put(put(1)));
    assertEquals(200, status(MONITORING, "GET", "/livez", ""));
  }

  @Test
  void aMonitoringPortServesNoKeys() throws Exception {
    for (String path : List.of("/metrics", "/health", "/livez", "/readyz")) {
      assertEquals(200, status(MONITORING, "GET", path, ""), path);
    }
    assertEquals(404, status(MONITORING, "GET", "/version", ""));
    assertEquals(404, status(MONITORING, "POST", "/v3/kv/put", "{\"key\":\"aw==\"}"));
    assertThrows(StatusRuntimeException.class, () -> connect(MONITORING).put(put(1)));
    assertEquals(0, served.useCases.node().statistics().keyCount());
  }

  @Test
  void aRaisedLimitOfRequestsHoldsForGrpc() {
    KVGrpc.KVBlockingStub kv = connect(FIRST);
    assertTrue(kv.put(put((3 << 20) - 100)).hasHeader());
    assertEquals(
        "etcdserver: request is too large",
        assertThrows(StatusRuntimeException.class, () -> kv.put(put(3 << 20)))
            .getStatus()
            .getDescription());
  }

  @Test
  void aRaisedLimitOfRequestsHoldsForJson() throws Exception {
    String body = "{\"key\":\"aw==\",\"value\":\"" + "AAAA".repeat(1_000_000) + "\"}";
    assertEquals(200, status(FIRST, "POST", "/v3/kv/put", body));
  }

  @Test
  void aFailedStartNamesThePortThatIsTaken() {
    int taken = endpoint.address().getPort();
    EtcdOptions options =
        new EtcdOptions(
            List.of(ANY),
            List.of(
                new EtcdOptions.Port(
                    "127.0.0.1", taken, "", null, true, EtcdOptions.Protocols.ALL)),
            1,
            1,
            MetricsAuth.WITH_TENANTS,
            ServedEtcd.BEHAVIOR,
            ServedEtcd.GRPC,
            ServedEtcd.HTTP);
    String message =
        String.valueOf(assertThrows(IOException.class, () -> served.start(options)).getMessage());
    assertTrue(message.startsWith("cannot listen on 127.0.0.1:" + taken), message);
  }
}
