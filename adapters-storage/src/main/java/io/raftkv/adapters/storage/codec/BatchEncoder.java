package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.RequestId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes batches of commands. The package description specifies the format. */
public final class BatchEncoder {
  static final byte PUT = 1;
  static final byte DELETE = 2;
  static final byte BATCH = 3;
  static final byte SET_DEADLINE = 4;
  static final byte EXPIRE = 5;
  static final byte IDEMPOTENT = 6;
  static final byte AUTHENTICATED = 7;
  static final byte CHANGE_ACCESS = 8;
  static final byte TXN = 9;
  static final byte SET_STORE_ID = 10;
  static final byte GRANT_LEASE = 11;
  static final byte REVOKE_LEASE = 12;
  static final byte END_LEASES = 13;

  /** A put with a lease. A put without one has the tag that it always had. */
  static final byte PUT_LEASED = 14;

  static final byte DELETE_RANGE = 20;
  static final byte ORDERED_TXN = 21;
  static final byte COMPACT = 22;
  static final byte BUMP_REVISION = 23;
  static final byte SHARD_OP = 24;
  static final byte TWO_PHASE_OP = 25;
  static final byte GRANT_OWNED_LEASE = 34;
  static final byte FENCED_IDEMPOTENT = 35;
  static final byte STANDBY_OP = 36;
  static final byte CHECKPOINT_LEASES = 37;
  static final byte LABELED = 38;

  /** Stands before the tag of an idempotent command, with the fingerprint behind it. */
  static final byte FINGERPRINTED = 39;

  static final byte SPARING_LOCKS = 40;

  static final byte NONE = 0;
  static final byte EXISTS = 1;
  static final byte ABSENT = 2;
  static final byte VERSION_IS = 3;
  static final byte REVISION_IN = 4;

  private BatchEncoder() {}

  /** Returns the number of bytes that {@link #encode} will write. */
  public static int size(CommandBatch batch) {
    int size = 1 + 8 + 4;
    for (Command command : batch.commands()) {
      size = Math.addExact(size, size(command));
    }
    return size;
  }

  static int size(Command command) {
    return 1
        + switch (command) {
          case Command.Put put ->
              KeyCodec.size(put.key())
                  + 4
                  + put.value().size()
                  + 8
                  + size(put.precondition())
                  + (put.lease() == Command.NO_LEASE ? 0 : 8);
          case Command.Delete delete -> KeyCodec.size(delete.key()) + size(delete.precondition());
          case Command.Batch batch -> size(batch.changes());
          case Command.Txn txn -> {
            int size = Math.addExact(size(txn.then()), size(txn.otherwise()));
            yield Math.addExact(size, ComparisonCodec.size(txn.comparisons()));
          }
          case Command.SetDeadline set -> KeyCodec.size(set.key()) + 8;
          case Command.Idempotent(RequestId id, Command inner, Fence fence) ->
              (id.fingerprint() == RequestId.NO_FINGERPRINT ? 0 : 9)
                  + size(id)
                  + size(fence)
                  + size(inner);
          case Command.Authenticated authenticated ->
              AccessCodec.size(authenticated.authContext()) + size(authenticated.command());
          case Command.Labeled(var label, var author, Command inner) ->
              LabelCodec.size(label) + (author == null ? 1 : 17) + size(inner);
          case Command.SparingLocks(Command inner) -> size(inner);
          case Command.ChangeAccess access -> AccessCodec.size(access.change());
          case Command.Expire expire ->
              SequenceCodec.size(expire.expired(), expired -> KeyCodec.size(expired.key()) + 8);
          case Command.SetStoreId _ -> 8;
          case Command.ShardOp(var step) -> ShardCodec.size(step);
          case Command.TwoPhaseOp(var step) -> IntentCodec.size(step);
          case Command.StandbyOp(var step) -> StandbyCodec.size(step);
          case Command.GrantLease grant ->
              16 + (grant.owner() == null ? 0 : LeaseOwnerCodec.size(grant.owner()));
          case Command.RevokeLease _ -> 8;
          case Command.EndLeases end -> 12 + 16 * end.leases().size();
          case Command.CheckpointLeases checkpoint -> 20 + 24 * checkpoint.leases().size();
          case Command.DeleteRange delete -> RangeCodec.size(delete.ranges()) + 4 + 8 + 1 + 8;
          case Command.OrderedTxn txn -> 4 + TxnTreeCodec.size(txn.branches());
          case Command.Compact _, Command.BumpRevision _ -> 8;
        };
  }

  private static int size(RequestId id) {
    return 1 + id.client().length() + 8;
  }

  private static int size(@Nullable Fence fence) {
    return fence == null ? 0 : 9 + (fence.partOf() == null ? 0 : size(fence.partOf()));
  }

  private static int size(List<Command.Change> changes) {
    return SequenceCodec.size(changes, BatchEncoder::size);
  }

  private static int size(Precondition precondition) {
    return switch (precondition) {
      case Precondition.None _, Precondition.Exists _, Precondition.Absent _ -> 1;
      case Precondition.VersionIs _ -> 9;
      case Precondition.RevisionIn(List<Long> revisions) -> 2 + 8 * revisions.size();
    };
  }

  /** Writes the batch at the buffer's position. */
  public static void encode(CommandBatch batch, ByteBuffer out) {
    out.put((byte) Command.formatOf(batch.commands()))
        .putLong(batch.proposedAtMillis())
        .putInt(batch.commands().size());
    for (Command command : batch.commands()) {
      encode(command, out);
    }
  }

  private static void encode(Command command, ByteBuffer out) {
    switch (command) {
      case Command.Change change -> encode(change, out);
      case Command.Batch batch -> encode(batch.changes(), out.put(BATCH));
      case Command.Txn txn -> {
        ComparisonCodec.encode(txn.comparisons(), out.put(TXN));
        encode(txn.then(), out);
        encode(txn.otherwise(), out);
      }
      case Command.SetDeadline set -> {
        KeyCodec.encode(set.key(), out.put(SET_DEADLINE));
        out.putLong(set.deadlineMillis());
      }
      case Command.Idempotent(RequestId id, Command inner, Fence fence) -> {
        if (id.fingerprint() != RequestId.NO_FINGERPRINT) {
          out.put(FINGERPRINTED).putLong(id.fingerprint());
        }
        encode(id, out.put(fence == null ? IDEMPOTENT : FENCED_IDEMPOTENT));
        if (fence != null) {
          encode(fence, out);
        }
        encode(inner, out);
      }
      case Command.Authenticated authenticated -> {
        AccessCodec.encode(authenticated.authContext(), out.put(AUTHENTICATED));
        encode(authenticated.command(), out);
      }
      case Command.Labeled(var label, var author, Command inner) -> {
        LabelCodec.encode(label, out.put(LABELED));
        out.put((byte) (author == null ? 0 : 1));
        if (author != null) {
          AuthStateCodec.put(author, out);
        }
        encode(inner, out);
      }
      case Command.ChangeAccess access ->
          AccessCodec.encode(access.change(), out.put(CHANGE_ACCESS));
      case Command.SparingLocks(Command inner) -> encode(inner, out.put(SPARING_LOCKS));
      case Command.Internal own -> encode(own, out);
      case Command.GrantLease(long id, long timeToLive, LeaseOwner owner) -> {
        out.put(owner == null ? GRANT_LEASE : GRANT_OWNED_LEASE).putLong(id).putLong(timeToLive);
        if (owner != null) {
          LeaseOwnerCodec.encode(owner, out);
        }
      }
      case Command.RevokeLease(long id) -> out.put(REVOKE_LEASE).putLong(id);
      case Command.DeleteRange delete -> {
        RangeCodec.encode(delete.ranges(), out.put(DELETE_RANGE));
        out.putInt(delete.keysAtMost())
            .putLong(delete.bytesAtMost())
            .put((byte) (delete.whole() ? 1 : 0))
            .putLong(delete.deletedBefore());
      }
      case Command.OrderedTxn txn ->
          TxnTreeCodec.encode(txn.branches(), out.put(ORDERED_TXN).putInt(txn.keysAtMost()));
      case Command.Compact(long revision) -> out.put(COMPACT).putLong(revision);
      case Command.BumpRevision(long above) -> out.put(BUMP_REVISION).putLong(above);
    }
  }

  private static void encode(RequestId id, ByteBuffer out) {
    out.put((byte) id.client().length());
    out.put(id.client().getBytes(StandardCharsets.US_ASCII)).putLong(id.sequence());
  }

  private static void encode(Fence fence, ByteBuffer out) {
    out.putLong(fence.nextEpoch()).put((byte) (fence.partOf() == null ? 0 : 1));
    if (fence.partOf() != null) {
      encode(fence.partOf(), out);
    }
  }

  static void encode(Command.Change change, ByteBuffer out) {
    switch (change) {
      case Command.Put put -> {
        KeyCodec.encode(put.key(), out.put(put.lease() == Command.NO_LEASE ? PUT : PUT_LEASED));
        put.value().writeTo(out.putInt(put.value().size()));
        encode(put.precondition(), out.putLong(put.deadlineMillis()));
        if (put.lease() != Command.NO_LEASE) {
          out.putLong(put.lease());
        }
      }
      case Command.Delete delete -> {
        KeyCodec.encode(delete.key(), out.put(DELETE));
        encode(delete.precondition(), out);
      }
    }
  }

  private static void encode(Command.Internal command, ByteBuffer out) {
    switch (command) {
      case Command.Expire expire -> {
        out.put(EXPIRE).putInt(expire.expired().size());
        for (Command.ExpiredKey expired : expire.expired()) {
          KeyCodec.encode(expired.key(), out);
          out.putLong(expired.revision());
        }
      }
      case Command.SetStoreId(long id) -> out.put(SET_STORE_ID).putLong(id);
      case Command.ShardOp(var step) -> ShardCodec.encode(step, out.put(SHARD_OP));
      case Command.TwoPhaseOp(var step) -> IntentCodec.encode(step, out.put(TWO_PHASE_OP));
      case Command.StandbyOp(var step) -> StandbyCodec.encode(step, out.put(STANDBY_OP));
      case Command.CheckpointLeases(long term, long number, List<Command.LeaseTime> leases) -> {
        out.put(CHECKPOINT_LEASES).putLong(term).putLong(number).putInt(leases.size());
        for (Command.LeaseTime lease : leases) {
          out.putLong(lease.id()).putLong(lease.grantIndex()).putLong(lease.remainingMillis());
        }
      }
      case Command.EndLeases(long term, List<Command.OverdueLease> leases) -> {
        out.put(END_LEASES).putLong(term).putInt(leases.size());
        leases.forEach(lease -> out.putLong(lease.id()).putLong(lease.grantIndex()));
      }
    }
  }

  private static void encode(List<Command.Change> changes, ByteBuffer out) {
    out.putInt(changes.size());
    for (Command.Change change : changes) {
      encode(change, out);
    }
  }

  private static void encode(Precondition precondition, ByteBuffer out) {
    switch (precondition) {
      case Precondition.None _ -> out.put(NONE);
      case Precondition.Exists _ -> out.put(EXISTS);
      case Precondition.Absent _ -> out.put(ABSENT);
      case Precondition.VersionIs(long version) -> out.put(VERSION_IS).putLong(version);
      case Precondition.RevisionIn(List<Long> revisions) -> {
        if (revisions.size() > 255) {
          throw new IllegalArgumentException("a precondition names at most 255 revisions");
        }
        out.put(REVISION_IN).put((byte) revisions.size());
        revisions.forEach(out::putLong);
      }
    }
  }
}
