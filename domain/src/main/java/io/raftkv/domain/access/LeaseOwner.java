package io.raftkv.domain.access;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a lease: all users with the same root, or all users without a root.
 *
 * @param root null for the users without a root
 * @param holder the id of the root's {@link Tenancy}, or without a root that of the user who has
 *     granted the lease. Null if there is no such id, or the lease is older than version 2.0.0
 */
public record LeaseOwner(@Nullable Key root, @Nullable UUID holder) {
  /** The users without a root. */
  public static final LeaseOwner NO_ROOT = new LeaseOwner(null, null);

  /** Returns the owner of the leases that a user with this scope grants. */
  public static LeaseOwner of(UUID userId, Scope scope) {
    Tenancy tenancy = scope.tenancy();
    return scope.root() == null
        ? new LeaseOwner(null, userId)
        : new LeaseOwner(scope.root(), tenancy == null ? null : tenancy.id());
  }

  /**
   * Returns whether the lease is the caller's own. Without a holder, all rootless users share it.
   */
  public boolean isHeldBy(Principal caller) {
    return equals(of(caller.userId(), caller.scope()))
        || (equals(NO_ROOT) && caller.scope().root() == null);
  }

  /** Returns the {@link BatchFormat} that the owner needs. */
  public int format() {
    return BatchFormat.thirteenthIf(holder != null);
  }

  /**
   * Returns whether the lease exists for a caller. Besides the owner, that is a caller who has all
   * keys below the root, such as an admin. The keys of the lease may still deny a request.
   *
   * @param allowed the keys that the caller may read or change, whichever the request needs
   */
  public boolean admits(@Nullable Key callerRoot, KeyRanges allowed) {
    if (root == null || root.equals(callerRoot)) {
      return Objects.equals(root, callerRoot);
    }
    return (callerRoot == null || root.startsWith(callerRoot.toByteArray()))
        && allowed.covers(new KeyRange(root, false, Key.afterPrefix(root.toByteArray()), false));
  }
}
