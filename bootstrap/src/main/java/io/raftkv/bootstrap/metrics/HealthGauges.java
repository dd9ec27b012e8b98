package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.NodeStatusProvider;
import io.raftkv.application.health.AlarmCode;

/** The metrics of the node's health, as in /ready and /health, and of its alarms. */
public final class HealthGauges {
  private HealthGauges() {}

  public static void bind(MeterRegistry registry, NodeStatusProvider node) {
    Gauge.builder("raftkv_ready", node, source -> source.status().notReady() == null ? 1 : 0)
        .description("1 while the node takes traffic, as /ready says")
        .register(registry);
    Gauge.builder(
            "raftkv_healthy", node, source -> source.status().fatalCondition() == null ? 1 : 0)
        .description("1 while no restart is needed, as /health says")
        .register(registry);
    for (AlarmCode alarm : AlarmCode.values()) {
      Gauge.builder("raftkv_alarm", node, source -> isRaised(source, alarm) ? 1 : 0)
          .description("1 while the node has this alarm")
          .tag("code", alarm.code())
          .register(registry);
    }
  }

  private static boolean isRaised(NodeStatusProvider node, AlarmCode alarm) {
    NodeCondition condition = node.condition();
    return condition != null
        && condition.alarms().stream().anyMatch(known -> known.code().equals(alarm.code()));
  }
}
