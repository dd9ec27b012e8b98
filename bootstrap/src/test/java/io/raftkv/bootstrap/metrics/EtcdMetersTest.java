package io.raftkv.bootstrap.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.server.GrpcObserver;
import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class EtcdMetersTest {
  private final EtcdMeters meters = new EtcdMeters();

  private static final class UnusedStore implements KeyValueStore {
    @Override
    public <R> CompletableFuture<R> execute(KvRequest<R> request) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Leases leases() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Deadlines deadlines() {
      throw new UnsupportedOperationException();
    }
  }

  private void assertShown(String line) {
    String all = meters.scrape();
    assertTrue(all.lines().anyMatch(line::equals), all);
  }

  @Test
  void callsHaveTheLabelsOfGo() {
    List<String> passedOn = new ArrayList<>();
    GrpcObserver calls = meters.calls((_, code, _) -> passedOn.add(code));
    calls.serves("/a.B/Watch", "BIDI_STREAMING");
    calls.call("/a.B/Watch", "CANCELLED", 1);
    calls.call("/a.B/Watch", "DEADLINE_EXCEEDED", 1);
    String labels = "grpc_method=\"Watch\",grpc_service=\"a.B\",grpc_type=\"bidi_stream\"}";
    assertShown("grpc_server_handled_total{grpc_code=\"OK\"," + labels + " 0.0");
    assertShown("grpc_server_handled_total{grpc_code=\"Canceled\"," + labels + " 1.0");
    assertShown("grpc_server_handled_total{grpc_code=\"DeadlineExceeded\"," + labels + " 1.0");
    assertEquals(List.of("CANCELLED", "DEADLINE_EXCEEDED"), passedOn);
  }

  @Test
  void theWaitForALockIsNoSlowCall() {
    GrpcObserver calls = meters.calls((_, _, _) -> {});
    for (String method : List.of("/a.B/Lock", "/a.B/Put")) {
      calls.serves(method, "UNARY");
      calls.call(method, "OK", 1);
    }
    assertTrue(meters.scrape().contains("handling_seconds_count{grpc_method=\"Put\""));
    assertFalse(meters.scrape().contains("handling_seconds_count{grpc_method=\"Lock\""));
  }

  @Test
  void anEarlyRefusalIsCountedButIsNoQuickCall() {
    GrpcObserver calls = meters.calls((_, _, _) -> {});
    calls.serves("/a.B/Put", "UNARY");
    calls.refusedUnread("/a.B/Put", "UNAVAILABLE");
    assertShown(
        "grpc_server_handled_total{grpc_code=\"Unavailable\",grpc_method=\"Put\",grpc_service=\"a.B\",grpc_type=\"unary\"} 1.0");
    assertFalse(meters.scrape().contains("handling_seconds_count"));
  }

  @Test
  void aWriteIsPendingUntilItFailsButAReadIsNeither() {
    MeteredStore store = new MeteredStore(new UnusedStore(), MetricsRegistry.registry());
    meters.bind(store);
    CompletableFuture<MeteredStore.Status> reply = new CompletableFuture<>();
    var _ = store.metered(MeteredStore.Operation.PUT, status -> status, reply, 0);
    var _ = store.metered(MeteredStore.Operation.GET, status -> status, reply, 0);
    assertShown("etcd_server_proposals_pending 1.0");
    reply.complete(MeteredStore.Status.REFUSED);
    assertShown("etcd_server_proposals_pending 0.0");
    assertShown("etcd_server_proposals_failed_total 1.0");
    assertEquals(1, store.failedWrites());
  }

  @Test
  void tooManyNodesShareOneSeries() {
    for (int i = 0; i < 300; i++) {
      meters.peer(i + 1L).failed();
    }
    assertShown("etcd_network_peer_sent_failures_total{To=\"0\"} 44.0");
  }
}
