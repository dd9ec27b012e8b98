package io.raftkv.domain.command;

import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import java.util.List;

/** Estimates a command's size in bytes, and the number of keys that it writes. */
final class CommandSize {
  /**
   * The number of keys that a command counts for if the true number is known only once it is
   * applied.
   */
  private static final int WRITES_OF_RANGE_MAX = 1_000;

  private CommandSize() {}

  static int writes(Command command) {
    return switch (command) {
      case Command.Put _, Command.Delete _, Command.SetDeadline _ -> 1;
      case Command.Batch batch -> batch.changes().size();
      case Command.Txn txn -> Math.max(txn.then().size(), txn.otherwise().size());
      case Command.Idempotent idempotent -> writes(idempotent.command());
      case Command.Authenticated authenticated -> writes(authenticated.command());
      case Command.ChangeAccess _, Command.SetStoreId _ -> 1;
      case Command.Expire expire -> expire.expired().size();
      case Command.ShardOp(ShardCommand step) ->
          switch (step) {
            case ShardCommand.Ingest ingest -> Math.max(1, ingest.transferredKeys().size());
            case ShardCommand.Discard discard ->
                Math.min(discard.keysAtMost(), WRITES_OF_RANGE_MAX);
            default -> 1;
          };
      case Command.TwoPhaseOp(TwoPhaseCommand.Commit commit) ->
          Math.max(1, commit.primaryWrites().size());
      case Command.TwoPhaseOp(TwoPhaseCommand.Resolve resolve) ->
          Math.max(1, resolve.mutations().size());
      case Command.LeaseCommand _, Command.TwoPhaseOp _ -> 1;
      case Command.StandbyOp(StandbyCommand step) -> step.writes();
      case Command.EndLeases end -> end.leases().size();
      case Command.DeleteRange delete -> Math.min(delete.keysAtMost(), WRITES_OF_RANGE_MAX);
      case Command.OrderedTxn txn -> txn.branches().writes();
      case Command.Compact _, Command.BumpRevision _ -> 1;
    };
  }

  static int approximateBytes(Command command) {
    return switch (command) {
      case Command.Put put -> 48 + put.key().size() + put.value().size();
      case Command.Delete delete -> 32 + delete.key().size();
      case Command.SetDeadline set -> 32 + set.key().size();
      case Command.Batch batch -> 16 + approximateBytes(batch.changes());
      case Command.Txn txn -> {
        int sum = 24 + approximateBytes(txn.then()) + approximateBytes(txn.otherwise());
        for (Comparison comparison : txn.comparisons()) {
          sum += 32 + comparison.key().size();
          if (comparison.operand() instanceof Comparison.Operand.Content(Value value)) {
            sum += value.size();
          }
        }
        yield sum;
      }
      case Command.Idempotent idempotent ->
          (idempotent.fence() == null ? 16 : 96)
              + idempotent.id().client().length()
              + approximateBytes(idempotent.command());
      case Command.Authenticated authenticated -> 64 + approximateBytes(authenticated.command());
      case Command.ChangeAccess access -> access.change().approximateBytes();
      case Command.SetStoreId _ -> 16;
      case Command.Expire expire -> {
        int sum = 16;
        for (Command.ExpiredKey expired : expire.expired()) {
          sum += 16 + expired.key().size();
        }
        yield sum;
      }
      case Command.ShardOp(ShardCommand step) -> step.approximateBytes();
      case Command.TwoPhaseOp(TwoPhaseCommand step) -> step.approximateBytes();
      case Command.StandbyOp(StandbyCommand step) -> step.approximateBytes();
      case Command.GrantLease(_, _, LeaseOwner(Key root)) when root != null -> 32 + root.size();
      case Command.LeaseCommand _ -> 32;
      case Command.EndLeases end -> 32 + 16 * end.leases().size();
      case Command.DeleteRange delete -> 48 + bytes(delete.ranges());
      case Command.OrderedTxn txn -> 16 + txn.branches().approximateBytes();
      case Command.Compact _, Command.BumpRevision _ -> 16;
    };
  }

  private static int bytes(List<KeyRange> ranges) {
    int sum = 0;
    for (KeyRange range : ranges) {
      sum += 32 + range.boundBytes();
    }
    return sum;
  }

  private static int approximateBytes(List<Command.Change> changes) {
    int sum = 0;
    for (Command.Change change : changes) {
      sum += approximateBytes(change);
    }
    return sum;
  }
}
