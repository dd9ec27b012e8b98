package io.raftkv.domain.shard;

import io.raftkv.domain.key.KeyRange;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A row in the table of shards, which the first group holds. Each shard has a group of its own. The
 * keys that no row names are in the first group.
 *
 * @param id a positive number, which no other shard ever has
 * @param range the keys of the shard; not empty
 * @param attempt the latest attempt to move the keys; 0 before the first
 * @param sinceMillis the replicated time at which this stage began, in milliseconds since the epoch
 * @param replicas the addresses of the nodes that are to hold the keys, by name. The first ones
 *     create the shard's group, which has to follow each later change; empty on a standalone server
 */
public record Shard(
    long id,
    KeyRange range,
    Stage stage,
    long attempt,
    long sinceMillis,
    Map<String, String> replicas)
    implements ShardEntry {
  /** The part of its life in which a shard is. */
  public enum Stage {
    /** The keys move from the first group to the shard's own. */
    FILLING(0),
    /** The shard's group has the keys. */
    SERVING(1),
    /** The keys move back to the first group. */
    RETURNING(2),
    /**
     * The first group has the keys again. The shard's group remains for a while: clients may repeat
     * requests that it has answered, and slow watches still read its history.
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
    if (id < 1 || attempt < 0 || sinceMillis < 0 || range.isEmpty()) {
      throw new IllegalArgumentException("an impossible shard");
    }
  }

  /** Returns the same shard in another stage. */
  public Shard in(Stage next, long nowMillis) {
    return next == stage ? this : new Shard(id, range, next, attempt, nowMillis, replicas);
  }

  /** Returns the same shard on other nodes. */
  public Shard on(Map<String, String> nodes) {
    return new Shard(id, range, stage, attempt, sinceMillis, nodes);
  }

  /** Returns whether the keys are in the shard's group, or on their way from it or to it. */
  public boolean isLive() {
    return stage != Stage.ENDED;
  }

  /** Returns the move that is under way, or the last one. */
  public Move move() {
    return new Move(id, stage.compareTo(Stage.RETURNING) >= 0);
  }

  /** Returns the same shard in a later attempt. */
  public Shard withAttempt(long next) {
    return new Shard(id, range, stage, next, sinceMillis, replicas);
  }
}
