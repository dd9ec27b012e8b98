package io.raftkv.adapters.http.socket;

import io.raftkv.adapters.http.message.Query;
import io.raftkv.adapters.http.message.RequestBody;
import io.raftkv.adapters.http.options.HttpOptions;
import io.raftkv.application.admission.ConnectionLimit;
import io.raftkv.application.budget.NetworkThreads;
import io.undertow.UndertowOptions;
import io.undertow.connector.ByteBufferPool;
import io.undertow.server.DefaultByteBufferPool;
import io.undertow.server.HttpHandler;
import io.undertow.server.protocol.http.HttpOpenListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.OptionMap;
import org.xnio.Options;
import org.xnio.StreamConnection;
import org.xnio.Xnio;
import org.xnio.XnioWorker;
import org.xnio.channels.AcceptingChannel;

/**
 * The listening socket of the HTTP endpoint, with its threads and limits. It is built as {@code
 * Undertow.Builder} does it, but each connection also gets a {@link BadRequestConduit}, a {@link
 * VersionConduit} and a {@link RequestStartConduit}, for which that builder has no option.
 */
public final class HttpListener {
  private static final Logger LOG = LogManager.getLogger(HttpListener.class);
  private static final int WORKER_THREADS = 8;
  static final int HEADERS_MAX = 100;
  static final int PARAMETERS_MAX = Query.PARAMETERS_MAX;
  static final int IDLE_MILLIS = 120_000;
  private static final int HEAD_MILLIS = 10_000;
  private static final int BACKLOG = 1_000;
  private static final long CLOSE_MILLIS = 1_000;
  private static final long PAUSE_NANOS = 1_000_000;

  /** 16 KiB less 20 bytes for protocol headers, as Undertow recommends. */
  private static final int BUFFER_BYTES = 16 * 1024 - 20;

  private static final int BUFFERS_PER_THREAD = 4;

  /** Connections beyond the limit that may be open to answer health checks. */
  private static final int SPARE_CONNECTIONS = 32;

  /** Connections that may wait to be refused before the listener stops accepting. */
  private static final int REFUSED_AT_ONCE = 32;

  /** The most files that the listener opens beyond the connections that it serves. */
  public static final int EXTRA_FILES = SPARE_CONNECTIONS + REFUSED_AT_ONCE;

  private final XnioWorker worker;
  private final ConnectionLimit limit;
  private final HttpOpenListener connections;
  private final HttpOpenListener spareConnections;
  private final AcceptingChannel<? extends StreamConnection> channel;
  private final ParseErrorHandler parseErrors;

  // Without this flag a second close could come after XNIO's threads have ended, and block forever.
  private final AtomicBoolean accepting = new AtomicBoolean(true);

  private HttpListener(
      XnioWorker worker,
      ConnectionLimit limit,
      HttpOpenListener connections,
      HttpOpenListener spareConnections,
      AcceptingChannel<? extends StreamConnection> channel,
      ParseErrorHandler parseErrors) {
    this.worker = worker;
    this.limit = limit;
    this.connections = connections;
    this.spareConnections = spareConnections;
    this.channel = channel;
    this.parseErrors = parseErrors;
  }

  /**
   * Binds the address and accepts connections.
   *
   * @param beyondLimit handles the requests on connections beyond the limit
   * @throws IOException if the address cannot be bound
   */
  public static HttpListener open(
      HttpOptions options,
      HttpHandler handler,
      HttpHandler beyondLimit,
      ParseErrorHandler parseErrors)
      throws IOException {
    Xnio xnio = Xnio.getInstance(HttpListener.class.getClassLoader());
    XnioWorker worker =
        xnio.createWorker(
            OptionMap.builder()
                .set(Options.WORKER_NAME, "http")
                .set(Options.WORKER_IO_THREADS, NetworkThreads.count())
                .set(Options.WORKER_TASK_CORE_THREADS, WORKER_THREADS)
                .set(Options.WORKER_TASK_MAX_THREADS, WORKER_THREADS)
                .getMap());
    TlsConnections tls =
        options.tls() == null
            ? null
            : new TlsConnections(
                options.tls(), xnio, Duration.ofMillis(headMillis(options)), parseErrors);
    try {
      ByteBufferPool buffers =
          new DefaultByteBufferPool(true, BUFFER_BYTES, -1, BUFFERS_PER_THREAD);
      ConnectionLimit limit =
          new ConnectionLimit(options.maxConnections(), SPARE_CONNECTIONS, System::nanoTime);
      HttpOpenListener connections = new HttpOpenListener(buffers, protocolOptions(options));
      connections.setRootHandler(expectingNext(handler, tls));
      HttpOpenListener spareConnections = new HttpOpenListener(buffers, protocolOptions(options));
      spareConnections.setRootHandler(expectingNext(beyondLimit, tls));
      BiConsumer<StreamConnection, ConnectionLimit.Slot> serve =
          (served, slot) -> {
            HeadSize head = new HeadSize(headBytesMax(options));
            BadRequestConduit.insert(served, parseErrors, head);
            VersionConduit.insert(served, parseErrors, head, slot::markActive);
            RequestStartConduit.insert(served);
            (slot.isSpare() ? spareConnections : connections).handleEvent(served);
          };
      BiConsumer<StreamConnection, ConnectionLimit.Slot> accepted =
          tls == null
              ? serve
              : (tcp, slot) -> tls.accept(tcp, slot, served -> serve.accept(served, slot));
      AcceptingChannel<? extends StreamConnection> channel =
          worker.createStreamConnectionServer(
              address(options),
              listening -> accept(listening, limit, accepted),
              socketOptions(options, worker));
      channel.resumeAccepts();
      return new HttpListener(worker, limit, connections, spareConnections, channel, parseErrors);
    } catch (IOException | RuntimeException e) {
      worker.shutdownNow();
      throw new IOException(
          "cannot listen on " + options.host() + ":" + options.port() + ": " + e.getMessage(), e);
    }
  }

  /** Returns a handler that also prepares the connection for the next request. */
  private static HttpHandler expectingNext(HttpHandler handler, @Nullable TlsConnections tls) {
    HttpHandler marking = tls == null ? handler : tls.markingProxied(handler);
    return exchange -> {
      // Undertow runs the first listener last, as this one needs it.
      exchange.addExchangeCompleteListener(RequestStartConduit::expectNext);
      marking.handleRequest(exchange);
    };
  }

  private static void accept(
      AcceptingChannel<? extends StreamConnection> channel,
      ConnectionLimit limit,
      BiConsumer<StreamConnection, ConnectionLimit.Slot> serve) {
    StreamConnection accepted = null;
    try {
      accepted = channel.accept();
      if (accepted != null) {
        StreamConnection connection = accepted;
        ConnectionLimit.Slot slot = limit.admit(() -> closeOnItsThread(connection));
        if (slot == null) {
          IoUtils.safeClose(connection);
          return;
        }
        connection.setCloseListener(_ -> slot.leave());
        serve.accept(connection, slot);
      }
    } catch (RuntimeException e) { // the connection has ended meanwhile, or JSSE failed
      LOG.warn("a connection could not be served", e);
      IoUtils.safeClose(accepted);
    } catch (IOException e) {
      if (channel.isOpen()) {
        LOG.warn("a connection could not be accepted: {}", e.getMessage());
      } else {
        LOG.debug("a connection arrived after the listener had closed");
      }
    }
  }

  private static void closeOnItsThread(StreamConnection connection) {
    try {
      connection.getIoThread().execute(() -> IoUtils.safeClose(connection));
    } catch (RejectedExecutionException stopped) {
      IoUtils.safeClose(connection);
    }
  }

  private static InetSocketAddress address(HttpOptions options) throws IOException {
    if (options.host().isEmpty()) {
      return new InetSocketAddress(options.port());
    }
    InetSocketAddress address = new InetSocketAddress(options.host(), options.port());
    if (address.isUnresolved()) {
      throw new IOException("the host name is not known");
    }
    return address;
  }

  private static OptionMap protocolOptions(HttpOptions options) {
    return OptionMap.builder()
        .set(UndertowOptions.BUFFER_PIPELINED_DATA, true)
        // HTTP/1.1 does not need this header, and writing it takes time. The dispatcher adds it for
        // 1.0.
        .set(UndertowOptions.ALWAYS_SET_KEEP_ALIVE, false)
        .set(UndertowOptions.DECODE_URL, false)
        // Unescaped bytes above 0x7F and the like pass here: PercentDecoding checks them.
        .set(UndertowOptions.ALLOW_UNESCAPED_CHARACTERS_IN_URL, true)
        .set(UndertowOptions.MAX_HEADER_SIZE, headBytesMax(options))
        .set(UndertowOptions.MAX_HEADERS, HEADERS_MAX)
        .set(UndertowOptions.MAX_PARAMETERS, PARAMETERS_MAX)
        // Undertow closes the connection without a response at this limit. RequestBody has the real
        // limits; this one is for requests that are answered earlier, such as those with a
        // malformed Host.
        .set(UndertowOptions.MAX_ENTITY_SIZE, RequestBody.DROPPED_BYTES_MAX)
        .set(UndertowOptions.REQUEST_PARSE_TIMEOUT, headMillis(options))
        .set(UndertowOptions.NO_REQUEST_TIMEOUT, IDLE_MILLIS)
        .getMap();
  }

  private static OptionMap socketOptions(HttpOptions options, XnioWorker worker) {
    int readMillis = Math.toIntExact(options.readTimeout().toMillis());
    return OptionMap.builder()
        .set(Options.WORKER_IO_THREADS, worker.getIoThreadCount())
        .set(Options.TCP_NODELAY, true)
        .set(Options.REUSE_ADDRESSES, true)
        .set(Options.BALANCING_TOKENS, 1)
        .set(Options.BALANCING_CONNECTIONS, 2)
        .set(Options.BACKLOG, BACKLOG)
        .set(Options.READ_TIMEOUT, Math.max(IDLE_MILLIS, readMillis))
        .set(Options.WRITE_TIMEOUT, Math.toIntExact(options.writeTimeout().toMillis()))
        .set(Options.CONNECTION_HIGH_WATER, options.maxConnections() + EXTRA_FILES)
        .set(Options.CONNECTION_LOW_WATER, options.maxConnections() + EXTRA_FILES)
        .getMap();
  }

  /** Returns the longest time for a request's head, and for a connection's TLS handshake. */
  private static int headMillis(HttpOptions options) {
    return Math.min(HEAD_MILLIS, Math.toIntExact(options.readTimeout().toMillis()));
  }

  /** Returns the longest head: 16 KiB, or enough for a listing with four of the longest keys. */
  private static int headBytesMax(HttpOptions options) {
    return Math.max(16, 8 + 12 * options.maxKeyBytes() / 1024) * 1024;
  }

  /** Returns the limit of connections, which also counts the open ones. */
  public ConnectionLimit limit() {
    return limit;
  }

  /** Returns the listening address, with the port that was actually bound. */
  public InetSocketAddress address() {
    return channel.getLocalAddress(InetSocketAddress.class);
  }

  /**
   * Stops accepting connections; open connections stay open. Blocks for a moment, until XNIO's
   * threads have closed the socket. Before that, the system still takes connections, and would cut
   * them off. Idempotent.
   */
  public void stopAccepting() {
    if (accepting.getAndSet(false)) {
      InetSocketAddress address = address();
      IoUtils.safeClose(channel);
      long deadline = System.nanoTime() + CLOSE_MILLIS * 1_000_000;
      while (isListening(address) && System.nanoTime() < deadline) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /** Returns whether the address is still in use, by trying to bind it. */
  private static boolean isListening(InetSocketAddress address) {
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(address);
      return false;
    } catch (IOException taken) {
      return true;
    }
  }

  /** Closes all connections and ends the threads. Blocks for a second at most. Idempotent. */
  public synchronized void close() throws InterruptedException {
    parseErrors.close();
    if (!worker.isShutdown()) { // its threads take no more tasks, but may still have connections
      connections.closeConnections();
      spareConnections.closeConnections();
      worker.shutdown();
    }
    if (!worker.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
      worker.shutdownNow();
    }
  }
}
