package io.raftkv.simulation.model;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.engine.Simulator;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The states of the model: one map of keys for the whole store, changed in atomic steps. State
 * {@code n} is the map after {@code n} steps.
 */
public final class Timeline {
  private final NavigableMap<Key, KeyHistory> keys = new TreeMap<>();
  private final List<Step> steps = new ArrayList<>();
  private final Set<KeyRange> shardRanges = new LinkedHashSet<>();
  private int changes;

  /** An atomic change of keys. */
  static final class Step {
    final int number;
    final long nanos;
    final long millis;
    final long revision;
    final boolean isOverShards;
    final SortedMap<Key, Version> versions = new TreeMap<>();

    /** Whether a request, or the end of a lease or of a time to live, is known to be the cause. */
    boolean isExplained;

    private Step(int number, Simulator simulator, long revision, boolean isOverShards) {
      this.number = number;
      this.nanos = simulator.nanos();
      this.millis = simulator.millis();
      this.revision = revision;
      this.isOverShards = isOverShards;
    }

    @Override
    public String toString() {
      return "step " + number + " at revision " + revision + " " + versions.values();
    }
  }

  /** Returns the number of the present state. */
  public int now() {
    return steps.size();
  }

  /** Returns the number of changes that the groups have applied. */
  int changes() {
    return changes;
  }

  Step step(int number) {
    return steps.get(number - 1);
  }

  /** Begins a step, at the revision that the reply to its request names. */
  Step begin(Simulator simulator, long revision, boolean isOverShards) {
    steps.add(new Step(now() + 1, simulator, revision, isOverShards));
    return steps.getLast();
  }

  void add(Step step, Version version) {
    step.versions.put(version.key, version);
    of(version.key).versions.add(version);
  }

  void addChange(Key key, long nanos, long group, VersionedValue now, List<Key> revisionKeys) {
    of(key).changes.add(new KeyHistory.Change(changes++, nanos, group, now, revisionKeys));
  }

  KeyHistory of(Key key) {
    return keys.computeIfAbsent(key, KeyHistory::new);
  }

  /** Returns the histories of the keys in a range, in their order. */
  Collection<KeyHistory> of(KeyRange range) {
    return range.isEmpty() ? List.of() : range.within(keys).values();
  }

  public Version current(Key key) {
    return of(key).versions.getLast();
  }

  /** Returns the keys of a range that exist in a state. */
  public List<Version> existing(KeyRange range, int state) {
    return of(range).stream().map(history -> history.at(state)).filter(Version::exists).toList();
  }

  /** Returns the revision of one of the last changes of a key; 0 if it has none. */
  public long recentRevision(Key key, SeededRandom random) {
    List<KeyHistory.Change> all = of(key).changes;
    return all.isEmpty() ? 0 : all.get(Math.max(0, all.size() - random.between(1, 5))).revision();
  }

  void noteShard(KeyRange range) {
    shardRanges.add(range);
  }

  /** Returns a value that is equal for keys that no shard has ever separated. */
  BitSet partOf(Key key) {
    BitSet part = new BitSet();
    int position = 0;
    for (KeyRange range : shardRanges) {
      part.set(position++, range.contains(key));
    }
    return part;
  }

  /** Returns whether all keys of a range have always been in one group. */
  public boolean isUndivided(KeyRange range) {
    return shardRanges.stream()
        .allMatch(shard -> shard.and(range).isEmpty() || shard.and(range).equals(range));
  }
}
