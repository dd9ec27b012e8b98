package io.raftkv.benchmarks.zookeeper;

import java.util.concurrent.CompletableFuture;

/** A store's Java client that is connected to one node. Thread-safe. */
interface NodeClient extends AutoCloseable {
  /** Writes a key for the first time. */
  CompletableFuture<?> create(String key, byte[] value);

  CompletableFuture<?> put(String key, byte[] value);

  /** Reads a key after all writes that were acknowledged before. */
  CompletableFuture<?> get(String key);

  /** Reads a key as the node has it. */
  CompletableFuture<?> getStale(String key);

  /** Takes a lock and releases it. Blocks. */
  void lockAndRelease(String name);

  @Override
  void close();
}
