package io.raftkv.domain.state;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyNeed;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardStep;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a group serves, and in the first group also the table of shards. The apply thread
 * changes it; any thread may read it.
 */
public final class Territory {
  private final StateHash hash;
  private volatile KeyRanges held = KeyRanges.ALL;
  private volatile List<Shard> shards = List.of();
  private final MoveJournal journal = new MoveJournal();
  private volatile long attempt;
  private long lastId;

  Territory(StateHash hash) {
    this.hash = hash;
  }

  /** Returns the keys that the group serves. */
  public KeyRanges held() {
    return held;
  }

  /** Returns the latest attempt to move keys here. Apply thread only. */
  long attempt() {
    return attempt;
  }

  /** Returns the table of shards, by ascending id. */
  public List<Shard> shards() {
    return shards;
  }

  /** Returns whether the group serves all keys, as a store that never had a shard. */
  public boolean isUndivided() {
    return attempt == 0 && shards.isEmpty() && held.isAll();
  }

  /** Returns whether the group serves the key. */
  public boolean holds(Key key) {
    KeyRanges now = held;
    return now.isAll() || now.contains(key);
  }

  /** Returns whether the group serves all these keys. */
  public boolean holds(List<KeyRange> ranges) {
    KeyRanges now = held;
    return now.isAll() || ranges.stream().allMatch(now::covers);
  }

  /** Returns when ranges came to this group and left it. */
  public MoveJournal journal() {
    return journal;
  }

  /** Returns whether the group serves all keys that the command can read or change. */
  boolean holds(Command command) {
    KeyRanges now = held;
    return now.isAll() || KeyNeed.of(command).allMatch(need -> now.covers(need.range()));
  }

  /** Returns the entries for a snapshot; empty if the group serves all keys and has no shards. */
  List<ShardEntry> entries() {
    List<ShardEntry> entries = new ArrayList<>();
    if (isNotable()) {
      entries.add(new ShardEntry.Holding(held, attempt));
    }
    if (lastId > 0) {
      entries.add(new ShardEntry.LastId(lastId));
    }
    entries.addAll(shards);
    return entries;
  }

  private boolean isNotable() {
    return attempt > 0 || !held.isAll();
  }

  /**
   * Adds an entry from a snapshot.
   *
   * @throws IllegalArgumentException if the entry contradicts those added before
   */
  void load(ShardEntry entry) {
    switch (entry) {
      case ShardEntry.Holding(KeyRanges ranges, long last) -> {
        check(!isNotable());
        hold(ranges, last);
      }
      case ShardEntry.LastId(long id) -> {
        check(lastId == 0);
        lastId(id);
      }
      case Shard shard -> {
        check(shard.id() <= lastId && (shards.isEmpty() || shards.getLast().id() < shard.id()));
        replace(null, shard);
      }
    }
  }

  private static void check(boolean fits) {
    if (!fits) {
      throw new IllegalArgumentException("an entry about shards contradicts the others");
    }
  }

  /** Serves other keys from now on. */
  void hold(KeyRanges ranges, long latestAttempt) {
    if (isNotable()) {
      hash.remove(ShardDigest.of(new ShardEntry.Holding(held, attempt)));
    }
    held = ranges;
    attempt = latestAttempt;
    if (isNotable()) {
      hash.add(ShardDigest.of(new ShardEntry.Holding(held, attempt)));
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
   * Returns whether the attempt is the latest one, and notes it. The group of a new shard begins
   * without keys. Only the first group has had a table, and so a last id.
   */
  boolean isLatest(long from) {
    if (from > attempt) {
      hold(attempt == 0 && lastId == 0 ? KeyRanges.NONE : held, from);
    }
    return from == attempt;
  }

  /** Adds a shard, and returns its id. */
  long add(ShardStep.Add add, long nowMillis) {
    lastId(lastId + 1);
    replace(
        null, new Shard(lastId, add.range(), Shard.Stage.FILLING, 0, nowMillis, add.replicas()));
    return lastId;
  }

  /** Returns the number of another attempt, which no move has had. */
  long nextAttempt() {
    return 1 + shards.stream().mapToLong(Shard::attempt).reduce(attempt, Math::max);
  }

  @Nullable Shard shard(long id) {
    for (Shard shard : shards) {
      if (shard.id() == id) {
        return shard;
      }
    }
    return null;
  }

  /** Replaces a shard; null stands for none. */
  void replace(@Nullable Shard before, @Nullable Shard after) {
    List<Shard> next = new ArrayList<>(shards);
    int at = before == null ? next.size() : next.indexOf(before);
    if (before != null) {
      next.remove(at);
      hash.remove(ShardDigest.of(before));
    }
    if (after != null) {
      next.add(at, after);
      hash.add(ShardDigest.of(after));
    }
    shards = List.copyOf(next);
  }
}
