package io.raftkv.adapters.http.socket;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.xnio.StreamConnection;
import org.xnio.conduits.AbstractStreamSourceConduit;
import org.xnio.conduits.ConduitStreamSourceChannel;
import org.xnio.conduits.StreamSourceConduit;

/**
 * Refuses a connection whose first request is not HTTP/1. Undertow's parser would treat every
 * unknown version as 1.1. The check covers only a request line that arrives in one piece.
 */
final class VersionConduit extends AbstractStreamSourceConduit<StreamSourceConduit> {
  private static final byte[] NAME = "HTTP/".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION_LENGTH = "HTTP/1.1".length();

  private final StreamConnection connection;
  private final ParseErrorHandler parseErrors;
  private final HeadSize head;
  private final Runnable firstBytes;
  private boolean checked;

  private VersionConduit(
      StreamSourceConduit next,
      StreamConnection connection,
      ParseErrorHandler parseErrors,
      HeadSize head,
      Runnable firstBytes) {
    super(next);
    this.connection = connection;
    this.parseErrors = parseErrors;
    this.head = head;
    this.firstBytes = firstBytes;
  }

  /**
   * Inserts a conduit that sees everything read from the connection.
   *
   * @param firstBytes run once, when the client has sent something
   */
  static void insert(
      StreamConnection connection,
      ParseErrorHandler parseErrors,
      HeadSize head,
      Runnable firstBytes) {
    ConduitStreamSourceChannel source = connection.getSourceChannel();
    source.setConduit(
        new VersionConduit(source.getConduit(), connection, parseErrors, head, firstBytes));
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    int start = target.position();
    int bytes = next.read(target);
    head.received(Math.max(0, bytes));
    if (checked || bytes <= 0) {
      return bytes;
    }
    checked = true;
    firstBytes.run();
    if (!namesAnotherVersion(target, start)) {
      return bytes;
    }
    connection
        .getSinkChannel()
        .write(
            parseErrors.refuse(
                connection,
                "505 HTTP Version Not Supported",
                "http_version_not_supported",
                "only HTTP/1.1 and HTTP/1.0 are spoken here"));
    return -1;
  }

  /** Returns whether the first line ends in another major version of HTTP than 1. */
  private static boolean namesAnotherVersion(ByteBuffer bytes, int start) {
    int end = start;
    while (end < bytes.position() && bytes.get(end) != '\r') {
      end++;
    }
    int name = end - VERSION_LENGTH;
    if (end == bytes.position() || name < start) {
      return false;
    }
    for (int i = 0; i < NAME.length; i++) {
      if (bytes.get(name + i) != NAME[i]) {
        return false;
      }
    }
    return bytes.get(name + NAME.length) != '1';
  }
}
