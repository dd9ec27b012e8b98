package io.raftkv.client;

import java.util.Optional;

/**
 * A source of numbers from 1 on, of which no two callers get the same. A call that begins after
 * another has returned gets a higher number. A failed call may leave a gap. Thread-safe.
 *
 * <p>The number is the version of a key, plus its value if it has one. A call writes the same value
 * again, so callers do not make each other retry. Deleting the key makes the numbers begin again.
 */
public final class Counter {
  private final AsyncKv kv;
  private final ByteSequence key;

  /** The value that the key had at the last call. */
  private volatile ByteSequence known = ByteSequence.EMPTY;

  Counter(AsyncKv kv, ByteSequence key) {
    this.kv = kv;
    this.key = key;
  }

  /**
   * Returns the next number.
   *
   * @throws RaftKvException if the call fails. It is always safe to call again
   * @throws IllegalStateException if the key has a value that is no number; the value stays
   */
  public long next() {
    Optional<ByteSequence> expected = Optional.of(known);
    while (true) {
      ByteSequence value = expected.orElse(ByteSequence.EMPTY);
      long start = start(value);
      Comparison unchanged =
          expected.isPresent()
              ? Comparison.value(key, Comparison.Relation.EQUAL, value)
              : Comparison.absent(key.utf8());
      TxnResult result =
          Blocking.of(
              kv.txn(
                  Transaction.when(unchanged)
                      .then(Operation.put(key, value))
                      .otherwise(Operation.get(key))));
      if (result.results().get(0) instanceof TxnResult.Result.Put put) {
        known = value;
        return Math.addExact(start, put.version());
      }
      expected = result.got(0).map(Entry::value);
    }
  }

  /** Returns a number that no call has exceeded so far; 0 before the first. */
  public long current() {
    return Blocking.of(kv.get(key))
        .map(entry -> Math.addExact(start(entry.value()), entry.version()))
        .orElse(0L);
  }

  private long start(ByteSequence value) {
    try {
      return value.equals(ByteSequence.EMPTY) ? 0 : Long.parseLong(value.utf8().strip());
    } catch (NumberFormatException text) {
      throw new IllegalStateException(
          "the key " + key.utf8() + " has a value that is no number; give the counter another key");
    }
  }
}
