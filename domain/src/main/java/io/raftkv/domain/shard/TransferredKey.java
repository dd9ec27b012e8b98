package io.raftkv.domain.shard;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import org.jspecify.annotations.Nullable;

/**
 * A key that moves to another group, with everything that clients know of it.
 *
 * @param content null if the key was deleted since an earlier part of the transfer
 */
public record TransferredKey(Key key, @Nullable Content content) {
  /**
   * The key's value and numbers, as in the group that it comes from.
   *
   * @param deadlineMillis the time at which the key expires, or 0
   * @param lease the lease to which the key is attached, or 0
   */
  public record Content(
      Value value,
      long version,
      long createRevision,
      long modRevision,
      long deadlineMillis,
      long lease) {
    /** Rejects numbers that no key has. */
    public Content {
      if (version < 1 || createRevision < 1 || modRevision < createRevision || deadlineMillis < 0) {
        throw new IllegalArgumentException("impossible numbers of a key");
      }
    }

    /** Returns the same numbers with another value. */
    public Content with(Value other) {
      return new Content(other, version, createRevision, modRevision, deadlineMillis, lease);
    }
  }

  /**
   * A lease that arriving keys are attached to.
   *
   * @param timeToLiveMillis as the group that gets it is to store it
   */
  public record LeaseCopy(long id, long timeToLiveMillis) {
    /** Rejects impossible numbers. */
    public LeaseCopy {
      if (id == 0 || timeToLiveMillis <= 0) {
        throw new IllegalArgumentException("a lease has an id and a positive time to live");
      }
    }
  }

  /** Returns the approximate size in memory and in the log, in bytes. */
  public int approximateBytes() {
    return 64 + key.size() + (content == null ? 0 : content.value().size());
  }
}
