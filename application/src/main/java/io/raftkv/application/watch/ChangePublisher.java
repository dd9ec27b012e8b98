package io.raftkv.application.watch;

import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.ChangeListener;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes every change of the state machine to a listener, and runs an action whenever readers can
 * see a new state. Thread-safe.
 */
public final class ChangePublisher implements ChangeListener {
  private final ChangeListener changes;
  private volatile ChangeListener leases = ChangeListener.NONE;
  private volatile @Nullable Runnable action;

  public ChangePublisher(ChangeListener changes) {
    this.changes = changes;
  }

  /** Sets the action. It runs on the apply thread, and must neither block nor throw. */
  public void onPublished(Runnable newAction) {
    action = newAction;
  }

  /** Sets the listener that is notified of the changes of leases. */
  public void onLeases(ChangeListener listener) {
    leases = listener;
  }

  @Override
  public void changed(Key key, VersionedValue newest) {
    changes.changed(key, newest);
  }

  @Override
  public void removed(List<KeyChange> removals) {
    changes.removed(removals);
  }

  @Override
  public void replaced() {
    changes.replaced();
    leases.replaced();
  }

  @Override
  public void leaseGranted(Lease lease) {
    leases.leaseGranted(lease);
  }

  @Override
  public void leaseEnded(Lease lease) {
    leases.leaseEnded(lease);
  }

  @Override
  public void published(AppliedState view) {
    changes.published(view);
    Runnable current = action;
    if (current != null) {
      current.run();
    }
  }
}
