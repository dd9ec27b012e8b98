package io.raftkv.application.budget;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The memory for the events that the clients of a node's watches have not read yet. Each stream has
 * a {@link WatchBuffer}. While the memory is taken, large events wait, and clients that read too
 * slowly lose their connections. Thread-safe; no method blocks.
 */
final class WatchBudget {
  /** The time in which a client must read events of any size while the memory is taken. */
  private static final long READ_NANOS = Duration.ofSeconds(1).toNanos();

  /** The further time for each byte, which requires 4 MB a second. */
  private static final long READ_NANOS_PER_BYTE = 250;

  private final long limit;
  private final LongSupplier nanos;
  private final Executor later;
  private final Runnable countDisconnect;
  // Guarded by this, like the fields of buffers.
  private final Set<WatchBuffer> holders = new LinkedHashSet<>();
  private final SequencedMap<Waiter, Long> waiting = new LinkedHashMap<>(); // with their bytes
  private long taken;
  private boolean isCheckDue;

  /** A watch that waits for memory. */
  interface Waiter {
    /** Says that it is this watch's turn. Must not block. */
    void retry();
  }

  /**
   * Creates a budget.
   *
   * @param limit the bytes from which on events wait. The last event may exceed it
   * @param later runs a task after some milliseconds, never at once
   */
  WatchBudget(long limit, LongSupplier nanos, Executor later, Runnable countDisconnect) {
    this.limit = limit;
    this.nanos = nanos;
    this.later = later;
    this.countDisconnect = countDisconnect;
  }

  /**
   * Takes memory for an event, or returns false and lets the waiter retry later.
   *
   * @param hasTurn whether the waiter was told to retry
   */
  synchronized boolean take(WatchBuffer buffer, long bytes, Waiter waiter, boolean hasTurn) {
    if (buffer.isClosed) {
      return true; // nothing is sent any more
    }
    releaseIfRead(buffer);
    if (taken >= limit && waiting.isEmpty()) {
      List.copyOf(holders).forEach(this::releaseIfRead);
    }
    if (taken < limit && (hasTurn || waiting.isEmpty())) {
      force(buffer, bytes);
      return true;
    }
    if (hasTurn) {
      waiting.putFirst(waiter, bytes);
    } else {
      waiting.put(waiter, bytes);
    }
    checkLater();
    return false;
  }

  /** Takes memory for an event that could also be sent later, if half of the budget stays free. */
  synchronized boolean takeSpare(WatchBuffer buffer, long bytes) {
    boolean isSpare = waiting.isEmpty() && taken + bytes <= limit / 2;
    if (isSpare) {
      force(buffer, bytes);
    } else {
      checkLater(); // idle streams may have read their events long ago
    }
    return isSpare;
  }

  /** Counts an event that must not wait any more, even beyond the budget. */
  synchronized void force(WatchBuffer buffer, long bytes) {
    if (!buffer.isClosed) {
      releaseIfRead(buffer);
      add(buffer, bytes);
      buffer.isSending = false;
    }
  }

  /** Notes that the transport has all events for which the buffer has taken memory. */
  synchronized void startSending(WatchBuffer buffer) {
    buffer.isSending = true;
    buffer.readDeadline = nanos.getAsLong() + READ_NANOS + buffer.bytes * READ_NANOS_PER_BYTE;
  }

  /** Counts small events that have filled a transport, unless the buffer is counted already. */
  synchronized void countFull(WatchBuffer buffer, long bytes) {
    if (!buffer.isClosed && buffer.bytes == 0) {
      add(buffer, bytes);
      startSending(buffer);
      if (taken >= limit) {
        checkLater();
      }
    }
  }

  /**
   * Counts events behind a full transport, and returns whether half of the budget is still free.
   */
  synchronized boolean countAhead(WatchBuffer buffer, long bytes) {
    if (!buffer.isClosed) {
      add(buffer, bytes);
      buffer.readDeadline += bytes * READ_NANOS_PER_BYTE;
    }
    boolean isSpare = waiting.isEmpty() && taken <= limit / 2;
    if (!isSpare) {
      checkLater(); // idle streams may have read their events long ago
    }
    return isSpare && !buffer.isClosed;
  }

  synchronized void stopWaiting(Waiter waiter) {
    waiting.remove(waiter);
  }

  synchronized void close(WatchBuffer buffer) {
    buffer.isClosed = true;
    release(buffer);
  }

  private void add(WatchBuffer buffer, long bytes) {
    holders.add(buffer);
    long before = buffer.bytes;
    buffer.bytes = before + bytes;
    taken += bytes;
  }

  synchronized void releaseIfRead(WatchBuffer buffer) {
    if (buffer.bytes > 0 && buffer.isSending && buffer.isRead()) {
      long unsent = Math.min(buffer.bytes, buffer.unloadedBytes.get());
      release(buffer);
      if (unsent > 0) {
        add(buffer, unsent);
      }
    }
  }

  private void release(WatchBuffer buffer) {
    holders.remove(buffer);
    taken -= buffer.bytes;
    buffer.bytes = 0;
  }

  private void checkLater() {
    if (!isCheckDue) {
      isCheckDue = true;
      later.execute(() -> check().forEach(Runnable::run));
    }
  }

  /** Returns the steps that disconnect slow readers and resume waiters. */
  private synchronized List<Runnable> check() {
    isCheckDue = false;
    List<Runnable> steps = new ArrayList<>();
    List.copyOf(holders).forEach(this::releaseIfRead);
    long now = nanos.getAsLong();
    long aim = taken < limit || waiting.isEmpty() ? limit : limit / 2;
    for (WatchBuffer holder : List.copyOf(holders)) {
      boolean hasUnread = holder.isSending && holder.bytes > holder.unloadedBytes.get();
      if (taken >= aim && hasUnread && now - holder.readDeadline >= 0) {
        close(holder);
        countDisconnect.run();
        steps.add(holder::disconnect);
      }
    }
    long free = limit - taken;
    while (free > 0 && !waiting.isEmpty()) {
      Map.Entry<Waiter, Long> first = waiting.pollFirstEntry();
      free -= first.getValue();
      steps.add(first.getKey()::retry);
    }
    if (!waiting.isEmpty() || taken >= limit) {
      checkLater();
    }
    return steps;
  }
}
