package io.raftkv.domain.access;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Decides who may do what, for all APIs. The decisions depend only on the arguments. */
public final class AccessPolicy {
  private AccessPolicy() {}

  /** Decides whether the rights allow the action for any key. */
  public static Decision decide(Rights rights, Action action) {
    return allowIf(rights.role().includes(action.least()), Denial.ROLE);
  }

  /** Decides whether the rights allow the action on the key. */
  public static Decision decide(Rights rights, Action action, Key key) {
    return rights.role().includes(action.least())
        ? allowIf(rights.keys(action).contains(key), Denial.SCOPE)
        : denied(Denial.ROLE);
  }

  /** Decides whether the rights allow the action on every key of the range. */
  public static Decision decide(Rights rights, Action action, KeyRange range) {
    return rights.role().includes(action.least())
        ? allowIf(rights.keys(action).covers(range), Denial.SCOPE)
        : denied(Denial.ROLE);
  }

  /** Decides whether the caller may make the change, given the auth state. */
  public static Decision decide(Principal caller, AccessChange change, AuthState authState) {
    return switch (change) {
      case AccessChange.AddUser _,
          AccessChange.DeleteUser _,
          AccessChange.SetRole _,
          AccessChange.SetScope _,
          AccessChange.SetDisabled _,
          AccessChange.UpdateUser _,
          AccessChange.AddRole _,
          AccessChange.DeleteRole _,
          AccessChange.GrantPermission _,
          AccessChange.RevokePermission _,
          AccessChange.GrantRole _,
          AccessChange.RevokeRole _,
          AccessChange.EnableAuth _,
          AccessChange.DisableAuth _ ->
          decide(caller.rights(), Action.MANAGE_ACCESS);
      case AccessChange.SetPassword set ->
          set.epoch() == AccessChange.SetPassword.ANY_EPOCH
              ? decide(caller.rights(), Action.MANAGE_ACCESS)
              : allowOwner(caller, set.userId());
      case AccessChange.AddKey(ApiKey key) -> {
        Decision byOwner = allowOwner(caller, key.userId());
        yield byOwner instanceof Decision.Denied
            ? byOwner
            : allowIf(covers(caller, key) && outlives(caller, key, authState), Denial.ABOVE_OWN);
      }
      case AccessChange.DeleteKey(UUID id) -> decideDelete(caller, authState.key(id));
      case AccessChange.Revoke(RevokedToken token) -> allowOwner(caller, token.userId());
      // Only the nodes themselves make these changes.
      case AccessChange.CreateFirstAdmin _,
          AccessChange.ResetAdmin _,
          AccessChange.RecordKeyUse _ ->
          denied(Denial.ROLE);
    };
  }

  /** Decides whether a user with these rights may see the API key's metadata. */
  public static Decision decideShow(UUID userId, Rights rights, ApiKey key) {
    return allowIf(rights.role() == Role.ADMIN || key.userId().equals(userId), Denial.OWNER);
  }

  /**
   * Decides whether the caller may see or revoke this one of its user's API keys. A key with less
   * than its user's rights may do so only with itself. The node that takes a request decides this,
   * and not the log, whose earlier entries must keep their outcomes.
   */
  public static Decision decideSibling(Principal caller, UUID key, AuthState authState) {
    return allowIf(
        caller.actor().credential().equals(new Credential.Key(key)) || !authState.isLimited(caller),
        Denial.OWNER);
  }

  /** Allows deleting an unknown key, because the deletion itself reports the error. */
  private static Decision decideDelete(Principal caller, @Nullable ApiKey key) {
    if (key == null || caller.role() == Role.ADMIN) {
      return Decision.ALLOWED;
    }
    Decision byOwner = allowOwner(caller, key.userId());
    return byOwner instanceof Decision.Denied
        ? byOwner
        : allowIf(covers(caller, key), Denial.ABOVE_OWN);
  }

  /**
   * Returns whether the API key with which the caller authenticated, if any, is valid as long as
   * {@code key}.
   */
  private static boolean outlives(Principal caller, ApiKey key, AuthState authState) {
    if (!(caller.actor().credential() instanceof Credential.Key(UUID id))) {
      return true;
    }
    ApiKey own = authState.key(id);
    return own != null
        && (own.expiresMillis() == ApiKey.NEVER
            || (key.expiresMillis() != ApiKey.NEVER && key.expiresMillis() <= own.expiresMillis()));
  }

  private static boolean covers(Principal caller, ApiKey key) {
    return Rights.of(key.role(), key.scope()).isWithin(caller.rights());
  }

  private static Decision allowOwner(Principal caller, UUID owner) {
    return allowIf(caller.userId().equals(owner), Denial.OWNER);
  }

  private static Decision allowIf(boolean allowed, Denial otherwise) {
    return allowed ? Decision.ALLOWED : denied(otherwise);
  }

  private static Decision denied(Denial why) {
    return new Decision.Denied(why);
  }
}
