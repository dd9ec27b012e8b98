package io.raftkv.application.api.watch;

import io.raftkv.domain.shard.RangeTransfer;
import java.util.ArrayList;
import java.util.List;

/**
 * The position of a watch in several shards. It names no keys: each group knows which keys it had
 * at a revision.
 *
 * @param positions the positions in the groups. After a change, that of the change's group is first
 * @param pendingTransfers the transfers of keys that have left one group, and have not reached the
 *     next one at its position
 */
public record ResumeToken(List<ShardPosition> positions, List<PendingTransfer> pendingTransfers) {
  /** Copies the lists, and refuses a token without any position. */
  public ResumeToken {
    positions = List.copyOf(positions);
    pendingTransfers = List.copyOf(pendingTransfers);
    if (positions.isEmpty() && pendingTransfers.isEmpty()) {
      throw new IllegalArgumentException("a token without a position");
    }
  }

  /**
   * The position in one group.
   *
   * @param revision the last revision that the watcher has as a whole
   * @param delivered the number of changes of the next revision that the watcher has
   */
  public record ShardPosition(long shard, long revision, int delivered) {}

  /**
   * A transfer of keys that has begun.
   *
   * @param revision the last revision at which the source had the keys
   */
  public record PendingTransfer(RangeTransfer transfer, long revision) {}

  /**
   * Returns a token for resuming within a revision. This token must be the one that came with that
   * revision's changes. A watch from the result skips the first {@code delivered} of them.
   */
  public ResumeToken partly(int delivered) {
    List<ShardPosition> earlier = new ArrayList<>(positions);
    earlier.set(
        0,
        new ShardPosition(
            positions.getFirst().shard(), positions.getFirst().revision() - 1, delivered));
    return new ResumeToken(earlier, pendingTransfers);
  }
}
