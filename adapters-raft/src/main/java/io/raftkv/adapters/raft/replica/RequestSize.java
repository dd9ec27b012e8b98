package io.raftkv.adapters.raft.replica;

/**
 * The size of the requests to one follower. A request that crosses the link for seconds holds up
 * the heartbeats behind it, so the size follows what the link carries. Not thread-safe.
 */
final class RequestSize {
  /** The first size, which takes a second at 2 Mbit/s. */
  static final long FIRST_BYTES = 256 << 10;

  static final long LEAST_BYTES = 16 << 10;

  private final long mostBytes;
  private long bytes;

  RequestSize(long mostBytes) {
    this.mostBytes = mostBytes;
    bytes = Math.min(FIRST_BYTES, mostBytes);
  }

  /** Returns the largest size of a request with several entries. */
  long bytes() {
    return bytes;
  }

  /**
   * Notes the response to a request.
   *
   * @param wasSlow whether the link was slow meanwhile. A slow disk calls for no smaller requests
   */
  void answered(long requestBytes, boolean wasSlow) {
    if (wasSlow) {
      bytes = Math.min(bytes, Math.max(LEAST_BYTES, Math.min(bytes, requestBytes) / 2));
    } else if (2 * requestBytes >= bytes) {
      bytes = Math.min(mostBytes, 2 * bytes);
    }
  }
}
