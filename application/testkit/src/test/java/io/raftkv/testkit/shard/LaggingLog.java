package io.raftkv.testkit.shard;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.Replication;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A log in memory whose state is behind after the start, as that of a node that was away. It
 * catches up with the first linearizable read or write. Thread-safe.
 */
final class LaggingLog implements ReplicatedLog {
  /** The number of entries to apply at the start if the state is not to be behind. */
  static final int UP_TO_DATE = Integer.MAX_VALUE;

  private static final Leadership LEADERLESS =
      new Leadership(
          "n1", Leadership.FOLLOWER, null, null, null, null, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

  private final List<CommandBatch> disk;
  private final int atStart;
  private @Nullable ReplicatedState state;
  private int applied;
  private boolean isStarted;

  /** Returns the reply to a batch that the log is not to take, and null for any other. */
  volatile Function<CommandBatch, @Nullable AppendReply> fault = _ -> null;

  /** Whether the log has a leader, and so takes writes and linearizable reads. */
  volatile boolean hasQuorum = true;

  /**
   * Creates a log.
   *
   * @param atStart the number of entries to apply at the start
   */
  LaggingLog(List<CommandBatch> disk, int atStart) {
    this.disk = disk;
    this.atStart = atStart;
  }

  /** Returns the same replication with a barrier that makes this log catch up. */
  Replication replication(Replication base) {
    ReadBarrier barrier =
        () -> {
          catchUp();
          return hasQuorum
              ? base.barrier().reach()
              : CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER));
        };
    Cluster cluster =
        replacing(
            Cluster.class,
            replacing(
                Cluster.class, base.cluster(), "leads", () -> hasQuorum && base.cluster().leads()),
            "leadership",
            () -> hasQuorum ? base.cluster().leadership() : LEADERLESS);
    Replication led = replacing(Replication.class, base, "cluster", () -> cluster);
    return replacing(Replication.class, led, "barrier", () -> barrier);
  }

  private static <T> T replacing(Class<T> type, T base, String name, Supplier<Object> result) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                method.getName().equals(name) ? result.get() : method.invoke(base, arguments)));
  }

  /** Lets the state catch up from now on. */
  synchronized void started() {
    isStarted = true;
  }

  /** Applies what is in the log by now, unless the start has not ended. */
  synchronized void catchUp() {
    if (isStarted) {
      var _ = applyUpTo(disk.size());
    }
  }

  private List<Outcome> applyUpTo(int end) {
    List<Outcome> outcomes = List.of();
    while (state != null && applied < end) {
      CommandBatch batch = disk.get(applied);
      outcomes = state.apply(new LogEntry(++applied, batch));
    }
    return outcomes;
  }

  @Override
  public synchronized LogStart start(ReplicatedState replicated) {
    state = replicated;
    var _ = applyUpTo(Math.min(atStart, disk.size()));
    return new LogStart.Ready(disk.size(), 0, disk.size(), 0);
  }

  @Override
  public synchronized CompletableFuture<AppendReply> append(CommandBatch batch) {
    AppendReply failure =
        hasQuorum ? fault.apply(batch) : new AppendReply.Refused(Refusal.NO_LEADER);
    if (failure != null) {
      return CompletableFuture.completedFuture(failure);
    }
    int index;
    synchronized (disk) { // other nodes may have the same log
      disk.add(batch);
      index = disk.size();
    }
    return CompletableFuture.completedFuture(new AppendReply.Applied(index, applyUpTo(index)));
  }

  @Override
  public CompletableFuture<SnapshotReply> snapshot() {
    return CompletableFuture.completedFuture(
        new SnapshotReply.Failed("a log in memory takes no snapshots"));
  }

  @Override
  public int pipelineDepth() {
    return 1;
  }

  @Override
  public @Nullable Refusal unavailableReason() {
    return null;
  }

  @Override
  public void close() {
    // Nothing is open.
  }
}
