package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.api.admin.StoreStatistics;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** The metrics of the store's contents and its cache, read at each scrape. */
public final class StoreGauges {
  private StoreGauges() {}

  public static void bind(MeterRegistry registry, Supplier<StoreStatistics> statistics) {
    gauge(registry, statistics, "kvstore_storage_keys_total", "keys", StoreStatistics::keyCount);
    gauge(
        registry,
        statistics,
        "kvstore_storage_revision",
        "the store's revision",
        StoreStatistics::revision);
    gauge(
        registry,
        statistics,
        "kvstore_storage_memory_bytes",
        "what the keys take, with values on disk",
        StoreStatistics::memoryBytes);
    gauge(
        registry,
        statistics,
        "kvstore_storage_quota_bytes",
        "what they may take",
        StoreStatistics::quotaBytes);
    gauge(
        registry,
        statistics,
        "raftkv_storage_heap_bytes",
        "what the keys take in the heap",
        found -> found.heap().bytes());
    gauge(
        registry,
        statistics,
        "raftkv_storage_heap_quota_bytes",
        "what they may take in the heap",
        found -> found.heap().quotaBytes());
    gauge(registry, statistics, "raftkv_cache_size", "cached keys", found -> found.cache().size());
    counter(registry, statistics, "raftkv_cache_hits", "cache hits", found -> found.cache().hits());
    counter(
        registry,
        statistics,
        "raftkv_cache_misses",
        "cache misses",
        found -> found.cache().misses());
    counter(
        registry,
        statistics,
        "raftkv_cache_evictions",
        "cache evictions",
        found -> found.cache().evictions());
  }

  private static void gauge(
      MeterRegistry registry,
      Supplier<StoreStatistics> statistics,
      String name,
      String help,
      ToDoubleFunction<StoreStatistics> value) {
    Gauge.builder(name, statistics, source -> value.applyAsDouble(source.get()))
        .description(help)
        .strongReference(true)
        .register(registry);
  }

  private static void counter(
      MeterRegistry registry,
      Supplier<StoreStatistics> statistics,
      String name,
      String help,
      ToDoubleFunction<StoreStatistics> value) {
    var _ =
        FunctionCounter.builder(name, statistics, source -> value.applyAsDouble(source.get()))
            .description(help)
            .register(registry);
  }
}
