package io.raftkv.adapters.raft.link;

import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.syntax.PeerSocket;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A connection over which this node sends requests to one other node. It is opened when it is first
 * needed, and again after a failure. Thread-safe.
 */
public final class PeerConnection implements AutoCloseable {
  private static final Logger LOG = LogManager.getLogger(PeerConnection.class);

  static final byte[] MAGIC = "RKVLINK1".getBytes(StandardCharsets.US_ASCII);

  /**
   * The timeout of an attempt to connect. Without it the system would repeat the attempt after ever
   * longer pauses, of many seconds in the end. Nodes would wait for that even after the network
   * works again.
   */
  private static final int CONNECT_MILLIS = 1_000;

  private static final int GREETING_MILLIS = 5_000;
  private static final long LOSS_PAUSE_MILLIS_MIN = 15;
  private static final long LOSS_PAUSE_MILLIS_MAX = 2_000;

  /** The checks of {@link PeerThreads} without a response after which the machine is probed. */
  private static final int SILENT_TICKS = 2;

  /** The time in which a machine must accept a connection. It does even if the process pauses. */
  private static final int PROBE_MILLIS = 450;

  private final String address;
  private final String host;
  private final int port;
  private final @Nullable String socketPath;
  private final @Nullable ConnectionSecurity security;
  private final PeerThreads threads;
  private final SharedLimit.Share unsent;
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong progressReports = new AtomicLong();
  private final AtomicBoolean callsPlain =
      new AtomicBoolean(); // so that each change is logged once
  private final Runnable tickTask = this::tick;
  private volatile @Nullable Connection connection;
  private volatile @Nullable InetAddress reached;
  private volatile @Nullable Runnable onLoss;
  private volatile @Nullable Runnable onSilence;
  private volatile Supplier<Payload> introduction = () -> Payload.NONE;
  private volatile PeerObserver observer = PeerObserver.NONE;
  private volatile boolean closed; // written under the lock of this

  /**
   * Creates a connection that is not open yet.
   *
   * @param address the other node's {@code host:port}
   * @param security the encryption; null for none
   * @param unsent counts the bytes that wait for the network
   */
  public PeerConnection(
      String address,
      @Nullable ConnectionSecurity security,
      PeerThreads threads,
      SharedLimit.Share unsent) {
    this.unsent = unsent;
    this.address = address;
    int colon = address.lastIndexOf(':');
    socketPath = PeerSocket.pathOf(address);
    host =
        socketPath == null
            ? address.substring(0, colon).replaceAll("[\\[\\]]", "")
            : certifiedHost(socketPath);
    port = Integer.parseInt(address.substring(colon + 1));
    this.security = security;
    this.threads = threads;
    threads.add(tickTask);
  }

  /**
   * Sends a request. Never waits for the network.
   *
   * @param deadline the time in which the response must come
   * @return the response, on the thread that has read it. It fails with {@link
   *     PeerConnectionException}
   */
  public CompletableFuture<byte[]> sendRequest(byte kind, Payload request, Duration deadline) {
    long until = System.nanoTime() + deadline.toNanos();
    PendingRequest pending = new PendingRequest(ids.incrementAndGet(), kind, until);
    open().send(pending, request);
    return pending.response;
  }

  /**
   * Sends a request that may take any time, as {@link #sendRequest(byte, Payload, Duration)} does.
   *
   * @param callback gets the response or the error. It is called by the thread that has read the
   *     response, however soon that comes; only if there is no connection, by the caller
   */
  public void sendRequest(byte kind, Payload request, BiConsumer<byte[], Throwable> callback) {
    PendingRequest pending = new PendingRequest(ids.incrementAndGet(), kind, Long.MAX_VALUE);
    var _ = pending.response.whenComplete(callback);
    open().send(pending, request);
  }

  /**
   * Sends a request that gets no response. Returns false, and sends nothing, unless the connection
   * is flowing.
   */
  public boolean sendOneWay(byte kind, Payload request) {
    Connection present = connection;
    NonBlockingSocket socket = present == null ? null : present.socket;
    if (present == null || socket == null || !present.isFlowing()) {
      return false;
    }
    try {
      present.write(socket, new PendingRequest(Frame.NO_RESPONSE, kind, Long.MAX_VALUE), request);
      return true;
    } catch (IOException e) {
      present.close();
      return false;
    }
  }

  /**
   * Sets what runs when an open connection has ended, and the other node's port is closed. It runs
   * again for some seconds while the port stays closed.
   */
  public void onLoss(Runnable action) {
    onLoss = action;
  }

  /**
   * Sets what runs when a request gets no response, and the other node's machine does not answer an
   * attempt to connect either. It runs once for each such silence.
   */
  public void onSilence(Runnable action) {
    onSilence = action;
  }

  /** Sets what supplies this node's introduction. Each new one is sent before the next request. */
  public void introduce(Supplier<Payload> latest) {
    introduction = latest;
  }

  /** Sets the observer of all further messages. */
  public void observe(PeerObserver next) {
    observer = next;
    Connection present = connection;
    NonBlockingSocket socket = present == null ? null : present.socket;
    if (socket != null) {
      socket.observe(next);
    }
  }

  private void checkLoss(Runnable action, long pauseMillis) {
    if (closed) {
      return;
    }
    try {
      dial().close();
      return;
    } catch (ConnectException refused) {
      action.run();
    } catch (IOException e) {
      // The node may be ending. It may also be alive, and have no room or refuse the certificate.
      LOG.debug("the node at {} does not greet", address, e);
    }
    if (pauseMillis <= LOSS_PAUSE_MILLIS_MAX) {
      threads.startAfter(pauseMillis, () -> checkLoss(action, 2 * pauseMillis));
    }
  }

  private void checkSilence(InetAddress target, Runnable action) {
    try (SocketChannel probe = SocketChannel.open()) {
      bindSource(probe, target);
      probe.socket().connect(new InetSocketAddress(target, port), PROBE_MILLIS);
    } catch (SocketTimeoutException silent) {
      action.run();
    } catch (IOException e) {
      LOG.debug("the machine of {} answers with an error", address, e);
    }
  }

  String address() {
    return address;
  }

  /** Returns whether the other node takes what is sent to it. */
  public boolean isFlowing() {
    Connection present = connection;
    return present != null && present.isFlowing();
  }

  /** Returns how often the other node has said that a frame arrives slowly. */
  public long progressReports() {
    return progressReports.get();
  }

  /** Returns the bytes that wait for the network, as a share of this node's limit. */
  public SharedLimit.Share unsent() {
    return unsent;
  }

  private Connection open() {
    Connection present = connection;
    return present != null && !present.isEnded() ? present : reopen();
  }

  private synchronized Connection reopen() {
    Connection present = connection;
    if (present == null || present.isEnded()) {
      present = new Connection();
      connection = present;
      if (closed) {
        present.ended(new IOException("this node stops"));
      } else {
        threads.start(present::run);
      }
    }
    return present;
  }

  /** Opens a connection of its own for a response of many parts. Blocks. */
  NonBlockingSocket dial() throws IOException {
    if (security == null) {
      return dial(null);
    }
    try {
      NonBlockingSocket secured = dial(security.toNode(host, port));
      if (callsPlain.getAndSet(false)) {
        LOG.info("the node at {} is called over TLS now", address);
      }
      return secured;
    } catch (NoGreetingException refused) {
      if (security.allowsPlain()) {
        return dialPlain(refused.getCause());
      }
      if (!security.isByToken()) {
        throw refused;
      }
      if (refused.getCause() instanceof SSLException mismatch) {
        security.handshakeFailed("the node at " + address, mismatch);
        throw new SSLHandshakeException(
            "it does not share this node's raft.cluster_token", mismatch);
      }
      throw refused;
    }
  }

  /** Connects once, as the settings prefer it, and waits for the other node's greeting. Blocks. */
  public void probe() throws IOException {
    dial(security == null ? null : security.toNode(host, port)).close();
  }

  /** Connects to a node that has refused TLS. The next connection tries TLS again. */
  private NonBlockingSocket dialPlain(@Nullable Throwable refusal) throws IOException {
    if (refusal instanceof SocketTimeoutException slow) {
      throw slow; // a node without TLS refuses at once
    }
    NonBlockingSocket plain = dial(null);
    if (!callsPlain.getAndSet(true)) {
      LOG.warn(
          "the node at {} is called without TLS, as the settings permit; it has no certificate"
              + " or token yet, or one was refused: {}",
          address,
          String.valueOf(refusal));
    }
    return plain;
  }

  private NonBlockingSocket dial(@Nullable SSLEngine engine) throws IOException {
    SocketChannel channel =
        socketPath == null ? connectByTcp() : SocketChannel.open(StandardProtocolFamily.UNIX);
    NonBlockingSocket socket = null;
    try {
      if (socketPath != null) {
        connectToFile(channel, Path.of(socketPath));
      }
      channel.write(opening(engine));
      socket = new NonBlockingSocket(channel, engine);
      greet(socket);
      socket.observe(observer);
      return socket;
    } catch (IOException | RuntimeException e) {
      if (socket == null) {
        channel.close();
      } else {
        socket.close();
      }
      throw e;
    }
  }

  /** Tries each address of the host, first the one that worked last, whose error counts. */
  private SocketChannel connectByTcp() throws IOException {
    List<InetAddress> targets = new ArrayList<>(List.of(resolve()));
    InetAddress last = reached;
    if (last != null && targets.remove(last)) {
      targets.addFirst(last);
    }
    List<IOException> errors = new ArrayList<>();
    for (InetAddress target : targets) {
      SocketChannel channel = SocketChannel.open();
      try {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        bindSource(channel, target);
        channel.socket().connect(new InetSocketAddress(target, port), CONNECT_MILLIS);
        reached = target;
        return channel;
      } catch (IOException
          | RuntimeException e) { // unchecked if the JVM lacks that kind of address
        channel.close();
        errors.add(e instanceof IOException checked ? checked : new IOException(e));
      }
    }
    throw errors.getFirst();
  }

  private InetAddress[] resolve() throws UnknownHostException {
    try {
      return InetAddress.getAllByName(host);
    } catch (UnknownHostException _) {
      throw new UnknownHostException(host); // the resolver's text differs from call to call
    }
  }

  private static void connectToFile(SocketChannel channel, Path file) throws IOException {
    if (Files.notExists(file)) {
      throw new ConnectException("there is no socket " + file);
    }
    channel.configureBlocking(false); // else a full backlog would block without a timeout
    if (!channel.connect(UnixDomainSocketAddress.of(file))) {
      throw new IOException("the socket " + file + " takes no connection now");
    }
  }

  /** Returns the host that a node's certificate must name. etcd's sockets are named HOST:PORT. */
  private static String certifiedHost(String socketPath) {
    return socketPath.contains("/") ? "localhost" : socketPath.replaceFirst(":\\d+$", "");
  }

  private void bindSource(SocketChannel channel, InetAddress target) throws IOException {
    InetAddress source = security == null ? null : security.source();
    if (source != null && source.getClass().equals(target.getClass())) {
      try {
        channel.bind(new InetSocketAddress(source, 0));
      } catch (BindException behindNat) {
        LOG.debug("this machine lacks the node's address, so the system chooses one", behindNat);
      }
    }
  }

  /**
   * Returns the first bytes of a connection. The hello of TLS is sent together with the magic,
   * because a port that allows plain connections takes a pause there for a caller without TLS.
   */
  private static ByteBuffer opening(@Nullable SSLEngine engine) throws IOException {
    if (engine == null) {
      return ByteBuffer.wrap(MAGIC);
    }
    ByteBuffer bytes =
        ByteBuffer.allocate(MAGIC.length + engine.getSession().getPacketBufferSize()).put(MAGIC);
    engine.beginHandshake();
    var _ = engine.wrap(ByteBuffer.allocate(0), bytes);
    return bytes.flip();
  }

  private static void greet(NonBlockingSocket socket) throws IOException {
    try {
      socket.handshake(GREETING_MILLIS);
      Frame hello = socket.read(GREETING_MILLIS);
      if (hello == null) {
        throw new SocketTimeoutException("the other node did not greet in time");
      }
      if (hello.kind() != Frame.HELLO) {
        throw new IOException("the other node did not greet");
      }
    } catch (IOException e) {
      throw new NoGreetingException(e);
    }
  }

  private void tick() {
    Connection present = connection;
    if (present != null) {
      present.tick();
    }
  }

  /** Ends the connection. Open requests fail. */
  @Override
  public void close() {
    threads.remove(tickTask);
    synchronized (this) {
      closed = true;
    }
    Connection present = connection;
    if (present != null) {
      present.close();
    }
  }

  /** A request without a response yet. It does not hold its payload, which may be large. */
  private record PendingRequest(
      long id, byte kind, long until, CompletableFuture<byte[]> response) {
    PendingRequest(long id, byte kind, long until) {
      this(id, kind, until, new CompletableFuture<>());
    }
  }

  /** A request that waits for the greeting. */
  private record EarlyRequest(PendingRequest request, Payload payload) {}

  /** One connection, from the attempt to open it to its end. */
  private final class Connection implements FrameLoop.Receiver {
    private final Map<Long, PendingRequest> open = new ConcurrentHashMap<>();
    private final Deque<EarlyRequest> early = new ArrayDeque<>(); // guarded by this
    private volatile @Nullable FrameLoop loop;
    private volatile @Nullable NonBlockingSocket socket;
    private volatile @Nullable IOException end;
    private volatile Payload introduced = Payload.NONE; // written under the lock of this
    private volatile boolean hasReceived; // since the last check
    private int silentTicks; // confined to the thread that checks

    boolean isEnded() {
      return end != null;
    }

    boolean isFlowing() {
      NonBlockingSocket connected = socket;
      return connected != null && end == null && connected.isFlowing();
    }

    void run() {
      try {
        NonBlockingSocket greeted = dial();
        FrameLoop reading = new FrameLoop(greeted, this);
        loop = reading;
        if (closed) {
          throw new IOException("this node stops"); // close() found no loop to end
        }
        greeted.countIn(unsent);
        synchronized (this) {
          for (EarlyRequest next = pollEarly(); next != null; next = pollEarly()) {
            write(greeted, next.request(), next.payload());
          }
          socket = greeted;
        }
        reading.run();
      } catch (IOException e) {
        close();
        ended(e);
      } catch (RuntimeException error) {
        close();
        ended(new IOException(error)); // else its requests would wait for ever
      }
    }

    /** Removes the oldest request that waits. The caller holds the lock. */
    private @Nullable EarlyRequest pollEarly() {
      EarlyRequest next = early.poll();
      if (next != null) {
        unsent.add(-next.payload().size());
      }
      return next;
    }

    void send(PendingRequest request, Payload payload) {
      open.put(request.id(), request);
      NonBlockingSocket connected = socket;
      if (connected == null) {
        synchronized (this) {
          connected = socket;
          if (connected == null && end == null) {
            early.add(new EarlyRequest(request, payload));
            unsent.add(payload.size());
            return;
          }
        }
      }
      IOException over = end;
      if (over != null || connected == null) {
        fail(request, over);
        return;
      }
      try {
        write(connected, request, payload);
      } catch (IOException e) {
        close(); // the reading thread fails the request
      }
      if (end != null) {
        fail(request, end);
      }
    }

    private void write(NonBlockingSocket to, PendingRequest request, Payload payload)
        throws IOException {
      if (!introduction.get().equals(introduced)) {
        synchronized (this) {
          Payload latest = introduction.get();
          to.send(Frame.PING, 0, latest);
          introduced = latest;
        }
      }
      to.send(request.kind(), request.id(), payload);
    }

    private void fail(PendingRequest request, @Nullable IOException why) {
      if (open.remove(request.id()) != null) {
        IOException reason = why == null ? new IOException("the connection has ended") : why;
        request
            .response()
            .completeExceptionally(
                new PeerConnectionException(
                    String.valueOf(reason.getMessage()), socket != null, reason));
      }
    }

    @Override
    public void receive(Frame frame) {
      hasReceived = true;
      PendingRequest request = open.remove(frame.id());
      if (request == null) {
        return; // too late
      }
      if (frame.kind() == Frame.RESPONSE) {
        request.response().complete(frame.payload());
      } else {
        String why = new String(frame.payload(), StandardCharsets.UTF_8);
        request
            .response()
            .completeExceptionally(new PeerConnectionException(why, true, new IOException(why)));
      }
    }

    @Override
    public void stillReceiving() {
      hasReceived = true;
      progressReports.incrementAndGet();
    }

    @Override
    public void ended(IOException why) {
      synchronized (this) {
        end = why;
        early.forEach(dropped -> unsent.add(-dropped.payload().size()));
        early.clear();
      }
      Runnable action = onLoss;
      if (action != null && socket != null && !closed) {
        threads.start(() -> checkLoss(action, LOSS_PAUSE_MILLIS_MIN));
      }
      open.values().forEach(request -> fail(request, why));
    }

    void tick() {
      FrameLoop reading = loop;
      if (reading != null) {
        reading.relieve(threads);
      }
      probeIfSilent();
      long now = System.nanoTime();
      for (PendingRequest request : open.values()) {
        if (request.until() != Long.MAX_VALUE && request.until() - now < 0) {
          fail(request, new IOException("timed out"));
        }
      }
    }

    private void probeIfSilent() {
      if (hasReceived) {
        hasReceived = false;
        silentTicks = 0;
      } else if (socket != null && !open.isEmpty() && ++silentTicks == SILENT_TICKS) {
        Runnable action = onSilence;
        InetAddress target = reached;
        if (action != null && target != null) {
          threads.start(() -> checkSilence(target, action));
        }
      }
    }

    void close() {
      FrameLoop reading = loop;
      if (reading != null) {
        reading.close();
      }
    }
  }
}
