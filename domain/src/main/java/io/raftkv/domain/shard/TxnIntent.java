package io.raftkv.domain.shard;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.List;
import java.util.UUID;

/**
 * The lock that a transaction over several shards has on its keys in one group, during two-phase
 * commit. Nothing else changes these keys until the intent is resolved.
 *
 * @param id the attempt of the transaction; the same in all groups
 * @param primary the primary group, whose log decides whether the transaction is committed
 * @param secondaryWrites empty at first. In the primary, after the commit, what the other groups
 *     still have to write; the keys of the primary are free again by then
 */
public record TxnIntent(UUID id, long primary, KeyRanges keys, List<ShardWrites> secondaryWrites)
    implements ShardEntry {
  public TxnIntent {
    secondaryWrites = List.copyOf(secondaryWrites);
  }

  /** The writes of a transaction in one group, in their order. There may be none. */
  public record ShardWrites(long group, List<Mutation> mutations) {
    public ShardWrites {
      mutations = List.copyOf(mutations);
    }
  }

  /** Returns whether this is the record of a transaction that is committed. */
  public boolean isCommitted() {
    return !secondaryWrites.isEmpty();
  }

  /** Returns whether the intent keeps others from some key of the range. */
  public boolean blocks(KeyRange range) {
    Key sole = range.soleKey();
    return !isCommitted()
        && (sole == null ? !keys.intersect(range).isEmpty() : keys.contains(sole));
  }
}
