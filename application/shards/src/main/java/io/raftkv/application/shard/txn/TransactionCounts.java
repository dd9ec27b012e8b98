package io.raftkv.application.shard.txn;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the transactions over several shards that this node has run since its start. Thread-safe.
 */
public final class TransactionCounts {
  final LongAdder committed = new LongAdder();
  final LongAdder aborted = new LongAdder();

  public TransactionCounts() {}

  /** Returns the number of those that were committed, even if their conditions failed. */
  public long committed() {
    return committed.sum();
  }

  /** Returns the number of attempts that were given up, mostly because keys had another intent. */
  public long aborted() {
    return aborted.sum();
  }
}
