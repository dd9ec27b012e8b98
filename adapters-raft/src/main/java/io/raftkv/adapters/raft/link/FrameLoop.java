package io.raftkv.adapters.raft.link;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Reads the frames of one peer connection, and handles each on the thread that has read it. If that
 * takes long, for example because the disk hangs, another thread reads on. So a node with a hanging
 * disk still answers requests that need no disk.
 */
final class FrameLoop {
  private static final Logger LOG = LogManager.getLogger(FrameLoop.class);

  /** The time of a frame's handling after which another thread reads on. */
  private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** The silence after which the connection is tested. */
  private static final long QUIET_MILLIS = 2_000;

  /** The silence after which the other node counts as unreachable. */
  private static final long DEAD_MILLIS = 6_000;

  private final NonBlockingSocket socket;
  private final Receiver receiver;
  private final AtomicReference<@Nullable Turn> handling = new AtomicReference<>();
  private long quietSince = System.nanoTime(); // confined to the thread that reads

  /** Gets the frames. */
  interface Receiver {
    /** Handles a frame, in the order of the connection unless the one before takes long. */
    void receive(Frame frame) throws IOException;

    /** Notes the other node's introduction, before any later frame is read. */
    default void introduced(byte[] introduction) {}

    /** Notes that the other node has been receiving one frame for a while, and still gets bytes. */
    default void stillReceiving() {}

    /** Notes that no more frames come. Called once. */
    void ended(IOException why);
  }

  /** The handling of one frame. */
  private record Turn(long since) {}

  FrameLoop(NonBlockingSocket socket, Receiver receiver) {
    this.socket = socket;
    this.receiver = receiver;
    socket.reportProgress();
  }

  /** Reads until the connection ends, or until another thread has taken over. */
  void run() {
    try {
      while (true) {
        Frame frame = socket.read(QUIET_MILLIS);
        if (frame == null) {
          testConnection();
          continue;
        }
        quietSince = System.nanoTime();
        if (frame.id() == Frame.STILL_RECEIVING) {
          receiver.stillReceiving();
          continue;
        }
        if (frame.kind() == Frame.PING) {
          if (frame.payload().length > 0) {
            receiver.introduced(frame.payload());
          }
          socket.send(Frame.RESPONSE, frame.id(), Payload.NONE);
          continue;
        }
        Turn turn = frame.id() == Frame.STREAMED_RESPONSE ? null : new Turn(quietSince);
        handling.set(turn);
        handle(frame);
        if (turn != null && !handling.compareAndSet(turn, null)) {
          return; // another thread reads
        }
      }
    } catch (IOException e) {
      close();
      receiver.ended(e);
    } catch (RuntimeException error) {
      LOG.error("a connection to another node failed because of a fault in this program", error);
      close();
      receiver.ended(new IOException(error));
    }
  }

  private void handle(Frame frame) throws IOException {
    try {
      receiver.receive(frame);
    } catch (RuntimeException error) {
      LOG.error("a message of another node could not be handled", error);
      throw new IOException("a message could not be handled", error);
    }
  }

  private void testConnection() throws IOException {
    long quiet = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - quietSince);
    if (quiet > DEAD_MILLIS) {
      throw new IOException("the other node has sent nothing for " + quiet + " ms");
    }
    socket.send(Frame.PING, 0, Payload.NONE);
  }

  /** Lets another thread read on if the handling of a frame takes long. Called regularly. */
  void relieve(PeerThreads threads) {
    Turn turn = handling.get();
    if (turn != null
        && System.nanoTime() - turn.since() > LONG_NANOS
        && handling.compareAndSet(turn, null)) {
      threads.start(this::run);
    }
  }

  /** Ends the connection, and with it the loop. */
  void close() {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("a connection was not closed cleanly", e);
    }
  }
}
