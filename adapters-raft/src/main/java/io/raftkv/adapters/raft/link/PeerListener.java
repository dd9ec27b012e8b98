package io.raftkv.adapters.raft.link;

import io.raftkv.application.admission.ConnectionLimit;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the {@linkplain PeerConnection connections} of other nodes on the peer port. Thread-safe.
 */
public final class PeerListener implements AutoCloseable {
  private static final Logger LOG = LogManager.getLogger(PeerListener.class);

  /** The time in which a new connection must say what it is, and finish its handshake. */
  private static final int GREETING_MILLIS = 10_000;

  /**
   * The time after the magic in which a caller must begin TLS, if it may also go without. A caller
   * without TLS says nothing until it is greeted, so only silence tells the two apart.
   */
  private static final int TLS_BEGINS_MILLIS = 100;

  private static final int BACKLOG = 128;
  private static final long PAUSE_NANOS = 10_000_000;

  private final ServerSocketChannel listening;
  private final SocketAddress bound;
  private final ConnectionLimit limit;
  private final @Nullable ConnectionSecurity security;
  private final PeerThreads threads;
  private final Service service;
  private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> acceptEnded = new CompletableFuture<>();

  /** Handles the requests of other nodes. */
  public interface Service {
    /** Handles a request, now or later. If the handling blocks, later requests wait a moment. */
    void handle(Frame request, ResponseSink sink) throws IOException;
  }

  private PeerListener(
      ServerSocketChannel listening,
      ConnectionLimit limit,
      @Nullable ConnectionSecurity security,
      PeerThreads threads,
      Service service)
      throws IOException {
    this.listening = listening;
    bound = listening.getLocalAddress();
    this.limit = limit;
    this.security = security;
    this.threads = threads;
    this.service = service;
  }

  /**
   * Opens the port.
   *
   * @throws BindException if the port cannot be opened, with the system's reason
   */
  public static PeerListener open(
      SocketAddress address,
      ConnectionLimit limit,
      @Nullable ConnectionSecurity security,
      PeerThreads threads,
      Service service)
      throws IOException {
    boolean isTcp = address instanceof InetSocketAddress;
    ServerSocketChannel listening =
        isTcp ? ServerSocketChannel.open() : ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      if (isTcp) {
        listening.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      }
      listening.bind(address, BACKLOG);
    } catch (IOException | RuntimeException e) {
      listening.close();
      throw e;
    }
    PeerListener port = new PeerListener(listening, limit, security, threads, service);
    threads.start(
        () -> {
          try {
            port.accept();
          } finally {
            port.acceptEnded.complete(true);
          }
        });
    return port;
  }

  /** Returns the number of the port; 0 for a Unix socket. */
  public int number() {
    return bound instanceof InetSocketAddress tcp ? tcp.getPort() : 0;
  }

  private void accept() {
    while (listening.isOpen()) {
      try {
        SocketChannel connection = listening.accept();
        ConnectionLimit.Slot slot = limit.admit(() -> close(connection));
        if (slot == null) {
          close(connection);
        } else {
          threads.start(() -> serve(connection, slot));
        }
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        LOG.warn("a connection of another node could not be accepted", e);
        LockSupport.parkNanos(PAUSE_NANOS); // there may be too many open files
      }
    }
  }

  private void serve(SocketChannel connection, ConnectionLimit.Slot slot) {
    try {
      readMagic(connection);
      slot.markActive();
      ConnectionSecurity used = security;
      if (used != null && used.allowsPlain() && staysSilent(connection)) {
        used = null;
        slot.markPlain();
      }
      InetAddress caller = InetAddress.getLoopbackAddress();
      if (connection.getRemoteAddress() instanceof InetSocketAddress tcp) {
        connection.setOption(StandardSocketOptions.TCP_NODELAY, true);
        caller = tcp.getAddress();
      }
      NonBlockingSocket socket =
          new NonBlockingSocket(connection, used == null ? null : used.fromNode(caller));
      new Session(socket, slot).run(caller);
    } catch (IOException | RuntimeException e) {
      LOG.debug("a connection ended before it was used", e);
      close(connection);
      slot.leave();
    }
  }

  private static boolean staysSilent(SocketChannel connection) throws IOException {
    connection.configureBlocking(false);
    try (Selector selector = Selector.open()) {
      var _ = connection.register(selector, SelectionKey.OP_READ);
      return selector.select(TLS_BEGINS_MILLIS) == 0;
    }
  }

  private void readMagic(SocketChannel connection) throws IOException {
    InputStream in;
    if (bound instanceof InetSocketAddress) {
      connection.socket().setSoTimeout(GREETING_MILLIS);
      in = connection.socket().getInputStream();
    } else {
      // A Unix socket has no timeout. The limit closes a silent connection when it needs room.
      in = Channels.newInputStream(connection);
    }
    if (!Arrays.equals(in.readNBytes(PeerConnection.MAGIC.length), PeerConnection.MAGIC)) {
      throw new IOException("the caller is no node");
    }
  }

  private static void close(SocketChannel connection) {
    try {
      connection.close();
    } catch (IOException e) {
      LOG.debug("a connection was not closed cleanly", e);
    }
  }

  /** Closes the port and its connections. Another process can listen there afterwards. */
  @Override
  public void close() {
    try (listening) {
      if (listening.isOpen() && bound instanceof UnixDomainSocketAddress file) {
        Files.deleteIfExists(file.getPath());
      }
    } catch (IOException e) {
      LOG.warn("the port for other nodes was not closed cleanly", e);
    }
    // The system keeps the port open until the thread that waits in accept() has woken up.
    var _ = acceptEnded.join();
    for (AutoCloseable session : open) {
      try {
        session.close();
      } catch (Exception e) {
        LOG.debug("a connection was not closed cleanly", e);
      }
    }
  }

  /** One connection of another node. */
  private final class Session implements FrameLoop.Receiver, AutoCloseable {
    private final NonBlockingSocket socket;
    private final ConnectionLimit.Slot slot;
    private final FrameLoop loop;
    private final Runnable tickTask = this::tick;
    private volatile byte[] introduction = {};

    Session(NonBlockingSocket socket, ConnectionLimit.Slot slot) {
      this.socket = socket;
      this.slot = slot;
      loop = new FrameLoop(socket, this);
    }

    void run(InetAddress caller) throws IOException {
      open.add(this);
      try {
        if (!listening.isOpen()) {
          throw new ClosedChannelException(); // a greeting would say that this node is alive
        }
        socket.handshake(GREETING_MILLIS);
        socket.send(Frame.HELLO, 0, Payload.NONE);
      } catch (IOException e) {
        // A caller that merely leaves, as a stopping node does, may have the right token.
        if (security != null && listening.isOpen() && e instanceof SSLException refusal) {
          security.handshakeFailed("a caller from " + caller.getHostAddress(), refusal);
        }
        loop.close();
        ended(e);
        return;
      }
      threads.add(tickTask);
      if (!listening.isOpen()) {
        loop.close();
      }
      loop.run();
    }

    private void tick() {
      loop.relieve(threads);
    }

    @Override
    public void receive(Frame request) throws IOException {
      service.handle(request, new ResponseSink(socket, request.id(), introduction));
    }

    @Override
    public void introduced(byte[] latest) {
      introduction = latest;
    }

    @Override
    public void ended(IOException why) {
      LOG.debug("the connection of another node ended", why);
      threads.remove(tickTask);
      open.remove(this);
      slot.leave();
    }

    @Override
    public void close() {
      loop.close();
    }
  }
}
