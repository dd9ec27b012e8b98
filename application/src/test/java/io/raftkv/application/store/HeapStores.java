package io.raftkv.application.store;

import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.PointReadCache;
import io.raftkv.application.port.log.LeaseRenewer;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.domain.state.StateMachine;

/** Stores for tests that keep all values in the heap. */
public final class HeapStores {
  private HeapStores() {}

  /** Returns a store without a quota, in which nobody can renew a lease. It is not open yet. */
  public static ReplicatedStore of(
      GroupCommit commit,
      ReadGate gate,
      StateMachine state,
      PointReadCache cache,
      Environment environment) {
    return of(commit, gate, state, cache, environment, Long.MAX_VALUE, LeaseRenewer.NONE);
  }

  static ReplicatedStore of(
      GroupCommit commit,
      ReadGate gate,
      StateMachine state,
      PointReadCache cache,
      Environment environment,
      long quotaBytes,
      LeaseRenewer leases) {
    return new ReplicatedStore(
        commit,
        gate,
        state,
        cache,
        environment,
        leases,
        new StoreOptions(quotaBytes, ValueLog.NONE));
  }
}
