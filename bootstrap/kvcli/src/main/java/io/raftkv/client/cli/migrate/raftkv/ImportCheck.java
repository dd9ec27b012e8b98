package io.raftkv.client.cli.migrate.raftkv;

import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.migrate.KeyScan;
import io.raftkv.client.cli.migrate.KeyState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The check that RaftKV accepts all keys of a source, before the first one is written. */
public final class ImportCheck {
  /** The number of refused keys that are named. */
  private static final int NAMED_MAX = 10;

  /** The memory by which a server counts a key, besides its bytes; as in its MemoryEstimate. */
  private static final int KEY_BYTES = 140;

  /** The least memory of a packed key. How much it shares with its neighbours is not known here. */
  private static final int PACKED_KEY_BYTES = 80;

  private static final int PACKED_BYTES_MAX = 128;
  private static final int EXPIRY_BYTES = 80;
  private static final int ON_DISK_FROM_BYTES = 1 << 10;
  private static final int STORED_VALUE_BYTES = 72;
  private static final int SMALL_VALUE_BYTES = 1 << 20;
  private static final int REGION_BYTES = 8 << 20;
  private static final int ARRAY_HEADER_BYTES = 16;

  private final RaftKvStore to;
  private final ImportLimits limits;
  private final List<ImportLimits.Quota> quotas;
  private final List<String> rejectionReasons = new ArrayList<>();
  private long refused;
  private long keys;

  /** The keys of a source, which can be read more than once. */
  @FunctionalInterface
  interface Keys {
    void forEach(Consumer<KeyState> each);
  }

  /**
   * Asks the server for its limits.
   *
   * @param ignoresQuota whether to leave out the check of the memory
   */
  public ImportCheck(RaftKvStore to, boolean ignoresQuota) {
    this.to = to;
    this.limits = to.limits();
    this.quotas = ignoresQuota ? List.of() : limits.quotas();
  }

  /**
   * Checks the keys, and returns their number. Call this once.
   *
   * @param prefix the text with which all keys begin
   * @param deletes whether the server's other keys with the prefix will be deleted first
   * @throws CliException if the server would refuse a key, or has no room for all
   */
  public long run(Keys source, String prefix, boolean deletes) {
    Memory most = new Memory();
    source.forEach(
        key -> {
          check(key);
          most.add(key);
        });
    if (refused > 0) {
      throw new CliException(
          CliException.REFUSED,
          refused == 1
              ? rejectionReasons.getFirst() + "; nothing was written"
              : "the server refuses %s keys; nothing was written\n  %s%s"
                  .formatted(
                      refused,
                      String.join("\n  ", rejectionReasons),
                      refused > NAMED_MAX ? "\n  …" : ""));
    }
    String shortage =
        most.shortage() == null ? null : exactMemory(source, prefix, deletes).shortage();
    if (shortage != null) {
      throw new CliException(CliException.REFUSED, shortage + "; nothing was written");
    }
    return keys;
  }

  private void check(KeyState key) {
    keys++;
    String rejectionReason = limits.rejectionReason(key);
    if (rejectionReason != null && refused++ < NAMED_MAX) {
      rejectionReasons.add("the key " + key.name() + " " + rejectionReason);
    }
  }

  /** Counts each key once, and less the keys that the import replaces or deletes. */
  private Memory exactMemory(Keys source, String prefix, boolean deletes) {
    SeenKeys imported = new SeenKeys();
    source.forEach(key -> imported.add(key.key()));
    Memory memory = new Memory();
    for (KeyScan stored = to.scan(prefix, RaftKvKeys.LATEST); stored.hasNext(); ) {
      KeyState key = stored.next();
      if (deletes || imported.contains(key.key())) {
        memory.count(key, -1);
      }
    }
    SeenKeys counted = new SeenKeys();
    source.forEach(
        key -> {
          if (counted.add(key.key())) {
            memory.add(key);
          }
        });
    return memory;
  }

  private long memoryEstimate(KeyState key, boolean heapOnly) {
    long array = key.valueBytes() + (long) ARRAY_HEADER_BYTES;
    long inRegions =
        array <= REGION_BYTES ? REGION_BYTES / (REGION_BYTES / array) : 2L * REGION_BYTES;
    long whole = key.valueBytes() <= SMALL_VALUE_BYTES ? key.valueBytes() : inRegions;
    long keyBytes = (long) limits.rootBytes() + key.key().size();
    boolean isPacked = heapOnly && !key.isTemporary() && keyBytes <= PACKED_BYTES_MAX;
    return (heapOnly && whole >= ON_DISK_FROM_BYTES ? STORED_VALUE_BYTES : whole)
        + (isPacked ? PACKED_KEY_BYTES : KEY_BYTES + keyBytes)
        + (key.isTemporary() ? EXPIRY_BYTES : 0);
  }

  /** The memory that an import adds to each quota, in bytes. */
  private final class Memory {
    private final long[] added = new long[quotas.size()];

    /** The name of the first key that each quota has no room for. */
    private final @Nullable String[] beyond = new String[quotas.size()];

    void count(KeyState key, int sign) {
      for (int i = 0; i < added.length; i++) {
        ImportLimits.Quota quota = quotas.get(i);
        added[i] +=
            quota.keys().contains(key.key()) ? sign * memoryEstimate(key, quota.heapOnly()) : 0;
      }
    }

    void add(KeyState key) {
      count(key, 1);
      for (int i = 0; i < added.length; i++) {
        if (beyond[i] == null && added[i] > free(i)) {
          beyond[i] = key.name();
        }
      }
    }

    private long free(int quota) {
      return Math.max(0, quotas.get(quota).bytes() - quotas.get(quota).usedBytes());
    }

    /** Returns which quota is too small, with the remedy; null if none is. */
    @Nullable String shortage() {
      for (int i = 0; i < added.length; i++) {
        if (beyond[i] != null) {
          return "there is no room for the keys from %s on: the import needs %s bytes of memory, and %s leaves %s of %s; raise it, delete keys, or try with --ignore-quota"
              .formatted(beyond[i], added[i], quotas.get(i).name(), free(i), quotas.get(i).bytes());
        }
      }
      return null;
    }
  }
}
