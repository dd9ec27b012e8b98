package io.raftkv.client;

import java.util.List;
import java.util.Optional;

/**
 * The result of a transaction. Immutable.
 *
 * @param revision the revision of the store that the transaction made; if it wrote nothing, the
 *     revision at which the comparisons were evaluated
 * @param succeeded whether all comparisons held
 * @param results the results of the applied operations, in their order
 */
public record TxnResult(long revision, boolean succeeded, List<Result> results) {
  /** Copies the list. */
  public TxnResult {
    results = List.copyOf(results);
  }

  /** The result of an operation. */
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
     * @param existed whether the key existed before
     */
    record Deleted(boolean existed) implements Result {}

    /**
     * The result of a read.
     *
     * @param entry the entry; empty if the key does not exist
     */
    record Got(Optional<Entry> entry) implements Result {}
  }

  /**
   * Returns the entry that an operation has read.
   *
   * @param index the position of the operation in the results, from 0
   * @throws IllegalArgumentException if the operation is not a read
   * @throws IndexOutOfBoundsException if there is no such operation
   */
  public Optional<Entry> got(int index) {
    if (results.get(index) instanceof Result.Got got) {
      return got.entry();
    }
    throw new IllegalArgumentException("operation " + index + " is not a get");
  }
}
