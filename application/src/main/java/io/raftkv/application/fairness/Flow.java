package io.raftkv.application.fairness;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The waiting work of a connection, of a user with all its connections, or of all users. The
 * children of a flow take turns by cost, as in start-time fair queueing (Goyal, Vin and Cheng,
 * 1996). Not thread-safe.
 */
final class Flow<T> {
  private final @Nullable Flow<T> parent;
  private final Map<Object, Flow<T>> children = new LinkedHashMap<>();
  private final TreeSet<Flow<T>> backlog =
      new TreeSet<>(
          Comparator.<Flow<T>>comparingLong(flow -> flow.start)
              .thenComparingLong(flow -> flow.arrival));
  private final Queue<Entry<T>> entries = new ArrayDeque<>(1);
  private long bytes;
  private long underWay;
  private long start; // the parent's virtual time at which the next turn is due
  private long arrival;
  private long virtualTime;
  private long arrivals;

  private record Entry<T>(T work, long bytes, long cost) {}

  Flow(@Nullable Flow<T> parent) {
    this.parent = parent;
  }

  Flow<T> child(Object name) {
    return children.computeIfAbsent(name, _ -> new Flow<>(this));
  }

  /** Returns the memory of the waiting work. */
  long bytes() {
    return bytes;
  }

  boolean isIdle() {
    return bytes == 0 && underWay == 0;
  }

  /** Adds work of at least one byte to a flow without children. */
  void add(T work, long size, long cost) {
    entries.add(new Entry<>(work, size, cost));
    resize(size);
  }

  private void resize(long more) {
    boolean wasIdle = bytes == 0;
    bytes += more;
    if (parent != null) {
      if (wasIdle) {
        start = Math.max(start, parent.virtualTime);
        arrival = parent.arrivals++;
        parent.backlog.add(this);
      } else if (bytes == 0) {
        parent.backlog.remove(this);
      }
      parent.resize(more);
    }
  }

  /** Removes the work whose turn has come. The flow must not be empty. */
  T next() {
    if (entries.isEmpty()) {
      Flow<T> first = backlog.first();
      virtualTime = Math.max(virtualTime, first.start);
      return first.next();
    }
    charge(entries.element().cost());
    return remove();
  }

  private T remove() {
    Entry<T> first = entries.remove();
    resize(-first.bytes());
    return first.work();
  }

  /** Counts the cost of work that has begun, or with a negative number of work that has ended. */
  void addUnderWay(long cost) {
    underWay += cost;
    if (parent != null) {
      parent.addUnderWay(cost);
    }
  }

  /**
   * Returns whether the next work of a flow without children fits into its equal part of the limit.
   */
  boolean isBelowShare(long limit) {
    return !entries.isEmpty() && underWay + entries.element().cost() <= share(limit);
  }

  private long share(long limit) {
    return parent == null ? limit : parent.share(limit) / parent.backlog.size();
  }

  /** Delays the next turn of this flow and of its ancestors. */
  void charge(long cost) {
    if (parent != null) {
      // Otherwise ever new connections would keep the time still, and pass the others for good.
      parent.virtualTime += cost / (parent.backlog.size() + 1);
      boolean waits = bytes > 0 && parent.backlog.remove(this);
      start += cost;
      if (waits) {
        parent.backlog.add(this);
      }
      parent.charge(cost);
    }
  }

  /** Removes the overdue work, also behind work with a later deadline. */
  void removeOverdue(Predicate<T> isOverdue, List<T> removed) {
    for (int left = entries.size(); left > 0; left--) {
      if (isOverdue.test(entries.element().work())) {
        removed.add(remove());
      } else {
        entries.add(entries.remove());
      }
    }
    List.copyOf(backlog).forEach(child -> child.removeOverdue(isOverdue, removed));
  }

  /**
   * Forgets flows without work. A few are kept until their next turn is due, so that a client with
   * one costly request at a time pays for it.
   *
   * @param room the most flows to keep
   * @return the room that is left
   */
  int forgetIdle(int room) {
    int left = room;
    for (Iterator<Flow<T>> all = children.values().iterator(); all.hasNext(); ) {
      Flow<T> child = all.next();
      boolean isIdle = child.isIdle();
      if (isIdle && (child.start <= virtualTime || left == 0)) {
        all.remove();
      } else {
        left = child.forgetIdle(isIdle ? left - 1 : left);
      }
    }
    return left;
  }
}
