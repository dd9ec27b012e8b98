package io.raftkv.adapters.grpc.server;

import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.fairness.ClientId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The large messages of one connection that wait for their turns, in the order of their arrival.
 * The connection asks for at most half of the node's memory for them, so that a client that pauses
 * stops no other. It is crowded while too many of its bytes have arrived without a turn. For one
 * event loop.
 */
final class ConnectionTurns {
  /** The unasked bytes that never make a connection crowded. */
  private static final int FEW_BYTES = 64 << 10;

  /** A connection may hold this part of the room for unasked bytes that is left. */
  private static final int ROOM_PARTS = 4;

  private static final int BURSTING_CONNECTIONS = 32;

  private final ClientId client;
  private final long turnBytes;
  private final AtomicLong unaskedOfAll;
  private final LongSupplier nanoTime;
  private final SequencedMap<Waiter, Wait> waiting = new LinkedHashMap<>();
  private Runnable onChange = () -> {};
  private long askedBytes;
  private long unaskedBytes;
  private boolean isAsking;
  private boolean isCrowded;

  // The wait of a caller who has given up. It is forgotten once nothing was shed for that long.
  private long vainNanos;
  private long lastExcess;

  /** A message that waits. */
  interface Waiter {
    /** Asks the node for the message's memory. */
    void ask();

    /** Refuses the message as a part of a lasting excess. Its owner still calls {@link #remove}. */
    void shed();
  }

  private record Wait(long bytes, long since, long nanosLeft) {}

  /**
   * Creates the turns of a connection.
   *
   * @param unaskedOfAll the bytes without a turn, of all connections of the server
   */
  ConnectionTurns(
      ClientId client, ByteBudget budget, AtomicLong unaskedOfAll, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.client = client;
    this.unaskedOfAll = unaskedOfAll;
    turnBytes = budget.turnBytes();
  }

  ClientId client() {
    return client;
  }

  /** Returns what each of some thirty connections may send at once, if all begin a burst. */
  long earlyBytes() {
    return turnBytes / BURSTING_CONNECTIONS;
  }

  boolean isCrowded() {
    return isCrowded;
  }

  /** Sets the step that runs whenever {@link #isCrowded} has changed. */
  void onChange(Runnable step) {
    onChange = step;
  }

  /** Counts bytes that have arrived without a turn, or gives them back if they are negative. */
  void addUnasked(long bytes) {
    unaskedBytes += bytes;
    long room = turnBytes - unaskedOfAll.addAndGet(bytes);
    checkCrowded(room / ROOM_PARTS);
    checkCalm();
  }

  /**
   * Notes that a message has to wait. Further ones would keep their early bytes for long, and gain
   * no time by them.
   */
  void noteShortage() {
    checkCrowded(0);
  }

  private void checkCrowded(long shareBytes) {
    if (!isCrowded && unaskedBytes > Math.max(FEW_BYTES, shareBytes)) {
      isCrowded = true;
      onChange.run();
    }
  }

  private void checkCalm() {
    if (isCrowded && waiting.isEmpty() && askedBytes + unaskedBytes <= FEW_BYTES / 2) {
      isCrowded = false;
      onChange.run();
    }
  }

  /**
   * Lets the waiter ask, perhaps at once, when the connection may ask for so many more bytes.
   *
   * @param nanosLeft the time until its caller's deadline
   * @param hasHadTurn whether it needs more than it got, and so goes first
   */
  void add(Waiter waiter, long bytes, long nanosLeft, boolean hasHadTurn) {
    Wait wait = new Wait(bytes, nanoTime.getAsLong(), nanosLeft);
    var _ = hasHadTurn ? waiting.putFirst(waiter, wait) : waiting.putLast(waiter, wait);
    askNext();
  }

  /**
   * Ends what {@link #add} has begun, whether or not the waiter has asked.
   *
   * @param hasArrived whether the whole message is there
   */
  void remove(Waiter waiter, long bytes, boolean hasArrived) {
    Wait wait = waiting.remove(waiter);
    if (wait == null) {
      askedBytes -= bytes;
    } else if (!hasArrived) {
      long now = nanoTime.getAsLong();
      if (now - wait.since >= recentVainNanos(now) / 2) {
        vainNanos = now - wait.since;
        lastExcess = now;
      }
    }
    askNext();
    checkCalm();
  }

  private long recentVainNanos(long now) {
    return now - lastExcess <= vainNanos ? vainNanos : 0;
  }

  /**
   * Returns whether a message has used half of its time, while callers with about as much time wait
   * in vain. Otherwise each turn of a lasting excess would come too late.
   */
  private boolean isExcess(Wait wait, long now) {
    long vain = recentVainNanos(now);
    return vain > 0 && wait.nanosLeft / 2 <= Math.min(now - wait.since, vain);
  }

  private void askNext() {
    if (isAsking) {
      return; // a waiter was refused at once
    }
    isAsking = true;
    try {
      while (!waiting.isEmpty()
          && (askedBytes == 0
              || askedBytes + waiting.firstEntry().getValue().bytes <= turnBytes / 2)) {
        var next = waiting.pollFirstEntry();
        askedBytes += next.getValue().bytes;
        long now = nanoTime.getAsLong();
        if (isExcess(next.getValue(), now)) {
          lastExcess = now;
          next.getKey().shed();
        } else {
          next.getKey().ask();
        }
      }
    } finally {
      isAsking = false;
    }
  }
}
