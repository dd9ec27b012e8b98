package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.TxnIntent;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/**
 * Encodes and decodes the intents of transactions over several shards, and their steps. The package
 * description specifies the format.
 */
final class IntentCodec {
  private static final byte PREPARE = 1;
  private static final byte COMMIT = 2;
  private static final byte RESOLVE = 3;
  private static final byte FORGET = 4;
  private static final byte PAUSE_PREPARES = 5;
  private static final byte RECORD_OUTCOME = 6;

  /** Stands before a recorded outcome, with the fingerprint behind it. No outcome has this tag. */
  private static final byte FINGERPRINT = 0;

  private static final byte PUT = 1;
  private static final byte PUT_SAME_VALUE = 2;
  private static final byte DELETE = 3;

  private IntentCodec() {}

  static int size(TxnIntent intent) {
    return 24
        + RangeCodec.size(intent.keys().parts())
        + sizeOfShardWrites(intent.secondaryWrites());
  }

  static int size(TwoPhaseCommand step) {
    return 1
        + switch (step) {
          case TwoPhaseCommand.Prepare prepare -> 24 + RangeCodec.size(prepare.keys().parts());
          case TwoPhaseCommand.Commit(
                  _,
                  var primaryWrites,
                  var secondaryWrites,
                  TwoPhaseCommand.RecordedOutcome recorded) ->
              17
                  + sizeOfMutations(primaryWrites)
                  + sizeOfShardWrites(secondaryWrites)
                  + (recorded == null ? 0 : size(recorded));
          case TwoPhaseCommand.RecordOutcome(var keys, var recorded) ->
              RangeCodec.size(keys.parts()) + size(recorded);
          case TwoPhaseCommand.Resolve resolve -> 16 + sizeOfMutations(resolve.mutations());
          case TwoPhaseCommand.Forget _ -> 16;
          case TwoPhaseCommand.PausePrepares _ -> 8;
        };
  }

  private static int size(TwoPhaseCommand.RecordedOutcome recorded) {
    return AuthStateCodec.size(recorded.client())
        + 8
        + (recorded.hasFingerprint() ? 9 : 0)
        + OutcomeCodec.size(recorded.outcome());
  }

  private static int sizeOfShardWrites(List<TxnIntent.ShardWrites> shardWritesList) {
    return SequenceCodec.size(
        shardWritesList, shardWrites -> 8 + sizeOfMutations(shardWrites.mutations()));
  }

  private static int sizeOfMutations(List<Mutation> mutations) {
    return SequenceCodec.size(
        mutations,
        mutation ->
            switch (mutation) {
              case Mutation.Put(Key key, Value value, _, _) ->
                  17 + KeyCodec.size(key) + (value == null ? 0 : 4 + value.size());
              case Mutation.Delete(KeyRange range) -> 1 + RangeCodec.size(range);
            });
  }

  static void encode(TxnIntent intent, ByteBuffer out) {
    RangeCodec.encode(intent.keys().parts(), putId(intent.id(), out).putLong(intent.primary()));
    putShardWrites(intent.secondaryWrites(), out);
  }

  static void encode(TwoPhaseCommand step, ByteBuffer out) {
    switch (step) {
      case TwoPhaseCommand.Prepare(UUID id, long primary, KeyRanges keys) ->
          RangeCodec.encode(keys.parts(), putId(id, out.put(PREPARE)).putLong(primary));
      case TwoPhaseCommand.Commit(
              UUID id,
              var primaryWrites,
              var secondaryWrites,
              TwoPhaseCommand.RecordedOutcome recorded) -> {
        putMutations(primaryWrites, putId(id, out.put(COMMIT)));
        putShardWrites(secondaryWrites, out);
        out.put((byte) (recorded == null ? 0 : 1));
        if (recorded != null) {
          putRecorded(recorded, out);
        }
      }
      case TwoPhaseCommand.RecordOutcome(
              KeyRanges keys,
              TwoPhaseCommand.RecordedOutcome recorded) -> {
        RangeCodec.encode(keys.parts(), out.put(RECORD_OUTCOME));
        putRecorded(recorded, out);
      }
      case TwoPhaseCommand.Resolve(UUID id, var mutations) ->
          putMutations(mutations, putId(id, out.put(RESOLVE)));
      case TwoPhaseCommand.Forget(UUID id) -> putId(id, out.put(FORGET));
      case TwoPhaseCommand.PausePrepares(long millis) -> out.put(PAUSE_PREPARES).putLong(millis);
    }
  }

  private static void putRecorded(TwoPhaseCommand.RecordedOutcome recorded, ByteBuffer out) {
    AuthStateCodec.put(recorded.client(), out);
    out.putLong(recorded.sequence());
    if (recorded.hasFingerprint()) {
      out.put(FINGERPRINT).putLong(recorded.fingerprint());
    }
    OutcomeCodec.encode(recorded.outcome(), out);
  }

  private static ByteBuffer putId(UUID id, ByteBuffer out) {
    return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private static void putShardWrites(List<TxnIntent.ShardWrites> shardWritesList, ByteBuffer out) {
    out.putInt(shardWritesList.size());
    shardWritesList.forEach(
        shardWrites -> putMutations(shardWrites.mutations(), out.putLong(shardWrites.group())));
  }

  private static void putMutations(List<Mutation> mutations, ByteBuffer out) {
    out.putInt(mutations.size());
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(Key key, Value value, long deadline, long lease) -> {
          KeyCodec.encode(key, out.put(value == null ? PUT_SAME_VALUE : PUT));
          if (value != null) {
            value.writeTo(out.putInt(value.size()));
          }
          out.putLong(deadline).putLong(lease);
        }
        case Mutation.Delete(KeyRange range) -> RangeCodec.encode(range, out.put(DELETE));
      }
    }
  }

  /** Works as {@link ShardEntryCodec#entry}, for an intent. */
  static TxnIntent intent(ByteBuffer in) {
    return new TxnIntent(
        id(in), in.getLong(), new KeyRanges(RangeCodec.decodeAll(in)), shardWritesList(in));
  }

  /** Works as {@link ShardEntryCodec#entry}, for a step. */
  static TwoPhaseCommand step(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case PREPARE ->
          new TwoPhaseCommand.Prepare(
              id(in), in.getLong(), new KeyRanges(RangeCodec.decodeAll(in)));
      case COMMIT ->
          new TwoPhaseCommand.Commit(
              id(in), mutations(in), shardWritesList(in), in.get() == 0 ? null : recorded(in));
      case RECORD_OUTCOME ->
          new TwoPhaseCommand.RecordOutcome(new KeyRanges(RangeCodec.decodeAll(in)), recorded(in));
      case RESOLVE -> new TwoPhaseCommand.Resolve(id(in), mutations(in));
      case FORGET -> new TwoPhaseCommand.Forget(id(in));
      case PAUSE_PREPARES -> new TwoPhaseCommand.PausePrepares(in.getLong());
      default -> throw new IllegalArgumentException("unknown step of a claim " + tag);
    };
  }

  private static TwoPhaseCommand.RecordedOutcome recorded(ByteBuffer in) {
    String client = AuthStateCodec.text(in);
    long sequence = in.getLong();
    long fingerprint = RequestId.NO_FINGERPRINT;
    if (in.duplicate().get() == FINGERPRINT) {
      fingerprint = in.position(in.position() + 1).getLong();
    }
    return new TwoPhaseCommand.RecordedOutcome(
        client, sequence, OutcomeCodec.decode(in), fingerprint);
  }

  private static UUID id(ByteBuffer in) {
    return new UUID(in.getLong(), in.getLong());
  }

  private static List<TxnIntent.ShardWrites> shardWritesList(ByteBuffer in) {
    return SequenceCodec.list(in, _ -> new TxnIntent.ShardWrites(in.getLong(), mutations(in)));
  }

  private static List<Mutation> mutations(ByteBuffer in) {
    return SequenceCodec.list(in, IntentCodec::mutation);
  }

  private static Mutation mutation(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case PUT, PUT_SAME_VALUE ->
          new Mutation.Put(
              KeyCodec.decode(in),
              tag == PUT ? SequenceCodec.value(in) : null,
              in.getLong(),
              in.getLong());
      case DELETE -> new Mutation.Delete(RangeCodec.decode(in));
      default -> throw new IllegalArgumentException("unknown edit " + tag);
    };
  }
}
