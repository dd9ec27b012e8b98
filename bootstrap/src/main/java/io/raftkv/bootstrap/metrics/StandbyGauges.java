package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.admin.Standby;
import java.time.Duration;
import java.util.List;

/** The metrics of the cluster's role among two sites. */
public final class StandbyGauges {
  private StandbyGauges() {}

  public static void bind(MeterRegistry registry, Standby standby) {
    for (String role :
        List.of("primary", "copying", "following", "demoted", "promoted", "waiting")) {
      Gauge.builder("raftkv_standby_role", () -> standby.status().role().equals(role) ? 1 : 0)
          .description("1 for the role that the cluster has among two sites")
          .tag("role", role)
          .register(registry);
    }
    Gauge.builder(
            "raftkv_standby_lag_seconds",
            () -> {
              Duration lag = standby.status().lag();
              return lag == null ? 0 : lag.toMillis() / 1e3;
            })
        .description("the age of a following standby's data; 0 in other roles")
        .register(registry);
  }
}
