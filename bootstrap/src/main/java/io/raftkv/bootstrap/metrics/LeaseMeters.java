package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.domain.state.StateMachine;

/** The metrics of the leases that exist, and of those that nobody renewed. */
public final class LeaseMeters {
  private LeaseMeters() {}

  public static void bind(MeterRegistry registry, StateMachine machine, LeaseExpirer expirer) {
    Gauge.builder("raftkv_leases", machine, state -> state.leases().size())
        .description("leases that exist")
        .strongReference(true)
        .register(registry);
    var _ =
        FunctionCounter.builder("raftkv_leases_expired", expirer, LeaseExpirer::expired)
            .description("leases that this node ended as the leader because nobody renewed them")
            .register(registry);
  }
}
