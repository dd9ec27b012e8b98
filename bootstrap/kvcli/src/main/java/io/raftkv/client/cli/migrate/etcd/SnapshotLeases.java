package io.raftkv.client.cli.migrate.etcd;

import io.raftkv.client.cli.migrate.LeaseSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The leases in a snapshot file of etcd, which never end. Thread-safe.
 *
 * @param seconds the time to live of each lease
 */
record SnapshotLeases(Map<Long, Long> seconds) implements LeaseSource {
  SnapshotLeases {
    seconds = Map.copyOf(seconds);
  }

  @Override
  public long timeToLive(long lease) {
    return seconds.getOrDefault(lease, 0L);
  }

  @Override
  public Set<Long> living(Collection<Long> leases) {
    Set<Long> living = new HashSet<>(leases);
    living.retainAll(seconds.keySet());
    return living;
  }

  @Override
  public void close() {
    // There is nothing to close.
  }
}
