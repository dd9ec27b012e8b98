package io.raftkv.application.txn;

import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTransaction.Operation;
import io.raftkv.application.api.kv.OrderedTxnReply.InvalidReason;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.command.TxnTree.Step;
import io.raftkv.domain.command.TxnTree.Write;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks an ordered transaction, and makes the tree to propose for it, which has no reads. */
public final class OrderedTxnValidator {
  private final long listMax;
  private int operations;

  private OrderedTxnValidator(int listMax) {
    this.listMax = listMax;
  }

  /** The keys that a list can write and delete, whatever its conditions choose. */
  private record Reach(Set<Key> written, List<KeyRange> deleted) {
    Reach() {
      this(new HashSet<>(), new ArrayList<>());
    }

    void addAll(Reach other) {
      written.addAll(other.written);
      deleted.addAll(other.deleted);
    }

    /** Returns whether both write a key, or one deletes a key that the other writes. */
    boolean conflictsWith(Reach other) {
      for (Key key : other.written) {
        if (touches(key)) {
          return true;
        }
      }
      return !other.deleted.isEmpty() && written.stream().anyMatch(other::deletes);
    }

    private boolean touches(Key key) {
      return written.contains(key) || deletes(key);
    }

    private boolean deletes(Key key) {
      return !deleted.isEmpty() && deleted.stream().anyMatch(range -> range.contains(key));
    }
  }

  /** Returns why the transaction is not valid, or null if it is. */
  public static @Nullable InvalidReason validate(OrderedTransaction transaction) {
    OrderedTxnValidator validator = new OrderedTxnValidator(transaction.listMax());
    InvalidReason size = validator.size(transaction, 1);
    return size == null && reach(transaction) == null ? InvalidReason.DUPLICATE_KEY : size;
  }

  private @Nullable InvalidReason size(OrderedTransaction transaction, int depth) {
    if (depth > TxnTree.DEPTH_MAX) {
      return InvalidReason.TOO_DEEP;
    }
    if (transaction.conditions().size() > listMax) {
      return InvalidReason.TOO_MANY_OPERATIONS;
    }
    for (boolean succeeded : List.of(true, false)) {
      List<Operation> list = transaction.chosen(succeeded);
      operations += list.size();
      if (list.size() > listMax
          || operations
              > listMax * OrderedTransaction.OPERATIONS_MAX / OrderedTransaction.LIST_MAX) {
        return InvalidReason.TOO_MANY_OPERATIONS;
      }
      for (Operation operation : list) {
        InvalidReason nested =
            operation instanceof Operation.Nested(OrderedTransaction inner)
                ? size(inner, depth + 1)
                : null;
        if (nested != null) {
          return nested;
        }
      }
    }
    return null;
  }

  /**
   * Returns what the transaction can write and delete, or null if a path through it has a conflict.
   */
  private static @Nullable Reach reach(OrderedTransaction transaction) {
    Reach either = new Reach(); // the two lists never run together, so they cannot conflict
    for (boolean succeeded : List.of(true, false)) {
      Reach list = new Reach();
      for (Operation operation : transaction.chosen(succeeded)) {
        Reach one = reach(operation);
        if (one == null || list.conflictsWith(one)) {
          return null;
        }
        list.addAll(one);
      }
      either.addAll(list);
    }
    return either;
  }

  private static @Nullable Reach reach(Operation operation) {
    Reach reach = new Reach();
    switch (operation) {
      case Operation.Nested(OrderedTransaction inner) -> {
        return reach(inner);
      }
      case Operation.Write(Write.Delete(KeyRange range)) -> reach.deleted.add(range);
      case Operation.Write(Write.Put put) -> reach.written.add(put.put().key());
      case Operation.Write(Write.Rewrite rewrite) -> reach.written.add(rewrite.key());
      case Operation.Read _ -> {}
    }
    return reach;
  }

  /** Returns the tree of a valid transaction. */
  public static TxnTree tree(OrderedTransaction transaction) {
    return new TxnTree(
        transaction.conditions(), steps(transaction.then()), steps(transaction.otherwise()));
  }

  private static List<Step> steps(List<Operation> operations) {
    List<Step> steps = new ArrayList<>();
    for (Operation operation : operations) {
      switch (operation) {
        case Operation.Write(Write write) -> steps.add(write);
        case Operation.Nested(OrderedTransaction inner) -> steps.add(new Step.Nested(tree(inner)));
        case Operation.Read _ -> {}
      }
    }
    return steps;
  }
}
