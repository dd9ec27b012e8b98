package io.raftkv.adapters.storage.value;

import io.raftkv.adapters.storage.disk.NoSpaceException;
import io.raftkv.application.api.Refusal;
import io.raftkv.domain.key.StoredValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** The values of one group that wait for their file, and the task that writes them. Thread-safe. */
final class ValueQueue {
  private static final Logger LOG = LogManager.getLogger(ValueQueue.class);

  /** The bytes that may wait without a task. A snapshot writes them at the latest. */
  private static final int IDLE_BYTES = 64 << 10;

  /** The bytes after which a task lets the other groups and the collector have a turn. */
  static final int TURN_BYTES = 2 << 20;

  /** The factor by which the memory may exceed its limit while values cannot be written. */
  private static final int FAILING_FACTOR = 4;

  private final ValueFiles files;
  private final ValueEnvironment environment;

  // Guarded by this.
  private final Queue<Waiting> values = new ArrayDeque<>();
  private boolean hasTask;
  private boolean closed;
  private final AtomicLong bytes = new AtomicLong();

  private volatile @Nullable IOException failedWrite;

  /** A value, and whether it will probably be read soon. */
  private record Waiting(StoredValue value, boolean isCached) {}

  ValueQueue(ValueFiles files, ValueEnvironment environment) {
    this.files = files;
    this.environment = environment;
  }

  void add(StoredValue value, boolean isCached) {
    synchronized (this) {
      if (closed) {
        return; // the value stays in memory
      }
      values.add(new Waiting(value, isCached));
      count(value.size());
    }
    if (bytes.get() >= IDLE_BYTES) {
      startTask();
    }
  }

  private void count(long more) {
    bytes.addAndGet(more);
    environment.unwrittenBytes.addAndGet(more);
  }

  private void startTask() {
    synchronized (this) {
      if (hasTask || closed) {
        return;
      }
      hasTask = true;
    }
    environment.writer.execute(this::runTask);
  }

  private void runTask() {
    boolean isWritten = false;
    try {
      write(TURN_BYTES);
      isWritten = true;
    } catch (IOException reported) {
      // The next value or the next refusal starts another task.
    } catch (RuntimeException error) {
      failedWrite = new IOException("an internal error", error);
      throw error;
    } finally {
      synchronized (this) {
        hasTask = false;
        notifyAll();
      }
    }
    if (isWritten && bytes.get() >= IDLE_BYTES) {
      startTask();
    }
  }

  /** Writes all values that wait now. */
  void writeAll() throws IOException {
    write(bytes.get());
  }

  private void write(long atLeast) throws IOException {
    files.turn.lock();
    try {
      long written = 0;
      for (Waiting next = first(); next != null && written < atLeast; next = first()) {
        byte[] content = next.value.unsafeArray();
        ValuePlace place = files.append(next.value, content);
        if (next.isCached) {
          place.cache(content);
        }
        removeFirst();
        files.syncIfDue();
        written += content.length;
      }
      if (failedWrite != null) {
        failedWrite = null;
        LOG.info("values are written again");
      }
    } catch (IOException e) {
      if (failedWrite == null && !isClosed()) {
        LOG.error("values cannot be written: writes of large values are refused meanwhile", e);
      }
      failedWrite = e;
      throw e;
    } finally {
      files.turn.unlock();
    }
  }

  private synchronized @Nullable Waiting first() {
    return values.peek();
  }

  private synchronized void removeFirst() {
    Waiting written = values.poll();
    if (written != null) { // else the queue was closed meanwhile
      count(-written.value.size());
      notifyAll();
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  /** Works as {@link ValueLog#unavailableReason}, and tries a failed write again. */
  @Nullable Refusal unavailableReason() {
    if (files.failedSync() != null) {
      return Refusal.LOG_FAILED;
    }
    if (failedWrite != null) {
      startTask();
    }
    IOException failed = failedWrite;
    return failed == null
        ? null
        : failed instanceof NoSpaceException ? Refusal.DISK_FULL : Refusal.LOG_STALLED;
  }

  /** Works as {@link ValueStore#awaitRoom}. */
  void awaitRoom() {
    long limit = environment.options.unwrittenBytes();
    IOException failed = files.failedSync();
    while (failed == null && exceeds(limit)) {
      failed = awaitProgress();
    }
    // The refusals bound the memory, unless other nodes propose the writes.
    if (failed != null && (files.failedSync() != null || exceeds(FAILING_FACTOR * limit))) {
      throw new UncheckedIOException("values cannot be written: " + failed.getMessage(), failed);
    }
  }

  private boolean exceeds(long limit) {
    return bytes.get() >= IDLE_BYTES && environment.unwrittenBytes.get() > limit;
  }

  /** Waits until a value was written or the task has ended. Returns why writes fail, or null. */
  private @Nullable IOException awaitProgress() {
    long before = bytes.get();
    startTask();
    boolean wasInterrupted = false;
    synchronized (this) {
      while (hasTask && !closed && bytes.get() == before) {
        try {
          wait();
        } catch (InterruptedException e) {
          wasInterrupted = true; // the caller must apply its entry all the same
        }
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    return failedWrite;
  }

  /** Drops the waiting values, which the log still has. They stay readable. */
  synchronized void close() {
    closed = true;
    values.clear();
    count(-bytes.get());
    notifyAll();
  }
}
