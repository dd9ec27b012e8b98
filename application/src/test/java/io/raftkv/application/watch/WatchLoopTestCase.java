package io.raftkv.application.watch;

import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The base of tests that run a watch loop over a state, one task at a time. */
abstract class WatchLoopTestCase {
  final StateMachine machine;
  final ArrayDeque<Runnable> disk = new ArrayDeque<>();
  final WatchReads reads = new WatchReads(disk::add);
  final ArrayDeque<Runnable> turns = new ArrayDeque<>();
  final ArrayDeque<Runnable> timers = new ArrayDeque<>();
  long nanos;
  final List<RuntimeException> failures = new ArrayList<>();
  final WatchObserver observer = new WatchObserver() { // a mock would record each of many events
        @Override
        public void delivered(int changes) {}

        @Override
        public void ended(String why) {}

        @Override
        public void failed(RuntimeException error) {
          failures.add(error);
        }
      };
  final WatchLoop loop;
  long index;

  WatchLoopTestCase() {
    this(new StateMachine(new Retention(50, 1 << 20), ChangeListener.NONE));
  }

  WatchLoopTestCase(StateMachine machine) {
    this.machine = machine;
    loop =
        new WatchLoop(
            machine,
            (delay, task) -> (delay.isZero() ? turns : timers).add(task),
            reads,
            observer,
            () -> nanos);
  }

  /** Records the signals that it gets. */
  static class Recorder implements Watcher {
    final List<WatchSignal> delivered = new ArrayList<>();
    boolean ready = true;
    int pauses;

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public void next(WatchSignal signal) {
      delivered.add(signal);
    }

    @Override
    public void pause() {
      pauses++;
    }

    List<String> changes() {
      List<String> changes = new ArrayList<>();
      for (WatchSignal signal : delivered) {
        if (signal instanceof WatchSignal.Changed(Changes of, List<KeyChange> shown, _, _)) {
          for (KeyChange change : shown) {
            changes.add(of.revision() + " " + change.kind() + " " + change.key().utf8());
          }
        }
      }
      return changes;
    }

    WatchSignal last() {
      return delivered.getLast();
    }
  }

  void apply(Command... commands) {
    machine.apply(new LogEntry(++index, new CommandBatch(index, List.of(commands))));
  }

  static Command.Change put(String key, String value) {
    return new Command.Put(Key.of(key), Value.of(value), 0, Precondition.NONE);
  }

  static Command.Change delete(String key) {
    return new Command.Delete(Key.of(key), Precondition.NONE);
  }

  void run() {
    loop.dispatch();
    while (!turns.isEmpty()) {
      turns.remove().run();
    }
  }

  static WatchQuery query(String prefix, long start, boolean initial) {
    return new WatchQuery(
        KeyRange.prefix(prefix.getBytes(StandardCharsets.UTF_8)),
        Set.of(),
        start,
        0,
        initial,
        Duration.ofSeconds(10));
  }

  Subscription begin(WatchQuery query, WatchPermit permit, Watcher watcher) {
    Subscription watch = new Subscription(query, permit, watcher);
    loop.begin(watch);
    run();
    return watch;
  }

  Subscription begin(WatchQuery query, Watcher watcher) {
    return begin(query, WatchPermit.FULL, watcher);
  }
}
