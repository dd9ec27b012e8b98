package io.raftkv.domain.access;

/** A listener for the entries of the directory, called by the thread that changes the directory. */
public interface AuthStateListener {
  /** Called when an entry is added. */
  void added(AuthEntry entry);

  /** Called when an entry is removed. A changed entry is removed and added again. */
  void removed(AuthEntry entry);
}
