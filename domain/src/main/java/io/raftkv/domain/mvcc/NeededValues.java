package io.raftkv.domain.mvcc;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values on disk whose bytes a command needs when it is applied: those that it compares,
 * and those that it keeps in a new version. Any thread may use it.
 */
public final class NeededValues {
  /** The most bytes that one command may need. Each replica reads them while other writes wait. */
  public static final long BYTES_MAX = 32 << 20;

  /** The most keys to visit in ranges. No transaction visits more. */
  private static final int VISITS_MAX = 100_000;

  private final KeySpace keys;
  private final List<StoredValue> found = new ArrayList<>();
  private int visited;
  private long bytes;

  private NeededValues(KeySpace keys) {
    this.keys = keys;
  }

  /**
   * Returns the values by the newest versions of the keys, for all branches of a transaction.
   * Returns null if they exceed {@link #BYTES_MAX}.
   */
  public static @Nullable List<StoredValue> of(Command command, KeySpace keys) {
    NeededValues needed = new NeededValues(keys);
    switch (command) {
      case Command.SetDeadline set -> needed.add(set.key());
      case Command.Txn txn ->
          txn.comparisons().stream()
              .filter(comparison -> comparison.operand() instanceof Comparison.Operand.Content)
              .forEach(comparison -> needed.add(comparison.key()));
      case Command.OrderedTxn txn -> needed.add(txn.branches());
      default -> {}
    }
    return needed.bytes > BYTES_MAX ? null : needed.found;
  }

  private void add(TxnTree branches) {
    for (TxnTree.Condition condition : branches.conditions()) {
      if (condition.operand() instanceof Comparison.Operand.Content) {
        keys.scan(
            condition.range(),
            Long.MAX_VALUE,
            false,
            entry -> {
              add(entry.versioned());
              return ++visited < VISITS_MAX && bytes <= BYTES_MAX;
            });
      }
    }
    branches.then().forEach(this::add);
    branches.otherwise().forEach(this::add);
  }

  private void add(TxnTree.Step step) {
    if (step instanceof TxnTree.Step.Nested(TxnTree branches)) {
      add(branches);
    } else if (step instanceof TxnTree.Write.Rewrite rewrite && rewrite.value() == null) {
      add(rewrite.key());
    }
  }

  private void add(Key key) {
    add(keys.newest(key));
  }

  private void add(@Nullable VersionedValue version) {
    if (version != null && !version.isTombstone() && version.value() instanceof StoredValue value) {
      found.add(value);
      bytes += value.size();
    }
  }
}
