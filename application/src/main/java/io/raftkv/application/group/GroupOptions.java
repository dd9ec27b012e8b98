package io.raftkv.application.group;

import io.raftkv.application.lease.LeaseExpirer;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.domain.mvcc.Retention;
import java.time.Duration;

/**
 * The settings of a group on this node.
 *
 * @param quotaBytes the size that the keys and their values may have
 * @param heapQuotaBytes the part of the quota that may lie in the heap
 * @param responseKeys the most keys that the reads of a transaction may return
 * @param leaseCheckpointInterval as for {@link LeaseExpirer}
 * @param isShard false for the first group
 * @param followsClock whether keys and leases end at once when the clock jumps, as a test's does
 */
public record GroupOptions(
    Retention retention,
    CommitOptions commit,
    long quotaBytes,
    long heapQuotaBytes,
    int responseKeys,
    Duration leaseCheckpointInterval,
    boolean isShard,
    boolean followsClock) {
  /** Creates the options of a first group that has only a quota. */
  public GroupOptions(Retention retention, CommitOptions commit, long quotaBytes) {
    this(
        retention,
        commit,
        quotaBytes,
        Long.MAX_VALUE,
        Integer.MAX_VALUE,
        Duration.ZERO,
        false,
        false);
  }

  /** Returns the options of a shard that has one of so many equal parts of the history. */
  public GroupOptions ofShard(long parts, long batchBytes) {
    return new GroupOptions(
        new Retention(
            retention.revisions(),
            retention.bytes() / parts,
            retention.imageBytes() / parts,
            retention.blockBytes()),
        new CommitOptions(
            commit.batchEnabled(),
            commit.batchCommands(),
            Math.min(commit.batchBytes(), batchBytes),
            commit.batchWait(),
            commit.queueCommands(),
            commit.deadline(),
            commit.shared(),
            commit.turns()),
        quotaBytes,
        heapQuotaBytes,
        responseKeys,
        leaseCheckpointInterval,
        true,
        followsClock);
  }
}
