package io.raftkv.application.port.auth;

/** Limits the rate of requests of each client. Thread-safe; never blocks. */
@FunctionalInterface
public interface RateLimiter {
  /** A limiter that admits every request. */
  RateLimiter NONE = client -> 0;

  /**
   * Counts a request of the client, unless the request comes too soon.
   *
   * @param client the name under which the client's requests are counted; any text, forgotten once
   *     it no longer matters
   * @return 0 if the request is admitted. Otherwise the nanoseconds until a request will be
   *     admitted, if the client sends none before. A refused request costs the client nothing.
   */
  long admit(String client);
}
