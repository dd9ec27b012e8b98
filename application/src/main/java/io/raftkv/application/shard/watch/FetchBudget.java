package io.raftkv.application.shard.watch;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The memory for the changes that a node has fetched from other nodes, and that its watchers have
 * not taken yet. Feeds wait in the order of their arrival. While some wait, watches that keep their
 * memory for too long are ended. Only the thread of the watches uses it.
 */
final class FetchBudget {
  /** The time in which changes of any size must be fetched and taken while other feeds wait. */
  private static final long HOLD_NANOS = Duration.ofSeconds(2).toNanos();

  /** The further time for each byte, which requires 4 MB a second. */
  private static final long HOLD_NANOS_PER_BYTE = 250;

  private final long limit;
  private final LongSupplier nanos;
  private final Executor later;
  private final Map<Holder, Hold> holds = new LinkedHashMap<>();
  private final SequencedMap<Holder, Long> waiting = new LinkedHashMap<>(); // with their bytes
  private long taken;
  private boolean isCheckDue;

  /** A feed that needs memory. Its methods must not call the budget before they return. */
  interface Holder {
    /** Says that the memory is there. */
    void granted();

    /** Says that the memory was taken away. The holder must drop its changes. */
    void evicted();
  }

  private record Hold(long bytes, long deadline) {}

  /**
   * Creates a budget.
   *
   * @param limit the bytes from which on feeds wait. The last one may exceed it
   * @param later runs a task on the thread of the watches after a short pause
   */
  FetchBudget(long limit, LongSupplier nanos, Executor later) {
    this.limit = limit;
    this.nanos = nanos;
    this.later = later;
  }

  /** Asks for memory, for a holder that has none. */
  void request(Holder holder, long bytes) {
    waiting.put(holder, bytes);
    grant();
  }

  /** Frees the holder's memory, or ends its wait. */
  void release(Holder holder) {
    waiting.remove(holder);
    Hold hold = holds.remove(holder);
    if (hold != null) {
      taken -= hold.bytes();
      grant();
    }
  }

  private void grant() {
    while (taken < limit && !waiting.isEmpty()) {
      Map.Entry<Holder, Long> first = waiting.pollFirstEntry();
      long bytes = first.getValue();
      taken += bytes;
      holds.put(
          first.getKey(),
          new Hold(bytes, nanos.getAsLong() + HOLD_NANOS + bytes * HOLD_NANOS_PER_BYTE));
      first.getKey().granted();
    }
    if (!waiting.isEmpty() && !isCheckDue) {
      isCheckDue = true;
      later.execute(this::evictSlowHolders);
    }
  }

  private void evictSlowHolders() {
    isCheckDue = false;
    long now = nanos.getAsLong();
    for (var held : new LinkedHashMap<>(holds).entrySet()) {
      if (!waiting.isEmpty() && now - held.getValue().deadline() >= 0) {
        held.getKey().evicted();
        release(held.getKey());
      }
    }
    grant();
  }
}
