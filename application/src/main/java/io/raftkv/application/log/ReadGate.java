package io.raftkv.application.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.command.CommandBatch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a read through once the local state is fresh enough for it. The gate also remembers whether
 * the state has caught up with the log since the process started. Before that, the state lacks part
 * of the log, and no decision may rest on it. Each group has one gate. Thread-safe.
 */
public final class ReadGate {
  private static final CompletableFuture<ReadBarrier.Reached> OPEN =
      CompletableFuture.completedFuture(new ReadBarrier.Reached(null));

  private final ReadBarrier barrier;
  private final Function<Consumer<CommandBatch>, CompletableFuture<Boolean>> unapplied;
  private volatile boolean caughtUp;

  /** Creates a gate that uses the barrier for linearizable reads. */
  public ReadGate(ReadBarrier barrier) {
    this(barrier, _ -> CompletableFuture.completedFuture(true));
  }

  /** Creates the gate of a log that applies its last entries only once it has a quorum. */
  public ReadGate(
      ReadBarrier barrier, Function<Consumer<CommandBatch>, CompletableFuture<Boolean>> unapplied) {
    this.barrier = barrier;
    this.unapplied = unapplied;
  }

  /**
   * Reads the stored batches that the state lacks. The result is false if some could not be read.
   */
  public CompletableFuture<Boolean> readUnapplied(Consumer<CommandBatch> reader) {
    return unapplied.apply(reader);
  }

  /**
   * Returns a future that completes when a read of this consistency may use the state. Does not
   * block.
   */
  public CompletableFuture<ReadBarrier.Reached> whenReadable(ReadConsistency consistency) {
    return switch (consistency) {
      case LINEARIZABLE -> caughtUp ? barrier.reach() : barrier.reach().thenApply(this::noted);
      case STALE -> {
        Refusal refusal = barrier.unavailableReason();
        yield refusal == null
            ? barrier.reachShown()
            : CompletableFuture.completedFuture(new ReadBarrier.Reached(refusal));
      }
    };
  }

  /**
   * Takes a step once the state has everything that was acknowledged before this call. Does not
   * block.
   *
   * @param refused makes the result if the state does not get there
   */
  public <T> CompletableFuture<T> whenCurrent(
      Supplier<CompletableFuture<T>> step, Function<Refusal, T> refused) {
    return whenReadable(ReadConsistency.LINEARIZABLE)
        .thenCompose(
            reached ->
                reached.refusal() == null
                    ? step.get()
                    : CompletableFuture.completedFuture(refused.apply(reached.refusal())));
  }

  /** Works as {@link ReadBarrier#reachCommitted}. */
  public CompletableFuture<ReadBarrier.Reached> whenCommittedApplied() {
    return barrier.reachCommitted();
  }

  /** Returns why the state is wrong or will stay old; null if it is neither. Never waits. */
  public @Nullable Refusal unavailableReason() {
    return barrier.unavailableReason();
  }

  private ReadBarrier.Reached noted(ReadBarrier.Reached reached) {
    if (reached.refusal() == null) {
      caughtUp = true;
    }
    return reached;
  }

  /**
   * Returns whether the state has ever held everything that was acknowledged, since the process
   * started. The result stays true if the node is cut off later.
   */
  public boolean hasCaughtUp() {
    return caughtUp;
  }

  /**
   * Returns a future that completes once the state has caught up with the log. If that has not
   * happened yet, this method asks the barrier, as a linearizable read does. Does not block.
   */
  public CompletableFuture<ReadBarrier.Reached> whenCaughtUp() {
    return caughtUp
        ? OPEN
        : whenReadable(ReadConsistency.LINEARIZABLE)
            .thenApply(
                reached ->
                    reached.refusal() == Refusal.TIMED_OUT // the log is still being applied
                        ? new ReadBarrier.Reached(Refusal.RECOVERING)
                        : reached);
  }
}
