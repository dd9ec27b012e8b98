package io.raftkv.application.shard.rpc;

import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.key.KeyRange;
import java.util.UUID;

/** A request of a node that takes a backup, about an image of a shard. */
public sealed interface ImageRequest extends ShardRequest.Body {
  /** Asks to take an image after a read barrier, and to keep it for a while. */
  record Pin(UUID id, ReadConsistency consistency) implements ImageRequest {}

  /** Asks for the first keys of the range. */
  record Read(UUID id, KeyRange range) implements ImageRequest {}

  /** Asks to keep the image for another while. */
  record Renew(UUID id) implements ImageRequest {}

  /** Says that the image is no longer needed. */
  record Release(UUID id) implements ImageRequest {}
}
