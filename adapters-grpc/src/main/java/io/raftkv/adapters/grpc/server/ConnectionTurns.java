package io.raftkv.adapters.grpc.server;

import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.fairness.ClientId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;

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

  private final ClientId client;
  private final long turnBytes;
  private final AtomicLong unaskedOfAll;
  private final SequencedMap<Runnable, Long> waiting = new LinkedHashMap<>();
  private Runnable onChange = () -> {};
  private long askedBytes;
  private long unaskedBytes;
  private boolean isAsking;
  private boolean isCrowded;

  /** Whether a caller has waited in vain. The oldest ones would then give up in their turns. */
  private boolean isNewestFirst;

  /**
   * Creates the turns of a connection.
   *
   * @param unaskedOfAll the bytes without a turn, of all connections of the server
   */
  ConnectionTurns(ClientId client, ByteBudget budget, AtomicLong unaskedOfAll) {
    this.client = client;
    this.unaskedOfAll = unaskedOfAll;
    turnBytes = budget.turnBytes();
  }

  ClientId client() {
    return client;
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
    if (!isCrowded && unaskedBytes > Math.max(FEW_BYTES, room / ROOM_PARTS)) {
      isCrowded = true;
      onChange.run();
    }
    checkCalm();
  }

  private void checkCalm() {
    if (isCrowded && waiting.isEmpty() && askedBytes + unaskedBytes <= FEW_BYTES / 2) {
      isCrowded = false;
      onChange.run();
    }
  }

  /** Runs the step, perhaps at once, when the connection may ask for so many more bytes. */
  void add(Runnable ask, long bytes) {
    waiting.put(ask, bytes);
    askNext();
  }

  /** Gives back a part of the bytes for which a step has run. */
  void give(long bytes) {
    askedBytes -= bytes;
    askNext();
  }

  /**
   * Ends what {@link #add} has begun, whether or not the step has run.
   *
   * @param hasArrived whether the whole message is there
   */
  void remove(Runnable ask, long bytes, boolean hasArrived) {
    if (waiting.remove(ask) == null) {
      askedBytes -= bytes;
    } else if (!hasArrived) {
      isNewestFirst = true;
    }
    askNext();
    checkCalm();
  }

  private void askNext() {
    if (isAsking) {
      return; // a step was refused at once
    }
    isAsking = true;
    try {
      SequencedMap<Runnable, Long> order = isNewestFirst ? waiting.reversed() : waiting;
      while (!order.isEmpty()
          && (askedBytes == 0 || askedBytes + order.firstEntry().getValue() <= turnBytes / 2)) {
        var next = order.pollFirstEntry();
        askedBytes += next.getValue();
        next.getKey().run();
      }
      isNewestFirst &= !waiting.isEmpty();
    } finally {
      isAsking = false;
    }
  }
}
