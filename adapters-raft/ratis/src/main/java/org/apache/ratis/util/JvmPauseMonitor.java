package org.apache.ratis.util;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.util.function.CheckedConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a Ratis server of long pauses of the process, after which a leader steps down. Thread-safe.
 *
 * <p>This class replaces Ratis's class of the same name, which has a thread for each server. Here
 * all monitors share one thread, which ends after the last monitor has stopped.
 */
public final class JvmPauseMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(JvmPauseMonitor.class);
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private static final Set<JvmPauseMonitor> STARTED = new HashSet<>(); // guarded by itself
  private static boolean hasThread; // guarded by STARTED

  private final Object name;
  private final long thresholdNanos;
  private final CheckedConsumer<TimeDuration, IOException> handler;

  /** The settings of a monitor. All are required. */
  public static final class Builder {
    private Object name;
    private TimeDuration threshold;
    private CheckedConsumer<TimeDuration, IOException> handler;

    public Builder setName(Object name) {
      this.name = name;
      return this;
    }

    /** Sets the longest pause that is not reported. */
    public Builder setSleepDeviationThreshold(TimeDuration threshold) {
      this.threshold = threshold;
      return this;
    }

    /** Sets the receiver of pauses. It runs on a virtual thread, since it may wait for a lock. */
    public Builder setHandler(CheckedConsumer<TimeDuration, IOException> handler) {
      this.handler = handler;
      return this;
    }

    public JvmPauseMonitor build() {
      return new JvmPauseMonitor(this);
    }
  }

  private JvmPauseMonitor(Builder settings) {
    name = settings.name;
    thresholdNanos = settings.threshold.toLong(TimeUnit.NANOSECONDS);
    handler = settings.handler;
  }

  public static Builder newBuilder() {
    return new Builder();
  }

  public void start() {
    synchronized (STARTED) {
      STARTED.add(this);
      if (!hasThread) {
        Thread.ofPlatform().name("JvmPauseMonitor").daemon().start(JvmPauseMonitor::run);
        hasThread = true;
      }
    }
  }

  public void stop() {
    synchronized (STARTED) {
      STARTED.remove(this);
    }
  }

  private static void run() {
    while (true) {
      long due = System.nanoTime() + PERIOD_NANOS;
      LockSupport.parkNanos(PERIOD_NANOS);
      long pause = System.nanoTime() - due;
      List<JvmPauseMonitor> exceeded;
      synchronized (STARTED) {
        if (STARTED.isEmpty()) {
          hasThread = false;
          return;
        }
        exceeded = STARTED.stream().filter(monitor -> pause > monitor.thresholdNanos).toList();
      }
      if (!exceeded.isEmpty()) {
        exceeded.forEach(monitor -> Thread.startVirtualThread(() -> monitor.report(pause)));
        LOG.warn("the JVM or its machine has paused for about {} ms", pause / 1_000_000);
      }
    }
  }

  private void report(long pauseNanos) {
    try {
      handler.accept(TimeDuration.valueOf(pauseNanos, TimeUnit.NANOSECONDS));
    } catch (IOException | RuntimeException e) {
      LOG.error("{} could not handle a pause", name, e);
    }
  }
}
