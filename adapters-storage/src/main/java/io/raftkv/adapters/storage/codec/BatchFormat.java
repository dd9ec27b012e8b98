package io.raftkv.adapters.storage.codec;

import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.User;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import java.util.Collection;
import java.util.List;

/** The versions of the format of batches. Each batch has the oldest one that can express it. */
final class BatchFormat {
  /** The format of version 0.1.0. */
  static final byte FIRST = 1;

  /** The format that has leases, long keys, commands over ranges of keys, and compaction. */
  static final byte SECOND = 2;

  /**
   * The format that also has named roles, users with a root, and the switch that enables
   * authentication.
   */
  static final byte THIRD = 3;

  /** The format that also has shards. */
  static final byte FOURTH = 4;

  /** The format that also has the commands for which {@link #needsFifth} holds. */
  static final byte FIFTH = 5;

  /** The format that also has fences, and the steps for them. */
  static final byte SIXTH = BatchCodec.FENCES_FORMAT;

  /** The format that also has the commands of standby clusters. */
  static final byte SEVENTH = 7;

  /** The format that also has the commands for which {@link #needsEighth} holds. */
  static final byte EIGHTH = 8;

  static final byte NEWEST = EIGHTH;

  private BatchFormat() {}

  static byte of(CommandBatch batch) {
    for (Command command : batch.commands()) {
      if (command instanceof Command.StandbyOp) {
        return batch.commands().stream().anyMatch(BatchFormat::needsEighth) ? EIGHTH : SEVENTH;
      }
    }
    if (batch.commands().stream().anyMatch(BatchFormat::needsSixth)) {
      return SIXTH;
    }
    if (batch.commands().stream().anyMatch(BatchFormat::needsFifth)) {
      return FIFTH;
    }
    if (batch.commands().stream()
        .anyMatch(one -> one instanceof Command.ShardOp || one instanceof Command.TwoPhaseOp)) {
      return FOURTH;
    }
    if (batch.commands().stream().anyMatch(BatchFormat::needsThird)) {
      return THIRD;
    }
    return anyNeedsSecond(batch.commands()) ? SECOND : FIRST;
  }

  private static boolean needsEighth(Command command) {
    return command instanceof Command.StandbyOp(StandbyCommand step)
        && switch (step) {
          case StandbyCommand.TakeOver _, StandbyCommand.CompactOwn _ -> true;
          case StandbyCommand.Advance(_, _, StandbyCommand.Copy copy) ->
              hasNoSplitRange(copy.events());
          case StandbyCommand.Advance(_, _, StandbyCommand.Replay replay) ->
              replay.renumbers()
                  || replay.records().stream().anyMatch(record -> hasNoSplitRange(record.events()));
          default -> false;
        };
  }

  private static boolean hasNoSplitRange(List<ChangeEvent> events) {
    return events.stream()
        .anyMatch(
            event ->
                event instanceof ChangeEvent.KeptTogether
                    || event instanceof ChangeEvent.SplitAllowed);
  }

  private static boolean needsSixth(Command command) {
    return switch (command) {
      case Command.ShardOp(ShardCommand step) -> step instanceof ShardCommand.RequireFences;
      case Command.TwoPhaseOp(TwoPhaseCommand step) ->
          step instanceof TwoPhaseCommand.RecordOutcome;
      case Command.Authenticated authenticated -> needsSixth(authenticated.command());
      case Command.Idempotent idempotent -> idempotent.fence() != null;
      default -> false;
    };
  }

  private static boolean needsFifth(Command command) {
    return switch (command) {
      case Command.ShardOp(ShardCommand.KeepExpired _) -> true;
      case Command.ShardOp(ShardCommand step) -> ShardCodec.needsFifthFormat(step);
      case Command.Authenticated authenticated -> needsFifth(authenticated.command());
      case Command.GrantLease grant -> grant.owner() != null;
      case Command.ChangeAccess(AccessChange change) -> change.addsExtendedName();
      default -> false;
    };
  }

  private static boolean needsThird(Command command) {
    return switch (command) {
      case Command.Authenticated authenticated -> needsThird(authenticated.command());
      case Command.ChangeAccess(AccessChange change) ->
          switch (change) {
            case AccessChange.RoleChange _ -> true;
            case AccessChange.AddUser(User user) -> user.scope().root() != null;
            case AccessChange.SetScope set -> set.scope().root() != null;
            default -> false;
          };
      default -> false;
    };
  }

  private static boolean anyNeedsSecond(Collection<? extends Command> commands) {
    for (Command command : commands) {
      if (needsSecond(command)) {
        return true;
      }
    }
    return false;
  }

  private static boolean needsSecond(Command command) {
    return switch (command) {
      case Command.Put put -> put.lease() != Command.NO_LEASE || KeyCodec.isLong(put.key());
      case Command.Delete delete -> KeyCodec.isLong(delete.key());
      case Command.SetDeadline set -> KeyCodec.isLong(set.key());
      case Command.Expire expire ->
          expire.expired().stream().anyMatch(expired -> KeyCodec.isLong(expired.key()));
      case Command.Batch batch -> anyNeedsSecond(batch.changes());
      case Command.Txn txn ->
          txn.comparisons().stream().anyMatch(BatchFormat::needsSecond)
              || anyNeedsSecond(txn.then())
              || anyNeedsSecond(txn.otherwise());
      case Command.Idempotent idempotent -> needsSecond(idempotent.command());
      case Command.Authenticated authenticated -> needsSecond(authenticated.command());
      case Command.LeaseCommand _,
          Command.EndLeases _,
          Command.ShardOp _,
          Command.TwoPhaseOp _,
          Command.StandbyOp _,
          Command.DeleteRange _,
          Command.OrderedTxn _,
          Command.Compact _,
          Command.BumpRevision _ ->
          true;
      case Command.ChangeAccess _, Command.SetStoreId _ -> false;
    };
  }

  private static boolean needsSecond(Comparison comparison) {
    return comparison.operand() instanceof Comparison.Operand.Lease
        || KeyCodec.isLong(comparison.key());
  }
}
