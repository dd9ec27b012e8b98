package io.raftkv.application.fairness;

import io.raftkv.application.api.Deadlines;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.load.Cost;
import io.raftkv.application.load.RequestTimer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A caller's store, whose requests wait for their turns. */
record FairStore(KeyValueStore store, Turns turns) implements KeyValueStore {
  @Override
  @SuppressWarnings("unchecked") // R is ReadReply for a get
  public <R> CompletableFuture<R> execute(KvRequest<R> request) {
    CompletableFuture<ReadReply> instant =
        request instanceof KvRequest.Get get ? InstantGet.tryStart(store, get, turns) : null;
    if (instant != null) {
      return (CompletableFuture<R>) instant;
    }
    Demand demand = turns.newDemand();
    demand.add(request);
    return turns.take(
        classOf(request, demand), demand, new StoreCall<>(store, request, turns.request().timer()));
  }

  private static WorkClass classOf(KvRequest<?> request, Demand demand) {
    if (demand.isBulk()) {
      return WorkClass.BULK;
    }
    return onlyReads(request) ? WorkClass.READ : WorkClass.WRITE;
  }

  private static boolean onlyReads(KvRequest<?> request) {
    return request instanceof KvRequest.Read<?>
        || (request instanceof KvRequest.OrderedTxn txn && txn.transaction().onlyReads());
  }

  private record StoreCall<R>(KeyValueStore store, KvRequest<R> request, RequestTimer timer)
      implements Turns.Call<R> {
    @Override
    public CompletableFuture<R> run() {
      boolean isPoint = request instanceof KvRequest.Get get && get.revision() == KvRequest.Get.NOW;
      return !isPoint && onlyReads(request)
          ? timer.scan(() -> store.execute(request))
          : store.execute(request);
    }

    @Override
    public R refused() {
      return request.refused(Refusal.OVERLOADED);
    }

    @Override
    public @Nullable Cost shown(R reply) {
      return request.refusal(reply) == null ? ReplyCosts.of(request, reply) : null;
    }
  }

  @Override
  public Leases leases() {
    return new FairLeases(store.leases(), turns);
  }

  @Override
  public Deadlines deadlines() {
    return store.deadlines();
  }
}
