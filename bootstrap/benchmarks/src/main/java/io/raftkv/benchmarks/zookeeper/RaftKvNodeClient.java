package io.raftkv.benchmarks.zookeeper;

import io.raftkv.client.ByteSequence;
import io.raftkv.client.Consistency;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.ReadOptions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** RaftKV's client with its defaults. */
record RaftKvNodeClient(RaftKvClient client) implements NodeClient {
  private static final ReadOptions STALE = ReadOptions.DEFAULT.consistency(Consistency.STALE);

  @Override
  public CompletableFuture<?> create(String key, byte[] value) {
    return put(key, value);
  }

  @Override
  public CompletableFuture<?> put(String key, byte[] value) {
    return client.async().put(ByteSequence.utf8(key), ByteSequence.of(value));
  }

  @Override
  public CompletableFuture<?> get(String key) {
    return client.async().get(key).thenApply(Optional::orElseThrow);
  }

  @Override
  public CompletableFuture<?> getStale(String key) {
    return client.async().get(ByteSequence.utf8(key), STALE).thenApply(Optional::orElseThrow);
  }

  @Override
  public void lockAndRelease(String name) {
    client.lock(name).acquire().close();
  }

  @Override
  public void close() {
    client.close();
  }
}
