package io.raftkv.application.account;

import io.raftkv.application.access.ApiKeySecrets;
import io.raftkv.application.access.ApiKeyUsage;
import io.raftkv.application.access.StoreProvider;
import io.raftkv.application.access.TenantQuotas;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.port.Environment;
import io.raftkv.application.port.auth.Passwords;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AccessPolicy;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Decision;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Privileges;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Manages users and API keys in the replicated auth state. */
public final class AccountService implements Accounts {
  private static final int PREFIXES_MAX = 100;

  private final AuthStore authStore;
  private final Passwords passwords;
  private final ApiKeyUsage keyUsage;
  private final TenantQuotas tenants;
  private final Tenancies tenancies;
  private final InstantSource clock;
  private final Environment environment;
  private final boolean anyPassword;

  public AccountService(
      AuthStore authStore,
      Passwords passwords,
      ApiKeyUsage keyUsage,
      TenantQuotas tenants,
      StoreProvider stores,
      Environment environment) {
    this(
        authStore,
        passwords,
        keyUsage,
        tenants,
        new Tenancies(authStore, stores, environment),
        environment,
        false);
  }

  private AccountService(
      AuthStore authStore,
      Passwords passwords,
      ApiKeyUsage keyUsage,
      TenantQuotas tenants,
      Tenancies tenancies,
      Environment environment,
      boolean anyPassword) {
    this.authStore = authStore;
    this.passwords = passwords;
    this.keyUsage = keyUsage;
    this.tenants = tenants;
    this.tenancies = tenancies;
    this.clock = environment.clock();
    this.environment = environment;
    this.anyPassword = anyPassword;
  }

  @Override
  public Accounts withAnyPassword() {
    return new AccountService(
        authStore, passwords, keyUsage, tenants, tenancies, environment, true);
  }

  /** Returns why the password is not allowed, or null if it is. */
  private <T> @Nullable AccountReply<T> invalid(String userName, @Nullable String password) {
    if (password == null) {
      return null;
    }
    return anyPassword
        ? PasswordRules.tooLong(password)
        : PasswordRules.<T>weak(userName, password);
  }

  @Override
  public CompletableFuture<AccountReply<List<User>>> users(Caller caller) {
    return authStore.managed(caller, () -> new AccountReply.Done<>(authStore.now().users()));
  }

  @Override
  public CompletableFuture<AccountReply<User>> user(Caller caller, UUID id) {
    return authStore.managed(caller, () -> found(authStore.now().user(id)));
  }

  @Override
  public CompletableFuture<AccountReply<User>> user(Caller caller, String name) {
    return authStore.fresh(
        caller,
        now -> {
          boolean own = now instanceof Caller.Known known && known.principal().name().equals(name);
          Denial why = own ? null : authStore.denial(now, Action.MANAGE_ACCESS);
          return why == null ? found(authStore.now().user(name)) : new AccountReply.Denied<>(why);
        });
  }

  private static AccountReply<User> found(@Nullable User user) {
    return user == null
        ? new AccountReply.Refused<>(AccessRefusal.NO_SUCH_USER)
        : new AccountReply.Done<>(user);
  }

  @Override
  public CompletableFuture<AccountReply<User>> addUser(Caller caller, NewUser wanted) {
    AccountReply<User> invalid = invalid(wanted);
    if (invalid != null) {
      return CompletableFuture.completedFuture(invalid);
    }
    Denial why = authStore.denial(caller, Action.MANAGE_ACCESS);
    if (why != null) {
      return CompletableFuture.completedFuture(new AccountReply.Denied<>(why));
    }
    UUID id = environment.newId();
    return HashingOverload.asThrottled(
        hash(wanted.password())
            .thenCompose(
                hash ->
                    tenancies.give(
                        caller,
                        id,
                        wanted.scope(),
                        scope -> add(caller, id, wanted, hash, scope))));
  }

  private CompletableFuture<AccountReply<User>> add(
      Caller caller, UUID id, NewUser wanted, String hash, Scope scope) {
    long now = clock.millis();
    User user = new User(id, wanted.name(), hash, wanted.role(), scope, false, false, 0, now, now);
    return authStore.change(
        caller, "add_user", user.name(), new AccessChange.AddUser(user), _ -> user);
  }

  /** Returns the hash of the password. Without a password it is empty, which none matches. */
  private CompletableFuture<String> hash(@Nullable String password) {
    return password == null ? CompletableFuture.completedFuture("") : passwords.hash(password);
  }

  private @Nullable AccountReply<User> invalid(NewUser wanted) {
    if (!User.isName(wanted.name())) {
      return new AccountReply.Invalid<>("invalid_username", "a username is " + NameRule.RULE);
    }
    AccountReply<User> byRole = invalid(wanted.role(), wanted.scope());
    return byRole == null ? this.<User>invalid(wanted.name(), wanted.password()) : byRole;
  }

  private static <T> @Nullable AccountReply<T> invalid(Role role, Scope scope) {
    if (role == Role.ADMIN && !scope.isAll()) {
      return new AccountReply.Refused<>(AccessRefusal.SCOPED_ADMIN);
    }
    List<?> prefixes = scope.prefixes();
    return prefixes != null && (prefixes.size() > PREFIXES_MAX || scope.bytes() > Scope.BYTES_MAX)
        ? new AccountReply.Invalid<>(
            "invalid_scope",
            "there are at most "
                + PREFIXES_MAX
                + " prefixes, of "
                + Scope.BYTES_MAX
                + " bytes together")
        : null;
  }

  @Override
  public CompletableFuture<AccountReply<UUID>> deleteUser(Caller caller, UUID id) {
    return changed(caller, "delete_user", id, new AccessChange.DeleteUser(id), _ -> id);
  }

  @Override
  public CompletableFuture<AccountReply<User>> setRole(Caller.Known caller, UUID id, Role role) {
    return new UserRights(authStore, clock, caller, id).setRole(role);
  }

  @Override
  public CompletableFuture<AccountReply<User>> removeRole(Caller.Known caller, UUID id) {
    return new UserRights(authStore, clock, caller, id).removeRole();
  }

  @Override
  public CompletableFuture<AccountReply<User>> setScope(Caller.Known caller, UUID id, Scope scope) {
    AccountReply<User> invalid = invalid(Role.READ, scope);
    return invalid != null
        ? CompletableFuture.completedFuture(invalid)
        : tenancies.give(caller, id, scope, new UserRights(authStore, clock, caller, id)::setScope);
  }

  @Override
  public CompletableFuture<AccountReply<User>> updateUser(
      Caller.Known caller, UUID id, Privileges expected, Privileges wanted) {
    AccountReply<User> invalid = invalid(wanted.role(), wanted.scope());
    if (invalid != null) {
      return CompletableFuture.completedFuture(invalid);
    }
    if (!wanted.roles().stream().allMatch(User::isName)) {
      return CompletableFuture.completedFuture(
          new AccountReply.Refused<>(AccessRefusal.NO_SUCH_ROLE));
    }
    return tenancies.give(
        caller,
        id,
        wanted.scope(),
        scope ->
            changed(
                caller,
                "update_user",
                id,
                new AccessChange.UpdateUser(id, expected, wanted.withScope(scope), clock.millis()),
                now -> now.user(id)));
  }

  @Override
  public CompletableFuture<AccountReply<User>> setDisabled(
      Caller.Known caller, UUID id, boolean disabled) {
    return changed(
        caller,
        disabled ? "disable_user" : "enable_user",
        id,
        new AccessChange.SetDisabled(id, disabled, clock.millis()),
        now -> now.user(id));
  }

  @Override
  public CompletableFuture<AccountReply<User>> setPassword(
      Caller caller, UUID id, @Nullable String newPassword) {
    User user = authStore.now().user(id);
    Denial why = authStore.denial(caller, Action.MANAGE_ACCESS);
    if (why != null) {
      return CompletableFuture.completedFuture(new AccountReply.Denied<>(why));
    }
    if (user == null) {
      return CompletableFuture.completedFuture(
          new AccountReply.Refused<>(AccessRefusal.NO_SUCH_USER));
    }
    AccountReply<User> weak = invalid(user.name(), newPassword);
    if (weak != null) {
      return CompletableFuture.completedFuture(weak);
    }
    return HashingOverload.asThrottled(
        hash(newPassword).thenCompose(hash -> storeHash(caller, id, hash)));
  }

  @Override
  public CompletableFuture<AccountReply<User>> setPasswordHash(
      Caller caller, UUID id, String hash) {
    Denial why = authStore.denial(caller, Action.MANAGE_ACCESS);
    AccountReply<User> refusal =
        why == null ? PasswordRules.invalidHash(hash) : new AccountReply.Denied<>(why);
    return refusal == null
        ? storeHash(caller, id, hash)
        : CompletableFuture.completedFuture(refusal);
  }

  private CompletableFuture<AccountReply<User>> storeHash(Caller caller, UUID id, String hash) {
    return changed(
        caller,
        "reset_password",
        id,
        new AccessChange.SetPassword(id, hash, AccessChange.SetPassword.ANY_EPOCH, clock.millis()),
        now -> now.user(id));
  }

  /** Changes a user, and records the action under the user's name. */
  private <T> CompletableFuture<AccountReply<T>> changed(
      Caller caller,
      String action,
      UUID id,
      AccessChange change,
      Function<AuthState, @Nullable T> result) {
    return authStore.change(caller, action, authStore.nameOf(id), change, result);
  }

  @Override
  public CompletableFuture<AccountReply<List<ApiKey>>> keys(Caller.Known caller) {
    return authStore.fresh(
        caller,
        now -> {
          List<ApiKey> shown = new ArrayList<>();
          for (ApiKey key : authStore.now().keys()) {
            if (decideShow((Caller.Known) now, key) instanceof Decision.Allowed) {
              shown.add(used(key));
            }
          }
          return new AccountReply.Done<>(List.copyOf(shown));
        });
  }

  private Decision decideShow(Caller.Known caller, ApiKey key) {
    Decision byOwner = AccessPolicy.decideShow(caller.principal().userId(), caller.rights(), key);
    return byOwner instanceof Decision.Allowed
        ? AccessPolicy.decideSibling(caller.principal(), key.id(), authStore.now())
        : byOwner;
  }

  private ApiKey used(ApiKey key) {
    return key.usedAt(keyUsage.lastUsedMillis(key));
  }

  @Override
  public CompletableFuture<AccountReply<ApiKey>> key(Caller.Known caller, UUID id) {
    return authStore.fresh(
        caller,
        now -> {
          ApiKey key = authStore.now().key(id);
          if (key == null) {
            return new AccountReply.Refused<>(AccessRefusal.NO_SUCH_KEY);
          }
          return decideShow((Caller.Known) now, key) instanceof Decision.Denied(Denial why)
              ? new AccountReply.Denied<>(why)
              : new AccountReply.Done<>(used(key));
        });
  }

  @Override
  public CompletableFuture<AccountReply<IssuedKey>> addKey(Caller.Known caller, NewKey wanted) {
    AccountReply<IssuedKey> invalid = invalid(wanted);
    if (invalid != null) {
      return CompletableFuture.completedFuture(invalid);
    }
    if (wanted.timeToLive() != null && !authStore.knowsTime()) {
      return CompletableFuture.completedFuture(new AccountReply.Unavailable<>(Refusal.RECOVERING));
    }
    String text =
        wanted.text() == null ? ApiKeySecrets.fresh(environment.secureRandom()) : wanted.text();
    long now = clock.millis();
    Duration timeToLive = wanted.timeToLive();
    ApiKey key =
        new ApiKey(
            environment.newId(),
            ApiKeySecrets.digest(text),
            caller.principal().userId(),
            wanted.name(),
            wanted.role(),
            wanted.scope(),
            now,
            timeToLive == null ? ApiKey.NEVER : expiry(now, timeToLive),
            0);
    if (caller.rights().role() != Role.ADMIN && !authStore.now().hasRoomFor(key)) {
      return CompletableFuture.completedFuture(
          new AccountReply.Refused<>(AccessRefusal.TOO_MANY_KEYS));
    }
    Key root = caller.root();
    if (root != null && !tenants.hasRoomFor(root, key)) {
      return CompletableFuture.completedFuture(new AccountReply.Unavailable<>(Refusal.OVER_QUOTA));
    }
    return authStore.change(
        caller,
        "add_api_key",
        key.id().toString(),
        new AccessChange.AddKey(key),
        _ -> new IssuedKey(text, key));
  }

  private static long expiry(long now, Duration timeToLive) {
    try {
      return Math.addExact(now, Math.max(1, timeToLive.toMillis()));
    } catch (ArithmeticException e) {
      return Long.MAX_VALUE;
    }
  }

  private static @Nullable AccountReply<IssuedKey> invalid(NewKey wanted) {
    if (wanted.name().getBytes(StandardCharsets.UTF_8).length > ApiKey.NAME_BYTES_MAX) {
      return new AccountReply.Invalid<>(
          "invalid_name", "a name has at most " + ApiKey.NAME_BYTES_MAX + " bytes");
    }
    if (wanted.text() != null && !ApiKeySecrets.hasForm(wanted.text())) {
      return new AccountReply.Invalid<>(
          "invalid_api_key",
          "key is rftkv_ and 32 random bytes in base64url; leave it out for a new one");
    }
    return invalid(wanted.role(), wanted.scope());
  }

  @Override
  public boolean isGood(ApiKey key) {
    User owner = authStore.now().user(key.userId());
    return owner != null && !owner.disabled() && !key.isExpired(clock.millis());
  }

  @Override
  public CompletableFuture<AccountReply<UUID>> deleteKey(Caller.Known caller, UUID id) {
    return authStore.change(
        caller, "delete_api_key", id.toString(), new AccessChange.DeleteKey(id), _ -> id);
  }
}
