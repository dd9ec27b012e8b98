package io.raftkv.adapters.http.socket;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.xnio.IoUtils;
import org.xnio.StreamConnection;
import org.xnio.XnioExecutor;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Finds out by a connection's first byte whether the client speaks TLS, for a port that also
 * accepts plain HTTP. Used by the connection's I/O thread.
 */
final class HttpTlsDetection {
  private static final Logger LOG = LogManager.getLogger(HttpTlsDetection.class);

  private final StreamConnection tcp;
  private final Consumer<Boolean> serve;
  private final XnioExecutor.Key timeout;

  private HttpTlsDetection(StreamConnection tcp, long silenceMillis, Consumer<Boolean> serve) {
    this.tcp = tcp;
    this.serve = serve;
    timeout =
        tcp.getIoThread()
            .executeAfter(() -> IoUtils.safeClose(tcp), silenceMillis, TimeUnit.MILLISECONDS);
  }

  /**
   * Begins to wait for the first byte. Does not block.
   *
   * @param silenceMillis the time after which a connection without any byte is closed
   * @param serve learns whether the client speaks TLS. The first byte can then be read again
   */
  static void begin(StreamConnection tcp, long silenceMillis, Consumer<Boolean> serve) {
    HttpTlsDetection detection = new HttpTlsDetection(tcp, silenceMillis, serve);
    tcp.setCloseListener(_ -> detection.forgetTimeout());
    tcp.getSourceChannel().setReadListener(_ -> detection.read());
    tcp.getSourceChannel().resumeReads();
  }

  private void forgetTimeout() {
    var _ = timeout.remove();
  }

  private void read() {
    ConduitStreamSourceChannel source = tcp.getSourceChannel();
    ByteBuffer first = ByteBuffer.allocate(1);
    try {
      int count = source.read(first);
      if (count < 0) {
        IoUtils.safeClose(tcp);
      } else if (count > 0) {
        forgetTimeout();
        source.suspendReads();
        source.setReadListener(null);
        source.setConduit(new Replay(source.getConduit(), first.flip()));
        serve.accept(first.get(0) == TlsConnections.HANDSHAKE);
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("a connection ended before it was served", e);
      IoUtils.safeClose(tcp);
    }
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
