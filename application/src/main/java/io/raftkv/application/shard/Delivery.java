package io.raftkv.application.shard;

import io.raftkv.application.api.KeyValueStore;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.shard.Place.Outcomes;
import io.raftkv.application.visit.Sender;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.state.RequestLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One write on its way to the group that serves its keys.
 *
 * <p>A client may repeat a write that was applied before the keys moved, and only the group of that
 * time remembers it. So all groups that had the keys lately are asked first.
 *
 * @param <T> the reply
 */
final class Delivery<T> {
  private static final WriteReply MOVED = new WriteReply.Refused(Refusal.MOVED);

  private final ShardGroups groups;
  private final Sender sender;
  private final Key key;
  private final @Nullable RequestId id;
  private final List<Long> leases;
  private final Function<KeyValueStore, CompletableFuture<T>> write;
  private final Outcomes<T> outcomes;

  /**
   * Creates a delivery.
   *
   * @param key any of the keys, since all belong together
   * @param leases the leases that the write names
   */
  Delivery(
      ShardGroups groups,
      Sender sender,
      Key key,
      @Nullable RequestId id,
      List<Long> leases,
      Function<KeyValueStore, CompletableFuture<T>> write,
      Outcomes<T> outcomes) {
    this.groups = groups;
    this.sender = sender;
    this.key = key;
    this.id = id;
    this.leases = leases;
    this.write = write;
    this.outcomes = outcomes;
  }

  CompletableFuture<T> run() {
    return new Search<>(
            groups.waiting(),
            this::now,
            place -> earlier().isEmpty() ? writeAt(place) : ask(all(), null),
            reply -> isElsewhere(outcomes.failure(reply)),
            outcomes.failed(MOVED),
            groups.first().commit().deadline())
        .run();
  }

  /** Returns whether no group has done the write, and another one may serve the keys now. */
  static boolean isElsewhere(@Nullable WriteReply failure) {
    return failure instanceof WriteReply.Refused(Refusal why) && why == Refusal.MOVED;
  }

  private @Nullable Shard shard() {
    return Part.shardOf(key, Part.live(groups));
  }

  private List<Place> now() {
    return Part.places(shard(), groups);
  }

  /** Returns the places that may remember this very write although they do not serve the key. */
  private List<Place> earlier() {
    List<Place> earlier = new ArrayList<>();
    if (id == null) {
      return earlier;
    }
    for (Shard shard : groups.first().stateMachine().territory().shards()) {
      if (!shard.isLive() && shard.range().contains(key)) {
        earlier.add(Part.own(shard, groups));
      }
    }
    Shard shard = shard();
    long now = groups.first().stateMachine().view().clockMillis();
    if (shard != null
        && (shard.stage() != Shard.Stage.SERVING
            || now - shard.sinceMillis() < RequestLimits.STANDARD.idleMillis())) {
      earlier.add(LocalPlace.first(groups));
    }
    return earlier;
  }

  private List<Place> all() {
    List<Place> all = earlier();
    for (Place place : now()) {
      if (all.stream().noneMatch(other -> other.id() == place.id())) {
        all.add(place);
      }
    }
    return all;
  }

  /**
   * Asks each group whether it serves the key, or else whether it remembers the write. Only then is
   * the write sent: what a group has not applied before it gave the key away, it never will.
   *
   * @param holder the place that serves the key; null if none of those that were asked does
   */
  private CompletableFuture<T> ask(List<Place> left, @Nullable Place holder) {
    if (left.isEmpty()) {
      return holder == null
          ? CompletableFuture.completedFuture(outcomes.failed(MOVED))
          : writeAt(holder);
    }
    Place place = left.getFirst();
    List<Place> rest = left.subList(1, left.size());
    return place
        .holds(key)
        .thenCompose(
            holds -> {
              if (holds.refusal() != null) {
                return CompletableFuture.completedFuture(
                    outcomes.failed(new WriteReply.Refused(holds.refusal())));
              }
              return holds.key()
                  ? ask(rest, place)
                  : place
                      .recall(sender, write)
                      .thenCompose(
                          reply ->
                              isElsewhere(outcomes.failure(reply))
                                  ? ask(rest, holder)
                                  : CompletableFuture.completedFuture(reply));
            });
  }

  private CompletableFuture<T> writeAt(Place place) {
    return place.write(sender, leases, write, outcomes);
  }
}
