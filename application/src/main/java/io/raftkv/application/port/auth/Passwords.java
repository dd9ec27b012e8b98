package io.raftkv.application.port.auth;

import java.util.concurrent.CompletableFuture;

/**
 * Hashes passwords. Hashing is slow on purpose. It runs on a few threads of its own, so that it
 * does not slow down the store.
 *
 * <p>Thread-safe; no method blocks. Futures complete on one of the hashing threads, normally or
 * with a {@link BusyException}.
 */
public interface Passwords {
  /** The longest password, in bytes of UTF-8: bcrypt takes no more. */
  int BYTES_MAX = 72;

  /** Thrown when too many calls are waiting already. */
  final class BusyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates the exception without a stack trace, because it reports no bug. */
    public BusyException() {
      super("too many passwords wait to be checked", null, false, false);
    }
  }

  /** Hashes the password with a new salt. */
  CompletableFuture<String> hash(String password);

  /**
   * Returns whether the password has the hash. The call takes the same time whatever the result is,
   * even if the password is too long.
   *
   * @param hash a result of {@link #hash}; or empty, which matches no password and takes the same
   *     time
   */
  CompletableFuture<Boolean> matches(String password, String hash);

  /**
   * Returns the number of calls that run at once. Further ones wait in the order of their arrival.
   */
  default int parallelism() {
    return 1;
  }
}
