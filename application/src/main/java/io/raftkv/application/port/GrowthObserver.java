package io.raftkv.application.port;

/**
 * An observer of the steps by which a state takes memory. Called before each step, by one thread at
 * a time for entries.
 */
public interface GrowthObserver {
  /** The observer that does nothing. */
  GrowthObserver NONE = new GrowthObserver() {};

  /** Notes that a key of a snapshot is loaded, which has so many bytes with its value. */
  default void loading(int bytes) {}

  /** Notes that an entry of the log is applied. */
  default void applying() {}

  /** Notes that the entry has been applied, or has failed. */
  default void applied() {}
}
