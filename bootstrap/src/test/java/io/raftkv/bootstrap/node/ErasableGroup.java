package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.adapters.storage.cache.NoPointReadCache;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.group.Group;
import io.raftkv.application.group.GroupOptions;
import io.raftkv.application.group.GroupPorts;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.application.standalone.StandaloneCluster;
import io.raftkv.application.standalone.StandaloneReplication;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.InMemoryReplicatedLog;
import io.raftkv.testkit.time.RealTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import org.jspecify.annotations.Nullable;

/** A real group over a log in memory and fake value files, which count their rewrites. */
final class ErasableGroup implements ReplicatedLog, ValueLog {
  final List<CommandBatch> entries = new ArrayList<>();
  final Group group;
  int rewrites;
  int snapshots;
  int damagedFiles;
  boolean snapshotsFail;
  boolean isDiskLow;
  Runnable duringRewrite = () -> {};
  private final InMemoryReplicatedLog log = new InMemoryReplicatedLog(entries);

  ErasableGroup() {
    this(true);
  }

  ErasableGroup(boolean starts) {
    InstantSource clock = InstantSource.system();
    var commit =
        new CommitOptions(true, 100, 1 << 20, Duration.ZERO, 100, 1 << 26, Duration.ofMinutes(1));
    group =
        new Group(
            new GroupOptions(new Retention(100, 1 << 20), commit, 1 << 20),
            new GroupPorts(
                state ->
                    new StandaloneReplication(
                        this,
                        new StandaloneCluster(
                            "n1", "1", state::view, () -> null, () -> null, System::nanoTime),
                        clock),
                this,
                new NoPointReadCache()),
            RealTime.environment(clock),
            ForkJoinPool.commonPool());
    if (!starts) {
      return;
    }
    try {
      var _ = group.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    group.store().open();
  }

  void put() {
    write(new Command.Put(Key.of("k"), Value.EMPTY, 0, Precondition.NONE));
  }

  void compact() {
    write(new Command.Compact(group.stateMachine().view().revision()));
  }

  void write(Command command) {
    assertInstanceOf(WriteReply.Applied.class, group.commit().submit(command).join());
  }

  @Override
  public void markFiles() {
    rewrites++;
    duringRewrite.run();
  }

  @Override
  public boolean isDiskLow() {
    return isDiskLow;
  }

  @Override
  public int unerasedFiles() {
    return damagedFiles;
  }

  @Override
  public CompletableFuture<SnapshotReply> snapshot() {
    snapshots++;
    return CompletableFuture.completedFuture(
        snapshotsFail
            ? new SnapshotReply.Failed("the disk fails")
            : new SnapshotReply.Taken(new Snapshot("s", 0, 0, 0, 0, InputStream::nullInputStream)));
  }

  @Override
  public LogStart start(ReplicatedState state) {
    return log.start(state);
  }

  @Override
  public CompletableFuture<AppendReply> append(CommandBatch batch) {
    return log.append(batch);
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
  public void close() {}
}
