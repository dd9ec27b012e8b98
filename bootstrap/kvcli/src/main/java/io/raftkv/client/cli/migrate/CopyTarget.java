package io.raftkv.client.cli.migrate;

import io.raftkv.client.cli.io.CliException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The store to which keys are copied. Calls block, and fail with a {@link CliException}. If its
 * exit code is {@link CliException#UNREACHABLE}, the same call may succeed later. Not thread-safe.
 */
public interface CopyTarget extends AutoCloseable {
  /**
   * Returns the name of the store for messages and, in lower case, for a field of {@code --json}.
   */
  String name();

  /** Reads the keys with a prefix, as {@link CopySource#scan} does. */
  KeyScan scan(String prefix, long revision);

  /**
   * Prepares the store for keys of a source. Its revisions go on above those of the source, so that
   * programs which remember the latter notice that they are old.
   *
   * @param revision the revision of the source
   * @return why the revisions stay low, or null if they do not matter or do not stay low
   */
  @Nullable String prepare(String prefix, long revision);

  /** Returns the greatest number of keys that one call may write. */
  int keysAtOnce();

  /**
   * Writes and deletes keys, in as few steps as the limits of the store allow.
   *
   * @return false if the store does not know a lease; then some keys were not written
   */
  boolean write(List<KeyState> keys);

  /** Creates a lease, unless a lease with this id exists. */
  void grant(long lease, long seconds);

  /** Gives leases their full time again, and returns those that have ended. */
  Set<Long> renew(Collection<Long> leases);

  /** Ends a lease and deletes its keys. Does nothing if the lease has ended. */
  void revoke(long lease);

  /** Returns another access to the same store, for another thread. */
  CopyTarget another();

  @Override
  void close();
}
