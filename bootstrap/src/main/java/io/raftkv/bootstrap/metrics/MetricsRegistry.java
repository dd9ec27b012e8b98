package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Meter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import org.jspecify.annotations.Nullable;

/** The registry of all metrics. It keeps the names that existing dashboards use. */
public final class MetricsRegistry {
  private MetricsRegistry() {}

  /** Returns an empty registry. */
  public static PrometheusMeterRegistry registry() {
    return registry(Clock.SYSTEM);
  }

  static PrometheusMeterRegistry registry(Clock clock) {
    PrometheusMeterRegistry registry = new ScrapedRegistry(new ScrapeClock(clock));
    registry.config().namingConvention(new KeptNames());
    return registry;
  }

  /**
   * A naming convention that keeps {@code _total} and {@code _info} at the end of gauges.
   * Micrometer removes {@code _total}, but some of our gauges have always had it. By the custom of
   * Prometheus, {@code _info} marks a series that only carries labels.
   */
  private static final class KeptNames extends PrometheusNamingConvention {
    @Override
    public String name(String name, Meter.Type type, @Nullable String baseUnit) {
      return type == Meter.Type.GAUGE && (name.endsWith("_total") || name.endsWith("_info"))
          ? name
          : super.name(name, type, baseUnit);
    }
  }

  /**
   * A clock whose wall time moves only at a scrape. Micrometer asks for the time twice in each
   * observation, only to drop old maxima, which was more than half of an observation's cost. Maxima
   * are seen in scrapes only.
   */
  private static final class ScrapeClock implements Clock {
    private final Clock clock;
    private volatile long wallTime;

    ScrapeClock(Clock clock) {
      this.clock = clock;
      scraped();
    }

    void scraped() {
      wallTime = clock.wallTime();
    }

    @Override
    public long wallTime() {
      return wallTime;
    }

    @Override
    public long monotonicTime() {
      return clock.monotonicTime();
    }
  }

  private static final class ScrapedRegistry extends PrometheusMeterRegistry {
    private final ScrapeClock time;

    ScrapedRegistry(ScrapeClock time) {
      super(PrometheusConfig.DEFAULT, new PrometheusRegistry(), time);
      this.time = time;
    }

    /** Moves the clock after the scrape, so that each scrape shows the maxima since the last. */
    @Override
    public String scrape() {
      String text = super.scrape();
      time.scraped();
      return text;
    }
  }
}
