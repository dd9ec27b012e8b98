package io.raftkv.application.shard;

import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.ReadConsistency;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.group.Group;
import io.raftkv.application.visit.Sender;
import io.raftkv.application.visit.VisitReply;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Arrival;
import io.raftkv.domain.state.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** A group in which this node takes part. */
record LocalPlace(ShardGroups groups, long id, Group group) implements Place {
  static LocalPlace first(ShardGroups groups) {
    return new LocalPlace(groups, 0, groups.first());
  }

  @Override
  public <T> CompletableFuture<T> read(
      Sender sender,
      ReadConsistency consistency,
      Function<KeyValueStore, CompletableFuture<T>> read) {
    CompletableFuture<T> reply = read.apply(group.store().forSender(sender));
    return id == 0 || consistency == ReadConsistency.STALE
        ? reply
        : reply.thenCompose(
            now -> obeying(groups, group.stateMachine().directory().revision(), now));
  }

  /** Returns the reply once this node knows the directory of that revision. */
  static <T> CompletableFuture<T> obeying(ShardGroups groups, long directoryRevision, T reply) {
    Group first = groups.first();
    return directoryRevision <= first.stateMachine().directory().revision()
        ? CompletableFuture.completedFuture(reply)
        : first.readGate().whenReadable(ReadConsistency.LINEARIZABLE).thenApply(_ -> reply);
  }

  @Override
  public <T> CompletableFuture<T> write(
      Sender sender,
      List<Long> leases,
      Function<KeyValueStore, CompletableFuture<T>> write,
      Outcomes<T> outcomes) {
    return new LeaseCopies(groups)
        .lend(
            group,
            leases.stream(),
            () -> write.apply(group.store().forSender(sender)),
            outcomes::failed)
        .thenApply(
            reply ->
                outcomes.failure(reply) instanceof WriteReply.Denied && isBehind(sender)
                    ? outcomes.failed(new WriteReply.Refused(Refusal.MOVED))
                    : reply);
  }

  /**
   * Returns whether the group knows an older directory than the one by which the caller was
   * admitted. The groups of shards follow the directory of the first group.
   */
  private boolean isBehind(Sender sender) {
    return group.stateMachine().directory().revision() < sender.directoryRevision();
  }

  @Override
  public <T> CompletableFuture<T> recall(
      Sender sender, Function<KeyValueStore, CompletableFuture<T>> write) {
    return write.apply(group.store().forSender(sender).memory());
  }

  @Override
  public CompletableFuture<VisitReply.Holds> holds(Key key) {
    return group
        .readGate()
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApply(
            reached ->
                new VisitReply.Holds(
                    group.stateMachine().territory().holds(key), reached.refusal()));
  }

  @Override
  public CompletableFuture<VisitReply.Keys> leased(long lease, KeyRanges within, int keysAtMost) {
    return group
        .readGate()
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApply(
            reached ->
                new VisitReply.Keys(
                    reached.refusal() == null ? leasedNow(lease, within, keysAtMost) : List.of(),
                    reached.refusal()));
  }

  private List<Key> leasedNow(long lease, KeyRanges within, int keysAtMost) {
    Stream<Long> leases =
        lease == 0 ? group.stateMachine().leases().all().stream().map(Lease::id) : Stream.of(lease);
    List<Key> found = new ArrayList<>();
    leases.forEach(
        id -> {
          for (Key key : group.stateMachine().leases().keys(id)) {
            if (found.size() == keysAtMost) {
              return;
            }
            if (within.contains(key) && group.stateMachine().territory().holds(key)) {
              found.add(key);
            }
          }
        });
    return found;
  }

  @Override
  public CompletableFuture<Integer> endCopy(Arrival.LeaseCopy lease) {
    return LeaseCopies.end(group, lease);
  }
}
