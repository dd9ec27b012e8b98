package io.raftkv.domain.access;

/**
 * A listener for the entries of the auth state, called by the thread that changes the auth state.
 */
public interface AuthStateListener {
  /** Called when an entry is added. */
  void added(AuthEntry entry);

  /** Called when an entry is removed. A changed entry is removed and added again. */
  void removed(AuthEntry entry);
}
