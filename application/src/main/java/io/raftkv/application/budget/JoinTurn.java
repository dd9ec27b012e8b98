package io.raftkv.application.budget;

import io.raftkv.application.fairness.ClientId;

/**
 * A watch's turn to join the parts of a large revision into one message. The size of that message
 * is unknown until its end, so a node makes one at a time. Thread-safe.
 */
final class JoinTurn extends MemoryPool.Holder implements MemoryPool.Waiter {
  private final MemoryPool pool;
  private final ClientId client;
  private final Runnable resume;
  private final Runnable disconnect;
  private volatile boolean isWanted;
  private boolean isClosed; // guarded by the lock of the pool

  JoinTurn(MemoryPool pool, ClientId client, Runnable resume, Runnable disconnect) {
    this.client = client;
    this.pool = pool;
    this.resume = resume;
    this.disconnect = disconnect;
  }

  /** Returns whether the watch may add a part. If not, the watch is resumed when it may. */
  boolean take() {
    synchronized (pool.lock) {
      if (!isWanted && !isClosed) {
        isWanted = true;
        pool.await(this, pool.limit, false);
        pool.grant();
      }
      pool.startSending(this); // only a watch that stalls loses its turn
      return bytes > 0;
    }
  }

  @Override
  public ClientId client() {
    return client;
  }

  @Override
  public void granted(long all) {
    pool.add(this, all);
    pool.startSending(this);
    resume.run();
  }

  void release() {
    if (isWanted) {
      synchronized (pool.lock) {
        isWanted = false;
        pool.stopWaiting(this);
        pool.release(this);
        pool.grant();
      }
    }
  }

  void close() {
    synchronized (pool.lock) {
      isClosed = true;
      release();
    }
  }

  @Override
  protected Runnable evict() {
    close();
    return disconnect;
  }
}
