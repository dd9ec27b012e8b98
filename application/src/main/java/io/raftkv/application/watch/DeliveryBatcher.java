package io.raftkv.application.watch;

import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.batching.Adaptation;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Collects the changes that are due for each watch, so that its watcher can send several in one
 * message. Only the thread of the {@link WatchLoop} may call its methods.
 *
 * <p>A message costs much more than a change in it. So a delivery to many watches is followed by a
 * short delay, in which further changes for many watches gather. Changes for few watches never
 * wait.
 */
final class DeliveryBatcher {
  /** The number of watches from which a revision may wait. */
  static final int MANY_WATCHES = 100;

  /**
   * The size of the waiting changes that ends a delay. Each change counts once, since the watches
   * share it.
   */
  static final int BYTES_MAX = 256 << 10;

  /** The number of collected changes over all watches that ends a delay. */
  static final int CHANGES_MAX = 100_000;

  /** About ten times the cost of a message. */
  private static final Duration DELAY_PER_WATCH = Duration.ofNanos(100_000);

  private static final Duration DELAY_MAX = Duration.ofMillis(30);

  private final BiConsumer<Duration, Runnable> timer;
  private final Consumer<Subscription> deliver;
  private final List<Subscription> prompt = new ArrayList<>();
  private final List<Subscription> delayed = new ArrayList<>();
  private long bytes;
  private long changes;
  private boolean isDelaying;

  /**
   * Creates a batcher without changes.
   *
   * @param timer runs a task on the same thread after a time
   * @param deliver passes on the {@linkplain Subscription#takeDue due changes} of a watch
   */
  DeliveryBatcher(BiConsumer<Duration, Runnable> timer, Consumer<Subscription> deliver) {
    this.timer = timer;
    this.deliver = deliver;
  }

  /** Adds a revision, with the signal that each of these watches is to get. */
  void add(
      Changes revision,
      Collection<Subscription> watches,
      Function<Subscription, WatchSignal.Changed> signals) {
    boolean mayWait = watches.size() >= MANY_WATCHES;
    for (Subscription watch : watches) {
      if (!mayWait) {
        prompt.add(watch);
      } else if (!watch.hasDue()) {
        delayed.add(watch);
      }
      WatchSignal.Changed signal = signals.apply(watch);
      watch.addDue(signal);
      changes += signal.shown().size();
    }
    bytes += mayWait ? bytes(revision) : 0;
    if (bytes >= BYTES_MAX || changes >= CHANGES_MAX) {
      deliverAll();
    }
  }

  private static long bytes(Changes revision) {
    long sum = 0;
    for (KeyChange change : revision.changes()) {
      sum +=
          change.approximateBytes()
              + (change.now().isTombstone() ? 0 : change.now().value().size());
      if (sum >= BYTES_MAX) {
        break; // a deletion may have millions
      }
    }
    return sum;
  }

  /** Delivers the changes that need not wait. */
  void deliverUndelayed() {
    if (isDelaying && !delayed.isEmpty()) {
      Adaptation.DELAYED_EVENTS.note();
      drain(prompt);
      return;
    }
    if (!delayed.isEmpty()) {
      isDelaying = true;
      Duration delay = DELAY_PER_WATCH.multipliedBy(delayed.size());
      timer.accept(delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX, this::endDelay);
    }
    deliverAll();
  }

  private void endDelay() {
    isDelaying = false;
    deliverUndelayed();
  }

  void deliverAll() {
    drain(prompt);
    drain(delayed);
    bytes = 0;
    changes = 0;
  }

  private void drain(List<Subscription> watches) {
    for (Subscription watch : watches) {
      if (watch.hasDue()) {
        deliver.accept(watch);
      }
    }
    watches.clear();
  }
}
