package io.raftkv.application.plan;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.LockKeys;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which every plan skips a key, or leaves it out. For one request.
 *
 * <p>The key of a lock is never written. Another key with a lease belongs to the lease's holder,
 * and is written only on request.
 */
public final class KeyRules {
  private final KeyValueStore store;
  private final WriteLimits limits;
  private final boolean withLeases;
  private final Map<Long, CompletableFuture<LeaseReply<?>>> leases = new HashMap<>();

  /** The thing that the user has named. */
  public enum Job {
    /** A folder's state. Locks, and surplus keys with a lease, are no part of it. */
    FOLDER,
    /** The keys themselves. Each key that stays as it is makes the job incomplete. */
    KEYS
  }

  public KeyRules(KeyValueStore store, WriteLimits limits, boolean withLeases) {
    this.store = store;
    this.limits = limits;
    this.withLeases = withLeases;
  }

  WriteLimits limits() {
    return limits;
  }

  /** Returns the differences in the same order, with the obstacles that can be known in advance. */
  public CompletableFuture<List<Difference>> apply(List<Difference> differences, Job job) {
    List<CompletableFuture<Difference>> all =
        differences.stream()
            .map(each -> withLeaseOf(each).thenApply(lease -> apply(each, lease, job)))
            .toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }

  /** Returns the obstacle that the wanted lease is, or null. */
  private CompletableFuture<@Nullable Obstacle> withLeaseOf(Difference each) {
    VersionedValue wanted = each.wanted();
    if (wanted == null || !hasLease(wanted) || isContender(each.key(), wanted)) {
      return CompletableFuture.completedFuture(null);
    }
    return leases
        .computeIfAbsent(wanted.lease(), id -> store.leases().show(id, 0).thenApply(reply -> reply))
        .thenApply(
            reply ->
                reply instanceof LeaseReply.Failed<?>(WriteReply why)
                    ? PlanWriter.obstacle(why)
                    : null);
  }

  private Difference apply(Difference each, @Nullable Obstacle ofLease, Job job) {
    VersionedValue wanted = each.wanted();
    if (isContender(each.key(), wanted) || isContender(each.key(), each.now())) {
      return job == Job.FOLDER ? each.leftOut(Obstacle.LOCK) : each.skipped(Obstacle.LOCK);
    }
    if (!each.isWrite()) {
      return each;
    }
    if (wanted != null && store.deadlines().isOver(wanted.deadlineMillis())) {
      return each.skipped(Obstacle.EXPIRED);
    }
    if (ofLease != null) {
      return each.skipped(ofLease);
    }
    if (!withLeases && (hasLease(wanted) || hasLease(each.now()))) {
      return job == Job.FOLDER && wanted == null
          ? each.leftOut(Obstacle.LEASED)
          : each.skipped(Obstacle.LEASED);
    }
    // A condition on a key needs the right to read it.
    if (!limits.writable().contains(each.key())
        || (each.action() == Difference.Action.WRITE && !limits.readable().contains(each.key()))) {
      return each.skipped(Obstacle.FORBIDDEN);
    }
    return wanted != null
            && exceeds(limits, store, each.key(), wanted.value(), wanted.deadlineMillis())
        ? each.skipped(Obstacle.TOO_LARGE)
        : each;
  }

  static boolean exceeds(
      WriteLimits limits, KeyValueStore store, Key key, Value value, long deadlineMillis) {
    return value.size() > limits.valueBytes().applyAsInt(key)
        || store.deadlines().exceedsLimit(deadlineMillis);
  }

  static boolean hasLease(@Nullable VersionedValue version) {
    return version != null && version.lease() != Command.NO_LEASE;
  }

  static boolean isContender(Key key, @Nullable VersionedValue version) {
    return version != null && LockKeys.isContender(key, version.lease());
  }
}
