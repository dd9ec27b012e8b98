package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.batching.Adaptation;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.fairness.WorkClass;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** The metrics of the queues in which clients take turns, and of the other answers to load. */
public final class AdmissionMeters {
  private AdmissionMeters() {}

  /**
   * Registers the metrics.
   *
   * @param isBusy whether the node is short of CPU time
   */
  public static void bind(MeterRegistry registry, Fairness fairness, BooleanSupplier isBusy) {
    Gauge.builder("raftkv_cpu_shortage", () -> isBusy.getAsBoolean() ? 1 : 0)
        .description("1 while the node is short of CPU time, and makes larger batches")
        .register(registry);
    for (Adaptation kind : Adaptation.values()) {
      FunctionCounter.builder("raftkv_adaptations", kind, one -> (double) one.count())
          .description("how often the process has adapted to its load")
          .tag("kind", kind.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    for (WorkClass of : WorkClass.values()) {
      String name = of.name().toLowerCase(Locale.ROOT);
      Gauge.builder(
              "raftkv_admission_waiting_bytes", fairness, all -> (double) all.waitingBytes(of))
          .description("the memory of the requests that wait for their turn")
          .tag("class", name)
          .register(registry);
      Gauge.builder("raftkv_admission_limit_bytes", fairness, all -> (double) all.limit(of))
          .description("the cost of the requests that may be under way at once")
          .tag("class", name)
          .register(registry);
      FunctionCounter.builder("raftkv_admission_refused", fairness, all -> (double) all.refused(of))
          .description("requests that found their queue full, or waited too long")
          .tag("class", name)
          .register(registry);
    }
  }
}
