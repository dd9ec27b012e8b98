package io.raftkv.application.plan;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The present limits of one caller's writes. Sizes are in bytes, and the keys are those that the
 * caller sees.
 *
 * @param valueBytes returns the longest value for a key; negative if the key is too long
 * @param commandBytes the largest command that every group's log takes
 * @param rootBytes the size of the caller's root, which the store adds to each key
 */
public record WriteLimits(
    KeyRanges readable,
    KeyRanges writable,
    ToIntFunction<Key> valueBytes,
    int commandBytes,
    int rootBytes,
    List<Quota> quotas) {
  /** The limits for a plan that only compares. */
  public static final WriteLimits NONE =
      new WriteLimits(
          KeyRanges.ALL, KeyRanges.ALL, _ -> Integer.MAX_VALUE, Integer.MAX_VALUE, 0, List.of());

  /**
   * A limit for the memory of some keys, and its use.
   *
   * @param diskFromBytes the size from which a value lies on disk and does not count; the maximum
   *     if all count
   */
  public record Quota(String name, long bytes, long usedBytes, KeyRanges keys, int diskFromBytes) {
    public boolean isHeapOnly() {
      return diskFromBytes < Integer.MAX_VALUE;
    }
  }
}
