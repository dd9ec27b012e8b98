package io.raftkv.application.shard.rpc;

import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.List;

/** The response to an {@link ImageRequest}. */
public sealed interface ImageResponse extends ShardResponse {
  /**
   * Describes an image that the node keeps.
   *
   * @param index the last entry in the image
   */
  record Pinned(KeyRanges ownedRanges, long revision, int longestKeyBytes, long index)
      implements ImageResponse {}

  /** Lists keys of the image, in order. */
  record Page(List<KeyEntry> entries, boolean hasMore) implements ImageResponse {
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /** Says that the node has no such image. */
  record Gone() implements ImageResponse {}
}
