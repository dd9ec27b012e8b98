package io.raftkv.domain.mvcc;

import io.raftkv.domain.label.ChangeLabel;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * All changes of keys at one revision, as watches receive them.
 *
 * @param revision the revision that the changes created
 * @param index the index of the log entry
 * @param term the term of the log entry; 0 on a standalone server
 * @param atMillis the replicated time, in milliseconds since the epoch
 * @param changes one change for each changed key, in the order of the command
 * @param author the id of the user who sent the command; null if it had no sender
 * @param label null if the writer gave none
 */
public record Changes(
    long revision,
    long index,
    long term,
    long atMillis,
    List<KeyChange> changes,
    @Nullable UUID author,
    @Nullable ChangeLabel label) {
  /** The index of a revision that a tool has converted. Its time differs between the nodes. */
  public static final long NO_ENTRY = 0;

  /** The approximate memory for a revision besides its changes, in bytes. */
  private static final int OVERHEAD_BYTES = 64;

  private static final int AUTHOR_BYTES = 24;

  public Changes {
    changes = changes instanceof JoinedChanges ? changes : List.copyOf(changes);
  }

  /** Creates changes without an author. */
  public Changes(long revision, long index, long term, long atMillis, List<KeyChange> changes) {
    this(revision, index, term, atMillis, changes, null, null);
  }

  /**
   * Returns the approximate memory of the changes, in bytes. Each value counts with the change that
   * replaced or removed it. Until then, the value is a part of the store's current keys.
   */
  public long approximateBytes() {
    long bytes = author == null ? OVERHEAD_BYTES : OVERHEAD_BYTES + AUTHOR_BYTES;
    return bytes
        + (label == null ? 0 : label.approximateBytes())
        + JoinedChanges.approximateBytes(changes);
  }

  /** Returns the same revision with other changes. */
  public Changes with(List<KeyChange> others) {
    return new Changes(revision, index, term, atMillis, others, author, label);
  }
}
