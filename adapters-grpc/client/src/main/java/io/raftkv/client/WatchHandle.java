package io.raftkv.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A watch that runs until it is closed. Thread-safe.
 *
 * <p>A watch survives the loss of connections and nodes, however long the loss lasts. It continues
 * at another endpoint, after the last revision that it has reported.
 */
public sealed interface WatchHandle extends AutoCloseable permits WatchSession {
  /**
   * Returns a future of the revision after which the watch reports all changes. Once the future has
   * completed, every further write is reported. The future fails as {@link #done} does if the watch
   * ends earlier. It is cancelled if the watch is closed earlier.
   */
  CompletableFuture<Long> opened();

  /**
   * Returns a future that completes when the watch or the client is closed. The future fails with a
   * {@link RaftKvException} if the watch cannot continue. The code is {@code compacted}, {@code
   * listener_failed}, or the code of a refusal by the server, such as {@code forbidden}.
   */
  CompletableFuture<@Nullable Void> done();

  /** Ends the watch at once. A running call of the listener is not interrupted. */
  @Override
  void close();
}
