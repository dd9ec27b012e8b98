package io.raftkv.domain.changelog;

import java.util.List;

/**
 * All records between two positions of a store's change log. There may be none.
 *
 * @param storeId the identity of the store
 * @param completeMillis a time such that every write acknowledged before it lies before {@code to};
 *     0 if none is known
 */
public record ChangeBatch(
    long storeId,
    ChangePosition from,
    ChangePosition to,
    long completeMillis,
    End end,
    List<ChangeRecord> records) {
  /** The reason why a batch ends where it does. Files store the ordinals. */
  public enum End {
    /** More records follow. */
    PARTIAL,
    /** The batch has all that the store had when it was asked. */
    CURRENT,
    /** The store is demoted, and the batch has its last writes. */
    FINAL,
    /** The store is a standby itself, and the batch has all that it had. */
    RELAYED
  }

  public ChangeBatch {
    records = List.copyOf(records);
  }

  /** Returns whether this batch shows that the position is of another history. */
  public boolean contradicts(ChangePosition position) {
    return from.contradicts(position)
        || to.contradicts(position)
        || records.stream().anyMatch(record -> position.contradicts(record.group(), record.end()));
  }
}
