package io.raftkv.application.lock;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.store.HeapStores;
import io.raftkv.application.store.ReplicatedStore;
import io.raftkv.application.watch.ChangePublisher;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.application.watch.WatchReads;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The real store and watches, over a log and a clock that belong to the test. Every reply waits
 * until the test lets it arrive, in any order.
 */
final class LockFixture {
  final StateMachine machine;
  final ReplicatedStore store;
  final WatchHub watches;
  final KeyLocks locks;

  /** The replies, timers and signals that have not arrived yet. */
  private final List<Runnable> coming = new ArrayList<>();

  private final SplittableRandom random;

  /** The tasks of the watches, which keep their order. */
  private final List<Runnable> watching = new ArrayList<>();

  /** The number of failures of the log and the read barrier, of 100 calls. */
  int faults;

  /** The number of times that a read has asked for the barrier. */
  int barriers;

  private long index;

  LockFixture(long seed, int historyRevisions) {
    random = new SplittableRandom(seed);
    ChangePublisher publisher = new ChangePublisher(new Uncached());
    machine = new StateMachine(new Retention(historyRevisions, 1 << 20), publisher);
    ReplicatedLog log = mock(ReplicatedLog.class, withSettings().stubOnly());
    doAnswer(call -> append(call.getArgument(0))).when(log).append(any(), any());
    doAnswer(_ -> 1_000).when(log).pipelineDepth();
    GroupCommit commit =
        new GroupCommit(
            log,
            new CommitOptions(
                true, 1, 1 << 20, Duration.ZERO, 1_000, 1 << 20, Duration.ofSeconds(1)),
            () -> Instant.EPOCH,
            () -> 0);
    ReadBarrier barrier = this::reach;
    ReadGate gate = new ReadGate(barrier);
    store =
        HeapStores.of(
            commit, gate, machine, new Uncached(), RealTime.environment(() -> Instant.EPOCH));
    store.open();
    ScheduledExecutorService executor =
        mock(ScheduledExecutorService.class, withSettings().stubOnly());
    doAnswer(call -> watching.add(call.getArgument(0))).when(executor).execute(any());
    watches =
        new WatchHub(
            machine,
            gate,
            store::isOpen,
            executor,
            new WatchReads(executor),
            WatchObserver.NONE,
            System::nanoTime);
    publisher.onPublished(watches::published);
    locks = new KeyLocks(store, watches, new Pauses());
  }

  private boolean fails() {
    return random.nextInt(100) < faults;
  }

  /** Ends each pause as one of the steps that the fixture orders. */
  private final class Pauses extends RealTime {
    @Override
    public CompletableFuture<?> after(Duration time) {
      return later(() -> null);
    }
  }

  private CompletableFuture<ReadBarrier.Reached> reach() {
    barriers++;
    return later(() -> new ReadBarrier.Reached(fails() ? Refusal.NO_LEADER : null));
  }

  /** Refuses the batch, or applies it now or later, perhaps without a reply that says so. */
  private CompletableFuture<AppendReply> append(CommandBatch batch) {
    return later(
        () -> {
          if (!fails()) {
            return apply(batch);
          }
          switch (random.nextInt(4)) {
            case 0 -> {
              return new AppendReply.Refused(Refusal.NO_LEADER);
            }
            case 1 -> apply(batch);
            case 2 -> coming.add(() -> apply(batch));
            default -> {}
          }
          return new AppendReply.Unknown("a test");
        });
  }

  private AppendReply apply(CommandBatch batch) {
    index++;
    return new AppendReply.Applied(
        index, ReplicatedState.of(machine).apply(new LogEntry(index, batch)));
  }

  private <T extends @Nullable Object> CompletableFuture<T> later(Supplier<T> result) {
    CompletableFuture<T> future = new CompletableFuture<>();
    coming.add(
        () -> {
          if (!future.isDone()) {
            future.complete(result.get());
          }
        });
    return future;
  }

  /** Lets one thing arrive, if there is any. */
  void step() {
    int choice = random.nextInt(coming.size() + (watching.isEmpty() ? 0 : 1) + 1);
    if (choice < coming.size()) {
      coming.remove(choice).run();
    } else if (!watching.isEmpty()) {
      watching.removeFirst().run();
    }
  }

  /** Lets everything arrive, and what follows from it. Timers that run again end the loop. */
  void settle() {
    for (int i = 0; i < 100_000 && !(coming.isEmpty() && watching.isEmpty()); i++) {
      step();
    }
  }

  /** Returns the keys that exist. */
  List<String> keys() {
    List<String> keys = new ArrayList<>();
    machine
        .keySpace()
        .scan(
            KeyRange.ALL, machine.view().revision(), false, entry -> keys.add(entry.key().utf8()));
    return keys;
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
      return new StoreStatistics.Cache(0, 0, 0, 0);
    }
  }
}
