package io.raftkv.simulation.clients;

import java.util.Optional;

/** A client of the simulated cluster. */
interface Client {
  /** Does one round of the client's work. Blocks. */
  void step();

  /**
   * Returns whether the client goes on while the cluster settles, because it only waits for events.
   */
  default boolean isPassive() {
    return false;
  }

  /** Returns what the cluster still owes the client. */
  default Optional<String> missing() {
    return Optional.empty();
  }
}
