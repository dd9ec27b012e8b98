package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.access.DirectoryEntry;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Move;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardStep;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Encodes and decodes the entries about shards, and the steps that change them. The package
 * description specifies the format.
 */
public final class ShardCodec {
  private static final byte HOLDING = 1;
  private static final byte LAST_ID = 2;
  private static final byte SHARD = 3;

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

  private static final int CONTENT_BYTES = 4 + 5 * Long.BYTES;

  private ShardCodec() {}

  /** Returns the number of bytes that {@link #encode(ShardEntry, ByteBuffer)} will write. */
  public static int size(ShardEntry entry) {
    return 1
        + switch (entry) {
          case ShardEntry.Holding(KeyRanges held, _) -> 8 + RangeCodec.size(held.parts());
          case ShardEntry.LastId _ -> 8;
          case Shard shard -> 25 + RangeCodec.size(shard.range()) + size(shard.replicas());
        };
  }

  /** Writes the entry at the buffer's position. */
  public static void encode(ShardEntry entry, ByteBuffer out) {
    switch (entry) {
      case ShardEntry.Holding(KeyRanges held, long attempt) ->
          RangeCodec.encode(held.parts(), out.put(HOLDING).putLong(attempt));
      case ShardEntry.LastId(long id) -> out.put(LAST_ID).putLong(id);
      case Shard shard -> {
        out.put(SHARD).putLong(shard.id()).putLong(shard.attempt()).putLong(shard.sinceMillis());
        RangeCodec.encode(shard.range(), out.put((byte) shard.stage().code()));
        encode(shard.replicas(), out);
      }
    }
  }

  /**
   * Reads the entry at the buffer's position.
   *
   * @throws IllegalArgumentException if the bytes are not an entry
   * @throws BufferUnderflowException if the buffer ends too early
   */
  public static ShardEntry entry(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case HOLDING -> {
        long attempt = in.getLong();
        yield new ShardEntry.Holding(new KeyRanges(RangeCodec.decodeAll(in)), attempt);
      }
      case LAST_ID -> new ShardEntry.LastId(in.getLong());
      case SHARD -> {
        long id = in.getLong();
        long attempt = in.getLong();
        long since = in.getLong();
        Shard.Stage stage = stage(in);
        yield new Shard(id, RangeCodec.decode(in), stage, attempt, since, replicas(in));
      }
      default -> throw new IllegalArgumentException("unknown entry about shards " + tag);
    };
  }

  private static Shard.Stage stage(ByteBuffer in) {
    int code = in.get();
    for (Shard.Stage stage : Shard.Stage.values()) {
      if (stage.code() == code) {
        return stage;
      }
    }
    throw new IllegalArgumentException("unknown stage of a shard " + code);
  }

  static int size(ShardStep step) {
    return 1
        + switch (step) {
          case ShardStep.Add(KeyRange range, var replicas) ->
              RangeCodec.size(range) + size(replicas);
          case ShardStep.Advance _ -> 10;
          case ShardStep.Place(_, var replicas) -> 8 + size(replicas);
          case ShardStep.Remove _ -> 8;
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
          case ShardStep.AdoptDirectory(List<DirectoryEntry> entries) -> {
            int size = 4;
            for (DirectoryEntry entry : entries) {
              size = Math.addExact(size, DirectoryCodec.size(entry));
            }
            yield size;
          }
          case ShardStep.CopyLease _ -> 16;
          case ShardStep.EndCopies end -> 4 + 16 * end.leases().size();
        };
  }

  private static int size(Map<String, String> replicas) {
    int size = 4;
    for (Map.Entry<String, String> replica : replicas.entrySet()) {
      size += DirectoryCodec.size(replica.getKey()) + DirectoryCodec.size(replica.getValue());
    }
    return size;
  }

  private static void encode(Map<String, String> replicas, ByteBuffer out) {
    out.putInt(replicas.size());
    new TreeMap<>(replicas)
        .forEach(
            (name, address) -> {
              DirectoryCodec.put(name, out);
              DirectoryCodec.put(address, out);
            });
  }

  private static Map<String, String> replicas(ByteBuffer in) {
    Map<String, String> replicas = new TreeMap<>();
    for (int i = in.getInt(); i > 0; i--) {
      replicas.put(DirectoryCodec.text(in), DirectoryCodec.text(in));
    }
    return replicas;
  }

  private static int size(Arrival arrival) {
    Arrival.Content content = arrival.content();
    return KeyCodec.size(arrival.key())
        + 1
        + (content == null ? 0 : CONTENT_BYTES + content.value().size());
  }

  static void encode(ShardStep step, ByteBuffer out) {
    switch (step) {
      case ShardStep.Add(KeyRange range, var replicas) -> {
        RangeCodec.encode(range, out.put(ADD));
        encode(replicas, out);
      }
      case ShardStep.Advance(long id, Shard.Stage stage, boolean next) ->
          out.put(ADVANCE).putLong(id).put((byte) stage.code()).put((byte) (next ? 1 : 0));
      case ShardStep.Place(long id, var replicas) -> encode(replicas, out.put(PLACE).putLong(id));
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
      case ShardStep.AdoptDirectory(List<DirectoryEntry> entries) -> {
        out.put(ADOPT_DIRECTORY).putInt(entries.size());
        entries.forEach(entry -> DirectoryCodec.encode(entry, out));
      }
      case ShardStep.CopyLease(var lease) -> encode(lease, out.put(COPY_LEASE));
      case ShardStep.EndCopies(var leases) -> {
        out.put(END_COPIES).putInt(leases.size());
        leases.forEach(lease -> encode(lease, out));
      }
    }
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

  /** Works as {@link #entry}, for a step. */
  static ShardStep step(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case ADD -> new ShardStep.Add(RangeCodec.decode(in), replicas(in));
      case ADVANCE -> new ShardStep.Advance(in.getLong(), stage(in), in.get() != 0);
      case PLACE -> new ShardStep.Place(in.getLong(), replicas(in));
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
      case COPY_LEASE -> new ShardStep.CopyLease(lease(in));
      case END_COPIES -> new ShardStep.EndCopies(list(in, ShardCodec::lease));
      default -> throw new IllegalArgumentException("unknown step of a shard " + tag);
    };
  }

  private static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> element) {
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
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] value = new byte[length];
    in.get(value);
    return new Arrival(
        key,
        new Arrival.Content(
            Value.wrap(value),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong()));
  }
}
