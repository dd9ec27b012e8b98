package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.application.api.admin.StoredValues;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.time.SystemScheduler;
import io.raftkv.domain.key.StoredValue;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The place of this node's large values, as the settings say. */
@Singleton
public final class NodeValues implements StoredValues {
  /** Below this size, the place of a value on disk would save too little memory. */
  private static final int THRESHOLD_BYTES = 1 << 10;

  private static final int FILE_BYTES_MAX = 64 << 20;
  private static final int FILE_BYTES_MIN = 1 << 20;

  /** A small store has small files, so that their garbage stays a small part of its quota. */
  private static final int FILES_MIN = 64;

  private final ValueEnvironment environment;
  private final long heapQuotaBytes;
  private final AtomicBoolean isErasureRequested = new AtomicBoolean();

  @Inject
  NodeValues(Configuration configuration, HeapBudget heap) {
    long quota = configuration.value(Settings.DISK_QUOTA_BYTES);
    heapQuotaBytes = quota == 0 ? Long.MAX_VALUE : heap.quotaBytes(configuration);
    // One limit bounds the history in the heap and on disk, where it may take half of the quota.
    double historyDivisor =
        Math.max(1, quota / 2.0 / Math.max(1, heap.historyBytes(configuration)));
    environment =
        quota == 0
            ? ValueEnvironment.off()
            : new ValueEnvironment(
                new ValueOptions(
                    THRESHOLD_BYTES,
                    Math.clamp(quota / FILES_MIN, FILE_BYTES_MIN, FILE_BYTES_MAX),
                    historyDivisor,
                    heap.valueBufferBytes(),
                    heap.valueBufferBytes()),
                SystemScheduler.threadsOnDemand("raftkv-value-writer", 1));
  }

  boolean hasFiles() {
    return heapQuotaBytes < Long.MAX_VALUE;
  }

  @Override
  public boolean requestErasure() {
    isErasureRequested.set(true);
    return hasFiles();
  }

  /** Returns whether an erasure was requested since the last call. */
  boolean takeErasureRequest() {
    return isErasureRequested.getAndSet(false);
  }

  @Override
  public Runnable pin(List<StoredValue> values) {
    return environment.pin(values);
  }

  /** Returns the value log for a new group. */
  GroupValues ofGroup() {
    return new GroupValues(environment);
  }

  /** Returns the part of the store's size that may lie in the heap. */
  long heapQuotaBytes() {
    return heapQuotaBytes;
  }

  ValueEnvironment environment() {
    return environment;
  }
}
