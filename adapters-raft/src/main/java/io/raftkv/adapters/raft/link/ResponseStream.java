package io.raftkv.adapters.raft.link;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A peer's response of many parts, such as a snapshot, read as they arrive over a connection of its
 * own. Closing the stream early ends the connection, so that the other node stops sending. For one
 * thread.
 */
public final class ResponseStream extends InputStream {
  private final String address;
  private final NonBlockingSocket socket;
  private final Duration silence;
  private byte[] part = new byte[0];
  private int position;
  private boolean ended;

  private ResponseStream(String address, NonBlockingSocket socket, Duration silence) {
    this.address = address;
    this.socket = socket;
    this.silence = silence;
  }

  /**
   * Sends the request over a new connection. Blocks until the connection is open.
   *
   * @param silence the longest wait for a part
   */
  public static ResponseStream open(
      PeerConnection connection, byte kind, Payload request, Duration silence) throws IOException {
    NonBlockingSocket socket = connection.dial();
    try {
      socket.send(kind, Frame.STREAMED_RESPONSE, request);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    return new ResponseStream(connection.address(), socket, silence);
  }

  @Override
  public int read() throws IOException {
    return fillPart() ? part[position++] & 0xFF : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fillPart()) {
      return -1;
    }
    int count = Math.min(length, part.length - position);
    System.arraycopy(part, position, into, offset, count);
    position += count;
    return count;
  }

  private boolean fillPart() throws IOException {
    if (position < part.length) {
      return true;
    }
    if (ended) {
      return false;
    }
    Frame next = socket.read(silence.toMillis());
    if (next == null) {
      throw new IOException(address + " has sent nothing for " + silence.toMillis() + " ms");
    }
    if (next.kind() != Frame.PART) {
      String why = new String(next.payload(), StandardCharsets.UTF_8);
      throw new PeerRefusedException(address, why);
    }
    part = next.payload();
    position = 0;
    ended = part.length == 0;
    return !ended;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
