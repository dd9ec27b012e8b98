package io.raftkv.testkit;

import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.kv.RangeDeletion;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.group.GroupPorts;
import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.standalone.StandaloneCluster;
import io.raftkv.application.standalone.StandaloneReplication;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.access.AccessUseCases;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A store for tests: the real use cases and watches over a log that the test provides. Thread-safe.
 */
public final class TestStore implements AutoCloseable {
  private final Group group;
  private final AccessUseCases access;
  private final AccessUseCases open;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().name("test-watches").daemon().unstarted(task));

  /**
   * Opens the store.
   *
   * @param log creates the log for a replicated state; the log must not be started yet
   * @param retention how much history the store keeps
   */
  public TestStore(
      Function<ReplicatedState, ReplicatedLog> log, Retention retention, InstantSource clock) {
    this(log, ReadBarrier.ALONE, retention, clock);
  }

  /**
   * Opens the store of a node whose state may be behind what it has acknowledged.
   *
   * @param log creates the log for a replicated state; the log must not be started yet
   * @param barrier makes the state fresh for linearizable reads
   * @param retention how much history the store keeps
   */
  public TestStore(
      Function<ReplicatedState, ReplicatedLog> log,
      ReadBarrier barrier,
      Retention retention,
      InstantSource clock) {
    CommitOptions commit =
        new CommitOptions(true, 100, 1 << 20, Duration.ZERO, 100, 1 << 24, Duration.ofSeconds(5));
    Function<ReplicatedState, Replication> replication =
        state ->
            new StandaloneReplication(
                log.apply(state),
                new StandaloneCluster(
                    "test", "1", state::view, () -> null, () -> null, System::nanoTime),
                barrier,
                LeaderTerm.ALONE,
                clock);
    group =
        new Group(
            new GroupOptions(retention, commit, Long.MAX_VALUE),
            new GroupPorts(replication, ValueLog.NONE, new Uncached()),
            RealTime.environment(clock),
            thread);
    long period = LeaseExpirer.PERIOD.toMillis();
    var _ =
        thread.scheduleAtFixedRate(
            group.leaseExpirer()::tick, period, period, TimeUnit.MILLISECONDS);
    group.open();
    access = useCases(true, clock);
    open = useCases(false, clock);
  }

  private AccessUseCases useCases(boolean always, InstantSource clock) {
    return new AccessUseCases(
        always, machine(), groupCommit(), store(), group.readGate(), watches(), clock);
  }

  public StateMachine machine() {
    return group.stateMachine();
  }

  public GroupCommit groupCommit() {
    return group.commit();
  }

  /** Returns the log that the test has provided. */
  public ReplicatedLog log() {
    return group.replication().log();
  }

  /** Returns the key-value store without access control. */
  public ReplicatedStore store() {
    return group.store();
  }

  /** Returns the watches without access control. */
  public WatchHub watches() {
    return group.watches();
  }

  /** Returns the use cases of access control that always needs credentials. */
  public AccessUseCases access() {
    return access;
  }

  /**
   * Returns the use cases of access control.
   *
   * @param always whether callers need credentials even if the auth state does not require them
   */
  public AccessUseCases access(boolean always) {
    return always ? access : open;
  }

  @Override
  public void close() {
    watches().stop();
    thread.shutdown();
  }

  private static final class Uncached implements PointReadCache {
    @Override
    public @Nullable VersionedValue get(Key key, Function<Key, @Nullable VersionedValue> load) {
      return load.apply(key);
    }

    @Override
    public void changed(Key key, VersionedValue newest) {}

    @Override
    public StoreStatistics.Cache statistics() {
      return new StoreStatistics.Cache(3, 1, 2, 5);
    }
  }

  /** Writes the keys k0000 to k2999 in three revisions, and deletes all keys in a fourth. */
  public void writeLargeDeletion() {
    for (int i = 0; i < 3; i++) {
      List<Command.Change> puts = new ArrayList<>();
      for (int key = 1000 * i; key < 1000 * (i + 1); key++) {
        puts.add(
            new Command.Put(
                Key.of(String.format(Locale.ROOT, "k%04d", key)),
                Value.of("v"),
                0,
                Precondition.NONE));
      }
      var _ = store().batch(puts, null).join();
    }
    var _ = store().deleteRange(new RangeDeletion(List.of(KeyRange.ALL), 3_000, 0), null).join();
  }
}
