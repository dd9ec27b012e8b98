package io.raftkv.domain.shard;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A range of keys with its replicas: a row of the shard map, which the first group holds. Each
 * shard has a group of its own. The keys that no row names are in the first group.
 *
 * @param id a positive number, which no other shard ever has
 * @param range the keys of the shard; not empty
 * @param epoch the latest epoch of a transfer of the keys; 0 before the first
 * @param sinceMillis the replicated time at which this stage began, in milliseconds since the epoch
 * @param replicas the addresses of the nodes that are to hold the keys, by name. The first ones
 *     create the shard's group, which has to follow each later change; empty on a standalone server
 * @param partner the group from which the keys came, or to which they go in the end; 0 for the
 *     first one
 * @param automatic whether the cluster made the shard by itself, and so may merge it by itself
 */
public record Shard(
    long id,
    KeyRange range,
    Stage stage,
    long epoch,
    long sinceMillis,
    Map<String, String> replicas,
    long partner,
    boolean automatic)
    implements ShardEntry {
  /** The stage in a shard's life cycle. */
  public enum Stage {
    /** The keys move from the partner to the shard's own group. */
    FILLING(0),
    /** The shard's group has the keys. */
    SERVING(1),
    /** The keys move on to the partner. */
    RETURNING(2),
    /**
     * The partner has the keys. The shard's group remains for a while: clients may repeat requests
     * that it has answered, and its history is still read.
     */
    ENDED(3);

    private final int code;

    Stage(int code) {
      this.code = code;
    }

    /** Returns the number by which logs and snapshots name the stage. */
    public int code() {
      return code;
    }
  }

  /** Sorts the replicas. Rejects impossible values. */
  public Shard {
    replicas = Collections.unmodifiableSortedMap(new TreeMap<>(replicas));
    if (id < 1 || epoch < 0 || sinceMillis < 0 || range.isEmpty() || partner < 0 || partner == id) {
      throw new IllegalArgumentException("an impossible shard");
    }
  }

  /** Returns the same shard in another stage. */
  public Shard withStage(Stage next, long nowMillis) {
    return next == stage
        ? this
        : new Shard(id, range, next, epoch, nowMillis, replicas, partner, automatic);
  }

  /** Returns the same shard on other nodes. */
  public Shard withReplicas(Map<String, String> nodes) {
    return new Shard(id, range, stage, epoch, sinceMillis, nodes, partner, automatic);
  }

  /** Returns whether the keys are in the shard's group, or on their way from it or to it. */
  public boolean isLive() {
    return stage != Stage.ENDED;
  }

  /** Returns the transfer that is under way, or the last one. */
  public RangeTransfer transfer() {
    return new RangeTransfer(id, stage.compareTo(Stage.RETURNING) >= 0);
  }

  /** Returns the same shard in a later epoch. */
  public Shard withEpoch(long next) {
    return new Shard(id, range, stage, next, sinceMillis, replicas, partner, automatic);
  }

  /** Returns the same shard with more or fewer keys. */
  public Shard withRange(KeyRange keys) {
    return new Shard(id, keys, stage, epoch, sinceMillis, replicas, partner, automatic);
  }

  /** Returns the same shard as it begins to give its keys to another group. */
  public Shard mergingInto(long group, long nowMillis) {
    return new Shard(id, range, Stage.RETURNING, epoch, nowMillis, replicas, group, automatic);
  }

  /** Returns whether the keys are on their way between two groups. */
  public boolean isMoving() {
    return stage == Stage.FILLING || stage == Stage.RETURNING;
  }

  /**
   * Returns the group that gives the keys away in the current transfer, or did so in the last one.
   */
  public long source() {
    return transfer().back() ? id : partner;
  }

  /** Returns the group that takes the keys in the current transfer, or did so in the last one. */
  public long target() {
    return transfer().back() ? partner : id;
  }

  /** Returns whether the keys are on their way from this group or to it. */
  public boolean occupies(long group) {
    return isMoving() && (group == id || group == partner);
  }

  /** Returns the one range that both shards make together; null if they are no neighbours. */
  public @Nullable KeyRange joined(Shard other) {
    List<KeyRange> both = KeyRanges.of(List.of(range, other.range)).parts();
    return other.id != id && both.size() == 1 ? both.getFirst() : null;
  }
}
