package io.raftkv.domain.state;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.access.Resolution;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandPolicy;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.LeaseTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether a command's sender still has the rights that the command needs. */
final class SenderCheck {
  private SenderCheck() {}

  /**
   * Returns whether the command comes from a client without a credential, although authentication
   * is enabled. The command was then proposed before its node knew of that.
   */
  static boolean isAnonymous(Command command, AuthState authState) {
    return authState.isAuthEnabled()
        && CommandPolicy.needsSender(command)
        && !(command instanceof Command.ChangeAccess(AccessChange.EnableAuth _)
            && authState.lacksTokenSecret());
  }

  /**
   * Returns why the sender may not have the command applied, or null if it may. The decision from
   * when the command was accepted stands while the auth state is unchanged. A change of the auth
   * state itself is always checked again, and so is a revocation, since the keys of the lease may
   * have changed.
   */
  static @Nullable Denial denial(
      Command.Authenticated authenticated, AuthState authState, LeaseTable leases, long nowMillis) {
    Command command = authenticated.command();
    if (authenticated.authContext().authRevision() == authState.revision()
        && !(command instanceof Command.ChangeAccess)
        && !(command instanceof Command.RevokeLease)) {
      return null;
    }
    return switch (authState.resolve(authenticated.authContext().actor(), nowMillis)) {
      case Resolution.Rejected(Denial why) -> why;
      case Resolution.Known(Principal caller) when leases.revokesForeign(command, caller) ->
          Denial.SCOPE;
      case Resolution.Known(Principal caller) ->
          CommandPolicy.decide(caller, command, authState, id -> forbiddenKey(leases, id, caller))
                  instanceof Decision.Denied(Denial why)
              ? why
              : null;
    };
  }

  /** Returns a key of the lease that the caller may not delete, if any. No other key matters. */
  private static List<Key> forbiddenKey(LeaseTable leases, long lease, Principal caller) {
    Key key = leases.firstKeyOutside(lease, caller.rights().writable());
    return key == null ? List.of() : List.of(key);
  }
}
