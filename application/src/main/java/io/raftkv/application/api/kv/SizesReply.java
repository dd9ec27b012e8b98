package io.raftkv.application.api.kv;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.KeyEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The reply to a list of sizes. */
public sealed interface SizesReply extends KvReply
    permits SizesReply.Current, SizesReply.Past, ReadFailure {
  /** The size of the keys at which a page ends, in bytes. */
  int KEY_BYTES_MAX = 256 << 10;

  /**
   * The size of one version of a key.
   *
   * @param replacedAt the revision that has replaced or removed the version; 0 for an existing key
   */
  record Size(Key key, int valueBytes, long replacedAt) {}

  /** A page of existing keys, in their order. It is empty only if no more follow. */
  record Current(List<Size> sizes, boolean hasMore) implements SizesReply {
    public Current {
      sizes = List.copyOf(sizes);
    }
  }

  /**
   * A page of old versions, in no order of keys. It may be empty although more follow.
   *
   * @param next null after the last page
   * @param gap why versions were left out; null if none were
   */
  record Past(List<Size> sizes, @Nullable Place next, @Nullable Gap gap) implements SizesReply {
    public Past {
      sizes = List.copyOf(sizes);
    }

    /** Returns a last page without versions. */
    public static Past none(@Nullable Gap gap) {
      return new Past(List.of(), null, gap);
    }
  }

  /** A reason why old versions were left out. */
  enum Gap {
    /** A group has more changes than were requested. */
    LIMIT,

    /** A shard did not respond, or a block could not be read. */
    UNREADABLE
  }

  /**
   * A place in the history that means the same on all replicas.
   *
   * @param changes the number of each group's newest changes to examine, of any keys
   * @param offset the number of the revision's changes that have been examined
   * @param last the group's revision at its first page; 0 before that page
   */
  record Place(long changes, long group, long revision, long offset, long last) {
    public static Place first(long changes, long group) {
      return new Place(changes, group, 0, 0, 0);
    }
  }

  /** Returns the sizes of the first keys of a scan. Reads no value. */
  static SizesReply of(PageReply reply) {
    if (!(reply instanceof PageReply.Page page)) {
      return (ReadFailure) reply;
    }
    List<Size> sizes = new ArrayList<>();
    long keyBytes = 0;
    for (KeyEntry entry : page.entries()) {
      if (keyBytes >= KEY_BYTES_MAX) {
        return new Current(sizes, true);
      }
      sizes.add(new Size(entry.key(), entry.versioned().value().size(), 0));
      keyBytes += sizes.getLast().key().size();
    }
    return new Current(sizes, page.hasMore());
  }

  /** Returns the sizes in this reply. */
  default List<Size> sizes() {
    return List.of();
  }

  /** Returns the same reply with each key converted. */
  default SizesReply withKeys(UnaryOperator<Key> convert) {
    List<Size> others =
        sizes().stream()
            .map(size -> new Size(convert.apply(size.key()), size.valueBytes(), size.replacedAt()))
            .toList();
    return switch (this) {
      case Current page -> new Current(others, page.hasMore());
      case Past page -> new Past(others, page.next(), page.gap());
      case ReadFailure failure -> failure;
    };
  }
}
