package io.raftkv.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The leases that end with their client: those of its locks and recipes. A lease stays here until
 * the response to its release has come, since the closing would cut that request off. Thread-safe.
 */
final class LockLeases {
  private final Set<Lease> leases = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /** Adds a lease that has no keys yet. If the client is closing, the lease is lost at once. */
  void add(Lease lease) {
    leases.add(lease);
    if (isClosed) {
      lease.clientClosed();
    }
  }

  void remove(Lease lease) {
    leases.remove(lease);
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Tells the holders that their leases are lost, and returns the ids to revoke. */
  List<Long> close() {
    isClosed = true;
    List<Lease> all = List.copyOf(leases);
    all.forEach(Lease::clientClosed);
    return all.stream().map(Lease::id).toList();
  }
}
