package io.raftkv.adapters.http.socket;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.xnio.StreamConnection;
import org.xnio.conduits.AbstractStreamSinkConduit;
import org.xnio.conduits.ConduitStreamSinkChannel;
import org.xnio.conduits.StreamSinkConduit;

/**
 * Replaces the empty 400 responses by which Undertow refuses a malformed request and closes the
 * connection. The replacement has a body that explains the error.
 *
 * <p>No handler can do this. The parser's response is a constant of {@code HttpReadListener}, and
 * {@code HostHeaderHandler}, which checks the Host header, stands before every root handler.
 */
final class BadRequestConduit extends AbstractStreamSinkConduit<StreamSinkConduit> {
  private static final byte[] START = "HTTP/1.1 400 ".getBytes(StandardCharsets.US_ASCII);
  private static final String NO_BODY = "\r\nContent-Length: 0\r\n";

  private final StreamConnection connection;
  private final ParseErrorHandler parseErrors;
  private final HeadSize headSize;

  private BadRequestConduit(
      StreamSinkConduit next,
      StreamConnection connection,
      ParseErrorHandler parseErrors,
      HeadSize headSize) {
    super(next);
    this.connection = connection;
    this.parseErrors = parseErrors;
    this.headSize = headSize;
  }

  /** Inserts a conduit that sees everything written to the connection. */
  static void insert(
      StreamConnection connection, ParseErrorHandler parseErrors, HeadSize headSize) {
    ConduitStreamSinkChannel sink = connection.getSinkChannel();
    sink.setConduit(new BadRequestConduit(sink.getConduit(), connection, parseErrors, headSize));
  }

  @Override
  public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
    headSize.responded();
    return next.write(sources, offset, length);
  }

  @Override
  public int write(ByteBuffer source) throws IOException {
    if (!startsAs400(source)) {
      headSize.responded();
      return next.write(source);
    }
    String head = StandardCharsets.US_ASCII.decode(source.duplicate()).toString();
    if (!head.contains(NO_BODY) || !head.endsWith("\r\n\r\n")) {
      return next.write(source);
    }
    String reason = head.substring(START.length, head.indexOf('\r'));
    // Bytes that the socket does not take at once are lost: the connection is about to be closed.
    next.write(
        headSize.isExceeded()
            ? parseErrors.headTooLarge(connection, headSize.max())
            : parseErrors.badRequest(connection, explain(reason)));
    int bytes = source.remaining();
    source.position(source.limit());
    return bytes;
  }

  private static boolean startsAs400(ByteBuffer source) {
    int start = source.position();
    if (source.remaining() < START.length) {
      return false;
    }
    for (int i = START.length - 1; i >= 0; i--) { // other responses differ near the end
      if (source.get(start + i) != START[i]) {
        return false;
      }
    }
    return true;
  }

  private static String explain(String reason) {
    return reason.contains("Host")
        ? "malformed Host header (" + reason + "); send the one of the address you call"
        : "malformed HTTP request; check the percent escapes of the target and the Content-Length,"
            + " and that parameters and headers are well-formed, and at most "
            + HttpListener.PARAMETERS_MAX
            + " and "
            + HttpListener.HEADERS_MAX;
  }
}
