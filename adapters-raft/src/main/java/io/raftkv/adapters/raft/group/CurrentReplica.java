package io.raftkv.adapters.raft.group;

import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's replica of a group, which is replaced at each restart of Ratis. Thread-safe.
 */
public final class CurrentReplica {
  /** The longest time that a healthy disk keeps the log busy. A slow or hanging one takes more. */
  private static final long DISK_USE_MAX_NANOS = 100_000_000;

  private volatile @Nullable Replica replica;

  /** The members when the replica was last asked. They are known even without a replica. */
  private volatile Members lastMembers = Members.NONE;

  private volatile boolean usingDisk;
  private volatile long diskUseStartNanos;
  private volatile Runnable onDiskUse = () -> {};

  public void set(@Nullable Replica open) {
    replica = open;
  }

  /** Returns the replica; null while the node takes no part in Raft. */
  public @Nullable Replica get() {
    return replica;
  }

  /** Returns what the replica knows now; null if there is none. */
  public @Nullable ReplicaInfo info() {
    return info(isLogBusy());
  }

  /** Works as {@link #info()}, for a caller that must know whether the log's end is up to date. */
  public @Nullable ReplicaInfo info(boolean logIsBusy) {
    Replica open = replica;
    ReplicaInfo info = open == null ? null : open.info(logIsBusy);
    if (info != null) {
      var _ = remember(info.members());
    }
    return info;
  }

  /** Returns the members that this node knows, even while it takes no part in Raft. */
  public Members members() {
    Replica open = replica;
    return open == null || !open.hasOpenLog() ? lastMembers : remember(open.members());
  }

  private Members remember(Members members) {
    if (members.index() != lastMembers.index()) {
      lastMembers = members;
    }
    return members;
  }

  /** Returns the term of the replica; -1 if there is none. */
  public long term() {
    Replica open = replica;
    return open == null ? -1 : open.term();
  }

  /** Waits for the outcomes of writes that this node has proposed, or the timeout. Blocks. */
  public void awaitOutcomes(Duration timeout) {
    Replica open = replica;
    if (open != null) {
      open.awaitOutcomes(timeout);
    }
  }

  /** Notes whether the log's thread is busy with the disk. Called before and after. */
  public void usingDisk(boolean now) {
    diskUseStartNanos = System.nanoTime();
    usingDisk = now;
    if (now) {
      onDiskUse.run();
    }
  }

  /** Sets what runs on the log's thread when that begins to use the disk. It must not block. */
  public void onDiskUse(Runnable action) {
    onDiskUse = action;
  }

  /** Returns how long the log's present use of the disk has taken; negative if there is none. */
  public long diskUseNanos() {
    return usingDisk ? System.nanoTime() - diskUseStartNanos : -1;
  }

  /** Returns whether the log waits for its disk, so that its end may not be up to date. */
  public boolean isLogBusy() {
    return diskUseNanos() > DISK_USE_MAX_NANOS;
  }
}
