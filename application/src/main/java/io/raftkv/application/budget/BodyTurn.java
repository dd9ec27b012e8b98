package io.raftkv.application.budget;

import io.raftkv.application.fairness.ClientId;

/**
 * The right of one large request to arrive, with its memory in the {@link ByteBudget}. Until its
 * turn has come, flow control holds the request back at its client. Thread-safe.
 */
public final class BodyTurn extends MemoryPool.Holder implements MemoryPool.Waiter {

  private final ByteBudget budget;
  private final MemoryPool pool;
  private final ClientId client;
  private final Listener listener;

  /** The owner of a turn. Its methods run on any thread, and must neither block nor call back. */
  public interface Listener {
    /** Says that the request may arrive now. */
    void begun();

    /** Says that requests which cannot wait have taken the memory. */
    void refused();

    /** Says that no bytes have arrived for seconds while others wait. The owner ends the turn. */
    void stalled();
  }

  BodyTurn(ByteBudget budget, MemoryPool pool, ClientId client, Listener listener) {
    this.budget = budget;
    this.pool = pool;
    this.client = client;
    this.listener = listener;
  }

  /** Asks for the memory of the whole request. The listener may learn the result at once. */
  void await(long requestBytes) {
    synchronized (pool.lock) {
      pool.await(this, requestBytes, false);
      pool.grant();
    }
  }

  @Override
  public ClientId client() {
    return client;
  }

  @Override
  public void granted(long requestBytes) {
    if (budget.take(requestBytes)) {
      pool.add(this, requestBytes);
      pool.startSending(this);
      listener.begun();
    } else {
      listener.refused();
    }
  }

  /** Notes that more of the request has arrived. */
  public void progressed() {
    synchronized (pool.lock) {
      if (isSending) {
        pool.startSending(this);
      }
    }
  }

  /** Notes that the whole request has arrived, and gives back what it needs beyond this size. */
  public void arrived(long requestBytes) {
    synchronized (pool.lock) {
      isSending = false;
      if (requestBytes < bytes) {
        budget.give(bytes - requestBytes);
        pool.add(this, requestBytes - bytes);
        pool.grant();
      }
    }
  }

  @Override
  protected Runnable evict() {
    isSending = false;
    return listener::stalled;
  }

  /** Stops waiting, or gives the memory back. Idempotent. */
  public void end() {
    synchronized (pool.lock) {
      isSending = false;
      budget.give(bytes);
      pool.stopWaiting(this);
      pool.release(this);
      pool.grant();
    }
  }
}
