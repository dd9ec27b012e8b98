package io.raftkv.application.account;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.port.Environment;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.KeyRange;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Manages named roles in the replicated auth state, and enables and disables authentication. */
public final class RoleService implements Roles {
  private static final int SECRET_BYTES = 32;

  private final AuthStore authStore;
  private final InstantSource clock;
  private final RandomGenerator random;

  public RoleService(AuthStore authStore, Environment environment) {
    this.authStore = authStore;
    this.clock = environment.clock();
    this.random = environment.secureRandom();
  }

  @Override
  public CompletableFuture<Status> status() {
    return authStore.status();
  }

  @Override
  public CompletableFuture<AccountReply<List<NamedRole>>> roles(Caller caller) {
    return authStore.managed(caller, () -> new AccountReply.Done<>(authStore.now().roles()));
  }

  @Override
  public CompletableFuture<AccountReply<NamedRole>> role(Caller caller, String name) {
    return authStore.fresh(
        caller,
        now -> {
          Denial why = hasRole(now, name) ? null : authStore.denial(now, Action.MANAGE_ACCESS);
          NamedRole role = authStore.now().role(name);
          if (why != null) {
            return new AccountReply.Denied<>(why);
          }
          return role == null
              ? new AccountReply.Refused<>(AccessRefusal.NO_SUCH_ROLE)
              : new AccountReply.Done<>(role);
        });
  }

  private boolean hasRole(Caller caller, String name) {
    User user =
        caller instanceof Caller.Known known
            ? authStore.now().user(known.principal().userId())
            : null;
    return user != null && user.roles().contains(name);
  }

  /** Makes a change of a role. No role has a name that is against the rule for names. */
  private <T> CompletableFuture<AccountReply<T>> change(
      Caller caller,
      String action,
      String object,
      String role,
      Function<String, AccessChange> change,
      Function<AuthState, @Nullable T> result) {
    return User.isName(role)
        ? authStore.change(caller, action, object, change.apply(role), result)
        : CompletableFuture.completedFuture(new AccountReply.Refused<>(AccessRefusal.NO_SUCH_ROLE));
  }

  @Override
  public CompletableFuture<AccountReply<NamedRole>> add(
      Caller caller, String name, List<Permission> permissions) {
    if (!User.isName(name)) {
      return CompletableFuture.completedFuture(
          new AccountReply.Invalid<>("invalid_role_name", "a role's name is " + NameRule.RULE));
    }
    if (permissions.stream().map(Permission::range).distinct().count() < permissions.size()) {
      return CompletableFuture.completedFuture(
          new AccountReply.Invalid<>(
              "invalid_permissions", "a role has one permission for each range of keys"));
    }
    return change(
        caller,
        "add_role",
        name,
        name,
        valid -> new AccessChange.AddRole(new NamedRole(valid, permissions)),
        _ -> new NamedRole(name, permissions));
  }

  @Override
  public CompletableFuture<AccountReply<String>> delete(Caller caller, String name) {
    return change(caller, "delete_role", name, name, AccessChange.DeleteRole::new, _ -> name);
  }

  @Override
  public CompletableFuture<AccountReply<NamedRole>> grantPermission(
      Caller caller, String name, Permission permission) {
    return change(
        caller,
        "grant_permission",
        name,
        name,
        role -> new AccessChange.GrantPermission(role, permission),
        now -> now.role(name));
  }

  @Override
  public CompletableFuture<AccountReply<NamedRole>> revokePermission(
      Caller caller, String name, KeyRange range) {
    return change(
        caller,
        "revoke_permission",
        name,
        name,
        role -> new AccessChange.RevokePermission(role, range),
        now -> now.role(name));
  }

  @Override
  public CompletableFuture<AccountReply<User>> grantRole(Caller caller, UUID user, String role) {
    return change(
        caller,
        "grant_role " + role,
        authStore.nameOf(user),
        role,
        valid -> new AccessChange.GrantRole(user, valid, clock.millis()),
        now -> now.user(user));
  }

  @Override
  public CompletableFuture<AccountReply<User>> revokeRole(Caller caller, UUID user, String role) {
    return change(
        caller,
        "revoke_role " + role,
        authStore.nameOf(user),
        role,
        valid -> new AccessChange.RevokeRole(user, valid, clock.millis()),
        now -> now.user(user));
  }

  /** If the configuration enables authentication, the switch in the auth state stays as it is. */
  @Override
  public CompletableFuture<AccountReply<Long>> enableAuth(Caller caller) {
    if (authStore.alwaysRequiresCredentials()) {
      return authStore.managed(caller, () -> new AccountReply.Done<>(authStore.now().revision()));
    }
    return authStore.change(
        caller, "demand_credentials", "", enablingWithNewSecret(random), AuthState::revision);
  }

  @Override
  public CompletableFuture<AccountReply<Long>> disableAuth(Caller caller) {
    return authStore.alwaysRequiresCredentials()
        ? CompletableFuture.completedFuture(
            new AccountReply.Invalid<>(
                "demanded_by_configuration",
                "the configuration demands credentials; only a start with auth.enabled=false ends"
                    + " that"))
        : authStore.change(
            caller,
            "end_demand_for_credentials",
            "",
            new AccessChange.DisableAuth(),
            AuthState::revision);
  }

  static AccessChange enablingWithNewSecret(RandomGenerator random) {
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    return new AccessChange.EnableAuth(
        new AuthEnabled(Base64.getUrlEncoder().withoutPadding().encodeToString(secret)));
  }
}
