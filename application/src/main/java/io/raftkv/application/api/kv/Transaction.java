package io.raftkv.application.api.kv;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A conditional list of operations, applied in one step. If all comparisons hold, the operations in
 * {@code then} run, otherwise those in {@code otherwise}. The writes are made in their order and at
 * one revision. The reads see the state after all writes, wherever the reads stand in the list.
 */
public record Transaction(
    List<Comparison> comparisons, List<Operation> then, List<Operation> otherwise) {
  public Transaction {
    comparisons = List.copyOf(comparisons);
    then = List.copyOf(then);
    otherwise = List.copyOf(otherwise);
  }

  /** One operation of a transaction. */
  public sealed interface Operation {
    /** Returns the key that the operation reads or writes. */
    Key key();

    /**
     * A change of the key.
     *
     * @param change the change, which has no precondition
     */
    record Write(Command.Change change) implements Operation {
      @Override
      public Key key() {
        return change.key();
      }
    }

    /** A read of the key. */
    record Read(Key key) implements Operation {}
  }

  /** Returns the command to apply: the comparisons and the writes, without the reads. */
  public Command.Txn command() {
    return new Command.Txn(comparisons, writes(then), writes(otherwise));
  }

  private static List<Command.Change> writes(List<Operation> operations) {
    List<Command.Change> changes = new ArrayList<>();
    for (Operation operation : operations) {
      if (operation instanceof Operation.Write(Command.Change change)) {
        changes.add(change);
      }
    }
    return changes;
  }

  /** Returns the rights that the transaction needs, whichever operations run. */
  public Stream<KeyAccess> accesses() {
    return Stream.concat(KeyAccess.of(command()), reads());
  }

  /** Returns the rights that the reads need. The command does not contain them. */
  public Stream<KeyAccess> reads() {
    return Stream.concat(then.stream(), otherwise.stream())
        .filter(Operation.Read.class::isInstance)
        .map(read -> KeyAccess.toRead(KeyRange.of(read.key())));
  }

  /** Returns the most keys that the reads can return, whichever operations run. */
  public long readKeysAtMost() {
    return Math.max(readCount(then), readCount(otherwise));
  }

  private static long readCount(List<Operation> operations) {
    return operations.stream().filter(Operation.Read.class::isInstance).count();
  }

  /** Returns the operations that run, depending on whether the comparisons held. */
  public List<Operation> chosen(boolean succeeded) {
    return succeeded ? then : otherwise;
  }
}
