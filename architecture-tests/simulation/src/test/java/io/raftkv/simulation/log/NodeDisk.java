package io.raftkv.simulation.log;

import io.raftkv.application.shard.host.ReplicaFiles;
import io.raftkv.simulation.engine.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The disk of a node, with the files of its replicas. */
public final class NodeDisk implements ReplicaFiles {
  private final SortedMap<Long, ReplicaDisk> replicas = new TreeMap<>();
  private Duration delay = Duration.ZERO;
  private boolean hasJoined;
  private @Nullable String erasures;

  @Nullable ReplicaDisk get(long group) {
    return replicas.get(group);
  }

  void put(long group, ReplicaDisk files) {
    replicas.put(group, files);
  }

  /** Sets the longest extra time that the node needs to write or apply entries. */
  public void slowDown(Duration longest) {
    delay = longest;
  }

  /** Returns the mean time of a write. */
  public Duration meanDelay() {
    return delay.plusMillis(1).dividedBy(2);
  }

  Duration nextDelay(SeededRandom random) {
    return Duration.ofNanos(random.nextLong(50_000, 1_000_000 + delay.toNanos()));
  }

  /** Returns whether the node has learned that it was removed from the cluster. */
  public boolean isRemovedFromCluster() {
    ReplicaDisk first = get(0);
    return first != null && first.isRemoved;
  }

  /** Returns whether the node has once been a member of the cluster with this disk. */
  public boolean hasJoined() {
    return hasJoined;
  }

  public void noteJoined() {
    hasJoined = true;
  }

  /** Returns the text of the file about erasures; null if there is none. */
  public @Nullable String erasures() {
    return erasures;
  }

  public void writeErasures(String text) {
    erasures = text;
  }

  /**
   * Returns a check whether the disk still has an entry or a snapshot of the group from before now.
   */
  public BooleanSupplier keepsPresentLog(SimulatedGroup group) {
    ReplicaDisk files = get(group.id);
    long index = group.commitIndex();
    return () -> files != null && !files.isDeleted && files.purgedIndex < index;
  }

  /** Deletes all files. */
  public void wipe() {
    erasures = null;
    hasJoined = false;
    List.copyOf(replicas.keySet()).forEach(this::delete);
  }

  @Override
  public boolean hasMember(long group) {
    return replicas.containsKey(group);
  }

  @Override
  public Set<Long> recover() {
    return new TreeSet<>(replicas.tailMap(1L).keySet());
  }

  @Override
  public void delete(long group) {
    ReplicaDisk files = replicas.remove(group);
    if (files != null) {
      files.isDeleted = true;
    }
  }
}
