package io.raftkv.domain.state;

import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.dedup.ClientTable;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Applies a {@link StandbyCommand}: a change of the role, or the keys, leases and records that a
 * standby takes from its primary. Apply thread only.
 *
 * @param amendAuthState replaces the auth state by an amended one
 */
record StandbyApplier(
    StandbyRole role,
    KeyApplier keys,
    LeaseApplier leases,
    AuthState authState,
    ClientTable clientTable,
    Consumer<ShardCommand.AmendAuthState> amendAuthState,
    LogEntry entry) {
  /**
   * The grant index that marks the substitute for a lease; a standby's first entry grants none. The
   * keys of a primary's shard outlast their lease, and by a wrong clock they may come before it. A
   * substitute ends with its last key.
   */
  private static final long SUBSTITUTE_INDEX = 1;

  Outcome apply(StandbyCommand command) {
    return switch (command) {
      case StandbyCommand.Follow follow -> yielded(role.follow(follow, keys));
      case StandbyCommand.Demote(long successor) -> yielded(role.demote(successor));
      case StandbyCommand.Promote(boolean forced) -> outcome(promote(forced));
      case StandbyCommand.TakeOver(long token) -> outcome(role.hasToken(token) && promote(false));
      case StandbyCommand.EndRole end -> outcome(role.end(end.role()));
      case StandbyCommand.Advance advance -> outcome(advance(advance));
      case StandbyCommand.CompactOwn(long revision) ->
          role.is(StandbyState.Role.FOLLOWING)
              ? keys.compact(new Command.Compact(revision))
              : new Outcome.NotPrimary();
    };
  }

  private Outcome outcome(boolean isApplied) {
    return isApplied
        ? new Outcome.ShardCommandApplied(keys.revision(), false)
        : new Outcome.ShardCommandRejected();
  }

  /** Completes a change to a role in which the other site renews the leases. */
  private Outcome yielded(boolean isApplied) {
    if (isApplied) {
      leases.clearCheckpoints();
    }
    return outcome(isApplied);
  }

  private boolean promote(boolean forced) {
    return role.promote(forced, keys, authState, clientTable.nowMillis());
  }

  private boolean advance(StandbyCommand.Advance advance) {
    if (!role.hasToken(advance.expected())) {
      return false;
    }
    StandbyState next =
        advance
            .next()
            .withPieces(
                advance.next().role() == StandbyState.Role.FOLLOWING
                    ? state().pieces()
                    : List.of());
    role.set(next); // first, so that no reader sees the beginning of a copy
    switch (advance.step()) {
      case StandbyCommand.BeginCopy(long revision) -> {
        keys.skipTo(Math.max(revision, keys.revision()));
        clientTable.forgetAll();
      }
      case StandbyCommand.Copy copy -> {
        copy.events().forEach(this::apply);
        copy.keys().forEach(key -> keys.transfer().ingest(key, keys.revision()));
      }
      case StandbyCommand.CopyAuthState(var amendment) -> amendAuthState.accept(amendment);
      case StandbyCommand.Replay replay -> replay(replay);
    }
    if (role.is(StandbyState.Role.COPYING)) {
      keys.journal().restart(keys.revision(), clientTable.nowMillis(), entry.index());
    }
    return true;
  }

  private StandbyState state() {
    return Objects.requireNonNull(role.state());
  }

  /** Takes the pieces of a record out of the role, and returns the record with all its keys. */
  private ChangeRecord whole(ChangeRecord last) {
    List<ChangeRecord> pieces = state().pieces();
    if (pieces.isEmpty()) {
      return last;
    }
    role.set(
        state()
            .withPieces(pieces.stream().filter(piece -> piece.group() != last.group()).toList()));
    return last.withKeys(
        Stream.concat(pieces.stream().filter(piece -> piece.isPieceOf(last)), Stream.of(last))
            .flatMap(piece -> piece.keys().stream())
            .distinct()
            .toList());
  }

  private void replay(StandbyCommand.Replay replay) {
    for (ChangeRecord next : replay.records()) {
      if (next.isPiece()) {
        role.set(state().withPiece(next));
        continue;
      }
      ChangeRecord record = whole(next);
      if (replay.renumbers()
          && !RevisionBump.isFarAbove(keys.revision(), record.highestRevision())) {
        // Otherwise a revision that a client has read here could match a later write at the
        // primary.
        keys.skipTo(
            RevisionBump.farAbove(
                keys.revision(), record.highestRevision(), entry.batch().proposedAtMillis()));
        keys.endCommand(entry, record.atMillis());
      }
      replay(record, replay.renumbers());
    }
  }

  /** Applies a record at its own revision, or at the next one if that is taken. */
  private void replay(ChangeRecord record, boolean renumbers) {
    keys.beginCommand(record.author(), record.label());
    if (record.keys().isEmpty()) {
      keys.reach(record.end().revision());
    } else {
      keys.reach(record.end().revision() - 1);
      keys.beginRevision();
      record.keys().forEach(write -> write(write, renumbers));
    }
    record.events().forEach(event -> apply(renumbers ? renumbered(event) : event));
    keys.endCommand(entry, record.atMillis());
  }

  private ChangeEvent renumbered(ChangeEvent event) {
    return event instanceof ChangeEvent.AccessChanged(AccessChange change)
        ? new ChangeEvent.AccessChanged(
            change.withScope(scope -> authState.renumbered(scope, keys.revision())))
        : event;
  }

  private void write(KeyWrite write, boolean renumbers) {
    if (write.content() != null && keys.lacksLease(write.content().lease())) {
      substitute(write.content().lease());
    }
    VersionedValue before = keys.keySpace().newest(write.key());
    keys.replay(write, renumbers);
    Lease left = before == null ? null : keys.leases().get(before.lease());
    if (left != null && left.grantIndex() == SUBSTITUTE_INDEX && !hasKeys(left.id())) {
      leases.drop(left.id());
    }
  }

  private void apply(ChangeEvent event) {
    switch (event) {
      case ChangeEvent.LeaseGranted(long id, long timeToLive, LeaseOwner owner) ->
          leases.replace(new Lease(id, timeToLive, entry.index(), owner));
      case ChangeEvent.LeaseEnded(long id) when hasKeys(id) -> substitute(id);
      case ChangeEvent.LeaseEnded(long id) -> leases.drop(id);
      case ChangeEvent.AccessChanged(AccessChange change) -> {
        var _ = authState.apply(change, false);
        keys.journal().add(event);
      }
      case ChangeEvent.TokensEnded(long leastEpoch) -> {
        authState.endTokens(leastEpoch);
        keys.journal().add(event);
      }
      case ChangeEvent.Compacted(long revision) -> {
        var _ = keys.compact(new Command.Compact(Math.max(0, revision)));
        keys.journal().dropBefore(Math.min(keys.compacted(), -revision));
      }
      case ChangeEvent.KeptTogether kept -> {
        keys.ownership().replace(keys.ownership().map().keepingTogether(kept.keys()));
        keys.journal().add(event);
      }
      case ChangeEvent.SplitAllowed allowed -> {
        keys.ownership().replace(keys.ownership().map().allowingSplit(allowed.range()));
        keys.journal().add(event);
      }
      case ChangeEvent.Ordering _ -> {}
    }
  }

  private boolean hasKeys(long lease) {
    return keys.leases().keys(lease).iterator().hasNext();
  }

  private void substitute(long lease) {
    leases.replace(new Lease(lease, MergedState.UNKNOWN_LEASE_MILLIS, SUBSTITUTE_INDEX));
  }
}
