package io.raftkv.application.fairness;

import io.raftkv.application.api.Caller;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.load.Cost;
import io.raftkv.application.load.Subject;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the calls that one request makes to the store through the queues, and accounts for them.
 */
record Turns(Fairness fairness, Caller caller, ClientRequest request) {
  /** A call to the store. */
  interface Call<R> {
    CompletableFuture<R> run();

    R refused();

    /** Returns the bytes and keys that the reply adds to the cost; null if the call was refused. */
    @Nullable Cost shown(R reply);
  }

  Demand newDemand() {
    return new Demand(caller.root(), fairness);
  }

  /** Makes the call when its turn has come. */
  <R> CompletableFuture<R> take(WorkClass of, Demand demand, Call<R> call) {
    if (of == WorkClass.BULK && request.hasTurn()) {
      return skip(demand, call); // the request may hold memory for which the next turn waits
    }
    request.timer().queued(fairness.account().log(), demand.subject());
    Turn<R> turn = new Turn<>(of, demand, call);
    fairness.queue(of).submit(turn);
    return turn.result;
  }

  /** Makes the call at once. */
  private <R> CompletableFuture<R> skip(Demand demand, Call<R> call) {
    return timed(demand.subject(), call::run)
        .thenApply(
            reply -> {
              account(demand, call.shown(reply));
              return reply;
            });
  }

  /** Measures a call that needs no turn. */
  <R> CompletableFuture<R> timed(@Nullable Subject subject, Supplier<CompletableFuture<R>> call) {
    request.timer().queued(fairness.account().log(), subject);
    return request.timer().time(call);
  }

  private void account(Demand demand, @Nullable Cost shown) {
    Cost cost =
        shown == null
            ? Cost.of(demand.bytes(), 0)
            : Cost.of(demand.bytes() + shown.bytes(), demand.comparedKeys() + shown.keys());
    fairness.account().addCall(caller, request.connection()::port, demand::subject, cost);
  }

  private static long costOf(WorkClass of, Demand demand) {
    long cost = Cost.of(demand.bytes(), demand.keys()).weight() + Cost.REQUEST_BYTES;
    return switch (of) {
      case READ -> cost;
      case WRITE -> cost + Cost.REQUEST_BYTES; // the other nodes have work with it, too
      case BULK -> Math.clamp(cost, Fairness.LONG_SCAN / 4, Fairness.LONG_SCAN);
    };
  }

  private final class Turn<R> extends FairQueue.Work {
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final WorkClass of;
    private final Demand demand;
    private final Call<R> call;

    Turn(WorkClass of, Demand demand, Call<R> call) {
      super(demand.heapBytes(), costOf(of, demand));
      this.of = of;
      this.demand = demand;
      this.call = call;
    }

    @Override
    ClientId client() {
      return ClientId.of(caller, request);
    }

    @Override
    String method() {
      return request.method();
    }

    @Override
    long waitNanosMax() {
      return fairness.waitNanosMax(request.connection().nanosLeft());
    }

    @Override
    long patienceNanos() {
      return fairness.patienceNanos(request.connection().nanosLeft());
    }

    @Override
    void start(boolean hasWaited) {
      if (hasWaited) {
        later(this::runUnlessGone);
      } else {
        run();
      }
    }

    @Override
    void refuse() {
      later(this::reportRefusal);
    }

    private void later(Runnable step) {
      EventLoops.runLater(request.loop(), fairness.scheduler.pool(), step);
    }

    private void reportRefusal() {
      account(demand, null);
      result.complete(call.refused());
    }

    private void runUnlessGone() {
      if (request.connection().isGone()) {
        fairness.queue(of).end(this, false, 0);
        reportRefusal();
      } else {
        run();
      }
    }

    private void run() {
      // Building a long response costs more than its scan, so the turn lasts until that is done.
      CompletableFuture<?> answered = of == WorkClass.BULK ? request.beginTurn() : null;
      CompletableFuture<R> reply;
      request.timer().callBegins();
      try {
        reply = call.run();
      } catch (RuntimeException error) {
        reply = CompletableFuture.failedFuture(error);
      }
      var _ =
          reply.whenComplete(
              (value, error) -> {
                request.timer().callEnded();
                if (error == null) {
                  replied(value, answered);
                } else {
                  fairness.queue(of).end(this, false, 0);
                  result.completeExceptionally(error);
                }
              });
    }

    private void replied(R reply, @Nullable CompletableFuture<?> answered) {
      try {
        Cost shown = call.shown(reply);
        account(demand, shown);
        long further = shown == null ? 0 : shown.bytes();
        if (answered == null) {
          fairness.queue(of).end(this, shown != null, further);
        } else {
          var _ = answered.thenRun(() -> fairness.queue(of).end(this, false, further));
        }
      } finally {
        result.complete(reply);
      }
    }
  }
}
