package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.watch.WatchObserver;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The metrics of watches and their events. */
public final class WatchMeters implements WatchObserver {
  private static final Logger LOG = LogManager.getLogger(WatchMeters.class);

  private final Series series;
  private final Counter delivered;
  private final ConcurrentHashMap<String, Counter> ended = new ConcurrentHashMap<>();

  public WatchMeters(MeterRegistry registry) {
    this.series = new Series(registry);
    this.delivered = series.counter("kvstore_watch_events", "changes told, once for each watcher");
  }

  /** Registers the number of open watches. */
  public void count(IntSupplier watches) {
    series.gauge("kvstore_watch_watchers", "watches that are open", watches::getAsInt);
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
                series.counter(
                    "kvstore_watch_ended", "watches that ended, by why", "reason", reason))
        .increment();
  }

  @Override
  public void failed(RuntimeException error) {
    LOG.error("a watch failed and was ended; its client gets an error", error);
  }
}
