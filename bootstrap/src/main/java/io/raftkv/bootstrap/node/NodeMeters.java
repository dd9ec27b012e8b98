package io.raftkv.bootstrap.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.NodeVersion;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.metrics.HealthGauges;
import io.raftkv.bootstrap.metrics.JvmMeters;
import io.raftkv.bootstrap.metrics.NodeGauges;
import io.raftkv.bootstrap.metrics.StoreGauges;
import io.raftkv.bootstrap.tls.NodeCertificates;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/** The metrics that show the node as a whole. Bound once, then closed once. */
@Singleton
final class NodeMeters implements AutoCloseable {
  private final MeterRegistry registry;
  private final Configuration configuration;
  private final NodeState status;
  private final NodeCertificates tls;
  private @Nullable JvmMeters jvm; // guarded by this

  @Inject
  NodeMeters(
      MeterRegistry registry, Configuration configuration, NodeState status, NodeCertificates tls) {
    this.registry = registry;
    this.configuration = configuration;
    this.status = status;
    this.tls = tls;
  }

  synchronized void bind() {
    StoreGauges.bind(registry, status::statistics);
    HealthGauges.bind(registry, status);
    NodeGauges.identity(
        registry,
        configuration.value(Settings.NODE_ID),
        status.status().mode(),
        NodeVersion.current());
    tls.expiresAt().ifPresent(_ -> NodeGauges.certificate(registry, tls));
    jvm = new JvmMeters(registry);
  }

  /** Ends those metrics of the JVM that listen for its events. */
  @Override
  public synchronized void close() {
    if (jvm != null) {
      jvm.close();
    }
  }
}
