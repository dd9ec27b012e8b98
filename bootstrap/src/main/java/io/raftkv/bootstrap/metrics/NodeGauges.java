package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.bootstrap.tls.NodeCertificates;

/** The metrics that identify a node and its certificate. */
public final class NodeGauges {
  private NodeGauges() {}

  /**
   * Registers the series that names the node. Other nodes know it by this name, but Prometheus by
   * its address.
   *
   * @param mode standalone or cluster
   */
  public static void identity(MeterRegistry registry, String node, String mode, String version) {
    Gauge.builder("raftkv_node_info", () -> 1)
        .description("always 1; its labels say which node this is, of which version")
        .tags("node", node, "mode", mode, "version", version)
        .strongReference(true)
        .register(registry);
  }

  /** Registers the expiry of the certificate in use, which changes when it is renewed. */
  public static void certificate(MeterRegistry registry, NodeCertificates tls) {
    Gauge.builder(
            "raftkv_tls_certificate_expiry_timestamp_seconds",
            tls,
            own -> own.expiresAt().orElseThrow().getEpochSecond())
        .description("the Unix time at which the certificate in use expires")
        .register(registry);
  }
}
