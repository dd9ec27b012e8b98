package io.raftkv.bootstrap.limits;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.bootstrap.metrics.Series;
import io.raftkv.bootstrap.tls.Revocations;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Monitors the connections of each listener. It exports their number as metrics, and warns when a
 * listener has reached its limit. Thread-safe, but only one thread may call {@link #tick}.
 */
public final class ConnectionMonitor {
  /** The time without a refused connection after which a listener no longer counts as full. */
  static final Duration OVER = Duration.ofSeconds(30);

  private static final Logger LOG = LogManager.getLogger(ConnectionMonitor.class);

  private final Series series;
  private final Predicate<String> countsPlain;
  private final LongSupplier nanoTime;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /**
   * Creates a monitor without any listeners.
   *
   * @param countsPlain whether the listener with this name accepts both TLS and plain connections
   */
  public ConnectionMonitor(
      MeterRegistry registry, Predicate<String> countsPlain, LongSupplier nanoTime) {
    this.series = new Series(registry);
    this.countsPlain = countsPlain;
    this.nanoTime = nanoTime;
  }

  private static final class Listener {
    private final String name;
    private final ConnectionLimit limit;
    private long crowded;
    private long crowdedNanos;
    private volatile boolean full;

    Listener(String name, ConnectionLimit limit) {
      this.name = name;
      this.limit = limit;
    }

    String text() {
      return "all " + limit.max() + " connections to the " + name + " port are taken";
    }

    /** No setting changes the limit of the port for other nodes. */
    String advice() {
      return name.equals("peer")
          ? "let only the cluster's nodes connect to raft.raft_addr"
          : "close connections, or raise performance.max_connections and the limit of open files";
    }
  }

  /**
   * Adds a listener to the monitor.
   *
   * @param name the listener's label in the metrics: http, grpc, etcd or peer
   */
  public void add(String name, ConnectionLimit limit) {
    listeners.add(new Listener(name, limit));
    series.gauge("raftkv_connections", "connections that are open", limit::open, "port", name);
    series.gauge(
        "raftkv_connections_max", "connections that there may be", limit::max, "port", name);
    series.total(
        "raftkv_connections_excess",
        "connections that came while there were as many as there may be",
        limit::crowded,
        "port",
        name);
    if (countsPlain.test(name)) {
      series.gauge(
          "raftkv_plain_connections",
          "connections without TLS that are open",
          limit::plainOpen,
          "port",
          name);
      series.total(
          "raftkv_plain_connections_accepted",
          "connections without TLS that were accepted",
          limit::plainAccepted,
          "port",
          name);
    }
  }

  /** Checks each listener, and logs when it has become full and when it no longer is. */
  public void tick() {
    long now = nanoTime.getAsLong();
    for (Listener one : listeners) {
      long crowded = one.limit.crowded();
      if (crowded > one.crowded) {
        one.crowded = crowded;
        one.crowdedNanos = now;
        if (!one.full) {
          one.full = true;
          LOG.warn(
              "{}: new ones are refused, except for health checks by HTTP; {}",
              one.text(),
              one.advice());
        }
      } else if (one.full && now - one.crowdedNanos > OVER.toNanos()) {
        one.full = false;
        LOG.info("the {} port has free connections again", one.name);
      }
    }
  }

  /** Closes the connections of clients whose certificates were revoked after the handshake. */
  public void closeRevoked(Revocations revocations) {
    if (revocations.isEmpty()) {
      return;
    }
    for (Listener one : listeners) {
      int closed = one.limit.closeIf(revocations::revokes);
      if (closed > 0) {
        LOG.info(
            "connections to the {} port closed for a revoked certificate: {}", one.name, closed);
      }
    }
  }

  /** Returns a warning about a listener that is full; null if none is. */
  public @Nullable String warning() {
    for (Listener one : listeners) {
      if (one.full) {
        return one.text();
      }
    }
    return null;
  }

  /** Returns the warning with what to do about it; null if no port is full. */
  public @Nullable String alarm() {
    return listeners.stream()
        .filter(one -> one.full)
        .map(one -> one.text() + ", so new ones are refused; " + one.advice())
        .findFirst()
        .orElse(null);
  }
}
