package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.link.PeerConnection;
import io.raftkv.adapters.raft.link.PeerThreads;
import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.adapters.raft.rpc.PeerChannel;
import io.raftkv.adapters.raft.rpc.PeerLoss;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import io.raftkv.adapters.raft.rpc.TimelineCheck;
import io.raftkv.application.budget.SharedLimit;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The connections of this node to other nodes, by address. All groups share them. A connection is
 * opened when it is first needed, and reopened after a failure. Thread-safe.
 */
public final class PeerChannels implements AutoCloseable {
  private final Map<String, Opened> channels = new ConcurrentHashMap<>();

  /** The bytes that wait for the network. Each connection has a share. */
  private final SharedLimit unsent;

  private final @Nullable PeerSecurity security;
  private final PeerThreads threads;
  private final TimelineCheck timelines;
  private final BiConsumer<String, PeerLoss> lost;
  private volatile Function<String, PeerObserver> observers = _ -> PeerObserver.NONE;

  private record Opened(PeerConnection connection, PeerChannel channel) {}

  /**
   * Creates an object without connections.
   *
   * @param security the TLS settings; null for unencrypted connections
   * @param threads the threads of the connections; not closed with them
   * @param lost gets the address of each node that seems to be lost
   */
  public PeerChannels(
      @Nullable PeerSecurity security,
      PeerThreads threads,
      TimelineCheck timelines,
      long unsentBytes,
      BiConsumer<String, PeerLoss> lost) {
    unsent = new SharedLimit(unsentBytes);
    this.timelines = timelines;
    this.lost = lost;
    this.security = security;
    this.threads = threads;
  }

  /** Returns the channel to the node at the address. */
  public PeerChannel to(String address) {
    Opened known = channels.get(address);
    return known == null
        ? channels.computeIfAbsent(address, this::open).channel()
        : known.channel();
  }

  /** Sets what returns the observer for each node's name. */
  public void observe(Function<String, PeerObserver> byName) {
    observers = byName;
  }

  /** Notes which node has the address, and returns the observer of that node. */
  PeerObserver identify(String nodeId, String address) {
    PeerObserver observer = observers.apply(nodeId);
    channels.computeIfAbsent(address, this::open).connection().observe(observer);
    return observer;
  }

  private Opened open(String address) {
    PeerConnection connection = new PeerConnection(address, security, threads, unsent.newShare());
    connection.introduce(timelines::introduction);
    connection.onLoss(() -> lost.accept(address, PeerLoss.ENDED));
    connection.onSilence(() -> lost.accept(address, PeerLoss.SILENT));
    return new Opened(connection, new PeerChannel(connection));
  }

  /** Ends the calls under way, and closes all connections. */
  @Override
  public void close() {
    channels.values().forEach(opened -> opened.connection().close());
  }
}
