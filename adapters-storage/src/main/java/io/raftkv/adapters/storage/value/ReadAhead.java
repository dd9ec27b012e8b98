package io.raftkv.adapters.storage.value;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * The threads and the memory with which a node reads values before a stream needs them. Values lie
 * in the order of their writes, so a stream in the order of keys would wait for the disk at each
 * one. Thread-safe.
 */
public final class ReadAhead {
  private static final Logger LOG = LogManager.getLogger(ReadAhead.class);

  /** Reads nothing ahead. */
  public static final ReadAhead NONE = new ReadAhead(Runnable::run, 0);

  /** The number of reads that one stream begins at most. */
  public static final int DEPTH = 8;

  private final Executor threads;
  private final Semaphore memory;

  /**
   * Creates the reader for all streams of a node, whose unused results take at most these bytes.
   */
  public ReadAhead(Executor threads, int bytes) {
    this.threads = threads;
    memory = new Semaphore(bytes);
  }

  /** Begins a read whose result has this size, if the memory allows that. */
  public <T> Read<T> begin(int bytes, Supplier<T> read) {
    return memory.tryAcquire(bytes)
        ? new Read<>(CompletableFuture.supplyAsync(read, threads)::join, bytes)
        : new Read<>(read, 0);
  }

  /** A read, which may be under way. For one thread. */
  public final class Read<T> {
    private final Supplier<T> result;
    private final int reservedBytes;

    private Read(Supplier<T> result, int reservedBytes) {
      this.result = result;
      this.reservedBytes = reservedBytes;
    }

    /** Returns whether the read holds memory. Then it must be finished or abandoned. */
    public boolean hasBegun() {
      return reservedBytes > 0;
    }

    /** Waits for the read if it has begun, and drops its result. Call this instead of finishing. */
    public void abandon() {
      try {
        if (hasBegun()) {
          var _ = finish();
        }
      } catch (CompletionException e) {
        LOG.warn("a read that nobody needs has failed", e);
      }
    }

    /** Waits for the read, or makes it now. Call this only once. */
    public T finish() {
      try {
        return result.get();
      } finally {
        memory.release(reservedBytes);
      }
    }
  }
}
