package io.raftkv.application.service;

import io.raftkv.application.port.ReadBarrier;
import io.raftkv.domain.command.Branches;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.KeyNeed;
import io.raftkv.domain.state.KeySpace;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.domain.state.Territory;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a transaction that also writes. They are done afterwards, from history. In a store
 * with shards the command must name their keys, so that it is not applied while they are elsewhere
 * or claimed.
 */
final class TxnReads {
  private final StateMachine state;
  private final Supplier<Stream<KeyNeed>> reads;
  private final boolean areNamed;

  TxnReads(StateMachine state, Supplier<Stream<KeyNeed>> reads) {
    this.state = state;
    this.reads = reads;
    this.areNamed = !state.territory().isUndivided();
  }

  private Stream<Branches.Condition> conditions() {
    return reads.get().map(read -> Branches.Condition.naming(read.range()));
  }

  Branches namedIn(Branches branches) {
    return areNamed
        ? new Branches(
            Stream.concat(branches.conditions().stream(), conditions()).toList(),
            branches.then(),
            branches.otherwise())
        : branches;
  }

  Command.Txn namedIn(Command.Txn txn) {
    return areNamed
        ? new Command.Txn(
            Stream.concat(txn.comparisons().stream(), conditions().map(TxnReads::ofOneKey))
                .toList(),
            txn.then(),
            txn.otherwise())
        : txn;
  }

  private static Comparison ofOneKey(Branches.Condition condition) {
    return new Comparison(
        Objects.requireNonNull(condition.range().soleKey()),
        condition.relation(),
        condition.operand());
  }

  /** Returns the keys to read from after the barrier; null if they cannot be read here. */
  @Nullable KeySpace keySpace(ReadBarrier.Reached reached) {
    Territory territory = state.territory();
    boolean wereHere =
        areNamed
            || territory.isUndivided()
            || territory.holds(reads.get().map(KeyNeed::range).toList());
    return reached.refusal() == null && wereHere ? state.keySpace() : null;
  }
}
