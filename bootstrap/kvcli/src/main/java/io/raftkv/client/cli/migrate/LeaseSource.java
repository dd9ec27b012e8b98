package io.raftkv.client.cli.migrate;

import io.raftkv.client.cli.io.CliException;
import java.util.Collection;
import java.util.Set;

/**
 * The leases in the source of a copy. Calls block, and fail with a {@link CliException}. Not
 * thread-safe.
 */
public interface LeaseSource extends AutoCloseable {
  /** Returns the whole time to live of a lease in seconds, or 0 if the lease has ended. */
  long timeToLive(long lease);

  /** Returns those of the leases that have not ended. */
  Set<Long> living(Collection<Long> leases);

  @Override
  void close();
}
