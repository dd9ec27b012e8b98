package io.raftkv.domain.command;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Principal;
import io.raftkv.domain.key.Key;
import java.util.function.LongFunction;

/**
 * Decides whether a caller may have a command applied, both when the command is accepted and when
 * it is applied. One key that is not allowed denies the whole command.
 */
public final class CommandPolicy {
  private CommandPolicy() {}

  /**
   * Decides whether the caller may send the command, given the current auth state.
   *
   * @param leased returns the keys that are attached to a lease now
   */
  public static Decision decide(
      Principal caller, Command command, AuthState authState, LongFunction<Iterable<Key>> leased) {
    return switch (command) {
      case Command.SparingLocks(Command inner) -> decide(caller, inner, authState, leased);
      // A transaction that only compares changes nothing, so it needs no right to write.
      case Command.Txn _, Command.OrderedTxn _ ->
          KeyAccess.decide(caller.rights(), KeyAccess.of(command));
      case Command.KeyCommand _, Command.Idempotent _ -> decideWrite(caller, command);
      case Command.ChangeAccess(var change) -> AccessPolicy.decide(caller, change, authState);
      // Clients send no internal commands, and a command is unwrapped before it is authorized.
      case Command.Internal _, Command.Authenticated _, Command.Labeled _ ->
          new Decision.Denied(Denial.ROLE);
      case Command.GrantLease _ -> AccessPolicy.decide(caller.rights(), Action.WRITE_KEYS);
      // A revocation deletes the keys, and the caller must be allowed to delete each of them.
      case Command.RevokeLease(long id) ->
          AccessPolicy.decide(caller.rights(), Action.WRITE_KEYS) instanceof Decision.Denied denied
              ? denied
              : decideKeys(caller, leased.apply(id));
      case Command.Maintenance task -> AccessPolicy.decide(caller.rights(), task.right());
    };
  }

  /** Requires the right to write, even if the command has no keys. */
  private static Decision decideWrite(Principal caller, Command command) {
    return AccessPolicy.decide(caller.rights(), Action.WRITE_KEYS) instanceof Decision.Denied denied
        ? denied
        : KeyAccess.decide(caller.rights(), KeyAccess.of(command));
  }

  private static Decision decideKeys(Principal caller, Iterable<Key> keys) {
    if (caller.rights().writable().isAll()) {
      return Decision.ALLOWED;
    }
    for (Key key : keys) {
      if (AccessPolicy.decide(caller.rights(), Action.WRITE_KEYS, key)
          instanceof Decision.Denied denied) {
        return denied;
      }
    }
    return Decision.ALLOWED;
  }

  /**
   * Returns whether a store that requires credentials must refuse the command unless it has a
   * sender. Nodes send their own commands without one.
   */
  public static boolean needsSender(Command command) {
    return switch (command) {
      case Command.Internal _, Command.Authenticated _ -> false;
      case Command.Labeled labeled -> needsSender(labeled.command());
      case Command.ChangeAccess(var change) ->
          !(change instanceof AccessChange.CreateFirstAdmin
              || change instanceof AccessChange.ResetAdmin
              || change instanceof AccessChange.RecordKeyUse);
      default -> true;
    };
  }
}
