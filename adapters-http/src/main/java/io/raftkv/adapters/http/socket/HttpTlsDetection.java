package io.raftkv.adapters.http.socket;

import io.raftkv.application.admission.ProxyHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Reads the beginning of a connection to a port with TLS: a {@link ProxyHeader} if there is one,
 * and then the first byte, which tells whether the client speaks TLS. Used by the connection's I/O
 * thread.
 */
final class HttpTlsDetection {
  private static final Logger LOG = LogManager.getLogger(HttpTlsDetection.class);

  private final StreamConnection tcp;
  private final Consumer<Found> serve;
  private final XnioExecutor.Key timeout;
  private final ByteBuffer first = ByteBuffer.allocate(1);

  /** The header as far as it has arrived, with its known length as the limit; null if none. */
  private @Nullable ByteBuffer header;

  /** The kind of connection that the first bytes have shown. */
  record Found(boolean isTls, boolean isProxied) {}

  private HttpTlsDetection(StreamConnection tcp, long silenceMillis, Consumer<Found> serve) {
    this.tcp = tcp;
    this.serve = serve;
    timeout = tcp.getIoThread().executeAfter(this::expire, silenceMillis, TimeUnit.MILLISECONDS);
  }

  /**
   * Begins to wait for the first byte. Does not block.
   *
   * @param silenceMillis the time after which a connection without that byte is closed
   * @param serve gets the result. The first byte can then be read again
   */
  static void begin(StreamConnection tcp, long silenceMillis, Consumer<Found> serve) {
    HttpTlsDetection detection = new HttpTlsDetection(tcp, silenceMillis, serve);
    tcp.setCloseListener(_ -> detection.forgetTimeout());
    tcp.getSourceChannel().setReadListener(_ -> detection.read());
    tcp.getSourceChannel().resumeReads();
  }

  private void expire() {
    LOG.debug("{} did not begin its TLS handshake in time; closed", tcp.getPeerAddress());
    IoUtils.safeClose(tcp);
  }

  private void forgetTimeout() {
    var _ = timeout.remove();
  }

  private void read() {
    ConduitStreamSourceChannel source = tcp.getSourceChannel();
    try {
      while (first.hasRemaining()) {
        int count = source.read(header != null && header.hasRemaining() ? header : first);
        if (count == 0) {
          return;
        }
        if (count < 0 || !advance()) {
          IoUtils.safeClose(tcp);
          return;
        }
      }
      forgetTimeout();
      source.suspendReads();
      source.setReadListener(null);
      source.setConduit(new Replay(source.getConduit(), first.flip()));
      serve.accept(new Found(first.get(0) == TlsConnections.HANDSHAKE, header != null));
    } catch (IOException | RuntimeException e) {
      LOG.debug("a connection ended before it was served", e);
      IoUtils.safeClose(tcp);
    }
  }

  /** Decides what to read next. Returns false if the header is invalid. */
  private boolean advance() {
    if (header == null && first.get(0) == ProxyHeader.FIRST) {
      header = ByteBuffer.allocate(ProxyHeader.BYTES_MAX).limit(ProxyHeader.FIXED_BYTES);
      header.put(ProxyHeader.FIRST);
      first.clear();
    } else if (header != null && header.position() == ProxyHeader.FIXED_BYTES) {
      int length = ProxyHeader.length(header);
      if (length < 0) {
        return false;
      }
      header.limit(length);
    }
    return true;
  }

  /** Returns the first byte again, in one piece with the next ones, as other conduits expect. */
  private static final class Replay extends AbstractStreamSourceConduit<StreamSourceConduit> {
    private final ByteBuffer first;

    Replay(StreamSourceConduit next, ByteBuffer first) {
      super(next);
      this.first = first;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      if (!first.hasRemaining() || !target.hasRemaining()) {
        return next.read(target);
      }
      target.put(first);
      return 1 + Math.max(0, next.read(target)); // the next read reports an end again
    }
  }
}
