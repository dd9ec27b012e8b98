package io.raftkv.domain.state;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the entries about shards as the bytes that the {@link StateHash} covers. */
final class ShardDigest {
  /** Tells these entries from all others, which begin with other numbers. */
  private static final int SHARD = -9;

  private static final int FIXED_BYTES = 64;

  private ShardDigest() {}

  static ByteBuffer of(ShardEntry entry) {
    List<KeyRange> ranges =
        switch (entry) {
          case ShardEntry.Holding holding -> holding.held().parts();
          case ShardEntry.LastId _ -> List.of();
          case Shard shard -> List.of(shard.range());
        };
    int bytes = ranges.stream().mapToInt(range -> FIXED_BYTES + range.boundBytes()).sum();
    byte[] replicas =
        entry instanceof Shard shard
            ? shard.replicas().toString().getBytes(StandardCharsets.UTF_8)
            : new byte[0];
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + bytes + replicas.length).putInt(SHARD);
    switch (entry) {
      case ShardEntry.Holding holding -> out.put((byte) 1).putLong(holding.attempt());
      case ShardEntry.LastId(long id) -> out.put((byte) 2).putLong(id);
      case Shard shard ->
          out.put((byte) 3)
              .putLong(shard.id())
              .putLong(shard.attempt())
              .putLong(shard.sinceMillis())
              .put((byte) shard.stage().code());
    }
    out.putInt(ranges.size());
    for (KeyRange range : ranges) {
      bound(range.from(), range.fromInclusive(), out);
      bound(range.to(), range.toInclusive(), out);
    }
    return out.put(replicas).flip();
  }

  /** Writes a bound of a range. The length is -1 if the range has no bound there. */
  private static void bound(@Nullable Key key, boolean inclusive, ByteBuffer out) {
    out.put((byte) (inclusive ? 1 : 0)).putInt(key == null ? -1 : key.size());
    if (key != null) {
      key.writeTo(out);
    }
  }
}
