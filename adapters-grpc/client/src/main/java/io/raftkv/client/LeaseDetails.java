package io.raftkv.client;

import java.util.List;

/**
 * A lease with its keys. Immutable.
 *
 * @param keys the first keys that are attached to the lease, in ascending order
 * @param hasMoreKeys whether the lease has more keys than these
 */
public record LeaseDetails(LeaseState lease, List<ByteSequence> keys, boolean hasMoreKeys) {
  /** Copies the list. */
  public LeaseDetails {
    keys = List.copyOf(keys);
  }
}
