package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.port.log.ValueLog;
import io.raftkv.domain.access.AuthContext;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.dedup.DedupRules;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * The size that the keys and the remembered requests of a store may have. If large values lie on
 * disk, the part in the heap has a limit of its own. Thread-safe.
 */
final class Quota {

  /** Requests with UUIDs may take one of so many parts of a quota. */
  private static final int UUID_PARTS = 4;

  private final StateMachine state;
  private final ValueLog values;
  private volatile long bytes;
  private volatile long heapBytes;
  private volatile long ofPeers = Long.MAX_VALUE;
  private volatile long ofUuids = Long.MAX_VALUE;

  Quota(StateMachine state, StoreOptions options) {
    this.values = options.values();
    this.state = state;
    this.bytes = options.quotaBytes();
    this.heapBytes = options.heapQuotaBytes();
  }

  long bytes() {
    return bytes;
  }

  void bytes(long now) {
    bytes = now;
  }

  void heapBytes(long now) {
    heapBytes = now;
  }

  /**
   * Returns the part in the heap of a store that {@linkplain #used uses} so much, and its limit.
   */
  StoreStatistics.Heap heap(long used) {
    boolean hasFiles = values.thresholdBytes() < Integer.MAX_VALUE;
    return hasFiles
        ? new StoreStatistics.Heap(usedHeap(), Math.min(bytes, heapBytes))
        : new StoreStatistics.Heap(used, bytes);
  }

  private long usedHeap() {
    long saved = MemoryEstimate.mostSavedByPacking(state.keySpace(), state.view().keys());
    return Math.min(
            state.bytes(), state.heapBytes() + Math.min(saved, MemoryEstimate.UNPACKED_BYTES_MAX))
        + state.requestBytes();
  }

  /** Sets what the store may use on the fullest of the other nodes that have a replica. */
  void ofPeers(long now) {
    ofPeers = now;
  }

  /** Leaves to this group's UUIDs what those of the other groups leave of the node's part. */
  void ofUuids(long nodeQuotaBytes, long bytesOfOthers) {
    ofUuids = nodeQuotaBytes / UUID_PARTS - bytesOfOthers;
  }

  /** Returns what the store may still take on all its nodes; negative if it uses too much. */
  long room() {
    return Math.min(bytes, ofPeers) - used();
  }

  /** Works as {@link #room}, for the part of the store in this node's heap. */
  long heapRoom() {
    return heapBytes - usedHeap();
  }

  /** Returns what the store uses. */
  long used() {
    return state.bytes() + state.requestBytes();
  }

  /**
   * Returns whether a command fits into the quota. A command that adds nothing always fits, because
   * otherwise nobody could free memory in a full store.
   */
  boolean hasRoomFor(Command command) {
    if (command instanceof Command.SetDeadline set && isFirstDeadline(set)) {
      // A deadline helps to empty a full store, but can triple the memory of a packed key.
      return heapRoom() >= -heapBytes / 4;
    }
    long most = MemoryEstimate.mostAdded(command);
    return fits(command, most, room(), Integer.MAX_VALUE)
        && fits(command, most, heapRoom(), values.thresholdBytes());
  }

  private boolean isFirstDeadline(Command.SetDeadline set) {
    VersionedValue now = state.keySpace().newest(set.key());
    return set.deadlineMillis() != Command.NO_DEADLINE
        && now != null
        && !now.isTombstone()
        && !now.hasDeadline();
  }

  private boolean fits(Command command, long mostAdded, long room, int threshold) {
    return mostAdded <= room
        || MemoryEstimate.added(command, state.keySpace(), threshold) <= Math.max(0, room);
  }

  /** Returns whether the disk has room, and no quota is exceeded by more than a quarter. */
  boolean isBelowHardLimit() {
    return !isDiskFull() && room() >= -bytes / 4 && heapRoom() >= -heapBytes / 4;
  }

  boolean isDiskLow() {
    return values.isDiskLow();
  }

  boolean isDiskFull() {
    return values.isDiskLow() || values.unavailableReason() == Refusal.DISK_FULL;
  }

  /** Returns why the disk cannot take the command's values; null if it can. */
  @Nullable Refusal diskRefusal(Command command) {
    if (values.isDiskLow() && MemoryEstimate.mostAdded(command) > 0) {
      return Refusal.DISK_FULL;
    }
    Refusal why = values.unavailableReason();
    return why == null || MemoryEstimate.mostAdded(command) < values.thresholdBytes() ? null : why;
  }

  /**
   * Returns whether the store can take a request with this id. A root that shares the group with
   * other users must leave room for theirs. A retry needs no room.
   */
  boolean hasRoomForRequest(@Nullable AuthContext sender, RequestId id) {
    Key root = sender == null ? null : state.authState().rootOf(sender.actor().userId());
    Key sharing = root == null || isAlone(root) ? null : root;
    String client = DedupRules.clientOf(sender, id);
    boolean hasRoom =
        DedupRules.isUuid(client, id.sequence(), id.fingerprint())
            ? hasRoomForUuid(sharing)
            : state.hasMemoryFor(client, id, sharing, Math.min(bytes, heapBytes) / 2);
    return hasRoom || state.recall(sender, id) != null;
  }

  /** Works as {@link #hasRoomForRequest}, for a new UUID of a root's user, or of any other. */
  boolean hasRoomForUuid(@Nullable Key root) {
    long most = Math.min(ofUuids, Math.min(bytes, heapBytes) / UUID_PARTS);
    return state.hasMemoryForUuid(root, most);
  }

  /** Returns whether the group serves no keys outside of the root. */
  boolean isAlone(Key root) {
    return state.ownership().ownedRanges().isWithin(Scope.rootedAt(root).ranges());
  }
}
