package io.raftkv.bootstrap.tools.text;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;

/** The text that the tools print for shards and ranges of keys. */
public final class ShardText {
  private ShardText() {}

  /** Describes a shard in the shard map. */
  public static String row(Shard shard) {
    return "shard " + shard.id() + ": " + range(shard.range()) + " on " + nodes(shard);
  }

  public static String nodes(Shard shard) {
    return Quoted.line(String.join(", ", shard.replicas().keySet()));
  }

  /** Returns the bounds that the range has, such as {@code from="a" before="b"}. */
  public static String range(KeyRange range) {
    Key from = range.from();
    Key to = range.to();
    return (from == null ? "" : (range.fromInclusive() ? "from=" : "after=") + quoted(from))
        + (from == null || to == null ? "" : " ")
        + (to == null ? "" : (range.toInclusive() ? "to=" : "before=") + quoted(to));
  }

  private static String quoted(Key key) {
    return Quoted.of(key.asReadOnlyBuffer());
  }
}
