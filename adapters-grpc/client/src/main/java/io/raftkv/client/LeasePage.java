package io.raftkv.client;

import java.util.List;
import java.util.Optional;

/**
 * A page of leases. Immutable.
 *
 * @param leases the leases, by ascending unsigned id
 * @param next the position of the next page; empty on the last page
 */
public record LeasePage(List<LeaseState> leases, Optional<String> next) {
  /** Copies the list. */
  public LeasePage {
    leases = List.copyOf(leases);
  }
}
