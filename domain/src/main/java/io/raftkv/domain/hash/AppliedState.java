package io.raftkv.domain.hash;

import io.raftkv.domain.command.Command;

/**
 * A summary of the state machine after a log entry: term, index, revision and hash. Also called a
 * view.
 *
 * @param appliedTerm the term of the last applied log entry; 0 before the first entry, and on a
 *     standalone server
 * @param appliedIndex the index of the last applied log entry; 0 before the first entry
 * @param revision the store's revision; 0 before the first write
 * @param keys the number of keys
 * @param clockMillis the replicated time, which comes from the leaders' clocks, in milliseconds
 *     since the epoch
 * @param hash the hash over keys, values, versions, revisions, deadlines, leases, the auth state
 *     and remembered requests
 * @param storeId the store's identity, a random number; {@link Command#NO_STORE_ID} until the first
 *     use. The hash does not cover it, so a restored state has the same hash and another identity
 * @param restored whether the state comes from a backup or a recovery from a lost quorum, and
 *     nothing has been applied since. The first batch then skips the revisions that clients may
 *     have seen
 */
public record AppliedState(
    long appliedTerm,
    long appliedIndex,
    long revision,
    long keys,
    long clockMillis,
    StateDigest hash,
    long storeId,
    boolean restored) {
  /** Rejects a restored state with an identity: it belongs to a new store. */
  public AppliedState {
    if (restored && storeId != Command.NO_STORE_ID) {
      throw new IllegalArgumentException("a restored state has no identity yet");
    }
  }

  /** Creates the view of a store without an identity. */
  public AppliedState(
      long appliedTerm,
      long appliedIndex,
      long revision,
      long keys,
      long clockMillis,
      StateDigest hash) {
    this(appliedTerm, appliedIndex, revision, keys, clockMillis, hash, Command.NO_STORE_ID, false);
  }

  /**
   * Returns this view for a restored state, after which a new log begins. It has no identity, and
   * no term of the old log.
   */
  public AppliedState asRestored() {
    return new AppliedState(
        0, appliedIndex, revision, keys, clockMillis, hash, Command.NO_STORE_ID, true);
  }

  /** Returns this view with the given identity of the store. */
  public AppliedState withStoreId(long store) {
    return new AppliedState(
        appliedTerm, appliedIndex, revision, keys, clockMillis, hash, store, false);
  }
}
