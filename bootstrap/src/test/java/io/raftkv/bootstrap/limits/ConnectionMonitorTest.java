package io.raftkv.bootstrap.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.bootstrap.metrics.MetricsRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConnectionMonitorTest {
  private final PrometheusMeterRegistry registry = MetricsRegistry.registry();
  private long nanos;

  @Test
  void aFullPortIsReportedUntilNoConnectionWasRefusedForAWhile() {
    ConnectionMonitor watch = new ConnectionMonitor(registry, _ -> false, () -> nanos);
    ConnectionLimit limit = new ConnectionLimit(1, 0, () -> nanos);
    watch.add("http", limit);
    var _ = limit.admit(() -> {});
    watch.tick();
    assertNull(watch.warning(), "no connection was refused");
    var _ = limit.admit(() -> {});
    watch.tick();
    assertEquals("all 1 connections to the http port are taken", watch.warning());
    nanos += ConnectionMonitor.OVER.toNanos();
    watch.tick();
    assertEquals("all 1 connections to the http port are taken", watch.warning());
    nanos++;
    watch.tick();
    assertNull(watch.warning());
    String scraped = registry.scrape();
    assertTrue(scraped.contains("raftkv_connections{port=\"http\"} 1.0"), scraped);
    assertTrue(scraped.contains("raftkv_connections_max{port=\"http\"} 1.0"), scraped);
    assertTrue(scraped.contains("raftkv_connections_excess_total{port=\"http\"} 1.0"), scraped);
  }

  @ParameterizedTest
  @CsvSource({"http, and the limit of open files", "peer, connect to raft.raft_addr"})
  void theAdviceSuitsThePort(String port, String advice) {
    ConnectionMonitor watch = new ConnectionMonitor(registry, _ -> false, () -> nanos);
    ConnectionLimit limit = new ConnectionLimit(1, 0, () -> nanos);
    watch.add(port, limit);
    var _ = limit.admit(() -> {});
    var _ = limit.admit(() -> {});
    watch.tick();
    assertTrue(String.valueOf(watch.alarm()).endsWith(advice), watch.alarm());
  }
}
