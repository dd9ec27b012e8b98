package io.raftkv.adapters.raft.replica;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/** The last entry that this node has applied. Callers can wait for it. Thread-safe. */
public final class AppliedIndex {
  private final Object lock = new Object();
  private final PriorityQueue<Waiter> waiters = // guarded by lock
      new PriorityQueue<>(Comparator.comparingLong(Waiter::index));
  private volatile long index;

  private record Waiter(long index, CompletableFuture<Void> reached) {}

  /** Creates an index of 0: nothing is applied yet. */
  public AppliedIndex() {}

  /** Returns the last entry that was applied. */
  public long get() {
    return index;
  }

  /** Notes that the entry was applied. For one thread at a time. */
  void advance(long applied) {
    List<Waiter> reached = List.of();
    synchronized (lock) {
      index = Math.max(index, applied);
      while (!waiters.isEmpty() && waiters.element().index() <= index) {
        reached = reached.isEmpty() ? new ArrayList<>() : reached;
        reached.add(waiters.remove());
      }
    }
    reached.forEach(waiter -> waiter.reached().complete(null));
  }

  /**
   * Returns a future that completes when the entry has been applied. A caller that gives up cancels
   * it or lets it time out.
   */
  public CompletableFuture<Void> reached(long awaited) {
    if (index >= awaited) {
      return CompletableFuture.completedFuture(null);
    }
    synchronized (lock) {
      if (index >= awaited) {
        return CompletableFuture.completedFuture(null);
      }
      CompletableFuture<Void> reached = new CompletableFuture<>();
      waiters.add(new Waiter(awaited, reached));
      return reached;
    }
  }

  /** Forgets the futures of callers that gave up. Called regularly. */
  public void forgetAbandoned() {
    synchronized (lock) {
      waiters.removeIf(waiter -> waiter.reached().isDone());
    }
  }
}
