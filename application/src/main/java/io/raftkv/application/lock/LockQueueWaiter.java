package io.raftkv.application.lock;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.lock.Locks.Queue;
import io.raftkv.application.api.watch.Watch;
import io.raftkv.application.api.watch.WatchQuery;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.api.watch.Watcher;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.lock.LockQueueReader.Reading;
import io.raftkv.application.port.Scheduler;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeyChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A request that reads a lock's queue, and reads it again when a key that matters changes, until it
 * has its result. Its steps run on a {@link SerialExecutor}, so only one runs at a time.
 *
 * @param <T> the result of the request
 */
abstract class LockQueueWaiter<T> implements Locks.Pending<T> {
  private static final Duration PAUSE = Duration.ofMillis(200);

  final KeyValueStore store;
  final LockQueueReader reader;
  private final Watches watches;
  private final Scheduler scheduler;
  private final Duration wait;
  private final SerialExecutor executor = new SerialExecutor();
  private final CompletableFuture<LockReply<T>> reply = new CompletableFuture<>();
  private final List<Watch> open = new ArrayList<>();
  private CompletableFuture<?> deadline = CompletableFuture.completedFuture(null);
  private int generation; // tells the signals of the open watches from those of earlier ones
  private boolean busy;
  private boolean late;
  private boolean cancelled;

  LockQueueWaiter(
      KeyValueStore store, Watches watches, Scheduler scheduler, Key name, Duration wait) {
    this.store = store;
    this.watches = watches;
    this.scheduler = scheduler;
    this.reader = new LockQueueReader(store, name, scheduler);
    this.wait = wait;
  }

  /** Begins the request. */
  final LockQueueWaiter<T> begin() {
    executor.run(
        () -> {
          late = !wait.isPositive();
          if (!late && wait.compareTo(Locks.UNLIMITED) < 0) {
            deadline = scheduler.after(wait);
            var _ = deadline.thenRun(() -> executor.run(this::expire));
          }
          start();
        });
    return this;
  }

  private void expire() {
    late = true;
    if (!busy && !isOver()) {
      readQueue();
    }
  }

  @Override
  public final CompletableFuture<LockReply<T>> reply() {
    return reply;
  }

  @Override
  public final void cancel() {
    executor.run(
        () -> {
          if (!cancelled) {
            cancelled = true;
            complete(new LockReply.Lost<>());
            if (!busy) {
              leave();
            }
          }
        });
  }

  /** Makes the first step. */
  abstract void start();

  /** Decides what follows from the queue. */
  abstract void seen(Queue queue);

  /** Undoes what the request did, because nobody needs its result. */
  abstract void leave();

  /** Returns whether the wait is over. The next reply of the store decides the result. */
  final boolean isLate() {
    return late;
  }

  final boolean isCancelled() {
    return cancelled;
  }

  /** Returns whether the request needs no more steps. */
  final boolean isOver() {
    return cancelled || reply.isDone();
  }

  /** Continues with the result, as a step of this request. No other step runs meanwhile. */
  final <R> void await(CompletableFuture<R> result, Consumer<R> step) {
    busy = true;
    var _ =
        result.whenComplete(
            (value, error) ->
                executor.run(
                    () -> {
                      busy = false;
                      if (error == null) {
                        step.accept(value);
                      } else {
                        stopWaiting();
                        reply.completeExceptionally(error);
                        leave();
                      }
                    }));
  }

  /** Runs the step after a short pause. */
  final void retry(Runnable step) {
    await(scheduler.after(PAUSE), _ -> step.run());
  }

  /** Runs a task of this request after the time, unless the returned future is cancelled. */
  final CompletableFuture<?> later(Duration time, Runnable task) {
    CompletableFuture<?> due = scheduler.after(time);
    var _ = due.thenRun(() -> executor.run(task));
    return due;
  }

  /** Returns whether the contenders' keys may lie in several shards. */
  final boolean isDivided() {
    return !watches.isInOneShard(reader.span());
  }

  /** Reads the queue. */
  final void readQueue() {
    closeWatches();
    boolean wasDivided = isDivided();
    await(
        reader.read(),
        reading -> {
          if (cancelled) {
            leave();
          } else {
            switch (reading) {
              // Revisions of different shards do not tell which contender came first.
              case Reading.Read _ when wasDivided || isDivided() -> fail(LockReply.divided());
              case Reading.Read(Queue queue) -> seen(queue);
              case Reading.Failed(ReadFailure.Denied(Denial why)) ->
                  fail(new LockReply.Failed<>(new WriteReply.Denied(why)));
              case Reading.Failed(ReadFailure.Refused(Refusal why)) -> refuse(why, this::readQueue);
              case Reading.Failed _ -> retry(this::readQueue); // compacted between two pages
            }
          }
        });
  }

  /** Repeats the step if the reason of the refusal may pass, and there is time left. */
  final void refuse(Refusal why, Runnable step) {
    if (!late && !cancelled && mayPass(why)) {
      retry(step);
    } else {
      fail(new LockReply.Failed<>(new WriteReply.Refused(why)));
    }
  }

  static boolean mayPass(Refusal why) {
    return why == Refusal.NO_LEADER
        || why == Refusal.OVERLOADED
        || why == Refusal.TIMED_OUT
        || why == Refusal.MOVED;
  }

  /** Reads the queue again once the keys have changed after the revision. */
  final void watch(KeyRange range, Set<KeyChange.Kind> kinds, long revision) {
    int opened = generation;
    open.add(
        watches.open(
            new WatchQuery(range, kinds, revision + 1, 0, false, WatchQuery.PROGRESS_INTERVAL),
            new Watcher() {
              @Override
              public boolean isReady() {
                return true;
              }

              @Override
              public void next(WatchSignal signal) {
                if (signal instanceof WatchSignal.Changed || signal instanceof WatchSignal.Ended) {
                  executor.run(() -> signalled(opened, signal));
                }
              }
            }));
  }

  private void signalled(int opened, WatchSignal signal) {
    if (opened != generation || isOver()) {
      return;
    }
    closeWatches(); // a transfer of keys ends all of them at once, and one reading is enough
    switch (signal) {
      case WatchSignal.Compacted _ -> retry(this::readQueue);
      case WatchSignal.Refused(Refusal why) when mayPass(why) -> retry(this::readQueue);
      case WatchSignal.Ended ended -> fail(new LockReply.Unwatched<>(ended));
      default -> readQueue();
    }
  }

  /** Fails the request, and undoes what it did. */
  void fail(LockReply<T> why) {
    complete(why);
    leave();
  }

  final void complete(LockReply<T> result) {
    stopWaiting();
    reply.complete(result);
  }

  private void stopWaiting() {
    closeWatches();
    deadline.cancel(false);
  }

  private void closeWatches() {
    generation++;
    open.forEach(Watch::cancel);
    open.clear();
  }
}
