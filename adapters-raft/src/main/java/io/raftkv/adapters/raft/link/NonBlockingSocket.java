package io.raftkv.adapters.raft.link;

import io.raftkv.adapters.raft.options.PeerObserver;
import io.raftkv.application.budget.SharedLimit;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a peer connection: reads block, and writes never do. One thread reads, and also
 * sends what the socket did not take at once. Any thread may write.
 */
final class NonBlockingSocket implements Closeable {
  private static final int BUFFER_BYTES = 64 * 1024;
  private static final int PART_BYTES = 256 * 1024;

  /** The memory for unsent bytes, beyond which the other side counts as dead. */
  private static final long UNSENT_BYTES_MAX = 256L << 20;

  /** The least size of a buffer for unsent bytes. */
  private static final int UNSENT_BUFFER_BYTES = 4 * 1024;

  /** The longest wait for the rest of a frame. */
  private static final long REST_MILLIS = 10_000;

  /** The time after which the sender of a frame is told that its bytes are still arriving. */
  private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final SocketChannel channel;
  private final Selector selector;
  private final SelectionKey key;
  private final @Nullable TlsLayer tls;

  // Confined to the reading thread.
  private final ByteBuffer received = ByteBuffer.allocateDirect(BUFFER_BYTES).flip();
  private boolean isDrained; // another read would most likely find nothing

  private final Object lock = new Object();
  private final ByteBuffer outgoing = ByteBuffer.allocateDirect(BUFFER_BYTES); // guarded by lock
  private final Deque<ByteBuffer> unsent = new ArrayDeque<>(); // guarded by lock
  private long unsentBytes; // guarded by lock
  private SharedLimit.@Nullable Share share; // counts the unsent bytes; guarded by lock
  private volatile boolean hasUnsent;
  private volatile boolean reportsProgress;
  private volatile PeerObserver observer = PeerObserver.NONE;

  /**
   * Takes over a connected socket.
   *
   * @param engine the encryption, whose handshake comes next; null for none
   */
  NonBlockingSocket(SocketChannel channel, @Nullable SSLEngine engine) throws IOException {
    this.channel = channel;
    tls = engine == null ? null : new TlsLayer(engine);
    channel.configureBlocking(false);
    selector = Selector.open();
    key = channel.register(selector, SelectionKey.OP_READ);
  }

  /** Sets the observer of all further frames. */
  void observe(PeerObserver next) {
    observer = next;
  }

  /**
   * Makes the socket tell the other side about frames that arrive slowly. Its pings and heartbeats
   * wait behind such a frame, so it would otherwise hear nothing and give the connection up.
   */
  void reportProgress() {
    reportsProgress = true;
  }

  /** Counts the unsent bytes in this share, until the socket is closed. */
  void countIn(SharedLimit.Share counter) {
    synchronized (lock) {
      share = counter;
      counter.add(unsentBytes);
    }
  }

  /** Counts more or fewer unsent bytes. The caller holds the lock. */
  private void addUnsent(long bytes) {
    unsentBytes += bytes;
    if (share != null) {
      share.add(bytes);
    }
  }

  /** Does the TLS handshake, if there is one. Blocks. Called once, before anything else. */
  void handshake(long timeoutMillis) throws IOException {
    if (tls != null) {
      tls.handshake(this, timeoutMillis);
    }
  }

  /**
   * Returns the next frame, and waits for it. For the reading thread.
   *
   * @return the frame; null if none has begun within the timeout
   * @throws EOFException if the other side has closed the connection
   */
  @Nullable Frame read(long timeoutMillis) throws IOException {
    if (!fill(Frame.HEAD_BYTES, timeoutMillis)) {
      return null;
    }
    int length = received.getInt() - (Frame.HEAD_BYTES - Integer.BYTES);
    byte kind = received.get();
    long id = received.getLong();
    if (length < 0 || length > Frame.PAYLOAD_BYTES_MAX) {
      throw new IOException("no frame has " + length + " bytes");
    }
    Frame frame = new Frame(kind, id, payload(length));
    observer.received(Frame.HEAD_BYTES + length);
    return frame;
  }

  /**
   * Reads the payload. Its array grows with the bytes that have come, not with the announced
   * length.
   */
  private byte[] payload(int length) throws IOException {
    byte[] payload = new byte[Math.min(length, BUFFER_BYTES)];
    int count = 0;
    long toldNanos = received.remaining() < length ? System.nanoTime() : 0;
    while (count < length) {
      if (!fill(1, REST_MILLIS)) {
        throw new SocketTimeoutException("the rest of a frame did not come");
      }
      if (count == payload.length) {
        payload = Arrays.copyOf(payload, (int) Math.min(length, 2L * payload.length));
      }
      int part = Math.min(received.remaining(), payload.length - count);
      received.get(payload, count, part);
      count += part;
      if (count < length && reportsProgress && System.nanoTime() - toldNanos > PROGRESS_NANOS) {
        toldNanos = System.nanoTime();
        send(Frame.PING, Frame.STILL_RECEIVING, Payload.NONE);
      }
    }
    return payload;
  }

  /** Waits until so many bytes are there to read. Returns false if none came in time. */
  private boolean fill(int bytes, long timeoutMillis) throws IOException {
    boolean isPartial = received.hasRemaining();
    while (received.remaining() < bytes) {
      received.compact();
      int count;
      try {
        count =
            tls == null
                ? receive(received, isPartial ? REST_MILLIS : timeoutMillis)
                : tls.read(this, received, isPartial ? REST_MILLIS : timeoutMillis);
      } finally {
        received.flip();
      }
      if (count < 0) {
        throw new EOFException("the other node has closed the connection");
      }
      if (count == 0) {
        if (isPartial) {
          throw new SocketTimeoutException("the rest of a frame did not come");
        }
        return false;
      }
      isPartial = true;
    }
    return true;
  }

  /**
   * Receives bytes as they are on the network, and waits for them.
   *
   * @return the number of bytes; 0 after the timeout, -1 at the end
   */
  int receive(ByteBuffer into, long timeoutMillis) throws IOException {
    int count = isDrained ? 0 : channel.read(into);
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (count == 0) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (left <= 0) {
        return channel.read(into); // this thread may have been paused before its first read
      }
      await(SelectionKey.OP_READ, left);
      count = channel.read(into);
    }
    isDrained = into.hasRemaining();
    return count;
  }

  private void await(int readiness, long timeoutMillis) throws IOException {
    if (Thread.currentThread().isInterrupted()) { // the selector would not wait
      throw new InterruptedIOException("interrupted while waiting for the other node");
    }
    try {
      key.interestOps(readiness | (hasUnsent ? SelectionKey.OP_WRITE : 0));
      selector.select(_ -> {}, timeoutMillis);
    } catch (ClosedSelectorException | CancelledKeyException e) {
      throw new ClosedChannelException(); // by another thread
    }
    if (hasUnsent) {
      sendRest();
    }
  }

  /** Sends the frame after those of earlier calls. Never waits for the other side. */
  void send(byte kind, long id, Payload payload) throws IOException {
    int size = Frame.HEAD_BYTES + payload.size();
    observer.sent(size);
    synchronized (lock) {
      ByteBuffer frame = size > outgoing.capacity() ? ByteBuffer.allocate(size) : outgoing.clear();
      frame.putInt(size - Integer.BYTES).put(kind).putLong(id);
      payload.writeTo(frame);
      frame.flip();
      if (tls == null) {
        transmit(frame);
      } else {
        tls.write(this, frame);
      }
    }
  }

  /** Sends what TLS has to say by itself. */
  void sendHandshake() throws IOException {
    synchronized (lock) {
      if (tls != null) {
        tls.write(this, ByteBuffer.allocate(0));
      }
    }
  }

  /** Sends bytes as they are on the network. The caller holds the lock. */
  void transmit(ByteBuffer bytes) throws IOException {
    if (unsent.isEmpty()) {
      write(bytes);
    }
    if (bytes.hasRemaining()) {
      addUnsent(bytes.remaining());
      if (unsentBytes > UNSENT_BYTES_MAX) {
        close();
        throw new IOException("the other node takes nothing any more");
      }
      keepUnsent(bytes);
      if (!hasUnsent) {
        hasUnsent = true;
        selector.wakeup();
      }
    }
  }

  /** Small frames share a buffer, because one for each would take many times their size. */
  private void keepUnsent(ByteBuffer bytes) {
    int count = bytes.remaining();
    ByteBuffer last = unsent.peekLast();
    if (last == null || last.capacity() - last.limit() < count) {
      last = ByteBuffer.allocate(Math.max(count, UNSENT_BUFFER_BYTES)).limit(0);
      unsent.add(last);
    }
    int end = last.limit();
    last.limit(end + count).put(end, bytes, bytes.position(), count);
    bytes.position(bytes.limit());
  }

  /**
   * Writes what the socket takes, and returns the number of bytes. The JDK copies all bytes that a
   * call could write, so each call gets a part.
   */
  private int write(ByteBuffer bytes) throws IOException {
    int start = bytes.position();
    int written;
    int part;
    do {
      part = Math.min(bytes.remaining(), PART_BYTES);
      written = channel.write(bytes.slice(bytes.position(), part));
      bytes.position(bytes.position() + written);
    } while (written == part && bytes.hasRemaining());
    return bytes.position() - start;
  }

  private void sendRest() throws IOException {
    synchronized (lock) {
      for (ByteBuffer first = unsent.peek(); first != null; first = unsent.peek()) {
        addUnsent(-write(first));
        if (first.hasRemaining()) {
          return;
        }
        unsent.remove();
      }
      hasUnsent = false;
    }
  }

  /** Returns whether the socket has taken all bytes so far. */
  boolean isFlowing() {
    return !hasUnsent;
  }

  /**
   * Waits until the socket has taken all bytes. For the reading thread.
   *
   * @throws SocketTimeoutException if it takes no byte within the timeout
   */
  void flush(long timeoutMillis) throws IOException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (hasUnsent) {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (left <= 0) {
        throw new SocketTimeoutException("the other node takes nothing");
      }
      long before = waitingBytes();
      await(0, left);
      if (waitingBytes() < before) {
        deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
      }
    }
  }

  private long waitingBytes() {
    synchronized (lock) {
      return unsentBytes;
    }
  }

  @Override
  public void close() throws IOException {
    try (selector) {
      channel.close();
    } finally {
      synchronized (lock) {
        unsent.clear();
        addUnsent(-unsentBytes);
      }
    }
  }
}
