package io.raftkv.domain.state;

import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.List;

/** A listener for the changes that the state machine applies. */
@FunctionalInterface
public interface ChangeListener {
  ChangeListener NONE = (key, newest) -> {};

  /**
   * Called when a key has a new version. The version is in the key space, but readers do not see it
   * yet: its revision is above the revision of every published view. Called on the apply thread;
   * must not block or throw.
   */
  void changed(Key key, VersionedValue newest);

  /** Works as {@link #changed}, for so many removed keys that a visit of each may take long. */
  default void removed(List<KeyChange> changes) {
    changes.forEach(change -> changed(change.key(), change.now()));
  }

  /**
   * Called when a lease was granted. Called on the apply thread; must not block or throw, as for
   * the other methods.
   */
  default void leaseGranted(Lease lease) {}

  /** Called when a lease has ended, after the changes of its keys. */
  default void leaseEnded(Lease lease) {}

  /**
   * Called when another key space has replaced the current one, just before its view is published.
   * Called on the apply thread; must not block or throw.
   */
  default void replaced() {}

  /** Called when readers see the view. Called on the apply thread; must not block or throw. */
  default void published(AppliedState view) {}
}
