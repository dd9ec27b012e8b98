package io.raftkv.application.api.admin;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** The source of archives for bug reports, which hold no secret and no value. Thread-safe. */
@FunctionalInterface
public interface DebugArchives {
  /** The longest flight recording. */
  int SECONDS_MAX = 30;

  /**
   * Returns a ZIP file about all members. Needs no quorum, and does not block.
   *
   * @param seconds the length of each node's flight recording; 0 for none
   */
  CompletableFuture<ByteBuffer> create(int seconds);
}
