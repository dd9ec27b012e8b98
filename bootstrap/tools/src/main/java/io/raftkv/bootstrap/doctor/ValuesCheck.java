package io.raftkv.bootstrap.doctor;

import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.offline.inspect.FolderRoom;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.HeapBudget;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.config.StoreBudget;
import java.io.IOException;
import java.util.List;

/** The check of where a start would keep large values, and that the disk can hold a full store. */
final class ValuesCheck implements Check {
  private static final String SUBJECT = "values";
  private static final long MIB = 1 << 20;

  /** History and garbage can triple the store. */
  private static final int COPIES = 3;

  /** The room for the log and the snapshots of a large store. */
  private static final long LOG_BYTES_MAX = 2_000_000_000;

  private final Configuration configuration;
  private final DataDirectory found;
  private final ServerJvm.Source jvm;

  ValuesCheck(Configuration configuration, DataDirectory found, ServerJvm.Source jvm) {
    this.found = found;
    this.configuration = configuration;
    this.jvm = jvm;
  }

  @Override
  public List<Finding> check() {
    try {
      ServerJvm server = jvm.query();
      return List.of(
          evaluate(
              HeapBudget.of(server.heapBytes(), server.regionBytes(), configuration),
              FolderRoom.bytes(found, configuration.raftFolder())));
    } catch (IOException e) {
      return List.of(); // the check of the memory reports that the JVM does not start
    }
  }

  Finding evaluate(HeapBudget heap, long roomBytes) {
    StoreBudget budget = StoreBudget.of(configuration, heap, roomBytes);
    long quota = budget.quotaBytes();
    String place =
        (budget.isOnDisk() ? "on disk, " : "in the heap, ")
            + (configuration.value(Settings.DISK_QUOTA_BYTES).isPresent()
                ? "as the settings say"
                : "with an automatic quota");
    String text = place + "; the store may take " + quota / MIB + " MiB";
    if (!budget.isOnDisk()) {
      return Finding.ok(SUBJECT, text);
    }
    long needed = COPIES * quota + Math.min(quota, LOG_BYTES_MAX);
    text +=
        ", and "
            + Math.min(quota, budget.heapQuotaBytes()) / MIB
            + " MiB of that in the heap; a full store needs "
            + needed / MIB
            + " MiB of disk, and has "
            + roomBytes / MIB
            + " MiB";
    if (configuration.value(Settings.QUOTA_BYTES) != 0
        && configuration.value(Settings.DISK_QUOTA_BYTES).isEmpty()) {
      return Finding.warn(
          SUBJECT,
          text + ": storage.quota_bytes limits only the part in the heap",
          "set storage.disk_quota_bytes to the limit for the whole store, or to 0 to keep all values in the heap");
    }
    return needed <= roomBytes
        ? Finding.ok(SUBJECT, text)
        : Finding.warn(
            SUBJECT,
            text + ": the disk may fill before the store does",
            "use a larger disk, or set storage.disk_quota_bytes to " + roomBytes / (COPIES + 1));
  }
}
