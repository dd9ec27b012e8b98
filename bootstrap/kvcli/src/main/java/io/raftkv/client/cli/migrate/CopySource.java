package io.raftkv.client.cli.migrate;

import java.util.Set;

/** The source of a copy: a store, or a file with the content of one. */
public interface CopySource extends LeaseSource {
  /** Returns the name of the source for messages. */
  String name();

  /**
   * Reads the keys with a prefix.
   *
   * @param revision the revision to read; 0 for the current one
   */
  KeyScan scan(String prefix, long revision);

  /** Returns the leases that have no key at all, except for the given ones. */
  Set<Long> leasesWithoutKeys(Set<Long> except);

  /** Returns access to the leases for another thread. */
  LeaseSource leases();
}
