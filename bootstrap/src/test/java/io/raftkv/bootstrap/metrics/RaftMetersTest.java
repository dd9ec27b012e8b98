package io.raftkv.bootstrap.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkv.adapters.raft.options.RaftObserver;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RaftMetersTest {
  private final PrometheusMeterRegistry registry = MetricsRegistry.registry();
  private final RaftMeters meters =
      new RaftMeters(registry, new WalMeters(registry, RaftObserver.NONE));

  private List<String> lag() {
    return registry
        .scrape()
        .lines()
        .filter(line -> line.startsWith("raftkv_raft_replication_lag_entries{"))
        .map(line -> line.substring(line.indexOf('{')))
        .toList();
  }

  @Test
  void removedFollowersHaveNoSeries() {
    assertEquals(List.of(), lag());
    meters.followersLag(Map.of("n2", 0L, "n3", 7L));
    assertEquals(List.of("{peer=\"n2\"} 0.0", "{peer=\"n3\"} 7.0"), lag());
    meters.followersLag(Map.of("n2", 5L, "n3", 9L));
    assertEquals(List.of("{peer=\"n2\"} 5.0", "{peer=\"n3\"} 9.0"), lag());
    meters.followersLag(Map.of("n2", 1L, "n4", 2L));
    assertEquals(List.of("{peer=\"n2\"} 1.0", "{peer=\"n4\"} 2.0"), lag());
    meters.followersLag(Map.of()); // the node no longer leads
    assertEquals(List.of(), lag());
  }
}
