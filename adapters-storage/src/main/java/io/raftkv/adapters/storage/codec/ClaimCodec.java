package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.command.ClaimStep;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Claim;
import io.raftkv.domain.shard.Edit;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/**
 * Encodes and decodes the claims of transactions over several shards, and their steps. The package
 * description specifies the format.
 */
final class ClaimCodec {
  private static final byte TAKE = 1;
  private static final byte COMMIT = 2;
  private static final byte SETTLE = 3;
  private static final byte FORGET = 4;
  private static final byte PAUSE = 5;
  private static final byte REMEMBER = 6;

  private static final byte PUT = 1;
  private static final byte PUT_SAME_VALUE = 2;
  private static final byte DELETE = 3;

  private ClaimCodec() {}

  static int size(Claim claim) {
    return 24 + RangeCodec.size(claim.keys().parts()) + sizeOfShares(claim.owed());
  }

  static int size(ClaimStep step) {
    return 1
        + switch (step) {
          case ClaimStep.Take take -> 24 + RangeCodec.size(take.keys().parts());
          case ClaimStep.Commit(_, var own, var owed, ClaimStep.Answer answer) ->
              17 + sizeOfEdits(own) + sizeOfShares(owed) + (answer == null ? 0 : size(answer));
          case ClaimStep.Remember(var keys, var answer) ->
              RangeCodec.size(keys.parts()) + size(answer);
          case ClaimStep.Settle settle -> 16 + sizeOfEdits(settle.edits());
          case ClaimStep.Forget _ -> 16;
          case ClaimStep.Pause _ -> 8;
        };
  }

  private static int size(ClaimStep.Answer answer) {
    return DirectoryCodec.size(answer.client()) + 8 + OutcomeCodec.size(answer.outcome());
  }

  private static int sizeOfShares(List<Claim.Share> shares) {
    return shares.stream()
        .mapToInt(share -> 8 + sizeOfEdits(share.edits()))
        .reduce(4, Math::addExact);
  }

  private static int sizeOfEdits(List<Edit> edits) {
    int size = 4;
    for (Edit edit : edits) {
      size =
          Math.addExact(
              size,
              switch (edit) {
                case Edit.Put(Key key, Value value, _, _) ->
                    17 + KeyCodec.size(key) + (value == null ? 0 : 4 + value.size());
                case Edit.Delete(KeyRange range) -> 1 + RangeCodec.size(range);
              });
    }
    return size;
  }

  static void encode(Claim claim, ByteBuffer out) {
    RangeCodec.encode(claim.keys().parts(), putId(claim.id(), out).putLong(claim.home()));
    putShares(claim.owed(), out);
  }

  static void encode(ClaimStep step, ByteBuffer out) {
    switch (step) {
      case ClaimStep.Take(UUID id, long home, KeyRanges keys) ->
          RangeCodec.encode(keys.parts(), putId(id, out.put(TAKE)).putLong(home));
      case ClaimStep.Commit(UUID id, var own, var owed, ClaimStep.Answer answer) -> {
        putEdits(own, putId(id, out.put(COMMIT)));
        putShares(owed, out);
        out.put((byte) (answer == null ? 0 : 1));
        if (answer != null) {
          putAnswer(answer, out);
        }
      }
      case ClaimStep.Remember(KeyRanges keys, ClaimStep.Answer answer) -> {
        RangeCodec.encode(keys.parts(), out.put(REMEMBER));
        putAnswer(answer, out);
      }
      case ClaimStep.Settle(UUID id, var edits) -> putEdits(edits, putId(id, out.put(SETTLE)));
      case ClaimStep.Forget(UUID id) -> putId(id, out.put(FORGET));
      case ClaimStep.Pause(long millis) -> out.put(PAUSE).putLong(millis);
    }
  }

  private static void putAnswer(ClaimStep.Answer answer, ByteBuffer out) {
    DirectoryCodec.put(answer.client(), out);
    OutcomeCodec.encode(answer.outcome(), out.putLong(answer.sequence()));
  }

  private static ByteBuffer putId(UUID id, ByteBuffer out) {
    return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private static void putShares(List<Claim.Share> shares, ByteBuffer out) {
    out.putInt(shares.size());
    shares.forEach(share -> putEdits(share.edits(), out.putLong(share.group())));
  }

  private static void putEdits(List<Edit> edits, ByteBuffer out) {
    out.putInt(edits.size());
    for (Edit edit : edits) {
      switch (edit) {
        case Edit.Put(Key key, Value value, long deadline, long lease) -> {
          KeyCodec.encode(key, out.put(value == null ? PUT_SAME_VALUE : PUT));
          if (value != null) {
            value.writeTo(out.putInt(value.size()));
          }
          out.putLong(deadline).putLong(lease);
        }
        case Edit.Delete(KeyRange range) -> RangeCodec.encode(range, out.put(DELETE));
      }
    }
  }

  /** Works as {@link ShardEntryCodec#entry}, for a claim. */
  static Claim claim(ByteBuffer in) {
    return new Claim(id(in), in.getLong(), new KeyRanges(RangeCodec.decodeAll(in)), shares(in));
  }

  /** Works as {@link ShardEntryCodec#entry}, for a step. */
  static ClaimStep step(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case TAKE ->
          new ClaimStep.Take(id(in), in.getLong(), new KeyRanges(RangeCodec.decodeAll(in)));
      case COMMIT ->
          new ClaimStep.Commit(id(in), edits(in), shares(in), in.get() == 0 ? null : answer(in));
      case REMEMBER -> new ClaimStep.Remember(new KeyRanges(RangeCodec.decodeAll(in)), answer(in));
      case SETTLE -> new ClaimStep.Settle(id(in), edits(in));
      case FORGET -> new ClaimStep.Forget(id(in));
      case PAUSE -> new ClaimStep.Pause(in.getLong());
      default -> throw new IllegalArgumentException("unknown step of a claim " + tag);
    };
  }

  private static ClaimStep.Answer answer(ByteBuffer in) {
    return new ClaimStep.Answer(DirectoryCodec.text(in), in.getLong(), OutcomeCodec.decode(in));
  }

  private static UUID id(ByteBuffer in) {
    return new UUID(in.getLong(), in.getLong());
  }

  private static List<Claim.Share> shares(ByteBuffer in) {
    return ShardCodec.list(in, _ -> new Claim.Share(in.getLong(), edits(in)));
  }

  private static List<Edit> edits(ByteBuffer in) {
    return ShardCodec.list(in, ClaimCodec::edit);
  }

  private static Edit edit(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case PUT, PUT_SAME_VALUE ->
          new Edit.Put(
              KeyCodec.decode(in),
              tag == PUT ? ComparisonCodec.value(in) : null,
              in.getLong(),
              in.getLong());
      case DELETE -> new Edit.Delete(RangeCodec.decode(in));
      default -> throw new IllegalArgumentException("unknown edit " + tag);
    };
  }
}
