package io.raftkv.adapters.grpc.server;

import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.fairness.ClientId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The large messages of one connection that wait for their turns, in the order of their arrival.
 * The connection asks for at most half of the node's memory for them, so that a client that pauses
 * stops no other. For one event loop.
 */
final class ConnectionTurns {

  private final ClientId client;
  private final long bytesMax;
  private final SequencedMap<Runnable, Long> waiting = new LinkedHashMap<>();
  private long askedBytes;
  private boolean isAsking;

  ConnectionTurns(ClientId client, ByteBudget budget) {
    this.client = client;
    bytesMax = budget.turnBytes() / 2;
  }

  ClientId client() {
    return client;
  }

  /** Runs the step, perhaps at once, when the connection may ask for so many more bytes. */
  void add(Runnable ask, long bytes) {
    waiting.put(ask, bytes);
    askNext();
  }

  /** Ends what {@link #add} has begun, whether or not the step has run. */
  void remove(Runnable ask, long bytes) {
    if (waiting.remove(ask) == null) {
      askedBytes -= bytes;
    }
    askNext();
  }

  private void askNext() {
    if (isAsking) {
      return; // a step was refused at once
    }
    isAsking = true;
    try {
      while (!waiting.isEmpty()
          && (askedBytes == 0 || askedBytes + waiting.firstEntry().getValue() <= bytesMax)) {
        var next = waiting.pollFirstEntry();
        askedBytes += next.getValue();
        next.getKey().run();
      }
    } finally {
      isAsking = false;
    }
  }
}
