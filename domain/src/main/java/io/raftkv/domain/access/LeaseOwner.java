package io.raftkv.domain.access;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a lease: all users with the same root, or all users without a root.
 *
 * @param root null for the users without a root
 */
public record LeaseOwner(@Nullable Key root) {
  /** The users without a root. */
  public static final LeaseOwner NO_ROOT = new LeaseOwner(null);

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
