package io.raftkv.application.shard;

import io.raftkv.application.api.Cluster;
import io.raftkv.application.api.Cluster.Member;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardStep;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes into the table of shards which nodes are to have them. The node that leads the first group
 * does that. It replaces nodes that left the cluster or are lost, and gives new nodes their part.
 * For one thread.
 */
public final class ShardPlanner {
  private final ShardGroups groups;
  private final Options options;
  private final LongSupplier nanoTime;
  private final Consumer<String> log;
  private final Map<String, Long> silentNanos = new HashMap<>(); // the last signs of life
  private @Nullable CompletableFuture<?> change;
  private long balancedNanos;

  /**
   * The rules for the planner.
   *
   * @param replicas the number of nodes that are to have a shard, if there are so many
   * @param lostAfter the silence after which other nodes take the place of one
   * @param balancesApart the time between two moves that only make the nodes more equal; 0 for no
   *     such moves
   */
  public record Options(int replicas, Duration lostAfter, Duration balancesApart) {}

  /**
   * Creates a planner.
   *
   * @param nanoTime a monotonic clock in nanoseconds
   * @param log takes a line for the operator about each change
   */
  public ShardPlanner(
      ShardGroups groups, Options options, LongSupplier nanoTime, Consumer<String> log) {
    this.groups = groups;
    this.options = options;
    this.nanoTime = nanoTime;
    this.log = log;
    this.balancedNanos = nanoTime.getAsLong();
  }

  /** Begins the change that is due. Does not block. */
  public void look() {
    Cluster cluster = groups.first().replication().cluster();
    if (!cluster.leadership().isLeader()) {
      silentNanos.clear(); // a new leader has not heard from all nodes yet
      return;
    }
    List<Member> nodes = cluster.lastReported();
    long now = nanoTime.getAsLong();
    for (Member node : nodes) {
      if (node.answers() || !silentNanos.containsKey(node.id())) {
        silentNanos.put(node.id(), now);
      }
    }
    if (change == null || change.isDone()) {
      change = next(nodes, now);
    }
  }

  private boolean isLost(String nodeId, long now) {
    return now - silentNanos.getOrDefault(nodeId, now) > options.lostAfter().toNanos();
  }

  private @Nullable CompletableFuture<?> next(List<Member> nodes, long now) {
    List<Shard> shards = groups.first().stateMachine().territory().shards();
    Placement placement = new Placement(nodes, shards, options.replicas(), id -> isLost(id, now));
    for (Shard shard : shards) {
      Map<String, String> next = placement.of(shard);
      if (shard.isLive() && shard.attempt() > 0 && !next.equals(shard.replicas())) {
        return place(shard.on(next));
      }
    }
    Shard balanced =
        options.balancesApart().isPositive()
                && now - balancedNanos > options.balancesApart().toNanos()
            ? placement.balanced()
            : null;
    if (balanced != null) {
      balancedNanos = now;
      return place(balanced);
    }
    return null;
  }

  private CompletableFuture<?> place(Shard shard) {
    log.accept(
        "shard " + shard.id() + " is to be on " + String.join(", ", shard.replicas().keySet()));
    return groups
        .first()
        .commit()
        .submit(new Command.ForShards(new ShardStep.Place(shard.id(), shard.replicas())));
  }
}
