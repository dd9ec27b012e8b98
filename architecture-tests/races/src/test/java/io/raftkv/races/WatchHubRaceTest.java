package io.raftkv.races;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.watch.ChangePublisher;
import io.raftkv.application.watch.WatchHub;
import io.raftkv.application.watch.WatchObserver;
import io.raftkv.application.watch.WatchReads;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Races between the thread of the watches, the apply thread and the watchers. The hub's timer does
 * not run, because it would hide a lost wake-up.
 */
final class WatchHubRaceTest {
  @Test
  void theFirstWatchMissesNoWriteWhileItOpens() {
    Race.explore(
        50,
        () -> {
          Node node = new Node();
          Recorder watcher = new Recorder();
          var _ = node.open(watcher);
          Race.run(node.loop::runAll, node::write);
          node.loop.runAll();
          assertEquals(List.of("opened 0", "changed 1"), watcher.signals);
        });
  }

  @Test
  void aWriteDuringADispatchWakesTheLoopAgain() {
    Race.explore(
        30,
        () -> {
          Node node = new Node();
          Recorder watcher = new Recorder();
          var _ = node.open(watcher);
          node.loop.runAll();
          node.write();
          Race.run(node.loop::runAll, node::write);
          node.loop.runAll();
          assertEquals(List.of("opened 0", "changed 1", "changed 2"), watcher.signals);
        });
  }

  @Test
  void aSlowWatcherGetsEachChangeOnceAndThenItsProgress() {
    Race.explore(
        30,
        () -> {
          Node node = new Node();
          Recorder watcher = new Recorder();
          Watch watch = node.open(watcher);
          node.loop.runAll();
          watcher.ready = false;
          node.write();
          Race.run(
              node.loop::runAll,
              () -> {
                watch.requestProgress();
                watcher.ready = true;
                watch.ready();
              });
          node.loop.runAll();
          assertEquals(List.of("opened 0", "changed 1", "progress 1"), watcher.signals);
        });
  }

  @Test
  void aWatchThatOpensWhileTheHubStopsEndsOnce() {
    Race.explore(
        20,
        () -> {
          Node node = new Node();
          Recorder watcher = new Recorder();
          Race.run(
              node.hub::stop,
              () -> {
                var _ = node.open(watcher);
                node.loop.runAll();
              });
          node.loop.runAll();
          assertTrue(
              List.of(List.of("Refused"), List.of("opened 0", "Refused"))
                  .contains(watcher.signals));
          assertEquals(0, node.hub.watches());
        });
  }

  /** A state machine with its hub. */
  private static final class Node {
    private final ChangePublisher publisher = new ChangePublisher(ChangeListener.NONE);
    private final StateMachine machine = new StateMachine(new Retention(10, 1 << 20), publisher);
    final HeldTasks loop = new HeldTasks();
    final WatchHub hub =
        new WatchHub(
            machine,
            new ReadGate(ReadBarrier.ALONE),
            () -> true,
            loop,
            new WatchReads(loop),
            WatchObserver.NONE,
            () -> 0);

    Node() {
      publisher.onPublished(hub::published);
    }

    Watch open(Watcher watcher) {
      return hub.open(
          new WatchQuery(KeyRange.ALL, Set.of(), 0, 0, false, Duration.ofSeconds(10)), watcher);
    }

    void write() {
      Command put = new Command.Put(Key.of("a"), Value.EMPTY, 0, Precondition.NONE);
      machine.apply(
          new LogEntry(machine.view().appliedIndex() + 1, new CommandBatch(0, List.of(put))));
    }
  }

  /** An executor whose tasks wait until a thread of the test runs them. */
  private static final class HeldTasks extends ScheduledThreadPoolExecutor {
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    HeldTasks() {
      super(0);
    }

    @Override
    public synchronized void execute(Runnable task) {
      tasks.add(task);
    }

    void runAll() {
      for (Runnable task = next(); task != null; task = next()) {
        task.run();
      }
    }

    private synchronized @Nullable Runnable next() {
      return tasks.poll();
    }
  }

  /** A watcher that notes its signals. */
  private static final class Recorder implements Watcher {
    final List<String> signals = new ArrayList<>();
    volatile boolean ready = true;

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void next(WatchSignal signal) {
      signals.add(
          switch (signal) {
            case WatchSignal.Opened opened -> "opened " + opened.revision();
            case WatchSignal.Changed changed -> "changed " + changed.of().revision();
            case WatchSignal.Progress progress -> "progress " + progress.revision();
            default -> signal.getClass().getSimpleName();
          });
    }
  }
}
