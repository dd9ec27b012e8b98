package io.raftkv.domain.access;

import io.raftkv.domain.key.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of access control: the users with their API keys and revoked tokens, the
 * named roles, and the switch that enables authentication. Log entries change them.
 *
 * <p>One thread changes the auth state while any number of threads read it. A reader sees each
 * entry completely, but several reads may see different moments. If this matters, it takes the
 * {@link #revision} first, and decides again if the revision has changed by the end.
 */
public final class AuthState {
  /** The largest number of users. */
  public static final int USERS_MAX = 100_000;

  /** The largest number of API keys of a user. */
  public static final int KEYS_PER_USER_MAX = 100;

  /** The largest size of all API keys of a user who is no admin, in bytes. */
  public static final int KEY_BYTES_PER_USER_MAX = 256 << 10;

  /** The largest number of remembered tokens of a user. One more revocation ends all its tokens. */
  public static final int REVOKED_PER_USER_MAX = 1_000;

  private final AuthStateListener listener;
  private final AuthEntries content;
  private final UserApplier users;
  private final RoleApplier roles;
  private final RightsCache rights = new RightsCache();
  private volatile long revision;

  public AuthState(AuthStateListener listener) {
    this.listener = listener;
    this.content = new AuthEntries(listener);
    this.users = new UserApplier(content);
    this.roles = new RoleApplier(content, users);
  }

  /** Returns the number of changes so far; 0 if there never was an entry. */
  public long revision() {
    return revision;
  }

  /** Returns whether there is an enabled admin. Without one, nobody can manage users. */
  public boolean hasAdmin() {
    return content.users.hasAdmin();
  }

  /** Returns whether some user has a root. */
  public boolean hasRoots() {
    return content.users.hasRoots();
  }

  /** Returns the root of a user; null if the user has none, or does not exist. */
  public @Nullable Key rootOf(UUID userId) {
    User user = content.users.get(userId);
    return user == null ? null : user.scope().root();
  }

  /** Returns whether a user has ever had a {@link Tenancy} here. Replicas may differ in that. */
  public boolean hasHadTenancy() {
    return content.users.hasHadTenancy();
  }

  /** Searches all users for an enabled one with exactly this root. */
  public Optional<User> tenantOf(Key root) {
    return content.users.all().stream()
        .filter(user -> !user.disabled() && root.equals(user.scope().root()))
        .min(Comparator.comparing(User::id));
  }

  /**
   * Returns a scope of the primary as a standby with revisions of its own must store it. A tenancy
   * that is new here starts at the standby's revision.
   */
  public Scope renumbered(Scope scope, long revision) {
    Tenancy wanted = scope.tenancy();
    return wanted == null
        ? scope
        : scope.withTenancy(
            content.users.all().stream()
                .map(user -> user.scope().tenancy())
                .filter(known -> known != null && known.id().equals(wanted.id()))
                .findAny()
                .orElseGet(() -> wanted.renumbered(revision)));
  }

  /** Returns whether authentication is enabled for all callers. */
  public boolean isAuthEnabled() {
    return content.authEnabled() != null;
  }

  /** Returns the switch that enables authentication, or null if it is off. */
  public @Nullable AuthEnabled authEnabled() {
    return content.authEnabled();
  }

  /** Returns the user with this id, or null if there is no such user. */
  public @Nullable User user(UUID id) {
    return content.users.get(id);
  }

  /** Returns the user with this name, or null if there is no such user. */
  public @Nullable User user(String name) {
    return content.users.get(name);
  }

  /** Returns the API key with this id, or null if there is no such key. */
  public @Nullable ApiKey key(UUID id) {
    return content.keys.get(id);
  }

  /** Returns the API key with this digest, or null if there is no such key. */
  public @Nullable ApiKey key(KeyDigest digest) {
    return content.keys.get(digest);
  }

  /** Returns the named role, or null if there is no such role. */
  public @Nullable NamedRole role(String name) {
    return content.role(name);
  }

  /** Returns all users, ordered by name. */
  public List<User> users() {
    return AuthEntries.sorted(content.users.all(), Comparator.comparing(User::name));
  }

  /** Returns all API keys, the oldest first. */
  public List<ApiKey> keys() {
    return AuthEntries.sorted(
        content.keys.all(),
        Comparator.comparingLong(ApiKey::createdMillis).thenComparing(ApiKey::id));
  }

  /**
   * Returns whether the user's API keys and this one stay within {@link #KEY_BYTES_PER_USER_MAX}.
   */
  public boolean hasRoomFor(ApiKey key) {
    long bytes = key.approximateBytes();
    for (ApiKey other : content.keys.all()) {
      bytes += other.userId().equals(key.userId()) ? other.approximateBytes() : 0;
    }
    return bytes <= KEY_BYTES_PER_USER_MAX;
  }

  /** Returns all named roles, ordered by name. */
  public List<NamedRole> roles() {
    return content.roles();
  }

  /** Returns all entries of the auth state, in an order that is the same on every node. */
  public List<AuthEntry> entries() {
    List<AuthEntry> entries = new ArrayList<>();
    if (revision > 0) {
      entries.add(new AuthRevision(revision));
    }
    entries.addAll(content.entries());
    return entries;
  }

  @Nullable ApiKey keyOfAuthor(UUID author) {
    return content.keys.ofAuthor(author);
  }

  /** Searches all users for the one whose id begins as the author does. */
  Optional<User> userOfRevokedKey(UUID author) {
    return content.users.all().stream()
        .filter(user -> user.id().getMostSignificantBits() == author.getMostSignificantBits())
        .min(Comparator.comparing(User::id));
  }

  /** Returns whether the caller has sent an API key that allows less than its user may do. */
  public boolean isLimited(Principal caller) {
    long at = revision;
    User user = content.users.get(caller.userId());
    return caller.actor().credential() instanceof Credential.Key
        && (user == null || !rights(user, at).rights().isWithin(caller.rights()));
  }

  /** Checks the actor's credential, and returns its rights or the reason for its rejection. */
  public Resolution resolve(Actor actor, long nowMillis) {
    long at = revision; // read first, as RightsCache requires
    User user = content.users.get(actor.userId());
    if (user == null) {
      return new Resolution.Rejected(Denial.NO_USER);
    }
    if (user.disabled()) {
      return new Resolution.Rejected(Denial.USER_DISABLED);
    }
    return switch (actor.credential()) {
      case Credential.Key(UUID id) -> {
        ApiKey key = content.keys.get(id);
        if (key == null || !key.userId().equals(user.id())) {
          yield new Resolution.Rejected(Denial.NO_KEY);
        }
        yield key.isExpired(nowMillis)
            ? new Resolution.Rejected(Denial.KEY_EXPIRED)
            : accepted(actor, user, rights(key, user, at), key.label());
      }
      case Credential.Token(UUID id, long epoch) ->
          epoch != user.epoch() || content.revoked.contains(id)
              ? new Resolution.Rejected(Denial.TOKEN_REVOKED)
              : accepted(actor, user, rights(user, at), null);
      case Credential.Certificate _ -> accepted(actor, user, rights(user, at), null);
    };
  }

  private static Resolution accepted(
      Actor actor, User user, RightsCache.Known known, @Nullable String apiKey) {
    boolean byPassword = actor.credential() instanceof Credential.Token;
    return new Resolution.Known(
        new Principal(
            actor,
            user.name(),
            known.scope(),
            known.rights(),
            user.loopbackOnly() && byPassword,
            apiKey));
  }

  /** Returns what the user's own role and its named roles allow together. */
  private RightsCache.Known rights(User user, long at) {
    return rights.get(
        user.id(),
        at,
        () -> {
          Rights all = Rights.of(user.role(), user.scope());
          for (String name : user.roles()) {
            NamedRole role = content.role(name);
            if (role != null) {
              all = all.or(role.rights());
            } else if (name.equals(NamedRole.ROOT)) { // which users can have before it is added
              all = Rights.ADMIN;
            }
          }
          return new RightsCache.Known(user.scope(), all);
        });
  }

  private RightsCache.Known rights(ApiKey key, User user, long at) {
    return rights.get(
        key.id(),
        at,
        () ->
            new RightsCache.Known(
                key.scope().and(user.scope()),
                Rights.of(key.role(), key.scope()).and(rights(user, at).rights())));
  }

  /**
   * Applies a change without checking its sender's rights. Apply thread only.
   *
   * @param keepsAdmin whether an admin must remain. While nobody needs credentials, the last one
   *     may go
   * @return null if the change was made; otherwise the reason why nothing was changed
   */
  public @Nullable AccessRefusal apply(AccessChange change, boolean keepsAdmin) {
    AccessRefusal refusal =
        switch (change) {
          case AccessChange.CreateFirstAdmin create -> users.createFirstAdmin(create);
          case AccessChange.ResetAdmin(User admin) -> users.resetAdmin(admin);
          case AccessChange.AddUser(User user) -> users.add(user);
          case AccessChange.DeleteUser(UUID id) ->
              roles.isNeeded(id) ? AccessRefusal.ROOT_IS_NEEDED : users.delete(id, keepsAdmin);
          case AccessChange.SetRole set -> users.setRole(set);
          case AccessChange.SetScope set -> users.setScope(set);
          case AccessChange.SetDisabled set -> users.setDisabled(set);
          case AccessChange.SetPassword set -> users.setPassword(set);
          case AccessChange.AddKey(ApiKey key) -> users.addKey(key);
          case AccessChange.DeleteKey(UUID id) -> users.deleteKey(id);
          case AccessChange.Revoke(RevokedToken token) -> users.revoke(token);
          case AccessChange.RoleChange roleChange -> roles.apply(roleChange, keepsAdmin);
          case AccessChange.RecordKeyUse keyUse -> users.recordKeyUse(keyUse);
        };
    if (refusal == null && !(change instanceof AccessChange.RecordKeyUse)) {
      advance();
    }
    return refusal;
  }

  private void advance() {
    if (revision > 0) {
      listener.removed(new AuthRevision(revision));
    }
    long next = revision + 1;
    listener.added(new AuthRevision(next));
    revision = next; // last, so that a reader of the new revision also sees the change
  }

  /** Forgets the revoked tokens that need not be remembered any longer. Apply thread only. */
  public void forgetExpired(long nowMillis) {
    content.forgetExpired(nowMillis);
  }

  /**
   * Corrects the auth state after the replicated time went back because a clock had been wrong. If
   * it went back by more than {@link RevokedToken#KEPT_BEYOND_MILLIS}, some revoked tokens may have
   * been forgotten too early, so all tokens end. Apply thread only.
   *
   * @param nowMillis the corrected time, which becomes the latest possible last use of an API key
   * @param byMillis the length of the step back
   */
  public void turnBack(long nowMillis, long byMillis) {
    for (ApiKey key : content.keys.all()) {
      content.replace(key, key.usedBy(nowMillis));
    }
    if (byMillis > RevokedToken.KEPT_BEYOND_MILLIS) {
      endTokens(0);
    }
  }

  /** Ends all tokens. Each user's next epoch is {@code leastEpoch} or higher. Apply thread only. */
  public void endTokens(long leastEpoch) {
    if (revision > 0) {
      content.users.all().forEach(user -> content.replace(user, user.inNextEpoch(leastEpoch)));
      forgetExpired(Long.MAX_VALUE); // all revoked tokens belong to earlier epochs
      advance();
    }
  }

  /**
   * Adds an entry from a snapshot.
   *
   * @throws IllegalArgumentException if the entry contradicts the entries loaded before
   */
  public void load(AuthEntry entry) {
    boolean fits =
        entry instanceof AuthRevision authRevision
            ? revision == 0 && authRevision.revision() > 0
            : content.fits(entry);
    if (!fits) {
      throw new IllegalArgumentException("an entry of the directory contradicts the others");
    }
    switch (entry) {
      case AuthRevision authRevision -> {
        revision = authRevision.revision();
        listener.added(authRevision);
      }
      case NamedRole role -> content.put(role);
      case User user -> content.put(user);
      case ApiKey key -> content.put(key);
      case RevokedToken token -> content.put(token);
      case AuthEnabled authEnabled -> content.authEnabled(authEnabled);
    }
  }

  /** Returns whether authentication is enabled, but no secret signs tokens yet. */
  public boolean lacksTokenSecret() {
    return AuthEnabled.WITHOUT_SECRET.equals(authEnabled());
  }
}
