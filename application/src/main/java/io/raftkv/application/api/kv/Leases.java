package io.raftkv.application.api.kv;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The leases of the store. A lease is a time to live that several keys share: a put names the lease
 * of its key. The client renews the lease as long as the keys are to stay. Once nobody has renewed
 * it for its time to live, the store deletes its keys, all at one revision.
 *
 * <p>A lease never ends before its remaining time has passed since the client sent the request that
 * reported this time. It can end later: a new leader gives every lease its full time again, or that
 * of its checkpoint, and time during which the leader could not serve clients does not count.
 *
 * <p>A lease belongs to the root of the caller who granted it, and does not exist for other roots.
 * All roots share the ids. While a lease has no keys, only its holder and callers who may write all
 * keys can use it.
 *
 * <p>Thread-safe; no method blocks. Futures complete as those of {@link KeyValueStore}.
 */
public interface Leases {
  /** The shortest time to live. A shorter one is raised to it. */
  Duration TIME_TO_LIVE_MIN = Duration.ofSeconds(1);

  /** The longest time to live. A longer one is cut to it. */
  Duration TIME_TO_LIVE_MAX = Duration.ofDays(365);

  /** Lets the store choose the id of a new lease. */
  long ANY_ID = 0;

  /** Stands for a revision that the leader has not reported. */
  long UNKNOWN_REVISION = -1;

  /**
   * Creates a lease.
   *
   * @param id any number; {@link #ANY_ID} gives a positive one
   */
  CompletableFuture<LeaseReply<Held>> grant(Duration timeToLive, long id);

  /** Gives the lease its full time to live again. */
  CompletableFuture<LeaseReply<Held>> renew(long id);

  /** Ends the lease and deletes its keys. */
  CompletableFuture<LeaseReply<Ended>> revoke(long id);

  /**
   * Returns the lease with its first keys.
   *
   * @param keysAtMost the largest number of keys to return; 0 for none
   */
  CompletableFuture<LeaseReply<LeaseDetails>> show(long id, int keysAtMost);

  /**
   * Returns a page of leases by ascending unsigned id.
   *
   * @param after the id behind which the page begins; 0 for the first page
   * @param limit the largest number of leases to return, at least 1
   */
  CompletableFuture<LeaseReply<Page>> list(long after, int limit);

  /**
   * Returns a view that shows only these keys. Of the leases that exist for the caller, it lists
   * those that have such a key, and those that have no key.
   */
  Leases within(KeyRanges visible);

  /**
   * Returns whether all keys of the lease are among these, even the keys that the caller may not
   * see. A lease that does not exist has no keys.
   *
   * @param id the id of the lease; {@link #ANY_ID} asks about all leases together
   */
  CompletableFuture<LeaseReply<Boolean>> hasOnly(long id, KeyRanges keys);

  /**
   * A lease that exists.
   *
   * @param timeToLive the time for which a renewal extends the lease
   * @param remaining the time that is left, at least, counted from when the client sent its request
   * @param revision a revision of the first group that includes all writes acknowledged before the
   *     request; {@link #UNKNOWN_REVISION} after a grant
   */
  record Held(long id, Duration timeToLive, Duration remaining, long revision) {
    /** Creates a lease without a revision. */
    public Held(long id, Duration timeToLive, Duration remaining) {
      this(id, timeToLive, remaining, UNKNOWN_REVISION);
    }
  }

  /**
   * The end of a lease.
   *
   * @param revision the store's revision afterwards; unchanged if the lease had no keys
   * @param keys the number of deleted keys
   */
  record Ended(long revision, int keys) {}

  /** A lease with its first keys, in ascending order. */
  record LeaseDetails(Held lease, List<Key> keys, boolean hasMoreKeys) {
    public LeaseDetails {
      keys = List.copyOf(keys);
    }
  }

  /**
   * A page of leases.
   *
   * @param hasMore whether there are leases after the last one; false if the page is empty
   */
  record Page(List<Held> leases, boolean hasMore) {
    public Page {
      leases = List.copyOf(leases);
    }
  }
}
