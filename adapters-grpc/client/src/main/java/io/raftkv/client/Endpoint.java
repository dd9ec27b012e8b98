package io.raftkv.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A server that the client can call, with its gRPC channel. Thread-safe. */
final class Endpoint {
  /** The shortest time between two attempts to reconnect. */
  private static final long RECONNECT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final Metadata.Key<String> NODE =
      Metadata.Key.of("raftkv-node", Metadata.ASCII_STRING_MARSHALLER);

  private final String name;
  private final int index;
  private final ManagedChannel channel;
  private final AtomicLong reconnectedAt =
      new AtomicLong(System.nanoTime() - RECONNECT_INTERVAL_NANOS);

  private final CallStreams streams = new CallStreams();
  private volatile @Nullable String tag;
  private volatile @Nullable LeaderHint leaderHint;

  Endpoint(String name, int index, ManagedChannel channel) {
    this.name = name;
    this.index = index;
    this.channel = channel;
  }

  /** Returns the name from the client's settings. */
  String name() {
    return name;
  }

  /** Returns the headers of a request that a node answers with its tag, even without shards. */
  static Metadata askingForTag() {
    Metadata headers = new Metadata();
    headers.put(NODE, "?");
    return headers;
  }

  /** Records the node's tag from the headers of a response. */
  void recordTag(Metadata headers) {
    tag = headers.get(NODE);
  }

  /** Returns the tag of the node that responded last; null unless its store has shards. */
  @Nullable String tag() {
    return tag;
  }

  void recordLeader(@Nullable LeaderHint hint) {
    leaderHint = hint;
  }

  /** Returns the leader that the last response to a write has named; null for none. */
  @Nullable LeaderHint leaderHint() {
    return leaderHint;
  }

  /** Returns whether a node has advertised this endpoint, which is none of the client's own. */
  boolean isDirect() {
    return index < 0;
  }

  CallStreams streams() {
    return streams;
  }

  int index() {
    return index;
  }

  /**
   * Returns the channel for calls. If the last connection failed, the channel reconnects at once.
   * Its own pause could last minutes, and the {@link RetryPolicy} already decides on pauses.
   */
  ManagedChannel channel() {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      long now = System.nanoTime();
      long last = reconnectedAt.get();
      if (now - last >= RECONNECT_INTERVAL_NANOS && reconnectedAt.compareAndSet(last, now)) {
        channel.resetConnectBackoff();
      }
    }
    return channel;
  }

  /** Closes the connection and fails the calls that use it. */
  void close() {
    channel.shutdownNow();
  }

  /** Waits until the connection is closed, but no longer than the given time. */
  void awaitClosed(long nanos) throws InterruptedException {
    channel.awaitTermination(nanos, TimeUnit.NANOSECONDS);
  }
}
