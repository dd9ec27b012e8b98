package io.raftkv.domain.changelog;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.shard.TransferredKey.Content;
import org.jspecify.annotations.Nullable;

/**
 * The change of one key in a record.
 *
 * @param content the key after the change; null if it was removed
 */
public record KeyWrite(Kind kind, Key key, @Nullable Content content) {
  /** The cause of a change, as watches report it. Files store the ordinals. */
  public enum Kind {
    PUT,
    CONDITIONAL_PUT,
    TTL,
    DELETE,
    EXPIRE
  }

  /** Rejects a content that contradicts the kind. */
  public KeyWrite {
    if ((content == null) != (kind == Kind.DELETE || kind == Kind.EXPIRE)) {
      throw new IllegalArgumentException("an impossible change of a key");
    }
  }

  /** Returns the same change with its value in the heap. May read the disk. */
  public KeyWrite inMemory() {
    return content == null
        ? this
        : new KeyWrite(kind, key, content.with(content.value().inMemory()));
  }

  /** Returns the approximate size in memory and in a file, in bytes. */
  public long approximateBytes() {
    return 64L + key.size() + (content == null ? 0 : content.value().size());
  }
}
