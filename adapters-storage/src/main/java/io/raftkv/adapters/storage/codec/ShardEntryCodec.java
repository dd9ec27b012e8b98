package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TxnIntent;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Encodes and decodes the entries about shards. The package description specifies the format. */
public final class ShardEntryCodec {
  private static final byte OWNED_RANGES = 1;
  private static final byte LAST_ID = 2;
  private static final byte SHARD = 3;
  private static final byte SHARD_WITH_PARTNER = 4;
  private static final byte NO_SPLIT_RANGE = 5;
  private static final byte COMPLETED_TRANSFER = 6;
  private static final byte PREPARE_GATE = 7;
  private static final byte INTENT = 8;
  private static final byte LEASE_SHARD = 9;
  private static final byte KEEPS_EXPIRED = 30;
  private static final byte REQUIRES_FENCES = 31;

  private ShardEntryCodec() {}

  /** Returns the number of bytes that {@link #encode(ShardEntry, ByteBuffer)} will write. */
  public static int size(ShardEntry entry) {
    return 1
        + switch (entry) {
          case ShardEntry.OwnedRanges(KeyRanges ownedRanges, _) ->
              8 + RangeCodec.size(ownedRanges.parts());
          case ShardEntry.LastId _ -> 8;
          case ShardEntry.KeepsExpired _, ShardEntry.RequiresFences _ -> 0;
          case ShardEntry.NoSplitRange keys -> 8 + RangeCodec.size(keys.range());
          case ShardEntry.CompletedTransfer transfer -> 24 + RangeCodec.size(transfer.range());
          case ShardEntry.PrepareGate _, ShardEntry.LeaseShard _ -> 16;
          case TxnIntent intent -> IntentCodec.size(intent);
          case Shard shard -> 34 + RangeCodec.size(shard.range()) + size(shard.replicas());
        };
  }

  /** Writes the entry at the buffer's position. */
  public static void encode(ShardEntry entry, ByteBuffer out) {
    switch (entry) {
      case ShardEntry.OwnedRanges(KeyRanges ownedRanges, long epoch) ->
          RangeCodec.encode(ownedRanges.parts(), out.put(OWNED_RANGES).putLong(epoch));
      case ShardEntry.LastId(long id) -> out.put(LAST_ID).putLong(id);
      case ShardEntry.KeepsExpired _ -> out.put(KEEPS_EXPIRED);
      case ShardEntry.RequiresFences _ -> out.put(REQUIRES_FENCES);
      case Shard shard -> {
        out.put(SHARD_WITH_PARTNER)
            .putLong(shard.id())
            .putLong(shard.epoch())
            .putLong(shard.sinceMillis());
        RangeCodec.encode(shard.range(), out.put((byte) shard.stage().code()));
        encode(shard.replicas(), out);
        out.putLong(shard.partner()).put((byte) (shard.automatic() ? 1 : 0));
      }
      case ShardEntry.NoSplitRange keys -> noSplitRange(keys, out.put(NO_SPLIT_RANGE));
      case ShardEntry.CompletedTransfer(KeyRange range, long source, long epoch, long at) -> {
        RangeCodec.encode(range, out.put(COMPLETED_TRANSFER));
        out.putLong(source).putLong(epoch).putLong(at);
      }
      case ShardEntry.PrepareGate(long granted, long until) ->
          out.put(PREPARE_GATE).putLong(granted).putLong(until);
      case TxnIntent intent -> IntentCodec.encode(intent, out.put(INTENT));
      case ShardEntry.LeaseShard(long lease, long shard) ->
          out.put(LEASE_SHARD).putLong(lease).putLong(shard);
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
      case OWNED_RANGES -> {
        long epoch = in.getLong();
        yield new ShardEntry.OwnedRanges(new KeyRanges(RangeCodec.decodeAll(in)), epoch);
      }
      case LAST_ID -> new ShardEntry.LastId(in.getLong());
      case KEEPS_EXPIRED -> new ShardEntry.KeepsExpired();
      case REQUIRES_FENCES -> new ShardEntry.RequiresFences();
      case SHARD, SHARD_WITH_PARTNER -> {
        long id = in.getLong();
        long epoch = in.getLong();
        long since = in.getLong();
        Shard.Stage stage = stage(in);
        yield new Shard(
            id,
            RangeCodec.decode(in),
            stage,
            epoch,
            since,
            replicas(in),
            tag == SHARD ? 0 : in.getLong(),
            tag != SHARD && in.get() != 0);
      }
      case NO_SPLIT_RANGE -> noSplitRange(in);
      case COMPLETED_TRANSFER ->
          new ShardEntry.CompletedTransfer(
              RangeCodec.decode(in), in.getLong(), in.getLong(), in.getLong());
      case PREPARE_GATE -> new ShardEntry.PrepareGate(in.getLong(), in.getLong());
      case LEASE_SHARD -> new ShardEntry.LeaseShard(in.getLong(), in.getLong());
      case INTENT -> IntentCodec.intent(in);
      default -> throw new IllegalArgumentException("unknown entry about shards " + tag);
    };
  }

  static Shard.Stage stage(ByteBuffer in) {
    int code = in.get();
    for (Shard.Stage stage : Shard.Stage.values()) {
      if (stage.code() == code) {
        return stage;
      }
    }
    throw new IllegalArgumentException("unknown stage of a shard " + code);
  }

  static int size(Map<String, String> replicas) {
    int size = 4;
    for (Map.Entry<String, String> replica : replicas.entrySet()) {
      size += AuthStateCodec.size(replica.getKey()) + AuthStateCodec.size(replica.getValue());
    }
    return size;
  }

  static void encode(Map<String, String> replicas, ByteBuffer out) {
    out.putInt(replicas.size());
    new TreeMap<>(replicas)
        .forEach(
            (name, address) -> {
              AuthStateCodec.put(name, out);
              AuthStateCodec.put(address, out);
            });
  }

  static Map<String, String> replicas(ByteBuffer in) {
    Map<String, String> replicas = new TreeMap<>();
    for (int i = in.getInt(); i > 0; i--) {
      replicas.put(AuthStateCodec.text(in), AuthStateCodec.text(in));
    }
    return replicas;
  }

  static void noSplitRange(ShardEntry.NoSplitRange keys, ByteBuffer out) {
    RangeCodec.encode(keys.range(), out);
    out.putLong(keys.quotaBytes());
  }

  static ShardEntry.NoSplitRange noSplitRange(ByteBuffer in) {
    return new ShardEntry.NoSplitRange(RangeCodec.decode(in), in.getLong());
  }
}
