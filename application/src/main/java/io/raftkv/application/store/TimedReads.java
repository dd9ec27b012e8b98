package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.port.Environment;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.history.PastKeys;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * The reads of one group at a time.
 *
 * <p>A write can still get any time that the group's replicated time has not passed. So a
 * linearizable read first advances the time of an idle group with an empty command. All
 * linearizable reads at one time then see the same state, such as the pages of a list.
 *
 * @param otherMeanings returns the other times of the store that a reader may mean by a time
 */
record TimedReads(
    ReplicatedStore store,
    StateMachine state,
    GroupCommit log,
    Environment environment,
    LongFunction<List<Long>> otherMeanings) {
  /** The most that a time may be ahead of the clocks. The read waits for such a time. */
  private static final long AHEAD_MILLIS_MAX = 1_000;

  private static final int PROPOSALS_MAX = 3;

  /** Finds the revision of the request's time, and passes it to the read. */
  @SuppressWarnings("FutureReturnValueIgnored") // thenCompose takes the inner future
  <R> CompletableFuture<R> read(
      KvRequest.Read<R> request, PastReads reads, LongFunction<CompletableFuture<R>> read) {
    Function<ReadFailure, CompletableFuture<R>> failed =
        why -> CompletableFuture.completedFuture(request.failed(why));
    return whenPassed(request, 0)
        .thenCompose(
            failure ->
                failure.isPresent()
                    ? failed.apply(failure.get())
                    : reads
                        .fromHistory(() -> readAt(request.atMillis(), read, failed), failed)
                        .thenCompose(reply -> reply))
        .thenCompose(reply -> reads.withOldestTime(request, reply));
  }

  private <T> T readAt(long millis, LongFunction<T> read, Function<ReadFailure, T> failed) {
    long revision = revisionAt(millis);
    if (revision == PastKeys.GONE) {
      return read.apply(revision);
    }
    AppliedState view = state.view();
    long first = revision;
    long last = revision;
    for (long other : otherMeanings.apply(millis)) {
      long meant = Math.max(revisionAt(other), state.past().floor(List.of()));
      first = Math.min(first, meant);
      last = Math.max(last, meant);
    }
    long latest = view.clockMillis() + CommandBatch.CLOCKS_APART_MILLIS;
    if (revision < view.revision() && state.past().reachedMillis(revision + 1) > latest) {
      last = view.revision(); // the time was turned back, so later revisions may be as early
    }
    return first == last
        ? read.apply(revision)
        : failed.apply(new ReadFailure.AmbiguousTime(first, last));
  }

  /** Returns a revision below every floor if the time is no longer kept. */
  private long revisionAt(long millis) {
    AppliedState view = state.view();
    return millis >= view.clockMillis()
        ? view.revision()
        : Math.min(view.revision(), state.past().revisionAt(millis));
  }

  private CompletableFuture<Optional<ReadFailure>> whenPassed(
      KvRequest.Read<?> request, int proposals) {
    return store
        .whenReadable(request.consistency())
        .thenCompose(
            reached ->
                reached.refusal() == null
                    ? advance(request, proposals)
                    : failed(new ReadFailure.Refused(reached.refusal())));
  }

  private CompletableFuture<Optional<ReadFailure>> advance(
      KvRequest.Read<?> request, int proposals) {
    long replicated = state.view().clockMillis();
    long now = proposals == 0 ? Math.max(replicated, environment.clock().millis()) : replicated;
    long ahead = request.atMillis() - now;
    boolean isStale = request.consistency() == ReadConsistency.STALE;
    if (request.atMillis() < replicated || (isStale && ahead <= AHEAD_MILLIS_MAX)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    if (ahead > AHEAD_MILLIS_MAX || proposals == PROPOSALS_MAX) {
      return failed(new ReadFailure.FutureTime(now));
    }
    return environment
        .scheduler()
        .after(Duration.ofMillis(Math.max(0, ahead + 1)))
        .thenComposeAsync(_ -> log.submit(new Command.Expire(List.of())), store.pool())
        .thenComposeAsync(
            reply ->
                switch (reply) {
                  case WriteReply.Applied _ -> whenPassed(request, proposals + 1);
                  case WriteReply.Refused(Refusal why) -> failed(new ReadFailure.Refused(why));
                  case WriteReply.Unknown _, WriteReply.Denied _ ->
                      failed(new ReadFailure.Refused(Refusal.NO_LEADER));
                },
            store.pool());
  }

  private static CompletableFuture<Optional<ReadFailure>> failed(ReadFailure why) {
    return CompletableFuture.completedFuture(Optional.of(why));
  }
}
