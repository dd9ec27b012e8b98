package io.raftkv.bootstrap.tools.server;

import io.raftkv.application.api.auth.Credentials;
import io.raftkv.bootstrap.config.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * A server in this process, which {@code raftkv drill} starts to read restored data. The module
 * that assembles servers implements it, because that module depends on the tools.
 */
public interface LocalServer {
  /** Creates servers for drills. */
  @FunctionalInterface
  interface Source {
    /**
     * Creates a server that accepts only this key. Its clock stands still, so no key expires.
     * Applies the configuration's level to the log of this process.
     */
    LocalServer create(Configuration configuration, Credentials.ApiKey key);
  }

  /**
   * Starts the server, and blocks until it serves.
   *
   * @return one line that says why the server cannot start; null if it serves
   */
  @Nullable String start();

  /** Returns the address of the HTTP API as {@code host:port}; null before the server listens. */
  @Nullable String httpAddress();

  void stop();
}
