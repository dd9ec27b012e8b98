package io.raftkv.adapters.raft.peer;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * An open snapshot on its way to one node. It remembers the last bytes that it has given out, since
 * a broken connection loses those in its buffers. Thread-safe.
 */
final class OutgoingSnapshot {
  /** More than the buffers of two sockets hold with Linux's defaults, which is 10 MiB. */
  static final int RECENT_BYTES_MAX = 12 << 20;

  /** The bytes that each transfer may remember without the node's memory. */
  private static final int RECENT_BYTES_MIN = 64 << 10;

  private final InputStream source;
  private final Semaphore memory;
  private final LongSupplier nanoTime;
  private final ReentrantLock lock = new ReentrantLock();
  private byte[] recent = new byte[RECENT_BYTES_MIN]; // a ring, empty once closed; guarded by lock
  private long forgotten; // the bytes that the ring had lost when it last grew; guarded by lock
  private long readers; // only the latest one may read; guarded by lock
  private volatile boolean closing;
  private volatile long taken;
  private volatile long usedNanos;

  OutgoingSnapshot(InputStream source, Semaphore memory, LongSupplier nanoTime) {
    this.source = source;
    this.nanoTime = nanoTime;
    this.memory = memory;
    usedNanos = nanoTime.getAsLong();
  }

  /** Returns the number of bytes that were read from the snapshot. */
  long taken() {
    return taken;
  }

  /** Returns the time since the last read, in nanoseconds. */
  long idleNanos() {
    return nanoTime.getAsLong() - usedNanos;
  }

  /** Returns the bytes from the offset on, and ends earlier streams. Closing it frees nothing. */
  InputStream from(long offset) throws IOException {
    lock.lock();
    try {
      if (recent.length == 0 || offset < firstRemembered() || offset > taken) {
        throw new IOException("the transfer cannot continue at byte " + offset);
      }
      return new Reader(++readers, offset);
    } finally {
      lock.unlock();
    }
  }

  /** Releases the snapshot, unless a read is under way. Returns whether it is released. */
  boolean closeIfUnused() throws IOException {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      if (recent.length > 0) {
        memory.release(recent.length - RECENT_BYTES_MIN);
        recent = new byte[0];
        source.close();
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Makes a read that is under way release the snapshot when it ends. */
  void closeAfterRead() {
    closing = true;
  }

  private long firstRemembered() {
    return Math.max(forgotten, taken - recent.length);
  }

  /** Lets a full ring grow, if the node has the memory. */
  private void growIfFull() {
    int more = Math.min(recent.length, RECENT_BYTES_MAX - recent.length);
    if (taken - forgotten < recent.length || more == 0 || !memory.tryAcquire(more)) {
      return;
    }
    forgotten = firstRemembered();
    byte[] larger = new byte[recent.length + more];
    for (long offset = forgotten; offset < taken; ) {
      int from = (int) (offset % recent.length);
      int to = (int) (offset % larger.length);
      int count =
          (int) Math.min(taken - offset, Math.min(recent.length - from, larger.length - to));
      System.arraycopy(recent, from, larger, to, count);
      offset += count;
    }
    recent = larger;
  }

  private final class Reader extends InputStream {
    private final long number;
    private long position;

    Reader(long number, long position) {
      this.number = number;
      this.position = position;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      lock.lock();
      try {
        if (number != readers || recent.length == 0) {
          throw new IOException("the transfer has ended, or continues on another connection");
        }
        growIfFull();
        int at = (int) (position % recent.length);
        int most = Math.min(length, recent.length - at);
        int count = position < taken ? (int) Math.min(most, taken - position) : take(at, most);
        if (count > 0) {
          System.arraycopy(recent, at, into, offset, count);
          position += count;
        }
        usedNanos = nanoTime.getAsLong();
        return count;
      } finally {
        lock.unlock();
        if (closing) {
          var _ = closeIfUnused();
        }
      }
    }

    private int take(int at, int most) throws IOException {
      try {
        int count = source.read(recent, at, most);
        taken = position + Math.max(0, count);
        return count;
      } catch (IOException | RuntimeException e) {
        var _ = closeIfUnused(); // the position of the source is unknown now
        throw e;
      }
    }
  }
}
