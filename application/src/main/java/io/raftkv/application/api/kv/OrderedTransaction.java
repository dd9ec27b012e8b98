package io.raftkv.application.api.kv;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Condition;
import io.raftkv.domain.key.KeyRange;
import java.util.List;
import java.util.stream.Stream;

/**
 * An etcd-style transaction: its reads see the writes before them in the list, and not those after
 * them. The writes are made in their order and at one revision. All conditions, nested ones too,
 * see the state before the transaction. If one part fails, nothing is done. A transaction without
 * writes is a linearizable read at one revision.
 *
 * <p>A path through the transaction may write a key once, and may not delete a key that it writes.
 * Deletions may overlap.
 *
 * @param then the operations if all conditions hold
 * @param otherwise the operations if a condition fails
 * @param readBytes the greatest size of all keys and values to return, in bytes; a single value may
 *     be larger. Ranges with a limit end early to stay below it. A transaction that would read more
 *     is refused before it writes. A transaction within another one has no limit of its own
 * @param listMax the greatest number of conditions, and of operations in one list; at least {@link
 *     #LIST_MAX}. Only that of the outermost transaction counts
 * @param isStale whether a transaction without writes is a {@linkplain ReadConsistency#STALE stale}
 *     read. Only for stores without shards
 */
public record OrderedTransaction(
    List<Condition> conditions,
    List<Operation> then,
    List<Operation> otherwise,
    long readBytes,
    int listMax,
    boolean isStale) {
  /** The usual limit of conditions, and of operations in one list. */
  public static final int LIST_MAX = 128;

  /** The usual limit of operations in all lists together. It grows with {@code listMax}. */
  public static final int OPERATIONS_MAX = 1_024;

  /**
   * The greatest number of keys that conditions and deletions over ranges may have together, if any
   * condition is over a range. Other writes wait while conditions visit their keys.
   */
  public static final int KEYS_MAX = 100_000;

  /** The size of what is read for clients that take responses of 4 MiB, as those of gRPC do. */
  private static final long USUAL_READ_BYTES = 3L << 20;

  /** Creates a transaction whose results fit into a usual response. */
  public OrderedTransaction(
      List<Condition> conditions, List<Operation> then, List<Operation> otherwise) {
    this(conditions, then, otherwise, USUAL_READ_BYTES);
  }

  /** Creates a linearizable transaction with the usual limits of operations. */
  public OrderedTransaction(
      List<Condition> conditions, List<Operation> then, List<Operation> otherwise, long readBytes) {
    this(conditions, then, otherwise, readBytes, LIST_MAX, false);
  }

  public OrderedTransaction {
    listMax = Math.max(LIST_MAX, listMax);
    conditions = List.copyOf(conditions);
    then = List.copyOf(then);
    otherwise = List.copyOf(otherwise);
  }

  /** One operation. */
  public sealed interface Operation {
    /** A change of keys. */
    record Write(TxnTree.Write write) implements Operation {}

    /**
     * A read of the keys in a range, which can be a single key.
     *
     * @param limit the greatest number of keys to return, at least 1
     * @param counts whether to count all keys of the range, even those beyond the limit
     */
    record Read(KeyRange range, boolean reverse, int limit, boolean counts) implements Operation {}

    /** A transaction within this one. */
    record Nested(OrderedTransaction transaction) implements Operation {}
  }

  /** Returns the rights that the transaction needs, whichever operations run. */
  public Stream<KeyAccess> accesses() {
    return Stream.concat(
        conditions.stream().map(condition -> KeyAccess.toRead(condition.range())),
        operations()
            .flatMap(
                operation ->
                    switch (operation) {
                      case Operation.Nested(OrderedTransaction inner) -> inner.accesses();
                      case Operation.Read read -> Stream.of(KeyAccess.toRead(read.range()));
                      case Operation.Write(TxnTree.Write write) ->
                          Stream.of(KeyAccess.toWrite(write.range()));
                    }));
  }

  /** Returns the rights that the reads need. The command does not contain them. */
  public Stream<KeyAccess> reads() {
    return operations()
        .flatMap(
            operation ->
                switch (operation) {
                  case Operation.Nested(OrderedTransaction inner) -> inner.reads();
                  case Operation.Read read -> Stream.of(KeyAccess.toRead(read.range()));
                  case Operation.Write _ -> Stream.empty();
                });
  }

  /** Returns the most keys that the reads can return, whichever operations run. */
  public long readKeysAtMost() {
    return Math.max(readKeysAtMost(then), readKeysAtMost(otherwise));
  }

  private static long readKeysAtMost(List<Operation> operations) {
    long keys = 0;
    for (Operation operation : operations) {
      keys +=
          switch (operation) {
            case Operation.Nested(OrderedTransaction inner) -> inner.readKeysAtMost();
            case Operation.Read read -> read.range().soleKey() == null ? read.limit() : 1;
            case Operation.Write _ -> 0;
          };
    }
    return keys;
  }

  /** Returns the same transaction with a limit for its reads that is at most this one. */
  public OrderedTransaction readingAtMost(long bytes) {
    return new OrderedTransaction(
        conditions, then, otherwise, Math.min(readBytes, bytes), listMax, isStale);
  }

  /** Returns a transaction with other lists, and the same limits and consistency. */
  public OrderedTransaction with(
      List<Condition> newConditions, List<Operation> newThen, List<Operation> newOtherwise) {
    return new OrderedTransaction(
        newConditions, newThen, newOtherwise, readBytes, listMax, isStale);
  }

  private Stream<Operation> operations() {
    return Stream.concat(then.stream(), otherwise.stream());
  }

  /** Returns the leases to which the transaction can attach keys. */
  public Stream<Long> leases() {
    return operations()
        .flatMap(
            operation ->
                switch (operation) {
                  case Operation.Nested(OrderedTransaction inner) -> inner.leases();
                  case Operation.Write(TxnTree.Write.Put(Command.Put put)) ->
                      Stream.of(put.lease());
                  case Operation.Write(TxnTree.Write.Rewrite(_, _, TxnTree.Lifetime lifetime))
                      when lifetime != null ->
                      Stream.of(lifetime.lease());
                  case Operation.Write _, Operation.Read _ -> Stream.empty();
                })
        .filter(lease -> lease != Command.NO_LEASE);
  }

  /** Returns whether the transaction has no write at all, whatever its conditions choose. */
  public boolean onlyReads() {
    return onlyReads(then) && onlyReads(otherwise);
  }

  private static boolean onlyReads(List<Operation> operations) {
    for (Operation operation : operations) {
      boolean reads =
          switch (operation) {
            case Operation.Read _ -> true;
            case Operation.Write _ -> false;
            case Operation.Nested(OrderedTransaction inner) -> inner.onlyReads();
          };
      if (!reads) {
        return false;
      }
    }
    return true;
  }

  /** Returns the operations that run, depending on whether the conditions held. */
  public List<Operation> chosen(boolean succeeded) {
    return succeeded ? then : otherwise;
  }
}
