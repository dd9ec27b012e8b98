package io.raftkv.application.clock;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/**
 * The store's time with its doubts. The defaults are those of a clock that is trusted; {@link
 * StoreClock} compares the clocks of the members. Thread-safe.
 */
public interface StoreTime extends InstantSource {
  /** Returns the clock itself if it is the store's time. Any other clock is trusted. */
  static StoreTime of(InstantSource clock) {
    return clock instanceof StoreTime time ? time : clock::instant;
  }

  /** Settles the time if that is possible now, and returns whether it is settled. */
  default boolean settle() {
    return true;
  }

  /** Returns whether the deadlines in this node's requests are in the store's time. */
  default boolean givesDeadlines() {
    return true;
  }

  /** Returns whether the node may issue credentials: no other member may be right to end them. */
  default boolean givesCredentials() {
    return true;
  }

  /** Returns the time by which keys expire. */
  default StoreClock.Expiry expiry() {
    return new StoreClock.Expiry(millis());
  }

  /** Returns the latest time of the store that is certainly this long ago; negative if none is. */
  default long horizon(Duration age) {
    return millis() - age.toMillis();
  }

  /** Returns the time by which a credential ends: the latest that may be true. */
  default long latestMillis(long issuedMillis) {
    return millis();
  }

  /** Returns the other times of the store that a user may mean by this one. */
  default List<Long> otherMeanings(long millis) {
    return List.of();
  }

  /** Notes the time of a shard's log. Does not block. */
  default void noteLog(long millis) {}
}
