package io.raftkv.application.api.watch;

import io.raftkv.domain.shard.RangeTransfer;
import java.util.ArrayList;
import java.util.List;

/**
 * The position of a watch in several shards. It names no keys: each group knows which keys it had
 * at a revision.
 *
 * @param marks the positions in the groups. After a change, that of the change's group is first
 * @param departures the transfers of keys that have left one group, and have not reached the next
 *     one at its position
 */
public record ResumeToken(List<ShardPosition> marks, List<PendingTransfer> departures) {
  /** Copies the lists, and refuses a token without any position. */
  public ResumeToken {
    marks = List.copyOf(marks);
    departures = List.copyOf(departures);
    if (marks.isEmpty() && departures.isEmpty()) {
      throw new IllegalArgumentException("a token without a position");
    }
  }

  /**
   * The position in one group.
   *
   * @param revision the last revision that the watcher has as a whole
   * @param told the number of changes of the next revision that the watcher has
   */
  public record ShardPosition(long shard, long revision, int told) {}

  /**
   * A transfer of keys that has begun.
   *
   * @param revision the last revision at which the source had the keys
   */
  public record PendingTransfer(RangeTransfer move, long revision) {}

  /** Returns the position after only so many changes of the revision that led to this token. */
  public ResumeToken partly(int told) {
    List<ShardPosition> earlier = new ArrayList<>(marks);
    earlier.set(
        0, new ShardPosition(marks.getFirst().shard(), marks.getFirst().revision() - 1, told));
    return new ResumeToken(earlier, departures);
  }
}
