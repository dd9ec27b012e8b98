package io.raftkv.application.standalone;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.LeaderTerm;
import io.raftkv.application.port.log.ReadBarrier;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The read barrier of a server without peers. Such a server applies a write before it acknowledges
 * it, so reads wait only until the log has been read to its end. From then on the server leads
 * itself.
 */
public final class StandaloneBarrier implements ReadBarrier, LeaderTerm {
  private final Supplier<@Nullable Refusal> unavailableReason;
  private volatile boolean recovered;

  /**
   * Creates the barrier of a log.
   *
   * @param unavailableReason why the log accepts no writes; {@link Refusal#RECOVERING} until it has
   *     been read
   */
  public StandaloneBarrier(Supplier<@Nullable Refusal> unavailableReason) {
    this.unavailableReason = unavailableReason;
  }

  @Override
  public long current() {
    return reach().join().refusal() == null ? LeaderTerm.ALONE.current() : NONE;
  }

  @Override
  public CompletableFuture<Long> confirmed() {
    return CompletableFuture.completedFuture(current());
  }

  @Override
  public CompletableFuture<Reached> reachShown() {
    return reach();
  }

  @Override
  public CompletableFuture<Reached> reach() {
    if (!recovered) {
      Refusal refusal = unavailableReason.get();
      if (refusal == Refusal.RECOVERING || refusal == Refusal.SHUTTING_DOWN) {
        return CompletableFuture.completedFuture(new Reached(refusal));
      }
      recovered = true; // no other refusal, such as a full disk, stops reads
    }
    return ReadBarrier.ALONE.reach();
  }
}
