package io.raftkv.client.cli.migrate;

import java.util.Iterator;

/**
 * An iterator over the keys of a store that have a prefix. Reading may fail with a CliException.
 */
public interface KeyScan extends Iterator<KeyState> {
  /** The total of a scan that does not know it. */
  long UNKNOWN = -1;

  /** Returns the revision to which all keys belong. */
  long revision();

  /** Returns the number of all keys, read or not, or {@link #UNKNOWN}. */
  long total();
}
