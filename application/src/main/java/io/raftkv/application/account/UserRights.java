package io.raftkv.application.account;

import io.raftkv.application.access.Auditor;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One caller's changes of the role and the scope of one user.
 *
 * <p>The role {@code none} is stored as the role {@link Role#READ} for {@link Scope#NONE}. No API
 * shows a stored role beside that scope, so no higher one may be stored there, or outlast it.
 */
record UserRights(AuthStore authStore, InstantSource clock, Caller.Known caller, UUID id) {
  CompletableFuture<AccountReply<User>> setRole(Role role) {
    return withUser(
        user ->
            user.filter(User::hasNoRole).isEmpty()
                ? storeRole(role)
                : invalid(
                    "the user has the role none, and so no keys for which a role could hold; set"
                        + " its scopes first, which gives it the role read for them"));
  }

  /** Lowers the role first, because an admin must have all keys in its scope. */
  CompletableFuture<AccountReply<User>> removeRole() {
    // The second step would be denied, and would leave a reader of all keys.
    return caller.principal().userId().equals(id)
        ? invalid("you cannot give yourself the role none; ask another admin")
        : asReader(() -> storeScope(Scope.NONE));
  }

  /** Drops a role that an older version has stored for a user without keys. */
  CompletableFuture<AccountReply<User>> setScope(Scope scope) {
    return withUser(
        user ->
            user.filter(known -> known.hasNoRole() && known.role() != Role.READ).isEmpty()
                ? storeScope(scope)
                : asReader(() -> storeScope(scope)));
  }

  private CompletableFuture<AccountReply<User>> asReader(
      Supplier<CompletableFuture<AccountReply<User>>> next) {
    return storeRole(Role.READ)
        .thenCompose(
            reply ->
                reply instanceof AccountReply.Done
                    ? next.get()
                    : CompletableFuture.completedFuture(reply));
  }

  /**
   * Passes on the user as of now. It is empty if it does not exist, or the caller may not see it.
   * The change itself then fails, and is audited.
   */
  private CompletableFuture<AccountReply<User>> withUser(
      Function<Optional<User>, CompletableFuture<AccountReply<User>>> change) {
    return authStore
        .<Optional<User>>fresh(
            caller,
            now ->
                new AccountReply.Done<>(
                    Optional.ofNullable(authStore.now().user(id))
                        .filter(_ -> authStore.denial(now, Action.MANAGE_ACCESS) == null)))
        .thenCompose(
            reply ->
                switch (reply) {
                  case AccountReply.Done<Optional<User>>(var user) -> change.apply(user);
                  case AccountReply.Unavailable<Optional<User>>(var why) ->
                      CompletableFuture.completedFuture(new AccountReply.Unavailable<>(why));
                  default -> change.apply(Optional.empty());
                });
  }

  private static CompletableFuture<AccountReply<User>> invalid(String message) {
    return CompletableFuture.completedFuture(new AccountReply.Invalid<>("invalid_role", message));
  }

  private CompletableFuture<AccountReply<User>> storeRole(Role role) {
    return store(
        "set_role " + Auditor.word(role), new AccessChange.SetRole(id, role, clock.millis()));
  }

  private CompletableFuture<AccountReply<User>> storeScope(Scope scope) {
    return store("set_scopes", new AccessChange.SetScope(id, scope, clock.millis()));
  }

  private CompletableFuture<AccountReply<User>> store(String action, AccessChange change) {
    return authStore.change(caller, action, authStore.nameOf(id), change, now -> now.user(id));
  }
}
