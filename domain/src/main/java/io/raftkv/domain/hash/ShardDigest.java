package io.raftkv.domain.hash;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.TxnIntent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Writes the entries about shards as the bytes that the {@link StateHash} covers. */
public final class ShardDigest {
  /** Distinguishes these entries from all others, which begin with other numbers. */
  private static final int SHARD = -9;

  private ByteBuffer out = ByteBuffer.allocate(256).putInt(SHARD);

  private ShardDigest() {}

  public static ByteBuffer of(ShardEntry entry) {
    ShardDigest digest = new ShardDigest();
    digest.write(entry);
    return digest.out.flip();
  }

  private void write(ShardEntry entry) {
    switch (entry) {
      case ShardEntry.OwnedRanges(KeyRanges ownedRanges, long epoch) ->
          head(1, epoch).ranges(ownedRanges.parts());
      case ShardEntry.LastId(long id) -> head(2, id).ranges(List.of());
      case Shard shard -> {
        head(3, shard.id(), shard.epoch(), shard.sinceMillis())
            .head(shard.stage().code())
            .ranges(List.of(shard.range()));
        byte[] replicas = shard.replicas().toString().getBytes(StandardCharsets.UTF_8);
        room(replicas.length).put(replicas);
        if (shard.partner() != 0 || shard.automatic()) {
          head(shard.automatic() ? 1 : 0, shard.partner());
        }
      }
      case ShardEntry.NoSplitRange(KeyRange range, long quota) ->
          head(4, quota).ranges(List.of(range));
      case ShardEntry.CompletedTransfer(KeyRange range, long source, long epoch, long at) ->
          head(5, source, epoch, at).ranges(List.of(range));
      case ShardEntry.PrepareGate(long granted, long until) -> head(6, granted, until);
      case ShardEntry.LeaseShard(long lease, long shard) -> head(8, lease, shard);
      case ShardEntry.KeepsExpired _ -> head(30);
      case ShardEntry.RequiresFences _ -> head(31);
      case TxnIntent(
              UUID id,
              long primary,
              KeyRanges keys,
              List<TxnIntent.ShardWrites> secondaryWrites) -> {
        head(7, id.getMostSignificantBits(), id.getLeastSignificantBits(), primary)
            .ranges(keys.parts());
        for (TxnIntent.ShardWrites shardWrites : secondaryWrites) {
          head(0, shardWrites.group());
          shardWrites.mutations().forEach(this::mutation);
        }
      }
    }
  }

  private void mutation(Mutation mutation) {
    head(1).ranges(List.of(mutation.range()));
    if (mutation instanceof Mutation.Put(_, Value value, long deadline, long lease)) {
      head(2, deadline, lease, value == null ? -1 : value.size());
      if (value != null) {
        value.writeTo(room(value.size()));
      }
    }
  }

  private ShardDigest head(int kind, long... numbers) {
    room(1).put((byte) kind);
    for (long number : numbers) {
      room(Long.BYTES).putLong(number);
    }
    return this;
  }

  private void ranges(List<KeyRange> ranges) {
    room(Integer.BYTES).putInt(ranges.size());
    for (KeyRange range : ranges) {
      bound(range.from(), range.fromInclusive());
      bound(range.to(), range.toInclusive());
    }
  }

  /** Writes a bound of a range. The length is -1 if the range has no bound there. */
  private void bound(@Nullable Key key, boolean inclusive) {
    room(1 + Integer.BYTES).put((byte) (inclusive ? 1 : 0)).putInt(key == null ? -1 : key.size());
    if (key != null) {
      key.writeTo(room(key.size()));
    }
  }

  private ByteBuffer room(int bytes) {
    if (out.remaining() < bytes) {
      out = ByteBuffer.allocate(2 * out.capacity() + bytes).put(out.flip());
    }
    return out;
  }
}
