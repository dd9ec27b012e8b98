package io.raftkv.application.shard.rpc;

/** A request between nodes about the size and the state of a group. */
public sealed interface StatsRequest extends ShardRequest.Body {
  /**
   * Asks a node about itself and all its groups.
   *
   * @param wantsLoad asks for a {@link StatsResponse.NodeLoad} instead
   */
  record Describe(boolean wantsLoad) implements StatsRequest {
    public Describe() {
      this(false);
    }
  }

  /**
   * Asks for the range that would take half of the group to a new shard.
   *
   * @param byWrites whether to halve the recent writes instead of the memory
   * @param percent the part to take: 50, or less if the nodes have no room for a copy of so much
   */
  record FindSplitKey(boolean byWrites, int percent) implements StatsRequest {}
}
