package io.raftkv.adapters.storage.codec;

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
  private static final byte TAKE = 1;
  private static final byte COMMIT = 2;
  private static final byte SETTLE = 3;
  private static final byte FORGET = 4;
  private static final byte PAUSE = 5;
  private static final byte REMEMBER = 6;

  private static final byte PUT = 1;
  private static final byte PUT_SAME_VALUE = 2;
  private static final byte DELETE = 3;

  private IntentCodec() {}

  static int size(TxnIntent claim) {
    return 24 + RangeCodec.size(claim.keys().parts()) + sizeOfShares(claim.owed());
  }

  static int size(TwoPhaseCommand step) {
    return 1
        + switch (step) {
          case TwoPhaseCommand.Prepare take -> 24 + RangeCodec.size(take.keys().parts());
          case TwoPhaseCommand.Commit(
                  _,
                  var own,
                  var owed,
                  TwoPhaseCommand.RecordedOutcome answer) ->
              17 + sizeOfEdits(own) + sizeOfShares(owed) + (answer == null ? 0 : size(answer));
          case TwoPhaseCommand.RecordOutcome(var keys, var answer) ->
              RangeCodec.size(keys.parts()) + size(answer);
          case TwoPhaseCommand.Resolve settle -> 16 + sizeOfEdits(settle.edits());
          case TwoPhaseCommand.Forget _ -> 16;
          case TwoPhaseCommand.PausePrepares _ -> 8;
        };
  }

  private static int size(TwoPhaseCommand.RecordedOutcome answer) {
    return AuthStateCodec.size(answer.client()) + 8 + OutcomeCodec.size(answer.outcome());
  }

  private static int sizeOfShares(List<TxnIntent.ShardWrites> shares) {
    return shares.stream()
        .mapToInt(share -> 8 + sizeOfEdits(share.edits()))
        .reduce(4, Math::addExact);
  }

  private static int sizeOfEdits(List<Mutation> edits) {
    int size = 4;
    for (Mutation edit : edits) {
      size =
          Math.addExact(
              size,
              switch (edit) {
                case Mutation.Put(Key key, Value value, _, _) ->
                    17 + KeyCodec.size(key) + (value == null ? 0 : 4 + value.size());
                case Mutation.Delete(KeyRange range) -> 1 + RangeCodec.size(range);
              });
    }
    return size;
  }

  static void encode(TxnIntent claim, ByteBuffer out) {
    RangeCodec.encode(claim.keys().parts(), putId(claim.id(), out).putLong(claim.home()));
    putShares(claim.owed(), out);
  }

  static void encode(TwoPhaseCommand step, ByteBuffer out) {
    switch (step) {
      case TwoPhaseCommand.Prepare(UUID id, long home, KeyRanges keys) ->
          RangeCodec.encode(keys.parts(), putId(id, out.put(TAKE)).putLong(home));
      case TwoPhaseCommand.Commit(
              UUID id,
              var own,
              var owed,
              TwoPhaseCommand.RecordedOutcome answer) -> {
        putEdits(own, putId(id, out.put(COMMIT)));
        putShares(owed, out);
        out.put((byte) (answer == null ? 0 : 1));
        if (answer != null) {
          putAnswer(answer, out);
        }
      }
      case TwoPhaseCommand.RecordOutcome(
              KeyRanges keys,
              TwoPhaseCommand.RecordedOutcome answer) -> {
        RangeCodec.encode(keys.parts(), out.put(REMEMBER));
        putAnswer(answer, out);
      }
      case TwoPhaseCommand.Resolve(UUID id, var edits) ->
          putEdits(edits, putId(id, out.put(SETTLE)));
      case TwoPhaseCommand.Forget(UUID id) -> putId(id, out.put(FORGET));
      case TwoPhaseCommand.PausePrepares(long millis) -> out.put(PAUSE).putLong(millis);
    }
  }

  private static void putAnswer(TwoPhaseCommand.RecordedOutcome answer, ByteBuffer out) {
    AuthStateCodec.put(answer.client(), out);
    OutcomeCodec.encode(answer.outcome(), out.putLong(answer.sequence()));
  }

  private static ByteBuffer putId(UUID id, ByteBuffer out) {
    return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private static void putShares(List<TxnIntent.ShardWrites> shares, ByteBuffer out) {
    out.putInt(shares.size());
    shares.forEach(share -> putEdits(share.edits(), out.putLong(share.group())));
  }

  private static void putEdits(List<Mutation> edits, ByteBuffer out) {
    out.putInt(edits.size());
    for (Mutation edit : edits) {
      switch (edit) {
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
  static TxnIntent claim(ByteBuffer in) {
    return new TxnIntent(id(in), in.getLong(), new KeyRanges(RangeCodec.decodeAll(in)), shares(in));
  }

  /** Works as {@link ShardEntryCodec#entry}, for a step. */
  static TwoPhaseCommand step(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case TAKE ->
          new TwoPhaseCommand.Prepare(
              id(in), in.getLong(), new KeyRanges(RangeCodec.decodeAll(in)));
      case COMMIT ->
          new TwoPhaseCommand.Commit(
              id(in), edits(in), shares(in), in.get() == 0 ? null : answer(in));
      case REMEMBER ->
          new TwoPhaseCommand.RecordOutcome(new KeyRanges(RangeCodec.decodeAll(in)), answer(in));
      case SETTLE -> new TwoPhaseCommand.Resolve(id(in), edits(in));
      case FORGET -> new TwoPhaseCommand.Forget(id(in));
      case PAUSE -> new TwoPhaseCommand.PausePrepares(in.getLong());
      default -> throw new IllegalArgumentException("unknown step of a claim " + tag);
    };
  }

  private static TwoPhaseCommand.RecordedOutcome answer(ByteBuffer in) {
    return new TwoPhaseCommand.RecordedOutcome(
        AuthStateCodec.text(in), in.getLong(), OutcomeCodec.decode(in));
  }

  private static UUID id(ByteBuffer in) {
    return new UUID(in.getLong(), in.getLong());
  }

  private static List<TxnIntent.ShardWrites> shares(ByteBuffer in) {
    return ShardCodec.list(in, _ -> new TxnIntent.ShardWrites(in.getLong(), edits(in)));
  }

  private static List<Mutation> edits(ByteBuffer in) {
    return ShardCodec.list(in, IntentCodec::edit);
  }

  private static Mutation edit(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case PUT, PUT_SAME_VALUE ->
          new Mutation.Put(
              KeyCodec.decode(in),
              tag == PUT ? ComparisonCodec.value(in) : null,
              in.getLong(),
              in.getLong());
      case DELETE -> new Mutation.Delete(RangeCodec.decode(in));
      default -> throw new IllegalArgumentException("unknown edit " + tag);
    };
  }
}
