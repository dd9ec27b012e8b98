package io.raftkv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.micrometer.MicrometerObserver;
import io.raftkv.client.testing.FakeRaftKv;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class MetricsTest {
  private static final String PUT = "raftkv.v1.KV/Put";
  private static final String WATCH = "raftkv.v1.KV/Watch";

  private final FakeRaftKv fake = FakeRaftKv.start();
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final RaftKvClient client = observed(fake.clientBuilder(), registry);

  /** The example of docs/java-client.md. */
  private static RaftKvClient observed(RaftKvClientBuilder builder, MeterRegistry registry) {
    builder.observer(new MicrometerObserver(registry, "store", "billing"));
    return builder.retry(RetryPolicy.DEFAULT.maxAttempts(3)).build();
  }

  @AfterEach
  void stop() {
    client.close();
    fake.close();
  }

  private Timer calls(String operation, String outcome) {
    return registry
        .get("raftkv.client.calls")
        .tags("store", "billing", "operation", operation, "outcome", outcome)
        .timer();
  }

  private double retries(String operation) {
    return registry.get("raftkv.client.retries").tag("operation", operation).counter().count();
  }

  private int pending(String operation) {
    return registry
        .get("raftkv.client.pending")
        .tag("operation", operation)
        .longTaskTimer()
        .activeTasks();
  }

  @Test
  void aCallCountsOnceWithAllItsRetries() {
    fake.failNext(2);
    client.put("a", "1");
    assertEquals(1, calls(PUT, "ok").count());
    assertTrue(calls(PUT, "ok").totalTime(TimeUnit.NANOSECONDS) > 0);
    assertEquals(2, retries(PUT));
    var _ = client.putIf("a", "2", Precondition.absent());
    assertEquals(2, calls(PUT, "ok").count());
    assertEquals(0, pending(PUT));
  }

  @Test
  void failedCallsCountByOutcomeAndCode() {
    fake.failNext(3);
    String code = assertThrows(RaftKvException.class, () -> client.put("a", "1")).code();
    assertEquals(code, calls(PUT, "not_done").getId().getTag("code"));
    assertEquals(2, retries(PUT), "the last attempt is not repeated");
    fake.loseNextAnswers(3);
    assertThrows(RaftKvException.class, () -> client.put("a", "1"));
    assertEquals(1, calls(PUT, "unknown").count());
    fake.silenceNextAnswers(1);
    var silent = client.async().put("a", "2");
    assertEquals(1, pending(PUT));
    silent.cancel(false);
    assertEquals(1, calls(PUT, "cancelled").count());
    assertEquals(0, pending(PUT));
  }

  @Test
  void aWatchIsOneCallWhoseNewStreamsAreRetries() {
    WatchHandle watch = client.watch(WatchQuery.key("a"), changes -> {});
    watch.opened().join();
    fake.cutWatches();
    Polling.await(() -> fake.watches() == 1, "the watch continues");
    assertEquals(1, retries(WATCH));
    assertEquals(1, pending(WATCH));
    watch.close();
    assertEquals(1, calls(WATCH, "ok").count());
    assertEquals(0, pending(WATCH));
  }

  @Test
  void onlyLostLeasesCount() {
    String name = "raftkv.client.leases.lost";
    client.leases().open(Duration.ofSeconds(30)).close();
    var _ = client.leases().open(Duration.ofSeconds(30));
    client.leases().revoke(client.leases().open(Duration.ofSeconds(2)).id());
    Polling.await(
        () -> registry.find(name).counters().stream().anyMatch(lost -> lost.count() > 0),
        "the loss");
    client.close();
    assertEquals(1, registry.get(name).counters().size());
    assertEquals(1, registry.get(name).tag("code", "lease_not_found").counter().count());
  }

  @Test
  void codesFromTheNetworkMakeFewSeries() {
    ClientObserver.Call call = new MicrometerObserver(registry).started(PUT);
    call.retried("No code");
    for (int i = 0; i < 100; i++) {
      call.retried("code_" + i);
    }
    assertEquals(65, registry.get("raftkv.client.retries").counters().size());
    assertEquals(37, registry.get("raftkv.client.retries").tag("code", "other").counter().count());
  }

  @Test
  void anObserverThatThrowsFailsNoCall() {
    ClientObserver broken =
        operation -> {
          throw new IllegalStateException("broken on purpose");
        };
    try (RaftKvClient other = fake.clientBuilder().observer(broken).build()) {
      assertEquals(1, other.put("a", "1").revision());
    }
  }
}
