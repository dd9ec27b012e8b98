package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.fairness.WorkClass;
import java.util.Locale;

/** The metrics of the queues in which clients take turns. */
public final class AdmissionMeters {
  private AdmissionMeters() {}

  /** Registers the metrics. */
  public static void bind(MeterRegistry registry, Fairness fairness) {
    for (WorkClass of : WorkClass.values()) {
      String name = of.name().toLowerCase(Locale.ROOT);
      Gauge.builder(
              "raftkv_admission_waiting_bytes", fairness, all -> (double) all.waitingBytes(of))
          .description("the memory of the requests that wait for their turn")
          .tag("class", name)
          .register(registry);
      FunctionCounter.builder("raftkv_admission_refused", fairness, all -> (double) all.refused(of))
          .description("requests that found their queue full, or waited too long")
          .tag("class", name)
          .register(registry);
    }
  }
}
