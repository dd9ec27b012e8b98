package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.access.DirectoryEntry;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Move;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Encodes and decodes the steps of shards. The package description specifies the format. */
final class ShardCodec {

  private static final byte ADD = 1;
  private static final byte ADVANCE = 2;
  private static final byte REMOVE = 3;
  private static final byte RELEASE = 4;
  private static final byte ADOPT = 5;
  private static final byte HOLD = 6;
  private static final byte DISCARD = 7;
  private static final byte ADOPT_DIRECTORY = 8;
  private static final byte COPY_LEASE = 9;
  private static final byte END_COPIES = 10;
  private static final byte PLACE = 11;
  private static final byte ADD_AUTOMATIC = 12;
  private static final byte MERGE = 13;
  private static final byte KEEP_TOGETHER = 14;
  private static final byte LET_SPLIT = 15;
  private static final byte LEND = 16;
  private static final byte APPEND = 17;
  private static final byte AMEND_DIRECTORY = 18;
  private static final byte RENUMBER = 19;
  private static final byte CANCEL = 20;
  private static final byte KEEP_LAPSED = 37;
  private static final byte REQUIRE_FENCES = 38;

  private static final int CONTENT_BYTES = 4 + 5 * Long.BYTES;

  private ShardCodec() {}

  static int size(ShardStep step) {
    return 1
        + switch (step) {
          case ShardStep.Add(KeyRange range, var replicas, _) ->
              RangeCodec.size(range) + ShardEntryCodec.size(replicas);
          case ShardStep.Advance _ -> 10;
          case ShardStep.Place(_, var replicas) -> 8 + ShardEntryCodec.size(replicas);
          case ShardStep.Remove _ -> 8;
          case ShardStep.Merge _, ShardStep.Renumber _, ShardStep.Cancel _ -> 16;
          case ShardStep.KeepTogether(var keys) -> 8 + RangeCodec.size(keys.range());
          case ShardStep.LetSplit(KeyRange range) -> RangeCodec.size(range);
          case ShardStep.Release release -> 17 + RangeCodec.size(release.range());
          case ShardStep.Hold hold -> 25 + RangeCodec.size(hold.range());
          case ShardStep.Discard discard -> 12 + RangeCodec.size(discard.range());
          case ShardStep.Adopt adopt -> {
            int size = 24 + 16 * adopt.leases().size();
            for (Arrival arrival : adopt.arrivals()) {
              size = Math.addExact(size, size(arrival));
            }
            yield size;
          }
          case ShardStep.Append append -> 16 + KeyCodec.size(append.key()) + append.part().size();
          case ShardStep.AdoptDirectory(List<DirectoryEntry> entries) -> size(entries);
          case ShardStep.AmendDirectory amend -> 8 + size(amend.removed()) + size(amend.added());
          case ShardStep.Lend lend -> 12 + 8 * lend.leases().size();
          case ShardStep.CopyLease _ -> 16;
          case ShardStep.KeepLapsed _, ShardStep.RequireFences _ -> 0;
          case ShardStep.EndCopies end -> 4 + 16 * end.leases().size();
        };
  }

  private static int size(List<DirectoryEntry> entries) {
    int size = 4;
    for (DirectoryEntry entry : entries) {
      size = Math.addExact(size, DirectoryCodec.size(entry));
    }
    return size;
  }

  /** Returns whether the step needs the fifth format of batches. */
  static boolean needsFifthFormat(ShardStep step) {
    return step instanceof ShardStep.Append
        || step instanceof ShardStep.AmendDirectory
        || step instanceof ShardStep.Renumber
        || step instanceof ShardStep.Cancel;
  }

  private static int size(Arrival arrival) {
    Arrival.Content content = arrival.content();
    return KeyCodec.size(arrival.key())
        + 1
        + (content == null ? 0 : CONTENT_BYTES + content.value().size());
  }

  static void encode(ShardStep step, ByteBuffer out) {
    switch (step) {
      case ShardStep.Add(KeyRange range, var replicas, boolean automatic) -> {
        RangeCodec.encode(range, out.put(automatic ? ADD_AUTOMATIC : ADD));
        ShardEntryCodec.encode(replicas, out);
      }
      case ShardStep.Advance(long id, Shard.Stage stage, boolean next) ->
          out.put(ADVANCE).putLong(id).put((byte) stage.code()).put((byte) (next ? 1 : 0));
      case ShardStep.Place(long id, var replicas) ->
          ShardEntryCodec.encode(replicas, out.put(PLACE).putLong(id));
      case ShardStep.Merge(long id, long into) -> out.put(MERGE).putLong(id).putLong(into);
      case ShardStep.KeepTogether(var keys) ->
          ShardEntryCodec.together(keys, out.put(KEEP_TOGETHER));
      case ShardStep.LetSplit(KeyRange range) -> RangeCodec.encode(range, out.put(LET_SPLIT));
      case ShardStep.Remove(long id) -> out.put(REMOVE).putLong(id);
      case ShardStep.Release(long attempt, Move move, KeyRange range) -> {
        encode(move, out.put(RELEASE).putLong(attempt));
        RangeCodec.encode(range, out);
      }
      case ShardStep.Adopt(long attempt, var leases, var arrivals, long revision) -> {
        out.put(ADOPT).putLong(attempt).putLong(revision).putInt(leases.size());
        leases.forEach(lease -> encode(lease, out));
        out.putInt(arrivals.size());
        arrivals.forEach(arrival -> encode(arrival, out));
      }
      case ShardStep.Hold(long attempt, Move move, KeyRange range, long revision) -> {
        encode(move, out.put(HOLD).putLong(attempt).putLong(revision));
        RangeCodec.encode(range, out);
      }
      case ShardStep.Discard(long attempt, KeyRange range, int keysAtMost) ->
          RangeCodec.encode(range, out.put(DISCARD).putLong(attempt).putInt(keysAtMost));
      case ShardStep.Append(long attempt, Key key, int offset, Value part) -> {
        KeyCodec.encode(key, out.put(APPEND).putLong(attempt));
        part.writeTo(out.putInt(offset).putInt(part.size()));
      }
      case ShardStep.AdoptDirectory(var entries) -> encode(entries, out.put(ADOPT_DIRECTORY));
      case ShardStep.AmendDirectory(long base, var removed, var added) -> {
        encode(removed, out.put(AMEND_DIRECTORY).putLong(base));
        encode(added, out);
      }
      case ShardStep.Renumber(long id, long from) -> out.put(RENUMBER).putLong(id).putLong(from);
      case ShardStep.Cancel(long id, long attempt) -> out.put(CANCEL).putLong(id).putLong(attempt);
      case ShardStep.Lend(long shard, var leases) -> {
        out.put(LEND).putLong(shard).putInt(leases.size());
        leases.forEach(out::putLong);
      }
      case ShardStep.KeepLapsed _ -> out.put(KEEP_LAPSED);
      case ShardStep.RequireFences _ -> out.put(REQUIRE_FENCES);
      case ShardStep.CopyLease(var lease) -> encode(lease, out.put(COPY_LEASE));
      case ShardStep.EndCopies(var leases) -> {
        out.put(END_COPIES).putInt(leases.size());
        leases.forEach(lease -> encode(lease, out));
      }
    }
  }

  private static void encode(List<DirectoryEntry> entries, ByteBuffer out) {
    out.putInt(entries.size());
    entries.forEach(entry -> DirectoryCodec.encode(entry, out));
  }

  private static void encode(Move move, ByteBuffer out) {
    out.putLong(move.shard()).put((byte) (move.back() ? 1 : 0));
  }

  private static Move move(ByteBuffer in) {
    return new Move(in.getLong(), in.get() != 0);
  }

  private static void encode(Arrival.LeaseCopy lease, ByteBuffer out) {
    out.putLong(lease.id()).putLong(lease.timeToLiveMillis());
  }

  private static Arrival.LeaseCopy lease(ByteBuffer in) {
    return new Arrival.LeaseCopy(in.getLong(), in.getLong());
  }

  private static void encode(Arrival arrival, ByteBuffer out) {
    KeyCodec.encode(arrival.key(), out);
    Arrival.Content content = arrival.content();
    out.put((byte) (content == null ? 0 : 1));
    if (content != null) {
      content.value().writeTo(out.putInt(content.value().size()));
      out.putLong(content.version())
          .putLong(content.createRevision())
          .putLong(content.modRevision())
          .putLong(content.deadlineMillis())
          .putLong(content.lease());
    }
  }

  /** Works as {@link ShardEntryCodec#entry}, for a step. */
  static ShardStep step(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case ADD, ADD_AUTOMATIC ->
          new ShardStep.Add(
              RangeCodec.decode(in), ShardEntryCodec.replicas(in), tag == ADD_AUTOMATIC);
      case MERGE -> new ShardStep.Merge(in.getLong(), in.getLong());
      case KEEP_TOGETHER -> new ShardStep.KeepTogether(ShardEntryCodec.together(in));
      case LET_SPLIT -> new ShardStep.LetSplit(RangeCodec.decode(in));
      case ADVANCE -> new ShardStep.Advance(in.getLong(), ShardEntryCodec.stage(in), in.get() != 0);
      case PLACE -> new ShardStep.Place(in.getLong(), ShardEntryCodec.replicas(in));
      case REMOVE -> new ShardStep.Remove(in.getLong());
      case RELEASE -> new ShardStep.Release(in.getLong(), move(in), RangeCodec.decode(in));
      case ADOPT -> {
        long attempt = in.getLong();
        long revision = in.getLong();
        List<Arrival.LeaseCopy> leases = list(in, ShardCodec::lease);
        yield new ShardStep.Adopt(attempt, leases, list(in, ShardCodec::arrival), revision);
      }
      case HOLD -> {
        long attempt = in.getLong();
        long revision = in.getLong();
        Move move = move(in);
        yield new ShardStep.Hold(attempt, move, RangeCodec.decode(in), revision);
      }
      case DISCARD -> {
        long attempt = in.getLong();
        int keysAtMost = in.getInt();
        yield new ShardStep.Discard(attempt, RangeCodec.decode(in), keysAtMost);
      }
      case ADOPT_DIRECTORY -> new ShardStep.AdoptDirectory(list(in, DirectoryCodec::decode));
      case AMEND_DIRECTORY ->
          new ShardStep.AmendDirectory(
              in.getLong(), list(in, DirectoryCodec::decode), list(in, DirectoryCodec::decode));
      case APPEND ->
          new ShardStep.Append(in.getLong(), KeyCodec.decode(in), in.getInt(), value(in));
      case RENUMBER -> new ShardStep.Renumber(in.getLong(), in.getLong());
      case CANCEL -> new ShardStep.Cancel(in.getLong(), in.getLong());
      case LEND -> new ShardStep.Lend(in.getLong(), list(in, ByteBuffer::getLong));
      case KEEP_LAPSED -> new ShardStep.KeepLapsed();
      case REQUIRE_FENCES -> new ShardStep.RequireFences();
      case COPY_LEASE -> new ShardStep.CopyLease(lease(in));
      case END_COPIES -> new ShardStep.EndCopies(list(in, ShardCodec::lease));
      default -> throw new IllegalArgumentException("unknown step of a shard " + tag);
    };
  }

  static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> element) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining()) {
      throw new BufferUnderflowException();
    }
    List<T> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(element.apply(in));
    }
    return list;
  }

  private static Arrival arrival(ByteBuffer in) {
    Key key = KeyCodec.decode(in);
    if (in.get() == 0) {
      return new Arrival(key, null);
    }
    return new Arrival(
        key,
        new Arrival.Content(
            value(in), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong()));
  }

  private static Value value(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] value = new byte[length];
    in.get(value);
    return Value.wrap(value);
  }
}
