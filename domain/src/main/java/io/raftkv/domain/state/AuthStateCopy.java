package io.raftkv.domain.state;

import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthRevision;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.RevokedToken;
import io.raftkv.domain.access.User;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.shard.ShardCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Updates a shard's copy of the auth state to match that of the first group.
 *
 * <p>A large auth state is amended in steps of limited size. Each step leaves a valid auth state,
 * and only the last one raises its revision. So any node can go on from the steps of another one.
 */
public final class AuthStateCopy {
  /** The kinds of entries, in an order in which each entry refers only to earlier ones. */
  private static final List<Class<?>> LOAD_ORDER =
      List.of(
          AuthRevision.class,
          NamedRole.class,
          User.class,
          ApiKey.class,
          RevokedToken.class,
          AuthEnabled.class);

  private AuthStateCopy() {}

  private record Change(@Nullable AuthEntry before, @Nullable AuthEntry after) {}

  /** The identity of an entry, which stays when the entry changes. */
  private record Id(Class<?> kind, Object name) {
    static Id of(AuthEntry entry) {
      return new Id(
          entry.getClass(),
          switch (entry) {
            case NamedRole role -> role.name();
            case User user -> user.id();
            case ApiKey key -> key.id();
            case RevokedToken token -> token.id();
            case AuthRevision _, AuthEnabled _ -> "";
          });
    }
  }

  /**
   * Returns the next step from one auth state to another. Both are given as {@link
   * AuthState#entries}.
   *
   * @param bytesMax the size after which the step is full; the last entry may make it larger
   */
  public static ShardCommand.AmendAuthState nextStep(
      List<AuthEntry> known, List<AuthEntry> wanted, int bytesMax) {
    List<AuthEntry> removed = new ArrayList<>();
    List<AuthEntry> added = new ArrayList<>();
    long bytes = 0;
    for (Change change : changes(known, wanted)) {
      if (bytes >= bytesMax) {
        break;
      }
      bytes += add(change.before(), removed) + add(change.after(), added);
    }
    return new ShardCommand.AmendAuthState(hashOf(known), removed, added);
  }

  /** Returns the changes in an order in which each one leaves a valid auth state. */
  private static List<Change> changes(List<AuthEntry> known, List<AuthEntry> wanted) {
    Map<Id, AuthEntry> before = byId(known);
    Map<Id, AuthEntry> after = byId(wanted);
    List<Change> changes = new ArrayList<>();
    List<Change> last = new ArrayList<>();
    for (AuthEntry entry : known.reversed()) {
      if (goesFirst(entry, before, after)) {
        changes.add(new Change(before.remove(Id.of(entry)), null));
      } else if (!after.containsKey(Id.of(entry))) {
        last.add(new Change(entry, null));
      }
    }
    for (AuthEntry entry : wanted) {
      AuthEntry old = before.get(Id.of(entry));
      if (!isSame(entry, old)) {
        (entry instanceof AuthRevision ? last : changes).add(new Change(old, entry));
      }
    }
    changes.addAll(last);
    return changes;
  }

  /**
   * Returns whether an entry is removed before others are added. Users and API keys are, because
   * new ones may have their names and digests. A role stays until no user has it, and a revoked
   * token until its user has the next epoch.
   */
  private static boolean goesFirst(
      @Nullable AuthEntry entry, Map<Id, AuthEntry> before, Map<Id, AuthEntry> after) {
    return switch (entry) {
      case User user ->
          !(after.get(Id.of(user)) instanceof User next && next.name().equals(user.name()));
      case ApiKey key ->
          !(after.get(Id.of(key)) instanceof ApiKey next && next.digest().equals(key.digest()))
              || goesFirst(before.get(new Id(User.class, key.userId())), before, after);
      case RevokedToken token ->
          goesFirst(before.get(new Id(User.class, token.userId())), before, after);
      case null, default -> false;
    };
  }

  /** Returns whether the entries are the same in a log, which cannot store every Java string. */
  private static boolean isSame(AuthEntry entry, @Nullable AuthEntry other) {
    return other != null
        && (entry.equals(other) || hashOf(List.of(entry)) == hashOf(List.of(other)));
  }

  private static int add(@Nullable AuthEntry entry, List<AuthEntry> to) {
    if (entry == null) {
      return 0;
    }
    to.add(entry);
    return entry.approximateBytes();
  }

  private static Map<Id, AuthEntry> byId(List<AuthEntry> entries) {
    Map<Id, AuthEntry> all = new HashMap<>();
    entries.forEach(entry -> all.put(Id.of(entry), entry));
    return all;
  }

  private static long hashOf(List<AuthEntry> entries) {
    StateHash hash = new StateHash();
    entries.forEach(hash::added);
    return hash.current().low();
  }

  /** Returns the first group's auth state, unless this group knows a later state of it. */
  static AuthState newer(AuthState known, ShardCommand.InstallAuthState step, StateHash hash) {
    boolean isNewer =
        step.entries().stream()
            .anyMatch(
                entry ->
                    entry instanceof AuthRevision(long revision) && revision > known.revision());
    return isNewer ? replaced(known.entries(), step.entries(), hash) : known;
  }

  /**
   * Returns the auth state after the step; the same one if the step is about another auth state.
   */
  static AuthState amended(AuthState known, ShardCommand.AmendAuthState step, StateHash hash) {
    List<AuthEntry> before = known.entries();
    if (hashOf(before) != step.base()) {
      return known;
    }
    List<AuthEntry> after = new ArrayList<>(before);
    Set<Id> removed = byId(step.removed()).keySet();
    after.removeIf(entry -> removed.contains(Id.of(entry)));
    after.addAll(step.added());
    after.sort(Comparator.comparingInt(entry -> LOAD_ORDER.indexOf(entry.getClass())));
    return replaced(before, after, hash);
  }

  private static AuthState replaced(List<AuthEntry> before, List<AuthEntry> after, StateHash hash) {
    before.forEach(hash::removed);
    AuthState adopted = new AuthState(hash);
    after.forEach(adopted::load);
    return adopted;
  }
}
