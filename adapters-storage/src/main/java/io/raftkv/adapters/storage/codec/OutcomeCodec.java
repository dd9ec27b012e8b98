package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes and decodes the outcomes of commands. The package description specifies the format. */
public final class OutcomeCodec {
  private static final byte WRITTEN = 1;
  private static final byte DELETED = 2;
  private static final byte BATCH_APPLIED = 3;
  private static final byte DEADLINE_SET = 4;
  private static final byte EXPIRED = 5;
  private static final byte PRECONDITION_FAILED = 6;
  private static final byte KEY_NOT_FOUND = 7;
  private static final byte REQUEST_FORGOTTEN = 8;
  private static final byte REQUEST_ID_REUSED = 9;
  private static final byte TOO_MANY_CLIENTS = 10;

  private static final byte ACCESS_CHANGED = 11;
  private static final byte ACCESS_REFUSED = 12;
  private static final byte DENIED = 13;
  private static final byte TXN_APPLIED = 14;
  private static final byte STORE_ID_SET = 15;
  private static final byte LEASE_GRANTED = 16;
  private static final byte LEASE_EXISTS = 17;
  private static final byte LEASE_NOT_FOUND = 18;
  private static final byte LEASES_ENDED = 19;
  private static final byte RANGE_DELETED = 24;
  private static final byte TOO_MANY_KEYS = 25;
  private static final byte ORDERED_TXN_APPLIED = 26;
  private static final byte COMPACTED = 27;
  private static final byte ALREADY_COMPACTED = 28;
  private static final byte REVISION_NOT_REACHED = 29;
  private static final byte WRONG_SHARD = 30;
  private static final byte SHARD_COMMAND_APPLIED = 31;
  private static final byte SHARD_COMMAND_REJECTED = 32;
  private static final byte NOT_PRIMARY = 40;
  private static final byte KEY_OF_LOCK = 41;

  /** The size of an effect: the key's version, and whether the key existed. */
  private static final int EFFECT_BYTES = 9;

  private OutcomeCodec() {}

  /** Returns the number of bytes that {@link #encode} will write. */
  public static int size(Outcome outcome) {
    return 1
        + switch (outcome) {
          case Outcome.Written _ -> 16;
          case Outcome.Deleted _ -> 9;
          case Outcome.BatchApplied(long _, List<Long> versions) -> 12 + 8 * versions.size();
          case Outcome.TxnApplied txn -> 13 + EFFECT_BYTES * txn.effects().size();
          case Outcome.DeadlineSet _,
              Outcome.RequestForgotten _,
              Outcome.AccessChanged _,
              Outcome.StoreIdSet _ ->
              8;
          case Outcome.AccessRefused _, Outcome.Denied _ -> 1;
          case Outcome.Expired _ -> 12;
          case Outcome.PreconditionFailed _ -> 20;
          case Outcome.KeyNotFound _, Outcome.RequestIdReused _, Outcome.TooManyClients _ -> 0;
          case Outcome.LeaseGranted _, Outcome.LeaseExists _, Outcome.LeaseNotFound _ -> 0;
          case Outcome.LeasesEnded _ -> 16;
          case Outcome.RangeDeleted(long _, long _, Key next) ->
              17 + (next == null ? 0 : KeyCodec.size(next));
          case Outcome.TooManyKeys _,
              Outcome.WrongShard _,
              Outcome.NotPrimary _,
              Outcome.KeyOfLock _,
              Outcome.ShardCommandRejected _ ->
              0;
          case Outcome.ShardCommandApplied _ -> 9;
          case Outcome.Compacted _, Outcome.AlreadyCompacted _, Outcome.RevisionNotReached _ -> 8;
          case Outcome.OrderedTxnApplied txn ->
              16 + txn.path().size() + Long.BYTES * txn.effects().size();
        };
  }

  /** Writes the outcome at the buffer's position. */
  public static void encode(Outcome outcome, ByteBuffer out) {
    switch (outcome) {
      case Outcome.Written(long revision, long version) ->
          out.put(WRITTEN).putLong(revision).putLong(version);
      case Outcome.Deleted(long revision, boolean existed) ->
          out.put(DELETED).putLong(revision).put(flag(existed));
      case Outcome.BatchApplied(long revision, List<Long> versions) -> {
        out.put(BATCH_APPLIED).putLong(revision).putInt(versions.size());
        versions.forEach(out::putLong);
      }
      case Outcome.TxnApplied(long revision, boolean succeeded, List<Outcome.Effect> effects) -> {
        out.put(TXN_APPLIED).putLong(revision).put(flag(succeeded)).putInt(effects.size());
        effects.forEach(effect -> out.putLong(effect.version()).put(flag(effect.existed())));
      }
      case Outcome.DeadlineSet(long revision) -> out.put(DEADLINE_SET).putLong(revision);
      case Outcome.Expired(long revision, int keys) ->
          out.put(EXPIRED).putLong(revision).putInt(keys);
      case Outcome.StoreIdSet(long id) -> out.put(STORE_ID_SET).putLong(id);
      case Outcome.PreconditionFailed(int change, long version, long revision) ->
          out.put(PRECONDITION_FAILED).putInt(change).putLong(version).putLong(revision);
      case Outcome.KeyNotFound _ -> out.put(KEY_NOT_FOUND);
      case Outcome.RequestForgotten(long upTo) -> out.put(REQUEST_FORGOTTEN).putLong(upTo);
      case Outcome.RequestIdReused _ -> out.put(REQUEST_ID_REUSED);
      case Outcome.TooManyClients _ -> out.put(TOO_MANY_CLIENTS);
      case Outcome.AccessChanged(long revision) -> out.put(ACCESS_CHANGED).putLong(revision);
      case Outcome.AccessRefused(AccessRefusal why) -> out.put(ACCESS_REFUSED).put(code(why));
      case Outcome.Denied(Denial why) -> out.put(DENIED).put(code(why));
      case Outcome.LeaseGranted _ -> out.put(LEASE_GRANTED);
      case Outcome.LeaseExists _ -> out.put(LEASE_EXISTS);
      case Outcome.LeaseNotFound _ -> out.put(LEASE_NOT_FOUND);
      case Outcome.KeyOfLock _ -> out.put(KEY_OF_LOCK);
      case Outcome.LeasesEnded(long revision, int leases, int keys) ->
          out.put(LEASES_ENDED).putLong(revision).putInt(leases).putInt(keys);
      case Outcome.RangeDeleted(long revision, long keys, Key next) -> {
        out.put(RANGE_DELETED).putLong(revision).putLong(keys).put(flag(next != null));
        if (next != null) {
          KeyCodec.encode(next, out);
        }
      }
      case Outcome.TooManyKeys _ -> out.put(TOO_MANY_KEYS);
      case Outcome.WrongShard _ -> out.put(WRONG_SHARD);
      case Outcome.NotPrimary _ -> out.put(NOT_PRIMARY);
      case Outcome.ShardCommandApplied(long number, boolean hasMore) ->
          out.put(SHARD_COMMAND_APPLIED).putLong(number).put(flag(hasMore));
      case Outcome.ShardCommandRejected _ -> out.put(SHARD_COMMAND_REJECTED);
      case Outcome.Compacted(long revision) -> out.put(COMPACTED).putLong(revision);
      case Outcome.AlreadyCompacted(long floor) -> out.put(ALREADY_COMPACTED).putLong(floor);
      case Outcome.RevisionNotReached(long revision) ->
          out.put(REVISION_NOT_REACHED).putLong(revision);
      case Outcome.OrderedTxnApplied(long revision, List<Boolean> path, List<Long> effects) -> {
        out.put(ORDERED_TXN_APPLIED).putLong(revision).putInt(path.size());
        path.forEach(held -> out.put(flag(held)));
        out.putInt(effects.size());
        effects.forEach(out::putLong);
      }
    }
  }

  /**
   * Reads the outcome at the buffer's position.
   *
   * @throws IllegalArgumentException if the bytes are not an outcome
   * @throws BufferUnderflowException if the buffer ends too early
   */
  public static Outcome decode(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case WRITTEN -> new Outcome.Written(in.getLong(), in.getLong());
      case DELETED -> new Outcome.Deleted(in.getLong(), in.get() != 0);
      case BATCH_APPLIED -> {
        long revision = in.getLong();
        yield new Outcome.BatchApplied(revision, numbers(in));
      }
      case TXN_APPLIED -> {
        long revision = in.getLong();
        boolean succeeded = in.get() != 0;
        List<Outcome.Effect> effects =
            SequenceCodec.list(
                in, EFFECT_BYTES, _ -> new Outcome.Effect(in.getLong(), in.get() != 0));
        yield new Outcome.TxnApplied(revision, succeeded, effects);
      }
      case DEADLINE_SET -> new Outcome.DeadlineSet(in.getLong());
      case EXPIRED -> new Outcome.Expired(in.getLong(), in.getInt());
      case STORE_ID_SET -> new Outcome.StoreIdSet(in.getLong());
      case PRECONDITION_FAILED ->
          new Outcome.PreconditionFailed(in.getInt(), in.getLong(), in.getLong());
      case KEY_NOT_FOUND -> new Outcome.KeyNotFound();
      case REQUEST_FORGOTTEN -> new Outcome.RequestForgotten(in.getLong());
      case REQUEST_ID_REUSED -> new Outcome.RequestIdReused();
      case TOO_MANY_CLIENTS -> new Outcome.TooManyClients();
      case ACCESS_CHANGED -> new Outcome.AccessChanged(in.getLong());
      case ACCESS_REFUSED -> new Outcome.AccessRefused(refusal(in.get()));
      case DENIED -> new Outcome.Denied(denial(in.get()));
      case LEASE_GRANTED -> new Outcome.LeaseGranted();
      case LEASE_EXISTS -> new Outcome.LeaseExists();
      case LEASE_NOT_FOUND -> new Outcome.LeaseNotFound();
      case KEY_OF_LOCK -> new Outcome.KeyOfLock();
      case LEASES_ENDED -> new Outcome.LeasesEnded(in.getLong(), in.getInt(), in.getInt());
      case RANGE_DELETED ->
          new Outcome.RangeDeleted(
              in.getLong(), in.getLong(), in.get() == 0 ? null : KeyCodec.decode(in));
      case TOO_MANY_KEYS -> new Outcome.TooManyKeys();
      case WRONG_SHARD -> new Outcome.WrongShard();
      case NOT_PRIMARY -> new Outcome.NotPrimary();
      case SHARD_COMMAND_APPLIED -> new Outcome.ShardCommandApplied(in.getLong(), in.get() != 0);
      case SHARD_COMMAND_REJECTED -> new Outcome.ShardCommandRejected();
      case COMPACTED -> new Outcome.Compacted(in.getLong());
      case ALREADY_COMPACTED -> new Outcome.AlreadyCompacted(in.getLong());
      case REVISION_NOT_REACHED -> new Outcome.RevisionNotReached(in.getLong());
      case ORDERED_TXN_APPLIED -> {
        long revision = in.getLong();
        List<Boolean> path = SequenceCodec.list(in, _ -> in.get() != 0);
        yield new Outcome.OrderedTxnApplied(revision, path, numbers(in));
      }
      default -> throw new IllegalArgumentException("unknown outcome " + tag);
    };
  }

  private static List<Long> numbers(ByteBuffer in) {
    return SequenceCodec.list(in, Long.BYTES, ByteBuffer::getLong);
  }

  private static byte flag(boolean set) {
    return (byte) (set ? 1 : 0);
  }

  private static byte code(AccessRefusal why) {
    return switch (why) {
      case NAME_TAKEN -> 1;
      case NO_SUCH_USER -> 2;
      case NO_SUCH_KEY -> 3;
      case KEY_TAKEN -> 4;
      case LAST_ADMIN -> 5;
      case USERS_EXIST -> 6;
      case TOO_MANY_USERS -> 7;
      case TOO_MANY_KEYS -> 8;
      case PASSWORD_CHANGED -> 9;
      case SCOPED_ADMIN -> 10;
      case ROLE_TAKEN -> 11;
      case NO_SUCH_ROLE -> 12;
      case ROLE_NOT_GIVEN -> 13;
      case NO_SUCH_PERMISSION -> 14;
      case TOO_MANY_ROLES -> 15;
      case TOO_MANY_PERMISSIONS -> 16;
      case TOO_MANY_ROLES_OF_USER -> 17;
      case NO_ROOT_USER -> 18;
      case ROOT_IS_NO_ADMIN -> 19;
      case ROOT_IS_NEEDED -> 20;
      case USER_CHANGED -> 21;
    };
  }

  private static AccessRefusal refusal(byte code) {
    for (AccessRefusal why : AccessRefusal.values()) {
      if (code(why) == code) {
        return why;
      }
    }
    throw new IllegalArgumentException("unknown refusal " + code);
  }

  private static byte code(Denial why) {
    return switch (why) {
      case NO_USER -> 1;
      case USER_DISABLED -> 2;
      case NO_KEY -> 3;
      case KEY_EXPIRED -> 4;
      case TOKEN_REVOKED -> 5;
      case ROLE -> 6;
      case SCOPE -> 7;
      case OWNER -> 8;
      case ABOVE_OWN -> 9;
      case NO_CREDENTIAL -> 10;
    };
  }

  private static Denial denial(byte code) {
    for (Denial why : Denial.values()) {
      if (code(why) == code) {
        return why;
      }
    }
    throw new IllegalArgumentException("unknown denial " + code);
  }
}
