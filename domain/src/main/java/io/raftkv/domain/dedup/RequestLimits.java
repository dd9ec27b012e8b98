package io.raftkv.domain.dedup;

/**
 * The limits for remembering clients' requests. They are part of the state machine's definition, so
 * all replicas must have the same limits.
 *
 * @param clients the largest number of clients; beyond it, new clients are refused and no client is
 *     forgotten early
 * @param requestsPerClient the largest number of requests to remember of a client; a large batch
 *     counts as several
 * @param idleMillis the replicated time after its last request until a client is forgotten
 */
public record RequestLimits(int clients, int requestsPerClient, long idleMillis) {
  /** The limits that every store uses. */
  public static final RequestLimits STANDARD = new RequestLimits(10_000, 128, 3_600_000);

  /**
   * Returns the replicated time for which a request with a UUID is remembered, in a table with so
   * many UUIDs: by the standard limits, an hour for up to 5,000, and otherwise five minutes.
   */
  long uuidMillis(int uuids) {
    return uuids <= clients / 2 ? idleMillis : idleMillis / 12;
  }

  /** Returns the longest time in which a {@link UuidBlock} takes requests. */
  long uuidBlockMillis() {
    return Math.max(1, idleMillis / 60);
  }
}
