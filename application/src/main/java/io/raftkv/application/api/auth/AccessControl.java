package io.raftkv.application.api.auth;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.ShardMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Identifies callers and decides what they may do, in the same way for every API. The audit log
 * records every denial and every action of an admin.
 *
 * <p>Thread-safe; no method blocks. Decisions rest on the auth state that this node has applied. No
 * caller is rejected as unknown before this node has applied everything that was acknowledged.
 */
public interface AccessControl {
  /** Returns whether callers must show credentials. This can change at any time. */
  boolean isEnabled();

  /** Returns whether callers are users with accounts at this node. */
  boolean hasAccounts();

  /** Identifies the caller who sent these credentials. */
  AuthReply authenticate(Credentials credentials, Origin origin);

  /**
   * Identifies the caller after this node has applied everything that any node acknowledged before
   * the call. Some actions of admins bypass the log, so nothing would authorize them again when
   * they take effect.
   */
  AuthReply authenticateFresh(Credentials credentials, Origin origin);

  /**
   * Works as {@link #authenticateFresh}, but without a quorum it goes by the entries that this node
   * knows to be committed. Like a stale read, it then misses a revocation that has not reached this
   * node.
   */
  default AuthReply authenticateEvenIfStale(Credentials credentials, Origin origin) {
    return authenticateFresh(credentials, origin);
  }

  /**
   * Authenticates a caller again once the request has arrived completely, which can be long after
   * the request began. The caller is rejected if its credentials were withdrawn or have expired
   * meanwhile. The call costs one comparison if nothing has changed. For actions of admins, the
   * call first waits as {@link #authenticateFresh} does.
   *
   * @param caller the caller, as admitted when the request began
   */
  AuthReply confirm(Caller caller, Action action);

  /**
   * Returns whether the caller's role is sufficient for the action. {@link #store} decides which
   * keys the caller may reach.
   *
   * @param object the key, user or node that the action concerns, for the audit log; may be empty
   */
  Decision permit(Caller caller, Action action, String object);

  /** Returns the key-value store as the caller may see it. */
  KeyValueStore store(Caller caller);

  /**
   * Returns a store that only counts the changes to keys that the caller may not read; null if
   * there are no such keys. The server decides by these counts, and must not show them.
   */
  default @Nullable KeyValueStore hiddenChanges(Caller caller) {
    return null;
  }

  /** Returns the watches, limited to the keys that the caller may see. */
  Watches watches(Caller caller);

  /** Returns the locks and elections as the caller may use them. */
  Locks locks(Caller caller);

  /** Returns the same locks, whose requests pass a decorator of the caller's store. */
  default Locks locks(Caller caller, UnaryOperator<KeyValueStore> decorator) {
    return locks(caller);
  }

  /** Returns the shard map as this node knows it now. */
  default ShardMap shards() {
    return ShardMap.EMPTY;
  }

  /** Returns whether some user has a root. */
  default boolean hasRoots() {
    return false;
  }

  /** Returns the memory for leases, watches and API keys of the users with roots in the range. */
  default long bytesOutside(KeyRange roots) {
    return 0;
  }
}
