package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.link.PeerRefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * A snapshot of another node, which continues over a new connection if one breaks. It fails if the
 * sender refuses, stays away for too long, or no longer leads. For one thread.
 */
final class ResumingStream extends InputStream {
  private static final Logger LOG = LogManager.getLogger(ResumingStream.class);

  private final Opener opener;
  private final BooleanSupplier senderLeads;
  private final Duration timeout;
  private final Duration pause;
  private InputStream in;
  private long position;

  /** Requests the bytes from an offset on. */
  interface Opener {
    InputStream open(long offset) throws IOException;
  }

  /**
   * Opens the first connection.
   *
   * @param timeout the time after a break in which new attempts begin
   * @param pause the pause before each attempt
   */
  ResumingStream(Opener opener, BooleanSupplier senderLeads, Duration timeout, Duration pause)
      throws IOException {
    this.opener = opener;
    this.senderLeads = senderLeads;
    this.timeout = timeout;
    this.pause = pause;
    in = opener.open(0);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count;
    try {
      count = in.read(into, offset, length);
    } catch (IOException e) {
      if (position == 0 || e instanceof PeerRefusedException) {
        throw e;
      }
      LOG.info(
          "the transfer of a snapshot broke at byte {} ({}); resuming", position, e.getMessage());
      count = resume(into, offset, length);
    }
    position += Math.max(0, count);
    return count;
  }

  private int resume(byte[] into, int offset, int length) throws IOException {
    long began = System.nanoTime();
    while (true) {
      in.close();
      if (!senderLeads.getAsBoolean()) {
        throw new IOException("the transfer broke, and its sender no longer leads");
      }
      try {
        Thread.sleep(pause);
        in = opener.open(position);
        return in.read(into, offset, length);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the transfer was interrupted");
      } catch (IOException e) {
        if (e instanceof PeerRefusedException || System.nanoTime() - began >= timeout.toNanos()) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
