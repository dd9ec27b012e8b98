package io.raftkv.adapters.raft.link;

import io.raftkv.adapters.raft.options.PeerObserver;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Sends the response to one request of a peer. Thread-safe. */
public final class ResponseSink {
  private static final Logger LOG = LogManager.getLogger(ResponseSink.class);
  private static final int PART_BYTES = 64 * 1024;

  /** The longest time in which the other node may take nothing of a long response. */
  private static final long STUCK_MILLIS = 30_000;

  private final NonBlockingSocket socket;
  private final long id;
  private final byte[] introduction;

  ResponseSink(NonBlockingSocket socket, long id, byte[] introduction) {
    this.socket = socket;
    this.id = id;
    this.introduction = introduction;
  }

  /**
   * Returns the caller's latest introduction, which must not be changed; empty if there is none.
   */
  public byte[] introduction() {
    return introduction;
  }

  /** Sets the observer of all further messages on the request's connection. */
  public void observe(PeerObserver observer) {
    socket.observe(observer);
  }

  public void respond(Payload response) {
    send(Frame.RESPONSE, response);
  }

  /** Says why there is no response. */
  public void refuse(String why) {
    send(Frame.ERROR, Payload.of(why.getBytes(StandardCharsets.UTF_8)));
  }

  private void send(byte kind, Payload payload) {
    if (id == Frame.NO_RESPONSE) {
      return;
    }
    try {
      socket.send(kind, id, payload);
    } catch (IOException e) {
      LOG.debug("an answer came too late", e); // the reading thread notices the end, too
    }
  }

  /**
   * Sends a response of many parts, as fast as the other node takes them. Blocks until the end, and
   * keeps the connection from all other use meanwhile. Called by the thread that got the request.
   */
  public void respond(InputStream in) throws IOException {
    byte[] part = new byte[PART_BYTES];
    for (int count = in.readNBytes(part, 0, part.length);
        count > 0;
        count = in.readNBytes(part, 0, part.length)) {
      socket.send(Frame.PART, id, Payload.of(Arrays.copyOf(part, count)));
      socket.flush(STUCK_MILLIS);
    }
    socket.send(Frame.PART, id, Payload.NONE);
    socket.flush(STUCK_MILLIS);
  }
}
