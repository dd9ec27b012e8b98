package io.raftkv.application.plan;

import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether each step of a plan fits into the quotas, after the steps before it.
 *
 * <p>A store takes a step that adds nothing, or no more than is free. So it is not enough that the
 * result fits. If one step adds 80 bytes and the next frees 100, the plan still needs 80.
 */
final class QuotaCheck {
  /** The memory in which the store remembers a step's outcome, for each key and for the step. */
  private static final int OUTCOME_KEY_BYTES = 10;

  private static final int OUTCOME_BYTES = 256;

  private final WriteLimits limits;
  private final Map<Integer, Use> uses = new TreeMap<>(); // by the hash of the quota's name
  private long savedByPacking;

  /** The bytes that a plan adds to one quota. */
  private static final class Use {
    long before; // the open step
    long added; // by the open step
    long needed; // by the open step, whose keys may not count on each other's room
    long peak; // of the earlier steps

    long peakWithOpenStep() {
      return needed > 0 ? Math.max(peak, Math.max(1, before + needed)) : peak;
    }
  }

  QuotaCheck(Cursor from, WriteLimits limits) {
    this.limits = limits;
    savedByPacking = from.number();
    for (int left = from.count(); left > 0; left--) {
      Use use = uses.computeIfAbsent((int) from.number(), _ -> new Use());
      use.before = from.number();
      use.added = from.number();
      use.needed = from.number();
      use.peak = from.number();
    }
  }

  void save(Cursor next) {
    next.add(savedByPacking, uses.size());
    uses.forEach((name, use) -> next.add(name, use.before, use.added, use.needed, use.peak));
  }

  private Use useOf(WriteLimits.Quota quota) {
    return uses.computeIfAbsent(quota.name().hashCode(), _ -> new Use());
  }

  /**
   * Adds a write to the open step.
   *
   * @param sharedBytes the length of the prefix that the key shares with its neighbours
   */
  void add(Difference write, int sharedBytes, boolean isAtomic) {
    long packed =
        savedByPacking(write, write.wanted(), sharedBytes)
            - savedByPacking(write, write.now(), sharedBytes);
    savedByPacking += packed;
    boolean packingCounts = savedByPacking > MemoryEstimate.UNPACKED_BYTES_MAX;
    for (WriteLimits.Quota quota : limits.quotas()) {
      if (quota.keys().contains(write.key())) {
        long added = bytes(write, write.wanted(), quota) - bytes(write, write.now(), quota);
        added += write.timeToLiveMillis() > 0 ? MemoryEstimate.DEADLINE_OVERHEAD_BYTES : 0;
        added -= quota.isHeapOnly() && packingCounts ? packed : 0;
        Use use = useOf(quota);
        use.added += added + OUTCOME_KEY_BYTES;
        use.needed += isAtomic ? added : Math.max(0, added);
      }
    }
  }

  private long bytes(Difference write, @Nullable VersionedValue version, WriteLimits.Quota quota) {
    return version == null
        ? 0
        : limits.rootBytes()
            + MemoryEstimate.of(write.key(), version)
            - MemoryEstimate.savedByDisk(version.value(), quota.diskFromBytes());
  }

  private static long savedByPacking(
      Difference write, @Nullable VersionedValue version, int sharedBytes) {
    long saved =
        version == null || write.timeToLiveMillis() > 0
            ? 0
            : MemoryEstimate.savedByPacking(write.key(), version.deadlineMillis(), version.lease());
    return saved == 0 ? 0 : saved + sharedBytes;
  }

  void endStep() {
    for (Use use : uses.values()) {
      use.peak = use.peakWithOpenStep();
      use.before += use.added + OUTCOME_BYTES;
      use.added = use.needed = 0;
    }
  }

  /** Returns which quota is too small; null if none is. */
  @Nullable PlanRefusal refusal() {
    for (WriteLimits.Quota quota : limits.quotas()) {
      long free = Math.max(0, quota.bytes() - quota.usedBytes());
      long peak = useOf(quota).peakWithOpenStep();
      if (peak > free) {
        return new PlanRefusal(
            "store_full",
            "there is no room: the keys need "
                + peak
                + " bytes of memory, and "
                + quota.name()
                + " leaves "
                + free
                + " of "
                + quota.bytes()
                + "; raise it, or delete keys");
      }
    }
    return null;
  }
}
