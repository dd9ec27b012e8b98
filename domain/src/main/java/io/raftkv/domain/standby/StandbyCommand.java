package io.raftkv.domain.standby;

import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.TransferredKey;
import java.util.List;

/**
 * A change of a group's role, or a step of a standby. A command that does not fit the role is
 * rejected.
 */
public sealed interface StandbyCommand {
  /**
   * Makes a store without shards the standby of another one.
   *
   * @param discards whether the store may have keys, which the primary's will replace
   */
  record Follow(long primary, long token, boolean discards) implements StandbyCommand {}

  /**
   * Stops a group's writes. It is rejected if the group has another successor already.
   *
   * @param successor the identity of the store that takes over; 0 if it is not known
   */
  record Demote(long successor) implements StandbyCommand {}

  /**
   * Makes a standby the primary; by force, also a demoted store.
   *
   * @param forced whether the other store may have writes that this one lacks
   */
  record Promote(boolean forced) implements StandbyCommand {}

  /** Promotes a standby without force, if its token is the expected one. */
  record TakeOver(long expected) implements StandbyCommand {}

  /** Compacts the history of a standby whose revisions are its own. */
  record CompactOwn(long revision) implements StandbyCommand {
    /** Rejects a negative revision. */
    public CompactOwn {
      if (revision < 0) {
        throw new IllegalArgumentException("a negative revision");
      }
    }
  }

  /**
   * Makes a group with this role a plain primary: a demoted shard, or a promoted store whose peer
   * is demoted.
   */
  record EndRole(StandbyState.Role role) implements StandbyCommand {}

  /** Takes a step if the standby's token is the expected one. */
  record Advance(long expected, StandbyState next, Step step) implements StandbyCommand {}

  /** A change of a standby's data. */
  sealed interface Step {}

  /** Begins a copy, whose keys have at most this revision. The history ends. */
  record BeginCopy(long revision) implements Step {}

  /**
   * Applies events about leases and no-split ranges, and then takes or removes keys, without a
   * revision.
   */
  record Copy(List<ChangeEvent> events, List<TransferredKey> keys) implements Step {
    public Copy {
      events = List.copyOf(events);
      keys = List.copyOf(keys);
    }
  }

  record CopyAuthState(ShardCommand.AmendAuthState amendment) implements Step {}

  /**
   * Applies the next records of the primary's change log. Pieces wait in the {@link StandbyState}.
   *
   * @param renumbers whether the records get revisions of the standby's own, far above the
   *     primary's. Keys keep their create revisions, which are the fencing tokens of locks
   */
  record Replay(List<ChangeRecord> records, boolean renumbers) implements Step {
    public static final Replay NOTHING = new Replay(List.of(), false);

    public Replay {
      records = List.copyOf(records);
    }
  }

  /** Returns the number of keys or records that the command writes; at least 1. */
  default int writes() {
    return Math.max(
        1,
        switch (this) {
          case Advance(_, _, Copy copy) -> copy.keys().size();
          case Advance(_, _, Replay replay) -> replay.records().size();
          default -> 1;
        });
  }

  /** Returns the {@link BatchFormat} that the command needs. */
  default int format() {
    return switch (this) {
      case Advance(_, _, Copy(var events, _)) -> ChangeEvent.formatOf(events);
      case Advance(_, _, Replay(var records, _)) ->
          records.stream().mapToInt(ChangeRecord::format).max().orElse(OldestRelease.FORMAT);
      case Advance(_, _, CopyAuthState(var amendment)) -> amendment.format();
      default -> OldestRelease.FORMAT;
    };
  }

  /** Returns the approximate size in memory and in the log, in bytes. */
  default int approximateBytes() {
    return 128
        + switch (this) {
          case Advance(_, _, Copy copy) ->
              copy.events().stream().mapToInt(ChangeEvent::approximateBytes).sum()
                  + copy.keys().stream().mapToInt(TransferredKey::approximateBytes).sum();
          case Advance(_, _, CopyAuthState(var amendment)) -> amendment.approximateBytes();
          case Advance(_, _, Replay replay) ->
              Math.toIntExact(
                  replay.records().stream().mapToLong(ChangeRecord::approximateBytes).sum());
          default -> 0;
        };
  }
}
