package io.raftkv.bootstrap.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.Standby;
import io.raftkv.application.batching.WriteTurns;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.core.NodeOptions;
import io.raftkv.bootstrap.logging.LogSetup;
import io.raftkv.bootstrap.metrics.AdmissionMeters;
import io.raftkv.bootstrap.metrics.JvmMeters;
import io.raftkv.bootstrap.metrics.Series;
import io.raftkv.bootstrap.metrics.StandbyGauges;
import io.raftkv.bootstrap.tls.NodeCertificates;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The metrics that show the node as a whole. Bound once, then closed once. */
@Singleton
final class NodeMeters implements AutoCloseable {
  private final Series series;
  private final Configuration configuration;
  private final NodeState status;
  private final NodeCertificates tls;
  private final Standby standby;
  private final Fairness fairness;
  private final WriteTurns turns;
  private @Nullable JvmMeters jvm; // guarded by this

  @Inject
  NodeMeters(
      MeterRegistry registry,
      Configuration configuration,
      NodeState status,
      NodeCertificates tls,
      Standby standby,
      Fairness fairness,
      NodeOptions options) {
    this.standby = standby;
    this.fairness = fairness;
    this.turns = options.first().commit().turns();
    this.series = new Series(registry);
    this.configuration = configuration;
    this.status = status;
    this.tls = tls;
  }

  MeterRegistry registry() {
    return series.registry();
  }

  synchronized void bind() {
    bindStore();
    bindHealth();
    StandbyGauges.bind(series.registry(), standby);
    AdmissionMeters.bind(series.registry(), fairness, turns::isBusy);
    // Other nodes know the node by this name, but Prometheus by its address.
    series.gauge(
        "raftkv_node_info",
        "always 1; its labels say which node this is, of which version and commit",
        () -> 1,
        "node",
        configuration.value(Settings.NODE_ID),
        "mode",
        status.status().mode(),
        "version",
        NodeVersion.current(),
        "commit",
        NodeVersion.commit());
    if (tls.expiry().isPresent()) {
      series.gauge(
          "raftkv_tls_certificate_expiry_timestamp_seconds",
          "the Unix time at which the certificate in use expires",
          () -> tls.expiry().orElseThrow().at().getEpochSecond());
    }
    jvm = new JvmMeters(series.registry());
  }

  private void bindStore() {
    series.gauge("kvstore_storage_keys_total", "keys", () -> status.statistics().keyCount());
    series.gauge(
        "kvstore_storage_revision", "the store's revision", () -> status.statistics().revision());
    series.gauge(
        "kvstore_storage_memory_bytes",
        "what the keys take, with values on disk",
        () -> status.statistics().memoryBytes());
    series.gauge(
        "kvstore_storage_quota_bytes",
        "what they may take",
        () -> status.statistics().quotaBytes());
    series.gauge(
        "raftkv_storage_limit_bytes",
        "the size at which the keys reach their quota or that of the heap",
        () -> status.statistics().limitBytes());
    series.gauge(
        "raftkv_storage_heap_bytes",
        "what the keys take in the heap",
        () -> status.statistics().heap().bytes());
    series.gauge(
        "raftkv_storage_heap_quota_bytes",
        "what they may take in the heap",
        () -> status.statistics().heap().quotaBytes());
    series.gauge("raftkv_cache_size", "cached keys", () -> status.statistics().cache().size());
    series.total("raftkv_cache_hits", "cache hits", () -> status.statistics().cache().hits());
    series.total("raftkv_cache_misses", "cache misses", () -> status.statistics().cache().misses());
    series.total(
        "raftkv_cache_evictions", "cache evictions", () -> status.statistics().cache().evictions());
  }

  private void bindHealth() {
    series.gauge(
        "raftkv_ready",
        "1 while the node takes traffic, as /ready says",
        () -> status.status().notReady() == null ? 1 : 0);
    series.gauge(
        "raftkv_healthy",
        "1 while no restart is needed, as /health says",
        () -> status.status().fatalCondition() == null ? 1 : 0);
    for (String log : List.of("server", "audit")) {
      series.total(
          "raftkv_log_lines_dropped",
          "lines that an output of the log did not take",
          () -> LogSetup.dropped(log.equals("audit")),
          "log",
          log);
    }
    for (AlarmCode alarm : AlarmCode.values()) {
      series.gauge(
          "raftkv_alarm",
          "1 while the node has this alarm",
          () -> isRaised(alarm) ? 1 : 0,
          "code",
          alarm.code());
    }
  }

  private boolean isRaised(AlarmCode alarm) {
    NodeCondition condition = status.condition();
    return condition != null
        && condition.alarms().stream().anyMatch(known -> known.code().equals(alarm.code()));
  }

  /** Ends those metrics of the JVM that listen for its events. */
  @Override
  public synchronized void close() {
    if (jvm != null) {
      jvm.close();
    }
  }
}
