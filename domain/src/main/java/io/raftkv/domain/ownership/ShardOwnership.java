package io.raftkv.domain.ownership;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Fence;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.hash.ShardDigest;
import io.raftkv.domain.hash.StateHash;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.shard.TxnIntent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a group serves, and in the first group also the shard map. The apply thread changes
 * it; any thread may read it.
 */
public final class ShardOwnership {
  private final StateHash hash;
  private volatile KeyRanges ownedRanges = KeyRanges.ALL;
  private volatile ShardMap map = ShardMap.EMPTY;
  private final IntentTable intents;
  private final LeaseShardIndex leaseShards;
  private final TransferJournal journal = new TransferJournal();
  private volatile long epoch;
  private long lastId;
  private volatile boolean keepsExpired;
  private volatile boolean requiresFences;

  public ShardOwnership(StateHash hash) {
    this.hash = hash;
    this.intents = new IntentTable(hash);
    this.leaseShards = new LeaseShardIndex(hash);
  }

  /** Returns the keys that the group serves. */
  public KeyRanges ownedRanges() {
    return ownedRanges;
  }

  /** Returns the latest epoch of a transfer from this group or to it. */
  public long epoch() {
    return epoch;
  }

  /** Returns the shard map, by ascending id. */
  public List<Shard> shards() {
    return map.all();
  }

  public ShardMap map() {
    return map;
  }

  /** Returns the intents of transactions over several shards. */
  public IntentTable intents() {
    return intents;
  }

  /** Returns which shards have copies of the leases. */
  public LeaseShardIndex leaseShards() {
    return leaseShards;
  }

  /** Returns whether the group serves all keys, as a store that never had a shard. */
  public boolean isUndivided() {
    return epoch == 0 && shards().isEmpty() && ownedRanges.isAll();
  }

  /** Returns whether the group serves the key. */
  public boolean owns(Key key) {
    KeyRanges now = ownedRanges;
    return now.isAll() || now.contains(key);
  }

  /** Returns whether the group serves all these keys. */
  public boolean owns(List<KeyRange> ranges) {
    KeyRanges now = ownedRanges;
    return now.isAll() || ranges.stream().allMatch(now::covers);
  }

  /** Returns whether keys that the group does not serve stay when their lease ends. */
  public boolean keepsExpired() {
    return keepsExpired;
  }

  public void keepExpired() {
    if (!keepsExpired) {
      keepsExpired = true;
      hash.add(ShardDigest.of(new ShardEntry.KeepsExpired()));
    }
  }

  /** Returns whether the group refuses a write that has an id and no fence. */
  public boolean requiresFences() {
    return requiresFences;
  }

  public void requireFences() {
    if (!requiresFences) {
      requiresFences = true;
      hash.add(ShardDigest.of(new ShardEntry.RequiresFences()));
    }
  }

  /** Returns whether a write with this fence may have missed a transfer of the group. */
  public boolean isFenceStale(@Nullable Fence fence) {
    return fence == null ? requiresFences : epoch >= fence.nextEpoch();
  }

  /** Returns when ranges came to this group and left it. */
  public TransferJournal journal() {
    return journal;
  }

  /**
   * Returns whether the group serves all keys that the command can read or change, and none has an
   * intent.
   */
  public boolean admits(Command command) {
    return (ownedRanges.isAll() && intents.open().isEmpty())
        || KeyAccess.of(command).allMatch(access -> isFree(access.range()));
  }

  /** Returns whether the group serves the key, and no transaction has an intent on it. */
  public boolean isFree(Key key) {
    return owns(key) && (intents.open().isEmpty() || !intents.blocks(KeyRange.of(key)));
  }

  /** Returns whether the group serves all keys of the range, and none has an intent. */
  public boolean isFree(KeyRange range) {
    return ownedRanges.covers(range) && !intents.blocks(range);
  }

  /** Returns the entries for a snapshot; empty if the group serves all keys and has no shards. */
  public List<ShardEntry> entries() {
    List<ShardEntry> entries = new ArrayList<>();
    if (hasOwnedRangesEntry()) {
      entries.add(new ShardEntry.OwnedRanges(ownedRanges, epoch));
    }
    if (lastId > 0) {
      entries.add(new ShardEntry.LastId(lastId));
    }
    entries.addAll(entries(map));
    entries.addAll(intents.entries());
    entries.addAll(leaseShards.entries());
    if (keepsExpired) {
      entries.add(new ShardEntry.KeepsExpired());
    }
    if (requiresFences) {
      entries.add(new ShardEntry.RequiresFences());
    }
    return entries;
  }

  private static List<ShardEntry> entries(ShardMap map) {
    List<ShardEntry> entries = new ArrayList<>(map.all());
    entries.addAll(map.noSplitRanges());
    entries.addAll(map.completedTransfers());
    return entries;
  }

  private boolean hasOwnedRangesEntry() {
    return epoch > 0 || !ownedRanges.isAll();
  }

  /**
   * Adds an entry from a snapshot.
   *
   * @throws IllegalArgumentException if the entry contradicts those added before
   */
  public void load(ShardEntry entry) {
    switch (entry) {
      case ShardEntry.OwnedRanges(KeyRanges ranges, long last) -> {
        check(!hasOwnedRangesEntry());
        setOwnedRanges(ranges, last);
      }
      case ShardEntry.LastId(long id) -> {
        check(lastId == 0);
        lastId(id);
      }
      case Shard shard -> {
        check(shard.id() <= lastId && (shards().isEmpty() || shards().getLast().id() < shard.id()));
        map = new ShardMap(plus(map.all(), shard), map.noSplitRanges(), map.completedTransfers());
      }
      case ShardEntry.NoSplitRange keys ->
          map = new ShardMap(map.all(), plus(map.noSplitRanges(), keys), map.completedTransfers());
      case ShardEntry.CompletedTransfer transfer ->
          map =
              new ShardMap(
                  map.all(), map.noSplitRanges(), plus(map.completedTransfers(), transfer));
      case ShardEntry.PrepareGate gate -> intents.replace(gate);
      case ShardEntry.LeaseShard leaseShard -> leaseShards.add(leaseShard);
      case ShardEntry.KeepsExpired _ -> keepExpired();
      case ShardEntry.RequiresFences _ -> requireFences();
      case TxnIntent intent -> {
        check(intents.find(intent.id()) == null);
        intents.add(intent);
      }
    }
  }

  /** Adds the entry to the hash, and returns the list with it. */
  private <T extends ShardEntry> List<T> plus(List<T> before, T entry) {
    hash.add(ShardDigest.of(entry));
    return Stream.concat(before.stream(), Stream.of(entry)).toList();
  }

  private static void check(boolean fits) {
    if (!fits) {
      throw new IllegalArgumentException("an entry about shards contradicts the others");
    }
  }

  /** Serves other keys from now on. */
  public void setOwnedRanges(KeyRanges ranges, long latestEpoch) {
    if (hasOwnedRangesEntry()) {
      hash.remove(ShardDigest.of(new ShardEntry.OwnedRanges(ownedRanges, epoch)));
    }
    ownedRanges = ranges;
    epoch = latestEpoch;
    if (hasOwnedRangesEntry()) {
      hash.add(ShardDigest.of(new ShardEntry.OwnedRanges(ownedRanges, epoch)));
    }
  }

  private void lastId(long id) {
    if (lastId > 0) {
      hash.remove(ShardDigest.of(new ShardEntry.LastId(lastId)));
    }
    lastId = id;
    hash.add(ShardDigest.of(new ShardEntry.LastId(id)));
  }

  /**
   * Returns whether the epoch is the latest one, and notes it. The group of a new shard begins
   * without keys. Only the first group has had a shard map, and so a last id.
   */
  public boolean isLatest(long from) {
    if (from > epoch) {
      setOwnedRanges(epoch == 0 && lastId == 0 ? KeyRanges.NONE : ownedRanges, from);
    }
    return from == epoch;
  }

  /** Returns the id for a new shard. */
  public long nextId() {
    lastId(lastId + 1);
    return lastId;
  }

  /** Returns a new epoch, which no transfer has had. */
  public long nextEpoch() {
    return 1 + shards().stream().mapToLong(Shard::epoch).reduce(epoch, Math::max);
  }

  /** Replaces the shard map. */
  public void replace(ShardMap next) {
    Set<ShardEntry> gone = new HashSet<>(entries(map));
    for (ShardEntry entry : entries(next)) {
      if (!gone.remove(entry)) {
        hash.add(ShardDigest.of(entry));
      }
    }
    gone.forEach(entry -> hash.remove(ShardDigest.of(entry)));
    map = next;
  }
}
