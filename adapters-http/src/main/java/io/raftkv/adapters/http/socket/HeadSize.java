package io.raftkv.adapters.http.socket;

/**
 * Counts what a connection has received since its last response. Undertow refuses a request whose
 * head is too large exactly as it refuses a malformed one, and only this number tells them apart.
 * Used by one thread at a time.
 */
final class HeadSize {
  private final int max;
  private long received;

  /**
   * Creates the counter of a new connection.
   *
   * @param max the most bytes of a request's head
   */
  HeadSize(int max) {
    this.max = max;
  }

  int max() {
    return max;
  }

  void received(int bytes) {
    received += bytes;
  }

  /** Begins to count anew, because a response was sent. */
  void responded() {
    received = 0;
  }

  /** Returns whether a request that was refused now had too large a head. */
  boolean isExceeded() {
    return received > max;
  }
}
