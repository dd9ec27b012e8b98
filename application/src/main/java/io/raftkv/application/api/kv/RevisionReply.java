package io.raftkv.application.api.kv;

import io.raftkv.domain.mvcc.KeyEntry;
import java.util.List;

/** The reply to a read of the changes of one revision. */
public sealed interface RevisionReply extends KvReply permits RevisionReply.Part, ReadFailure {
  /** The most keys in a part. */
  int KEYS_MAX = 500;

  /** The most bytes of keys and values in a part, unless it has only one key. */
  int BYTES_MAX = 256 << 10;

  /**
   * Some of the changes. A part may be empty although more follow.
   *
   * @param before the versions that the revision has replaced or removed
   * @param after the versions that it has written
   * @param next the offset of the next part; 0 after the last one
   */
  record Part(List<KeyEntry> before, List<KeyEntry> after, long next) implements RevisionReply {
    public Part {
      before = List.copyOf(before);
      after = List.copyOf(after);
    }
  }
}
