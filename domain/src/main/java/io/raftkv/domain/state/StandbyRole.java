package io.raftkv.domain.state;

import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import org.jspecify.annotations.Nullable;

/**
 * The role of a group, its changes, and the commands that it allows. The apply thread changes it;
 * any thread reads.
 */
public final class StandbyRole {
  private volatile @Nullable StandbyState state;

  private volatile @Nullable StandbyState published;
  private volatile long lastCopyIndex = -1;
  private volatile boolean renumbers;
  private volatile long promotions;
  private volatile long restoredRevision = -1;

  StandbyRole() {}

  /** Returns the role; null for a plain primary. */
  public @Nullable StandbyState state() {
    return state;
  }

  /** Returns whether the entry that has set this role is applied. A role is visible earlier. */
  public boolean isPublished(StandbyState seen) {
    return seen.equals(published);
  }

  void publish() {
    published = state;
  }

  public boolean is(StandbyState.Role role) {
    StandbyState now = state;
    return now != null && now.role() == role;
  }

  /**
   * Returns whether the group compacts by itself. Other standbys take the primary's compactions.
   */
  public boolean compacts() {
    return !refusesWrites() || renumbers;
  }

  /**
   * Returns the compaction for a standby whose revisions are its own, so that no compaction of its
   * primary can name them. Returns null in any other role.
   */
  public @Nullable Command ownCompaction(long revision) {
    return renumbers ? new Command.StandbyOp(new StandbyCommand.CompactOwn(revision)) : null;
  }

  /** Returns whether reads are served: not during a copy, nor by a new store that is demoted. */
  public boolean servesReads(boolean isNew) {
    return !is(StandbyState.Role.COPYING) && !(isNew && is(StandbyState.Role.DEMOTED));
  }

  public boolean refusesWrites() {
    StandbyState now = state;
    return now != null && now.role() != StandbyState.Role.PROMOTED;
  }

  /**
   * Returns the last entry that this replica has applied as a part of a copy; -1 if there was none.
   */
  public long lastCopyIndex() {
    return lastCopyIndex;
  }

  /** Returns the number of promotions that this replica has applied since its start. */
  public long promotions() {
    return promotions;
  }

  /**
   * Returns whether this replica has started from a restored state, and has applied no promotion.
   */
  public boolean isRestored() {
    return restoredRevision >= 0 && promotions == 0;
  }

  /** Returns whether this replica is restored, and had no write since up to this revision. */
  public boolean isRestoredAt(long revision) {
    return revision == restoredRevision;
  }

  void restored(long revision) {
    restoredRevision = revision;
  }

  void endEntry(long index, long revision) {
    StandbyState now = state;
    renumbers =
        now != null && now.role() == StandbyState.Role.FOLLOWING && now.hasOwnRevisions(revision);
    if (is(StandbyState.Role.COPYING)) {
      lastCopyIndex = index;
    }
  }

  ChangeBatch.End endOfChanges() {
    if (is(StandbyState.Role.DEMOTED)) {
      return ChangeBatch.End.FINAL;
    }
    return refusesWrites() ? ChangeBatch.End.RELAYED : ChangeBatch.End.CURRENT;
  }

  void set(@Nullable StandbyState next) {
    state = next;
  }

  /**
   * Returns whether the command may be applied. A demoted store ends the transactions and moves
   * that it has begun.
   */
  boolean admits(Command command) {
    return !refusesWrites()
        || switch (command) {
          case Command.StandbyOp _, Command.SetStoreId _ -> true;
          case Command.Expire expire ->
              expire.expired().stream().allMatch(key -> key.revision() == 0); // a filler
          case Command.TwoPhaseOp(TwoPhaseCommand.Commit commit) ->
              commit.primaryWrites().isEmpty()
                  && commit.secondaryWrites().stream().allMatch(part -> part.mutations().isEmpty());
          case Command.ShardOp(ShardCommand.Add _), Command.ShardOp(ShardCommand.Merge _) -> false;
          case Command.ShardOp _, Command.TwoPhaseOp _ -> is(StandbyState.Role.DEMOTED);
          default -> false;
        };
  }

  boolean follow(StandbyCommand.Follow follow, KeyApplier keys) {
    if ((keys.count() > 0 && !follow.discards()) || !keys.ownership().map().live().isEmpty()) {
      return false;
    }
    state = new StandbyState(StandbyState.Role.COPYING, follow.primary(), follow.token(), null, 0);
    return true;
  }

  boolean demote(long successor) {
    StandbyState now = state;
    if (now != null && now.isStandby()) {
      return false;
    }
    if (now != null
        && now.role() == StandbyState.Role.DEMOTED
        && now.peer() != Command.NO_STORE_ID) {
      return successor == now.peer() || successor == Command.NO_STORE_ID;
    }
    state = new StandbyState(StandbyState.Role.DEMOTED, successor, 0, null, 0);
    return true;
  }

  boolean promote(boolean forced, KeyApplier keys, AuthState authState, long nowMillis) {
    StandbyState now = state;
    if (now == null
        || !(is(StandbyState.Role.FOLLOWING) || (forced && is(StandbyState.Role.DEMOTED)))) {
      return false;
    }
    if (forced || now.hasOwnRevisions(keys.revision())) {
      keys.skipTo(RevisionBump.after(keys.revision(), nowMillis));
    }
    if (forced) { // a lost change of a user may have used the next epoch
      authState.endTokens(keys.revision());
      keys.journal().add(new ChangeEvent.TokensEnded(keys.revision()));
    }
    long before = promotions;
    promotions = before + 1;
    state =
        forced && now.peer() != Command.NO_STORE_ID
            ? new StandbyState(
                StandbyState.Role.PROMOTED, now.peer(), 0, null, now.completeMillis())
            : null;
    return true;
  }

  boolean end(StandbyState.Role role) {
    if (is(role)) {
      state = null;
    }
    return state == null;
  }

  /** Returns whether this is a standby with that token. */
  boolean hasToken(long token) {
    StandbyState now = state;
    return now != null && now.isStandby() && now.token() == token;
  }
}
