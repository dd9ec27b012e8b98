package io.raftkv.application.shard;

import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.Visit;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A group that only other nodes have. One of them does what is asked. */
record DistantPlace(DistantGroups groups, Shard shard) implements Place {
  @Override
  public long id() {
    return shard.id();
  }

  @Override
  public <T> CompletableFuture<T> read(
      Sender sender,
      ReadConsistency consistency,
      Function<KeyValueStore, CompletableFuture<T>> read) {
    return read.apply(new DistantStore(groups, shard, sender, false));
  }

  @Override
  public <T> CompletableFuture<T> write(
      Sender sender,
      List<Long> leases,
      Function<KeyValueStore, CompletableFuture<T>> write,
      Outcomes<T> outcomes) {
    return write.apply(new DistantStore(groups, shard, sender, false));
  }

  @Override
  public <T> CompletableFuture<T> recall(
      Sender sender, Function<KeyValueStore, CompletableFuture<T>> write) {
    return write.apply(new DistantStore(groups, shard, sender, true));
  }

  @Override
  public CompletableFuture<VisitReply.Holds> holds(Key key) {
    return groups
        .ask(shard, new Visit.AskHolds(key), true)
        .thenApply(
            reply ->
                reply instanceof VisitReply.Holds holds
                    ? holds
                    : new VisitReply.Holds(false, Refusal.NO_LEADER));
  }

  @Override
  public CompletableFuture<VisitReply.Keys> leased(long lease, KeyRanges within, int keysAtMost) {
    return groups
        .ask(shard, new Visit.AskLeased(lease, within, keysAtMost), true)
        .thenApply(
            reply ->
                reply instanceof VisitReply.Keys keys
                    ? keys
                    : new VisitReply.Keys(List.of(), Refusal.NO_LEADER));
  }

  @Override
  public CompletableFuture<Integer> endCopy(Arrival.LeaseCopy lease) {
    return groups
        .ask(shard, new Visit.EndCopy(lease), true)
        .thenApply(reply -> reply instanceof VisitReply.CopyEnded(int keys) ? keys : 0);
  }
}
