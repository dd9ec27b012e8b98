package io.raftkv.adapters.http.routes.watch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The server-sent events of one watch that its client has not taken yet. One thread adds events,
 * another thread sends them.
 */
final class PendingEvents {
  /** The number of unread bytes from which a client counts as slow and gets no further events. */
  private static final long BYTES_MAX = 64 << 10;

  private final Queue<ByteBuffer> events = new ConcurrentLinkedQueue<>();
  private final AtomicLong bytes = new AtomicLong();
  private volatile boolean refused;

  /** The connection to the client. */
  @FunctionalInterface
  interface Client {
    /** Takes bytes from the buffer, and returns how many; 0 if it can take none now. */
    int take(ByteBuffer bytes) throws IOException;
  }

  /** The result of sending events. */
  enum Sent {
    /** The client took a part of the events, or none. */
    PART,
    /** The client took all events; more may follow. */
    ALL,
    /** The client took the last event of the stream. */
    LAST
  }

  /**
   * Returns whether there is room for another event. A result of false is remembered until {@link
   * #awaitsRoom} asks for it.
   */
  boolean hasRoom() {
    if (bytes.get() < BYTES_MAX) {
      return true;
    }
    refused = true;
    return bytes.get() < BYTES_MAX; // all may have been sent before this flag was set
  }

  /** Returns whether {@link #hasRoom} has returned false since this method was last called. */
  boolean awaitsRoom() {
    boolean was = refused;
    if (was) {
      refused = false;
    }
    return was;
  }

  void add(byte[] event) {
    bytes.addAndGet(event.length);
    events.add(ByteBuffer.wrap(event));
  }

  /**
   * Ends the stream after the events that have been added. An empty buffer marks the end: as a part
   * of the queue, the mark cannot overtake an event.
   */
  void end() {
    events.add(ByteBuffer.allocate(0));
  }

  boolean isEmpty() {
    return events.isEmpty();
  }

  /** Sends events until the client takes no more of them. */
  Sent sendTo(Client client) throws IOException {
    for (ByteBuffer next = events.peek(); next != null; next = events.peek()) {
      if (!next.hasRemaining()) {
        return Sent.LAST;
      }
      while (next.hasRemaining()) {
        int written = client.take(next);
        if (written == 0) {
          return Sent.PART;
        }
        bytes.addAndGet(-written);
      }
      events.remove();
    }
    return Sent.ALL;
  }
}
