package io.raftkv.application.txn;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Comparison;
import io.raftkv.domain.command.KeyAccess;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.ownership.ShardOwnership;
import io.raftkv.domain.state.StateMachine;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The reads of a transaction that also writes. They are done afterwards, from history. In a store
 * with shards the command must name their keys, so that it is not applied while they are in another
 * shard or have an intent.
 */
public final class TxnReads {
  private final StateMachine state;
  private final Supplier<Stream<KeyAccess>> reads;
  private final boolean areNamed;
  private volatile KeySpace.@Nullable Pin pin;

  public TxnReads(StateMachine state, Supplier<Stream<KeyAccess>> reads) {
    this.state = state;
    this.reads = reads;
    this.areNamed = !state.ownership().isUndivided();
  }

  private Stream<TxnTree.Condition> conditions() {
    return reads.get().map(read -> TxnTree.Condition.naming(read.range()));
  }

  public TxnTree namedIn(TxnTree tree) {
    return areNamed
        ? new TxnTree(
            Stream.concat(tree.conditions().stream(), conditions()).toList(),
            tree.then(),
            tree.otherwise())
        : tree;
  }

  public Command.Txn namedIn(Command.Txn txn) {
    return areNamed
        ? new Command.Txn(
            Stream.concat(txn.comparisons().stream(), conditions().map(TxnReads::ofOneKey))
                .toList(),
            txn.then(),
            txn.otherwise())
        : txn;
  }

  private static Comparison ofOneKey(TxnTree.Condition condition) {
    return new Comparison(
        Objects.requireNonNull(condition.range().soleKey()),
        condition.relation(),
        condition.operand());
  }

  /** Runs the transaction, and keeps the history that its reads need until it has its reply. */
  public <R> CompletableFuture<R> keepingHistory(Supplier<CompletableFuture<R>> transaction) {
    long revision = state.view().revision();
    KeySpace.Pin own = state.keySpace().pin(revision);
    pin = own;
    return CompletableFuture.completedFuture(transaction)
        .thenCompose(Supplier::get)
        .whenComplete((_, _) -> own.close());
  }

  /** Returns whether a read of the revision, which has just ended, has seen all keys. */
  boolean isComplete(KeySpace keySpace, long revision) {
    KeySpace.Pin own = pin;
    return keySpace.floor() <= revision || (own != null && own.covers(keySpace, revision));
  }

  /**
   * Returns the keys to read from after the barrier; null if they cannot be read here.
   *
   * @param revision the revision of the transaction's outcome
   * @param wrote whether the transaction has created that revision. A node that has it needs no
   *     leader to respond
   */
  @Nullable KeySpace keySpace(ReadBarrier.Reached reached, long revision, boolean wrote) {
    boolean isApplied =
        reached.refusal() == null
            || (reached.refusal() != Refusal.DIVERGED
                && wrote
                && state.view().revision() >= revision);
    // A retry gets its remembered outcome even if its keys were in another shard, or have been
    // since.
    ShardOwnership ownership = state.ownership();
    KeyRanges owned = ownership.ownedRanges();
    boolean wereHere =
        reads
            .get()
            .allMatch(read -> ownership.journal().isIntactSince(revision, read.range(), owned));
    return isApplied && wereHere ? state.keySpace() : null;
  }
}
