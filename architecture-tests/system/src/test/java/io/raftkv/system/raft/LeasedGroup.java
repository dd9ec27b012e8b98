package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.adapters.storage.cache.NoPointReadCache;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.group.GroupPorts;
import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.bootstrap.metrics.LeaseMeters;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.time.RealTime;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A Raft group that serves, with a running lease expirer. */
final class LeasedGroup implements AutoCloseable {
  private final ScheduledExecutorService ticks =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().name("test-ticks").daemon().unstarted(task));
  private final Group group;

  /** Creates the group, which serves after {@link #start}. */
  LeasedGroup(Function<ReplicatedState, Replication> replication) {
    GroupOptions options =
        new GroupOptions(
            new Retention(1_000, 1 << 20),
            new CommitOptions(
                true, 100, 1 << 20, Duration.ZERO, 1_000, 1 << 24, Duration.ofSeconds(30)),
            1 << 26);
    group =
        new Group(
            options,
            new GroupPorts(replication, ValueLog.NONE, new NoPointReadCache()),
            RealTime.environment(InstantSource.system()),
            ticks);
  }

  void start() throws IOException {
    assertInstanceOf(LogStart.Ready.class, group.start());
    group.store().open();
    long period = LeaseExpirer.PERIOD.toMillis();
    var _ =
        ticks.scheduleAtFixedRate(
            group.leaseExpirer()::tick, period, period, TimeUnit.MILLISECONDS);
  }

  KeyValueStore store() {
    return group.store();
  }

  /** Registers the metrics of the leases. */
  void measure(MeterRegistry registry) {
    LeaseMeters.bind(registry, group.stateMachine(), group.leaseExpirer());
  }

  Replication replication() {
    return group.replication();
  }

  @Override
  public void close() throws IOException {
    ticks.shutdown();
    group.replication().log().close();
  }
}
