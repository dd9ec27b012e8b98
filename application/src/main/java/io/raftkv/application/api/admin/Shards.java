package io.raftkv.application.api.admin;

import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard.Stage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The shards of the store: ranges of keys that have a log and a leader of their own. All other keys
 * are in the first group.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally, on any thread.
 */
public interface Shards {
  /** The shards of a server without peers, which has none. */
  @SuppressWarnings("ClassInitializationDeadlock") // only this field creates the class
  Shards ALONE = new NoShards();

  /** The greatest number of shards that have keys. */
  int SHARDS_MAX = 500;

  /** Returns the first group and all shards, by ascending id, as this node knows them. */
  List<View> list();

  /** Returns the list for a periodic task. Its leaders and members may be a second old. */
  default List<View> recentList() {
    return list();
  }

  /** Returns the nodes of the cluster with their part of the shards, by ascending id. */
  List<Host> hosts();

  /** Returns the ranges that no split may cut. */
  List<NoSplitRange> noSplitRanges();

  /** Begins a change. The keys stay readable and writable meanwhile. */
  CompletableFuture<Reply> change(Request request);

  /** A change that an operator asks for. */
  sealed interface Request {}

  /** Gives a range a shard of its own. One group must have all its keys. */
  record Split(KeyRange range) implements Request {}

  /** Gives about half of a group's memory to a new shard. */
  record SplitInHalf(long id) implements Request {}

  /**
   * Gives the keys of a shard to a neighbour, or with 0 to the first group. A shard that is still
   * being filled from there is cancelled.
   */
  record Merge(long id, long into) implements Request {}

  /** Cancels the split that fills a shard, its merge, or the move of one of its replicas. */
  record Cancel(long id) implements Request {}

  /** Moves a replica to another node. If {@code to} is null, the cluster chooses the node. */
  record MoveReplica(long id, String from, @Nullable String to) implements Request {}

  /** Begins the next few moves that even out the nodes, or that empty the node {@code drain}. */
  record Balance(@Nullable String drain) implements Request {}

  /**
   * Keeps a range in one group.
   *
   * @param quotaBytes the memory that the keys may use; 0 for no limit of their own
   * @param ownShard whether the range gets a shard of its own even without a quota
   */
  record KeepTogether(KeyRange range, long quotaBytes, boolean ownShard) implements Request {}

  /** Ends a {@link KeepTogether} of exactly this range, and its quota. */
  record AllowSplit(KeyRange range) implements Request {}

  /**
   * A range that is kept together.
   *
   * @param shard the group that has the keys
   * @param ownShard whether that group has no other keys. The quota counts only then
   */
  record NoSplitRange(KeyRange range, long quotaBytes, long shard, boolean ownShard) {}

  /**
   * A node and its part of the shards.
   *
   * @param zone empty if the node names none, or has not reported it
   * @param replicas the number of shards with keys that the node is to have
   * @param leaders the number of those that the node leads
   * @param memoryBytes what the keys of these shards and of the first group take in memory
   */
  record Host(
      String id, String zone, boolean responds, int replicas, int leaders, long memoryBytes) {}

  /**
   * The origin, load and health of a group.
   *
   * @param partner the group from which the keys came, or to which they go
   * @param automatic whether the cluster made the shard by itself
   * @param members the nodes that vote in the group now, in ascending order
   * @param missing how many more working replicas the group should have
   * @param quotaBytes the shard's own limit of memory; 0 if it has none
   */
  record Detail(
      long partner,
      boolean automatic,
      List<String> members,
      int missing,
      long requestsPerSecond,
      long quotaBytes) {
    /** The detail of a group of which nothing is known. */
    public static final Detail NONE = new Detail(0, false, List.of(), 0, 0, 0);

    public Detail {
      members = List.copyOf(members);
    }
  }

  /**
   * A group of keys.
   *
   * @param id 0 for the first group
   * @param range null for the first group, which has all keys that no shard has
   * @param stage null for the first group
   * @param sinceMillis when the stage began, in milliseconds since the epoch
   * @param memoryBytes what the keys take in memory; with a quota, also the remembered requests
   * @param revision the group's revision, or {@link StoreStatistics#UNKNOWN_REVISION}
   * @param leader the node that leads the group; null while none is known
   * @param nodes the nodes that have the keys, or are to have them, in ascending order
   */
  record View(
      long id,
      @Nullable KeyRange range,
      @Nullable Stage stage,
      long sinceMillis,
      long keys,
      long memoryBytes,
      long revision,
      @Nullable String leader,
      List<String> nodes,
      Detail detail) {
    public View {
      nodes = List.copyOf(nodes);
    }
  }

  /** The reply to a change of the shards. */
  sealed interface Reply {
    /**
     * The replicas that begin to move.
     *
     * @param waiting the number of shards that were changing already, so that more moves may follow
     */
    record Moves(List<MoveReplica> moves, int waiting) implements Reply {
      public Moves {
        moves = List.copyOf(moves);
      }
    }

    /** The shard map has the change of this group. Keys or replicas may still have to move. */
    record Begun(long id) implements Reply {}

    /**
     * The cancellation of this shard's transfer waits for a quorum. The node that was asked carries
     * it out, unless the node stops first or the keys turn out to have been transferred.
     */
    record Pending(long id) implements Reply {}

    /** The change was not made, or perhaps not. It is never {@code Done}. */
    record Failed(ChangeReply why) implements Reply {}
  }
}
