package io.raftkv.application.txn;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.OrderedTransaction;
import io.raftkv.application.api.kv.OrderedTxnReply;
import io.raftkv.application.api.kv.Transaction;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.TxnTree;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.TxnPath;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.state.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks, before a transaction is proposed, that its reads will fit into a response. The reads are
 * done only after the writes, when a refusal would come too late.
 */
public final class ReadPreview {
  /** The bytes by which other writes may enlarge the reads beyond their limit after the check. */
  static final long GROWTH_BYTES = 12L << 20;

  /**
   * The most keys that a transaction may read and still pass without a read barrier. This replica
   * may lag, but so few values are unlikely to have grown by more than {@link #GROWTH_BYTES}.
   */
  private static final int LAGGING_KEYS_MAX = 4;

  private static final CompletableFuture<Optional<WriteReply>> PASSED =
      CompletableFuture.completedFuture(Optional.empty());
  private static final WriteReply TOO_LARGE = new WriteReply.Applied(new Outcome.TooManyKeys());

  private final Supplier<CompletableFuture<ReadBarrier.Reached>> barrier;
  private final StateMachine state;
  private final BooleanSupplier isRetry;
  private final int keysMax;
  private final Executor pool;

  /**
   * Creates the check of one request.
   *
   * @param barrier waits until a linearizable read may use the state
   * @param isRetry whether the request has been applied before, so that it must not be refused
   * @param keysMax the most keys of a response
   */
  public ReadPreview(
      Supplier<CompletableFuture<ReadBarrier.Reached>> barrier,
      StateMachine state,
      BooleanSupplier isRetry,
      int keysMax,
      Executor pool) {
    this.barrier = barrier;
    this.state = state;
    this.isRetry = isRetry;
    this.keysMax = keysMax;
    this.pool = pool;
  }

  /** Returns why the transaction must not be proposed; empty if it may. */
  public CompletableFuture<Optional<WriteReply>> rejectionReason(OrderedTransaction transaction) {
    return rejectionReason(
        transaction.readKeysAtMost(),
        () ->
            OrderedResults.collect(most -> preview(transaction, most), pool)
                .thenApply(OrderedTxnReply.Unread.class::isInstance));
  }

  /** Returns why the transaction must not be proposed; empty if it may. */
  public CompletableFuture<Optional<WriteReply>> rejectionReason(Transaction transaction) {
    return rejectionReason(
        transaction.readKeysAtMost(),
        () -> CompletableFuture.completedFuture(readsTooMuch(transaction)));
  }

  private CompletableFuture<Optional<WriteReply>> rejectionReason(
      long keys, Supplier<CompletableFuture<Boolean>> isTooLarge) {
    if (keys <= 1) {
      return PASSED; // a single value may have any size
    }
    return keys > LAGGING_KEYS_MAX
        ? afterBarrier(isTooLarge)
        : isTooLarge
            .get()
            .thenCompose(seemsTooLarge -> seemsTooLarge ? afterBarrier(isTooLarge) : PASSED);
  }

  private CompletableFuture<Optional<WriteReply>> afterBarrier(
      Supplier<CompletableFuture<Boolean>> isTooLarge) {
    return barrier
        .get()
        .thenCompose(
            reached -> {
              if (reached.refusal() != null) {
                return CompletableFuture.completedFuture(
                    Optional.of(new WriteReply.Refused(reached.refusal())));
              }
              return isTooLarge
                  .get()
                  .thenApply(
                      exceedsLimit ->
                          exceedsLimit && !isRetry.getAsBoolean()
                              ? Optional.of(TOO_LARGE)
                              : Optional.empty());
            });
  }

  private @Nullable OrderedTxnReply preview(OrderedTransaction transaction, int visitsAtMost) {
    long revision = state.view().revision();
    KeySpace keys = state.keySpace();
    TxnPath path = TxnPath.of(OrderedTxnValidator.tree(transaction), keys, revision, visitsAtMost);
    return path.hasTooManyKeys()
        ? null
        : OrderedResults.preview(
            transaction,
            new Outcome.OrderedTxnApplied(revision, path.decisions(), List.of()),
            keys,
            visitsAtMost,
            keysMax);
  }

  private boolean readsTooMuch(Transaction transaction) {
    long revision = state.view().revision();
    KeySpace keys = state.keySpace();
    List<TxnTree.Condition> conditions =
        transaction.comparisons().stream()
            .map(
                one -> new TxnTree.Condition(KeyRange.of(one.key()), one.relation(), one.operand()))
            .toList();
    TxnTree choice = new TxnTree(conditions, List.of(), List.of());
    List<Transaction.Operation> chosen =
        transaction.chosen(
            TxnPath.of(choice, keys, revision, Integer.MAX_VALUE).decisions().getFirst());
    Map<Key, Integer> sizes = new HashMap<>();
    for (Transaction.Operation operation : chosen) {
      if (operation instanceof Transaction.Operation.Write(Command.Change change)) {
        sizes.put(change.key(), change instanceof Command.Put put ? put.value().size() : 0);
      }
    }
    LongSummaryStatistics read =
        chosen.stream()
            .filter(Transaction.Operation.Read.class::isInstance)
            .mapToLong(one -> sizes.computeIfAbsent(one.key(), key -> size(keys.newest(key))))
            .summaryStatistics();
    return read.getSum() > Math.max(TxnResults.READ_BYTES_MAX, read.getMax());
  }

  private static int size(@Nullable VersionedValue version) {
    return version == null || version.isTombstone() ? 0 : version.value().size();
  }
}
