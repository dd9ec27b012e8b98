package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.link.Frame;
import io.raftkv.adapters.raft.link.Payload;
import io.raftkv.adapters.raft.link.PeerListener;
import io.raftkv.adapters.raft.link.PeerThreads;
import io.raftkv.adapters.raft.link.ResponseSink;
import io.raftkv.adapters.raft.message.MessageKinds;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.PeerHandler;
import io.raftkv.adapters.raft.rpc.PeerSecurity;
import io.raftkv.adapters.raft.rpc.RaftRpcHandler;
import io.raftkv.adapters.raft.rpc.TimelineCheck;
import io.raftkv.adapters.raft.rpc.TimelineCheck.Caller;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.syntax.PeerSocket;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The port at which other nodes reach this one, for all groups. It serves Raft's messages and our
 * own, and nothing else. If TLS is required, only nodes get that far.
 */
public final class PeerEndpoint implements AutoCloseable {
  private static final Logger LOG = LogManager.getLogger(PeerEndpoint.class);

  /** The largest number of connections: one for each other node, and one for each snapshot. */
  public static final int CONNECTIONS_MAX = 64;

  private final ConnectionLimit limit = new ConnectionLimit(CONNECTIONS_MAX, 0, System::nanoTime);
  private final PeerGroups groups;
  private final TimelineCheck timelines;
  private final @Nullable PeerSecurity security;
  private final PeerThreads threads;
  private final RaftRpcHandler raft;

  private volatile Function<String, PeerObserver> observers = _ -> PeerObserver.NONE;
  private final Map<String, PeerListener> ports = new HashMap<>(); // guarded by this

  /**
   * Creates an endpoint that does not listen yet.
   *
   * @param security the TLS settings; null for an unencrypted port
   * @param threads the threads of the connections; not closed with them
   */
  public PeerEndpoint(
      PeerGroups groups,
      TimelineCheck timelines,
      @Nullable PeerSecurity security,
      PeerThreads threads) {
    this.groups = groups;
    this.timelines = timelines;
    this.security = security;
    this.threads = threads;
    raft = new RaftRpcHandler(groups);
  }

  /** Sets what returns the observer for each node's name. */
  public void observe(Function<String, PeerObserver> byName) {
    observers = byName;
  }

  /** Returns the connections of other nodes, and their limit. */
  public ConnectionLimit connections() {
    return limit;
  }

  /**
   * Opens the port, unless it is open.
   *
   * @param host the interface to listen on; empty for all
   * @param number the port; 0 for any free one
   * @return the port
   * @throws BindException if the port cannot be opened, with the system's reason
   */
  public synchronized int listen(String host, int number) throws BindException {
    PeerListener port = ports.get(host + ":" + number);
    if (port == null) {
      String path = PeerSocket.pathOf(host + ":" + number);
      SocketAddress address;
      if (path != null) {
        address = UnixDomainSocketAddress.of(path);
      } else {
        address =
            host.isEmpty() ? new InetSocketAddress(number) : new InetSocketAddress(host, number);
      }
      try {
        port = PeerListener.open(address, limit, security, threads, this::handle);
        ports.put(host + ":" + number, port);
      } catch (IOException | RuntimeException e) {
        BindException taken =
            new BindException(
                "cannot listen to the other nodes on "
                    + (path == null ? host + ":" + number : path)
                    + ": "
                    + (e instanceof UnresolvedAddressException
                        ? "the host is not known"
                        : e.getMessage()));
        taken.initCause(e);
        throw taken;
      }
    }
    return port.number();
  }

  private void handle(Frame request, ResponseSink sink) throws IOException {
    Caller caller;
    try {
      caller = timelines.identify(sink.introduction());
    } catch (IOException | MalformedBytesException e) {
      sink.refuse(String.valueOf(e.getMessage()));
      return;
    }
    if (raft.handle(request, caller, sink)) {
      return;
    }
    String group = MessageKinds.group(request.payload());
    PeerHandler handler = groups.handler(group);
    if (handler == null || (caller.isForeign() && !group.isEmpty())) {
      sink.refuse("this node takes no part in the group " + group);
      return;
    }
    try {
      PeerMessage message = PeerMessage.of(MessageKinds.message(request.payload()));
      if (message instanceof PeerMessage.Report status) {
        sink.observe(observers.apply(status.report().nodeId()));
      } else if (request.kind() == MessageKinds.SNAPSHOT) {
        sink.observe(observers.apply(PeerObserver.UNNAMED)); // its connection carries no report
      }
      if (request.kind() == MessageKinds.MESSAGE) {
        handle(handler, message, caller, sink);

      } else if (request.kind() == MessageKinds.SNAPSHOT
          && message instanceof PeerMessage.TransferSnapshot transfer) {
        snapshot(handler, transfer, sink);
      } else {
        sink.refuse("this node does not know questions of the kind " + request.kind());
      }
    } catch (MalformedBytesException e) {
      sink.refuse(String.valueOf(e.getMessage()));
    }
  }

  private static void handle(
      PeerHandler handler, PeerMessage message, Caller caller, ResponseSink sink) {
    var _ =
        handler
            .handle(message, caller)
            .whenComplete(
                (response, error) -> {
                  if (response == null) {
                    LOG.error("the question of another node could not be answered", error);
                    sink.refuse("see the node's log");
                  } else {
                    sink.respond(Payload.of(response.toBytes()));
                  }
                });
  }

  private static void snapshot(
      PeerHandler handler, PeerMessage.TransferSnapshot request, ResponseSink sink) {
    try (InputStream in = handler.transfer(request)) {
      sink.respond(in);
    } catch (IOException e) {
      LOG.debug("a snapshot was not sent to its end", e);
      sink.refuse(String.valueOf(e.getMessage()));
    }
  }

  /** Closes the port and its connections. Another process can listen there afterwards. */
  @Override
  public synchronized void close() {
    ports.values().forEach(PeerListener::close);
  }
}
