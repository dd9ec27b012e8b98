package io.raftkv.application.store;

import io.raftkv.application.port.log.ValueLog;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The limits and rules of a {@link ReplicatedStore}.
 *
 * @param quotaBytes the memory that keys and remembered requests may use, as {@link MemoryEstimate}
 *     counts it; writes in progress when the limit is reached are still applied. Clients' sessions
 *     may take half of it, and UUIDs a quarter; beyond that, the store takes only writes that it
 *     need not remember
 * @param heapQuotaBytes the part of the quota that may lie in the heap
 * @param responseKeys the most keys that the reads of a transaction may return
 * @param values the log in which the state keeps its large values
 * @param isHeld whether the other site may be the primary
 * @param beforeRequests a step for which each request but a stale read waits; null for none
 */
public record StoreOptions(
    long quotaBytes,
    long heapQuotaBytes,
    int responseKeys,
    ValueLog values,
    BooleanSupplier isHeld,
    @Nullable Supplier<CompletableFuture<?>> beforeRequests) {
  /** Creates the options of a store that has only a quota. */
  public StoreOptions(long quotaBytes, ValueLog values) {
    this(quotaBytes, Long.MAX_VALUE, Integer.MAX_VALUE, values, () -> false, null);
  }
}
