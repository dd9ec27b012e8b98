package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.watch.WatchObserver;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The metrics of watches and their events. */
public final class WatchMeters implements WatchObserver {
  private static final Logger LOG = LogManager.getLogger(WatchMeters.class);

  private final MeterRegistry registry;
  private final Counter delivered;
  private final ConcurrentHashMap<String, Counter> ended = new ConcurrentHashMap<>();

  public WatchMeters(MeterRegistry registry) {
    this.registry = registry;
    this.delivered =
        Counter.builder("kvstore_watch_events")
            .description("changes told, once for each watcher")
            .register(registry);
  }

  /** Registers the number of open watches. */
  public void count(IntSupplier watches) {
    Gauge.builder("kvstore_watch_watchers", watches, IntSupplier::getAsInt)
        .description("watches that are open")
        .strongReference(true) // nothing else refers to the supplier
        .register(registry);
  }

  @Override
  public void delivered(int changes) {
    delivered.increment(changes);
  }

  @Override
  public void ended(String why) {
    ended
        .computeIfAbsent(
            why,
            reason ->
                Counter.builder("kvstore_watch_ended")
                    .description("watches that ended, by why")
                    .tag("reason", reason)
                    .register(registry))
        .increment();
  }

  @Override
  public void failed(RuntimeException error) {
    LOG.error("a watch failed and was ended; its client gets an error", error);
  }
}
