package io.raftkv.application.account;

import io.raftkv.application.access.StoreProvider;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.kv.ChangesReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.PageQuery;
import io.raftkv.application.api.kv.PageReply;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.port.Environment;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.Tenancy;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Gives out roots. A user joins the {@link Tenancy} of an enabled user with the same root, or else
 * begins a new one at the revisions that the root's shards have now.
 */
record Tenancies(AuthStore authStore, StoreProvider stores, Environment environment) {
  /**
   * Makes a change that gives a user a scope.
   *
   * @param wanted the scope, without a tenancy
   * @param change makes the change with the scope that is to be stored
   */
  CompletableFuture<AccountReply<User>> give(
      Caller caller,
      UUID userId,
      Scope wanted,
      Function<Scope, CompletableFuture<AccountReply<User>>> change) {
    Key root = wanted.root();
    if (root == null) {
      return change.apply(wanted);
    }
    return authStore
        .managed(caller, () -> new AccountReply.Done<>(tenantOf(root, userId)))
        .thenCompose(
            reply ->
                reply.andThen(
                    tenant ->
                        tenant.isPresent()
                            ? change.apply(wanted.withTenancy(tenant.get().scope().tenancy()))
                            : begin(stores.forCaller(caller), root, wanted, change)));
  }

  /** Returns the user itself if it has the root already, or else another user of the root. */
  private Optional<User> tenantOf(Key root, UUID userId) {
    AuthState now = authStore.now();
    return Optional.ofNullable(now.user(userId))
        .filter(user -> root.equals(user.scope().root()))
        .or(() -> now.tenantOf(root));
  }

  private CompletableFuture<AccountReply<User>> begin(
      KeyValueStore store,
      Key root,
      Scope wanted,
      Function<Scope, CompletableFuture<AccountReply<User>>> change) {
    KeyRange keys = KeyRange.prefix(root.toByteArray());
    return tenancy(store, keys)
        .thenCompose(reply -> reply.andThen(tenancy -> change.apply(wanted.withTenancy(tenancy))))
        .thenCompose(
            reply ->
                reply.equals(new AccountReply.Unavailable<>(Refusal.UPGRADING))
                    // A member knows no tenancies yet, and a root without a past needs none.
                    ? hasNoPast(store, keys, ChangesReply.Position.after(Long.MAX_VALUE))
                        .thenCompose(
                            isNew ->
                                isNew
                                    ? change.apply(wanted)
                                    : CompletableFuture.completedFuture(reply))
                    : CompletableFuture.completedFuture(reply));
  }

  /** Reads the first key of each shard's part. The replies name the shards' revisions. */
  private CompletableFuture<AccountReply<Tenancy>> tenancy(KeyValueStore store, KeyRange keys) {
    List<KeyRange> parts = stores.shards().divide(keys);
    List<CompletableFuture<PageReply>> pages =
        parts.stream()
            .map(part -> store.scan(new PageQuery(part, false, 1, 0, ReadConsistency.LINEARIZABLE)))
            .toList();
    return CompletableFuture.allOf(pages.toArray(CompletableFuture[]::new))
        .thenCompose(
            _ ->
                parts.equals(stores.shards().divide(keys))
                    ? CompletableFuture.completedFuture(tenancy(parts, pages))
                    : tenancy(store, keys)); // a scan may have crossed a new bound
  }

  private AccountReply<Tenancy> tenancy(
      List<KeyRange> parts, List<CompletableFuture<PageReply>> pages) {
    List<Tenancy.Start> starts = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      PageReply reply = pages.get(i).join();
      if (!(reply instanceof PageReply.Page page)) {
        return switch (reply) {
          case ReadFailure.Denied(Denial why) -> new AccountReply.Denied<>(why);
          case ReadFailure.Refused(Refusal why) -> new AccountReply.Unavailable<>(why);
          default -> throw new IllegalStateException("a scan of the present got " + reply);
        };
      }
      starts.add(new Tenancy.Start(parts.get(i), page.storeRevision(), page.entries().isEmpty()));
    }
    return new AccountReply.Done<>(
        new Tenancy(environment.newId(), environment.clock().millis(), starts));
  }

  /** Returns whether the history certainly has no change of these keys before the position. */
  private static CompletableFuture<Boolean> hasNoPast(
      KeyValueStore store, KeyRange keys, ChangesReply.Position before) {
    return store
        .execute(
            new KvRequest.ListChanges(
                List.of(keys), before, 0, 1, 1, ReadConsistency.LINEARIZABLE, null))
        .thenCompose(
            reply ->
                switch (reply) {
                  case ChangesReply.Rows(var rows, var next, _) when rows.isEmpty() ->
                      next == null
                          ? CompletableFuture.completedFuture(true)
                          : hasNoPast(store, keys, next);
                  default -> CompletableFuture.completedFuture(false);
                });
  }
}
