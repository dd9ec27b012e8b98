package io.raftkv.adapters.grpc.server;

import io.raftkv.application.batching.Adaptation;
import io.raftkv.application.budget.ByteBudget;
import io.raftkv.application.budget.ProxyBuffers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Keeps the waiting messages of one connection from holding up its other streams. HAProxy stops
 * reading a client's whole connection while one stream has no window. A message that has its turn
 * would then never arrive, nor would a renewal. Once a {@link StallProbe} has shown such a peer,
 * waiting messages arrive into the node's {@link ProxyBuffers}. Those without room are refused
 * after half a second. For one event loop.
 */
final class ProxyBuffering {
  /** The time between two looks at a connection that has large messages. */
  static final Duration TICK = Duration.ofMillis(50);

  /** The ticks for which messages without room may hold up a proxy's connection. */
  private static final int HELD_TICKS_MAX = 10;

  private final ByteBudget budget;
  private final ProxyBuffers buffers;
  private final StallProbe probe;
  private final Executor afterTick;
  private final Set<Message> waiting = new LinkedHashSet<>(); // at the peer
  private final Set<Message> arriving = new HashSet<>();
  private final Map<Message, Long> buffered = new HashMap<>();
  private long bufferedBytes;
  private boolean isProxy;
  private boolean isTickDue;

  /** Whether the connection has had two large messages at once. Those of nginx never have. */
  private boolean isShared;

  /** The ticks of this burst in which a message had no room. Then none waits any more. */
  private int heldTicks;

  /** The large message of a stream. */
  interface Message {
    /** Returns the number of bytes that the peer has yet to send. */
    long unsentBytes();

    /** Returns whether flow control lets the peer send now. */
    boolean hasWindow();

    /** Returns whether the peer may have bytes of the stream that flow control holds back. */
    boolean isHeldBack();

    /** Lets the rest of the message arrive, and keeps it until its turn. */
    void buffer();

    /** Ends the call, since the message can wait nowhere. */
    void refuse();
  }

  /**
   * Creates the buffering of a connection.
   *
   * @param afterTick runs a step on the connection's thread after a {@link #TICK}
   */
  ProxyBuffering(ByteBudget budget, StallProbe probe, Executor afterTick) {
    this.budget = budget;
    this.probe = probe;
    this.afterTick = afterTick;
    buffers = budget.proxyBuffers();
  }

  /** Returns the bytes that the connection's buffered messages may take. */
  long bufferedBytes() {
    return bufferedBytes;
  }

  /** Returns whether the peer has shown itself to be a proxy. */
  boolean isProxy() {
    return isProxy;
  }

  /**
   * Notes that the stream has no window until the message's turn. A compressed message may be
   * complete. It then holds back the next one, which gRPC would not count, and so gets no buffer.
   */
  void awaitsTurn(Message message) {
    arriving.remove(message);
    waiting.add(message);
    isShared |= waiting.size() + arriving.size() + buffered.size() > 1;
    if (isProxy) {
      buffer(message);
    }
    if (heldTicks >= HELD_TICKS_MAX && waiting.contains(message) && message.isHeldBack()) {
      message.refuse();
    }
    tickLater();
  }

  /** Notes that the message has its turn. */
  void hasTurn(Message message) {
    remove(message);
    if (message.unsentBytes() > 0) {
      arriving.add(message);
      tickLater();
    }
  }

  /** Notes that bytes of the stream have arrived. */
  void progressed(Message message) {
    if (arriving.contains(message)) {
      probe.noteData();
    }
  }

  /** Forgets the message, and gives back the memory of its buffer. Idempotent. */
  void remove(Message message) {
    waiting.remove(message);
    arriving.remove(message);
    Long bytes = buffered.remove(message);
    if (bytes != null) {
      bufferedBytes -= bytes;
      buffers.give(bytes);
    }
  }

  private void buffer(Message message) {
    long bytes = message.unsentBytes();
    if (bytes > 0 && buffers.take(bytes, bufferedBytes)) {
      waiting.remove(message);
      arriving.add(message);
      buffered.put(message, bytes);
      bufferedBytes += bytes;
      Adaptation.BUFFERED_MESSAGE.note();
      message.buffer();
    }
  }

  private void tickLater() {
    if (!isTickDue && !(waiting.isEmpty() && arriving.isEmpty())) {
      isTickDue = true;
      afterTick.execute(this::tick);
    }
  }

  private void tick() {
    isTickDue = false;
    arriving.removeIf(message -> message.unsentBytes() == 0);
    // A ping also wakes HAProxy 2.6, which can stop sending although all its streams have windows.
    probe.tick(
        arriving.stream().anyMatch(Message::hasWindow)
            && (isProxy || !waiting.isEmpty() || budget.hasWaiters()));
    if (probe.isStalled()) {
      isProxy = true;
      buffers.noteStall();
    }
    if (isProxy || buffers.hasStall()) {
      List.copyOf(waiting).forEach(this::buffer);
    }
    List<Message> held =
        isProxy && isShared ? waiting.stream().filter(Message::isHeldBack).toList() : List.of();
    if (waiting.isEmpty() && arriving.isEmpty()) {
      heldTicks = 0;
    } else if (!held.isEmpty() && heldTicks < HELD_TICKS_MAX) {
      heldTicks++;
    }
    if (heldTicks >= HELD_TICKS_MAX) {
      held.forEach(Message::refuse);
    }
    tickLater();
  }
}
