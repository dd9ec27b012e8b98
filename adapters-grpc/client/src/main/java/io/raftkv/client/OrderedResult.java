package io.raftkv.client;

import java.util.List;
import java.util.OptionalLong;

/**
 * The result of an {@link OrderedTransaction}. Immutable.
 *
 * @param revision the revision of the store after the transaction
 * @param succeeded whether all conditions held
 * @param results the results of the steps that were done, in their order
 */
public record OrderedResult(long revision, boolean succeeded, List<Result> results) {
  /** Copies the list. */
  public OrderedResult {
    results = List.copyOf(results);
  }

  /** The result of a step. */
  public sealed interface Result {
    /**
     * The result of a write.
     *
     * @param version the version of the key, from 1
     */
    record Put(long version) implements Result {}

    /**
     * The result of a deletion.
     *
     * @param keys the number of deleted keys
     */
    record Deleted(long keys) implements Result {}

    /**
     * The result of a read.
     *
     * @param hasMore whether the range has more keys
     * @param total the number of keys in the range; empty unless the step counts them
     */
    record Read(List<Entry> entries, boolean hasMore, OptionalLong total) implements Result {
      /** Copies the list. */
      public Read {
        entries = List.copyOf(entries);
      }
    }

    /** The result of a transaction within the transaction. */
    record Nested(boolean succeeded, List<Result> results) implements Result {
      /** Copies the list. */
      public Nested {
        results = List.copyOf(results);
      }
    }
  }

  /**
   * Returns the entries that a step has read.
   *
   * @param index the position of the step in the results, from 0
   * @throws IllegalArgumentException if the step is not a read
   * @throws IndexOutOfBoundsException if there is no such step
   */
  public List<Entry> read(int index) {
    if (results.get(index) instanceof Result.Read read) {
      return read.entries();
    }
    throw new IllegalArgumentException("step " + index + " is not a read");
  }
}
