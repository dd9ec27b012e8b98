package io.raftkv.bootstrap.metrics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class MetricsRegistryTest {
  @Test
  void aMaximumIsKeptUntilTheNextScrape() {
    MockClock clock = new MockClock();
    PrometheusMeterRegistry registry = MetricsRegistry.registry(clock);
    Timer timer = registry.timer("work");
    timer.record(Duration.ofSeconds(3));
    clock.add(Duration.ofMinutes(10));
    assertTrue(registry.scrape().contains("work_seconds_max 3.0"), registry::scrape);
    clock.add(Duration.ofMinutes(10));
    assertTrue(registry.scrape().contains("work_seconds_max 0.0"), registry::scrape);
  }
}
