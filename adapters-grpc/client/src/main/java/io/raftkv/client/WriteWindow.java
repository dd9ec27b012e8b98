package io.raftkv.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A window that limits how many writes of a client are under way, and numbers them. Thread-safe.
 *
 * <p>A server remembers the outcomes of a client's latest writes: up to a weight of 128, in the
 * order of their sequence numbers. A write must not be forgotten while the client may still send it
 * again. Therefore the writes from the oldest unfinished one to the newest never weigh more than
 * that limit. Finished writes between the two count as well.
 */
final class WriteWindow {
  /** The total weight of the writes that a server remembers for a client. */
  static final int WEIGHT_MAX = 128;

  /** The number of operations in a transaction that add one to its weight. */
  static final int WRITES_PER_WEIGHT = 16;

  private final int waitingMax;
  private final ReentrantLock lock = new ReentrantLock(); // guards the fields below
  private final Deque<Slot> span = new ArrayDeque<>(); // from the oldest unfinished write on
  private final Deque<Slot> waiting = new ArrayDeque<>();
  private int spanWeight;
  private long sequence;

  WriteWindow(int waitingMax) {
    this.waitingMax = waitingMax;
  }

  /** The slot of a write in the window, or in the queue for it. */
  final class Slot {
    private final int weight;
    private final Runnable admitted;
    private long number; // 0 while the write waits
    private boolean left;

    private Slot(int weight, Runnable admitted) {
      this.weight = weight;
      this.admitted = admitted;
    }

    /** Returns the sequence number of the write; 0 while the write waits. */
    long number() {
      lock.lock();
      try {
        return number;
      } finally {
        lock.unlock();
      }
    }

    /**
     * Gives up the slot, because the write has ended or will not be sent. Admits waiting writes,
     * whose callbacks run on this thread.
     */
    void leave() {
      List<Slot> now;
      lock.lock();
      try {
        if (left) {
          return;
        }
        left = true;
        if (number == 0) {
          waiting.remove(this);
        }
        now = admit();
      } finally {
        lock.unlock();
      }
      now.forEach(slot -> slot.admitted.run());
    }
  }

  /**
   * Creates the slot of a write, which does not request admission yet.
   *
   * @param admitted the callback for a write that had to wait
   */
  Slot slot(int weight, Runnable admitted) {
    return new Slot(weight, admitted);
  }

  /** The result of a write's request for admission. */
  enum Admission {
    /** The write has its number. Its callback does not run. */
    NOW,
    /** The write waits. Its callback runs when it is admitted. */
    LATER,
    /** Too many writes wait already. */
    REFUSED
  }

  /** Requests the admission of a write. */
  Admission enter(Slot slot) {
    lock.lock();
    try {
      if (waiting.size() >= waitingMax) {
        return Admission.REFUSED;
      }
      waiting.addLast(slot);
      if (waiting.size() > 1 || !fits(slot)) {
        return Admission.LATER;
      }
      waiting.removeLast();
      take(slot);
      return Admission.NOW;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the weight of the writes from the oldest unfinished one on. */
  int weight() {
    lock.lock();
    try {
      return spanWeight;
    } finally {
      lock.unlock();
    }
  }

  private boolean fits(Slot slot) {
    return spanWeight + slot.weight <= WEIGHT_MAX;
  }

  private void take(Slot slot) {
    sequence++;
    slot.number = sequence;
    span.addLast(slot);
    spanWeight += slot.weight;
  }

  private List<Slot> admit() {
    for (Slot oldest = span.peekFirst(); oldest != null && oldest.left; oldest = span.peekFirst()) {
      spanWeight -= oldest.weight;
      span.removeFirst();
    }
    List<Slot> now = new ArrayList<>();
    for (@Nullable Slot first = waiting.peekFirst();
        first != null && fits(first);
        first = waiting.peekFirst()) {
      waiting.removeFirst();
      take(first);
      now.add(first);
    }
    return now;
  }
}
