package io.raftkv.application.shard.watch;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.watch.WatchSignal;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardClient;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.FeedRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds a replica of a group that can serve a watch. Replicas keep different amounts of history, so
 * all are asked before the watch gives up.
 */
final class ReplicaSelector {
  private static final Duration RESPONSE_TIMEOUT = RangeFeedServer.CHECKS.multipliedBy(3);
  private static final Duration PAUSE = Duration.ofMillis(5);
  private static final int DOUBLINGS_MAX = 6;
  private static final String HERE = "";

  private final ShardedWatch watch;
  private final long id;
  private final Listener listener;
  private final Set<String> asked = new HashSet<>(); // in this round
  private String last = HERE;
  private int rounds;
  private long beganNanos;
  private boolean hasFound;
  private boolean wasMissing; // whether the shard map lacked the shard in the last round
  private WatchSignal.@Nullable Ended compacted; // or damaged, in this round
  private @Nullable Refusal refusal; // in this round

  /** The part of a watch that needs the replica. */
  interface Listener {
    /** Returns whether the search is to go on. */
    boolean needsReplica();

    void tryLocal(LocalShard replica);

    void tryRemote(Function<FeedRequest, CompletableFuture<ShardResponse>> node);

    void giveUp(WatchSignal.Ended why);
  }

  ReplicaSelector(ShardedWatch watch, long id, Listener listener) {
    this.watch = watch;
    this.beganNanos = watch.groups.nanoTime();
    this.id = id;
    this.listener = listener;
  }

  /** Asks the next replica, that of this node first. */
  void next() {
    if (!listener.needsReplica()) {
      return;
    }
    if (ShardLocator.byId(id, watch.groups) instanceof LocalShard replica && asked.add(HERE)) {
      last = HERE;
      listener.tryLocal(replica);
      return;
    }
    Shard shard = watch.groups.map().find(id);
    if (shard != null) {
      ShardClient others = watch.groups.shardClient();
      for (String address : others.addresses(shard)) {
        if (asked.add(address)) {
          last = address;
          listener.tryRemote(
              request -> others.sendToNode(address, shard, request, RESPONSE_TIMEOUT));
          return;
        }
      }
    }
    endRound(shard == null && id != 0);
  }

  private void endRound(boolean isMissing) {
    if (compacted != null && (refusal == null || rounds > 0)) {
      listener.giveUp(compacted);
    } else if (isMissing && wasMissing) {
      listener.giveUp(WatchSignal.Compacted.OVER_SHARDS);
    } else if (watch.groups.nanoTime() - beganNanos > watch.timeout().toNanos()) {
      listener.giveUp(
          new WatchSignal.Refused(
              refusal == Refusal.OVERLOADED ? Refusal.OVERLOADED : Refusal.NO_LEADER));
    } else {
      wasMissing = isMissing;
      forgetRound();
      if (isMissing) {
        watch.withNewestShardMap(this::next);
      } else {
        watch.after(pause(rounds++), this::next);
      }
    }
  }

  /** Returns the pause after so many failed attempts. */
  static Duration pause(int attempts) {
    return PAUSE.multipliedBy(1L << Math.min(attempts, DOUBLINGS_MAX));
  }

  private void forgetRound() {
    asked.clear();
    compacted = null;
    refusal = null;
  }

  /** Notes that the last replica serves. If it fails later, the search begins with the others. */
  void found() {
    forgetRound();
    asked.add(last);
    rounds = 0;
    hasFound = true;
  }

  /** Goes on after the last replica has failed. */
  void failed(WatchSignal.Ended why) {
    switch (why) {
      case WatchSignal.Compacted _, WatchSignal.Damaged _ -> compacted = why;
      case WatchSignal.Refused(Refusal reason) -> refusal = reason;
      default -> {
        listener.giveUp(why);
        return;
      }
    }
    if (hasFound) {
      hasFound = false;
      beganNanos = watch.groups.nanoTime();
    }
    watch.after(PAUSE, this::next);
  }
}
