package io.raftkv.application.api.kv;

import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to delete all keys of some ranges.
 *
 * <p>The keys of one shard go at one revision.
 *
 * @param ranges the ranges, ascending and disjoint
 * @param atOnceKeys 0 to delete shard by shard. Otherwise the keys of all shards go at once, or
 *     none if there are more than this number
 * @param previousBytes the greatest total size of the deleted values to return, in bytes; 0 if the
 *     caller needs none
 * @param deletedBefore the number of keys that the request has deleted in other shards. It is
 *     remembered for retries, and is no part of the reply
 * @param partOf the request over several shards of which this one is a part; null if there is none
 */
public record RangeDeletion(
    List<KeyRange> ranges,
    int atOnceKeys,
    long previousBytes,
    long deletedBefore,
    @Nullable RequestId partOf) {
  /** Keeps its own copy of the list, and rejects negative numbers. */
  public RangeDeletion {
    ranges = List.copyOf(ranges);
    if (atOnceKeys < 0 || previousBytes < 0 || deletedBefore < 0) {
      throw new IllegalArgumentException("a limit is negative");
    }
  }

  /** Creates a request that has deleted nothing yet. */
  public RangeDeletion(List<KeyRange> ranges, int atOnceKeys, long previousBytes) {
    this(ranges, atOnceKeys, previousBytes, 0, null);
  }

  /** Returns the same request for other ranges. */
  public RangeDeletion withRanges(List<KeyRange> others) {
    return new RangeDeletion(others, atOnceKeys, previousBytes, deletedBefore, partOf);
  }
}
