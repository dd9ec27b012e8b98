package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueScrubber;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The metrics of a node's value files. */
public final class ValueMeters {
  private ValueMeters() {}

  public static void bind(MeterRegistry registry, ValueEnvironment values) {
    Gauge.builder("raftkv_value_files_bytes", values, ValueEnvironment::fileBytes)
        .description("size of the value files, with history and garbage")
        .register(registry);
    counter(
        registry, values, "raftkv_value_reads", "values read from files", ValueEnvironment::reads);
    counter(
        registry,
        values,
        "raftkv_value_read_failures",
        "values that were damaged, or could not be read",
        ValueEnvironment::failedReads);
    counter(
        registry,
        values,
        "raftkv_value_moved_bytes",
        "values written again to empty their files",
        ValueEnvironment::movedBytes);
    counter(
        registry,
        values,
        "raftkv_value_scrub_reads",
        "values that the scrub has checked",
        environment -> environment.scrubber().checkedValues());
    counter(
        registry,
        values,
        "raftkv_value_repairs",
        "damaged values that were replaced by the copy of another node",
        environment -> environment.repairer().repairedValues());
    Gauge.builder("raftkv_value_scrub_damaged", values.scrubber(), ValueScrubber::damagedValues)
        .description("values that the latest scrub could not read")
        .register(registry);
  }

  /** Adds the series of the disk's reserve and of erasures. The suppliers must not block. */
  public static void bindMaintenance(
      MeterRegistry registry, BooleanSupplier isDiskLow, Supplier<Instant> lastErasure) {
    Gauge.builder("raftkv_disk_reserve_reached", () -> isDiskLow.getAsBoolean() ? 1 : 0)
        .description("1 while only the disk's reserve is free, and writes may add no data")
        .register(registry);
    Gauge.builder(
            "raftkv_value_erasure_timestamp_seconds", () -> lastErasure.get().getEpochSecond())
        .description("beginning of the last complete erasure; 0 before the first")
        .register(registry);
  }

  private static void counter(
      MeterRegistry registry,
      ValueEnvironment values,
      String name,
      String help,
      ToDoubleFunction<ValueEnvironment> count) {
    var _ = FunctionCounter.builder(name, values, count).description(help).register(registry);
  }
}
