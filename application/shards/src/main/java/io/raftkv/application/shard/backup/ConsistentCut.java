package io.raftkv.application.shard.backup;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardLocator;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.txn.TxnPause;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.OwnedKeys;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.snapshot.MergedState;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateMetadata;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to take mutually consistent images of all groups, for a backup. For one thread;
 * blocks.
 */
final class ConsistentCut implements AutoCloseable {
  private final LocalReplicas groups;
  private final List<OwnedKeys> images = new ArrayList<>();
  private final Map<Long, OwnedKeys> byGroup = new TreeMap<>();
  private final List<Shard> shards = new ArrayList<>();
  private @Nullable Refusal doubt;

  /** Says why this attempt gives no backup. */
  static final class Missed extends Exception {
    private static final long serialVersionUID = 1;

    Missed(String why) {
      super(why);
    }
  }

  ConsistentCut(LocalReplicas groups) {
    this.groups = groups;
  }

  /** Returns why some group could not confirm that its state is current; null if all could. */
  @Nullable Refusal doubt() {
    return doubt;
  }

  /**
   * Returns the state of the whole store, which can be read until this cut is closed. Unless there
   * is a {@link #doubt}, it shows each transaction whole or not at all. Call {@link #findShards}
   * first.
   */
  MergedState take() throws Missed {

    TxnPause txnPause = doubt == null ? new TxnPause(groups, shards) : null;
    StateImage first;
    boolean wasQuiet;
    // The image of a shard may name a lease that ends before the first group's image is taken.
    Map<Long, Lease> ended = new ConcurrentHashMap<>();
    Runnable stopListening = groups.cluster().leases().onEnd(lease -> ended.put(lease.id(), lease));
    try {
      first = pin(txnPause == null ? ReadConsistency.STALE : ReadConsistency.LINEARIZABLE);
    } finally {
      stopListening.run();
      wasQuiet = txnPause == null || txnPause.end();
    }
    if (!wasQuiet) {
      throw new Missed("transactions over several shards did not pause");
    }
    if (!MergedState.isWhole(images)) {
      throw new Missed("keys are on their way between two shards");
    }
    return new MergedState(StateMetadata.forBackup(first), images, ended);
  }

  /** Returns the place of the taken state in the change log; null if it has none. */
  @Nullable ChangePosition position() {
    Map<Long, ChangeCursor> cursors = new TreeMap<>();
    byGroup.forEach(
        (group, image) -> {
          if (group == 0 || !image.ownedRanges().isEmpty()) {
            cursors.put(group, ChangeCursor.afterEntry(image.revision(), image.index()));
          }
        });
    return doubt == null ? ChangePosition.of(cursors) : null;
  }

  /** Finds the shards that serve keys, and returns the {@link #doubt}. */
  @Nullable Refusal findShards() {
    doubt = groups.cluster().whenCurrent().join().refusal();
    if (doubt != null) {
      // After a restart, the newest shard map is in the log. A failure shows in the group's image.
      var _ = groups.cluster().readGate().whenCommittedApplied().join();
    }
    Map<Shard, CompletableFuture<ShardResponse.Ownership>> asked = new LinkedHashMap<>();
    for (Shard shard : groups.map().live()) {
      if (shard.epoch() == 0) {
        continue; // its group has no keys, and may not even exist
      }
      if (doubt != null && shard.stage() != Shard.Stage.FILLING) {
        shards.add(shard); // its answer would change nothing, and may take a timeout
      } else {
        asked.put(shard, ShardLocator.ownGroup(shard, groups).ownership(shard.range()));
      }
    }
    asked.forEach(
        (shard, response) -> {
          ShardResponse.Ownership ownership = response.join();
          if (shard.stage() != Shard.Stage.FILLING || ownership.all()) {
            shards.add(shard);
            doubt = doubt == null ? ownership.refusal() : doubt;
          }
        });
    return doubt;
  }

  /** Takes all images. That of the first group comes last, so that no lease is too new for it. */
  private StateImage pin(ReadConsistency consistency) throws Missed {
    Map<Shard, CompletableFuture<@Nullable OwnedKeys>> asked = new LinkedHashMap<>();
    shards.forEach(shard -> asked.put(shard, pin(shard, consistency)));
    List<String> missing = new ArrayList<>();
    asked.forEach(
        (shard, response) -> {
          OwnedKeys image = response.join();
          if (image == null) {
            missing.add(
                "shard " + shard.id() + " on " + String.join(", ", shard.replicas().keySet()));
          } else {
            images.add(image);
            byGroup.put(shard.id(), image);
          }
        });
    if (!missing.isEmpty()) {
      throw new Missed("no node can read " + String.join(" and ", missing));
    }
    StateImage first = PinnedImages.take(groups, groups.first(), consistency).join();
    if (first == null) {
      throw new Missed("this node has not caught up with a leader");
    }
    images.add(first);
    byGroup.put(0L, first);
    return first;
  }

  private CompletableFuture<@Nullable OwnedKeys> pin(Shard shard, ReadConsistency consistency) {
    if (ShardLocator.ownGroup(shard, groups) instanceof LocalShard replica) {
      return PinnedImages.take(groups, replica.group(), consistency)
          .<@Nullable OwnedKeys>thenApply(image -> image);
    }
    CompletableFuture<@Nullable OwnedKeys> remote =
        RemoteImageReader.pin(groups, shard, consistency);
    Group own = consistency == ReadConsistency.STALE ? groups.stored(shard.id()) : null;
    return own == null
        ? remote
        : remote.<@Nullable StateImage, @Nullable OwnedKeys>thenCombine(
            PinnedImages.take(groups, own, consistency), ConsistentCut::newer);
  }

  /** Returns the image with more entries, and closes the other. */
  private static @Nullable OwnedKeys newer(@Nullable OwnedKeys one, @Nullable OwnedKeys other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    boolean isNewer = one.index() > other.index();
    (isNewer ? other : one).close();
    return isNewer ? one : other;
  }

  @Override
  public void close() {
    images.forEach(OwnedKeys::close);
  }
}
