package io.raftkv.application.shard.rpc;

import io.raftkv.application.load.Load;
import io.raftkv.application.load.SlowRequest;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response to a {@link StatsRequest}. */
public sealed interface StatsResponse extends ShardResponse {
  /**
   * Describes a node.
   *
   * @param zone empty if the node names none
   * @param quotaBytes the memory that all its groups together may use
   * @param replicasMax the number of replicas that its heap allows
   * @param notWorking those of the groups whose replica on this node has failed, or has yet to join
   *     or to catch up
   */
  record Report(
      String zone,
      long quotaBytes,
      long replicasMax,
      List<ShardStats> groups,
      List<Long> notWorking)
      implements StatsResponse {
    public Report {
      groups = List.copyOf(groups);
      notWorking = List.copyOf(notWorking);
    }
  }

  /**
   * The range for a new shard.
   *
   * @param range null if the group cannot be split
   * @param percent the range's part of the group's memory or writes
   */
  record SplitPoint(@Nullable KeyRange range, int percent) implements StatsResponse {}

  /**
   * Describes a group.
   *
   * @param keys the keys that the group serves, without copies of those that move
   * @param leaderId the node that leads it; null while there is none
   * @param members the nodes that vote, in ascending order
   * @param reads the keys read in a second
   * @param writes the keys written in a second
   * @param merges the shards whose merge, from this group or into it, is in the history
   */
  record ShardStats(
      long id,
      long keys,
      long bytes,
      long revision,
      long term,
      @Nullable String leaderId,
      List<String> members,
      long reads,
      long writes,
      List<Long> merges) {
    public ShardStats {
      members = List.copyOf(members);
      merges = List.copyOf(merges);
    }

    /** Returns a group of which nothing is known. It is empty, and has no leader. */
    public static ShardStats unknown(long id) {
      return new ShardStats(id, 0, 0, 0, 0, null, List.of(), 0, 0, List.of());
    }

    /** Returns the keys read and written in a second. */
    public long load() {
      return reads + writes;
    }

    /** Returns the same group with another leader and load. */
    public ShardStats with(@Nullable String leader, long allReads, long allWrites) {
      return new ShardStats(
          id, keys, bytes, revision, term, leader, members, allReads, allWrites, merges);
    }
  }

  /** The load that clients cause at a node, and its slow requests. */
  record NodeLoad(Load load, List<SlowRequest.Seen> slow) implements StatsResponse {}
}
