package io.raftkv.bootstrap.node;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.offline.inspect.FolderRoom;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ReadAhead;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.application.api.admin.StoredValues;
import io.raftkv.application.node.ErasureState;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.HeapBudget.Buffer;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.StoreBudget;
import io.raftkv.bootstrap.logging.Log4jServerLog;
import io.raftkv.bootstrap.time.SystemScheduler;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.mvcc.MemoryEstimate;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The place of this node's large values, as the settings say. */
@Singleton
public final class NodeValues implements StoredValues {
  private static final Logger LOG = LogManager.getLogger(NodeValues.class);

  private static final int FILE_BYTES_MAX = 64 << 20;
  private static final int FILE_BYTES_MIN = 1 << 20;

  /** A small store has small files, so that their garbage stays a small part of its quota. */
  private static final int FILES_MIN = 64;

  private final ValueEnvironment environment;
  private final boolean defragKeepsHistory;
  private final StoreBudget budget;
  private final ErasureState erasures;

  @Inject
  NodeValues(Configuration configuration, DataDirectory directory, HeapBudget heap) {
    Path dataFolder = configuration.value(Settings.DATA_DIR);
    erasures =
        new ErasureState(
            new ErasureFile(dataFolder, configuration.raftFolder()), new Log4jServerLog());

    defragKeepsHistory = configuration.value(Settings.DEFRAG_KEEPS_HISTORY);
    budget =
        StoreBudget.of(
            configuration, heap, FolderRoom.bytes(directory, configuration.raftFolder()));
    environment =
        !budget.isOnDisk()
            ? ValueEnvironment.off()
            : new ValueEnvironment(
                new ValueOptions(
                    MemoryEstimate.DISK_FROM_BYTES,
                    Math.clamp(budget.diskShareBytes() / FILES_MIN, FILE_BYTES_MIN, FILE_BYTES_MAX),
                    budget.historyDivisor(),
                    heap.limit(Buffer.UNWRITTEN_VALUES),
                    heap.limit(Buffer.CACHED_VALUES)),
                SystemScheduler.threadsOnDemand("raftkv-value-writer", 1),
                new ReadAhead(
                    SystemScheduler.threadsOnDemand("raftkv-read-ahead", ReadAhead.DEPTH),
                    (int) heap.limit(Buffer.READ_AHEAD)));
  }

  public boolean hasFiles() {
    return budget.isOnDisk();
  }

  public StoreBudget budget() {
    return budget;
  }

  @Override
  public boolean requestErasure() {
    var _ = requestDurableErasure();
    return true;
  }

  @Override
  public CompletableFuture<Boolean> requestDurableErasure() {
    return erasures.request();
  }

  @Override
  public CompletableFuture<Boolean> defragment() {
    if (defragKeepsHistory) {
      LOG.info("the defragmentation erases nothing, because of storage.defrag_keeps_history");
      return CompletableFuture.completedFuture(false);
    }
    LOG.warn(
        "the defragmentation erases the compacted history on all nodes and at a standby, so it can"
            + " no longer be undone; storage.defrag_keeps_history=true prevents that");
    return requestDurableErasure();
  }

  public ErasureState erasures() {
    return erasures;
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
  public long heapQuotaBytes() {
    return hasFiles() ? budget.heapQuotaBytes() : Long.MAX_VALUE;
  }

  ValueEnvironment environment() {
    return environment;
  }
}
