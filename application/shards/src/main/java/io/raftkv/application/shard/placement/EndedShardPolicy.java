package io.raftkv.application.shard.placement;

import io.raftkv.application.api.admin.Shards;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Decides when the group of an ended shard is removed. It stays while clients may repeat requests,
 * and then while its history is of use and nothing needs its place. For one thread.
 */
public final class EndedShardPolicy {
  /** The time for a replica that has just started to find a merge in its log. */
  private static final Duration WITHOUT_HISTORY = Duration.ofMinutes(1);

  /** The time for which a group without a quorum may prevent the removal of its nodes. */
  private static final Duration WITHOUT_QUORUM = Duration.ofHours(1);

  /** A split in the middle of a shard makes two shards. */
  private static final int FREE_PLACES = 2;

  private final Debouncer<Long> useless = new Debouncer<>();
  private final Debouncer<Long> silent = new Debouncer<>();

  /** Forgets all observations, while another node plans. */
  public void standBy() {
    useless.clear();
    silent.clear();
  }

  /** Returns the removal of the oldest shard that is due, if any. */
  public Optional<BalancerAction.Change> next(ClusterView view, long clusterMillis, long nowNanos) {
    List<Shard> ended =
        view.map().all().stream()
            .filter(shard -> !shard.isLive())
            .sorted(Comparator.comparingLong(Shard::sinceMillis))
            .toList();
    List<Long> dropped =
        useless.sustained(
            ended.stream()
                .filter(
                    shard ->
                        lacksMerge(view, shard.id(), shard)
                            || lacksMerge(view, shard.partner(), shard))
                .map(Shard::id)
                .toList(),
            WITHOUT_HISTORY,
            nowNanos);
    List<Long> lost =
        silent.sustained(
            ended.stream().filter(shard -> !view.works(shard)).map(Shard::id).toList(),
            WITHOUT_QUORUM,
            nowNanos);
    List<String> full =
        view.nodes().stream().filter(node -> isFull(view, node)).map(ClusterView.Node::id).toList();
    for (Shard shard : ended) {
      if (clusterMillis - shard.sinceMillis() <= RequestLimits.STANDARD.idleMillis()) {
        break;
      }
      if (dropped.contains(shard.id())) {
        return removal(shard, "its history is no longer kept");
      }
      if (lost.contains(shard.id())) {
        return removal(shard, "it has no quorum");
      }
      if (view.map().all().size() > Shards.SHARDS_MAX
          || full.stream().anyMatch(shard.replicas()::containsKey)) {
        return removal(shard, "new shards need its place");
      }
    }
    return Optional.empty();
  }

  /** Reads and standbys cross a merge only while the histories of both groups have it. */
  private static boolean lacksMerge(ClusterView view, long group, Shard ended) {
    return (group != 0 && view.map().find(group) == null)
        || (view.group(group).leaderId() != null
            && !view.group(group).merges().contains(ended.id()));
  }

  private static boolean isFull(ClusterView view, ClusterView.Node node) {
    return view.map().all().stream()
                .filter(shard -> shard.replicas().containsKey(node.id()))
                .count()
            + FREE_PLACES
        > node.replicasMax();
  }

  private static Optional<BalancerAction.Change> removal(Shard shard, String why) {
    return Optional.of(
        new BalancerAction.Change(
            BalancerAction.Kind.REMOVE,
            new ShardCommand.Remove(shard.id()),
            "the ended shard " + shard.id() + " is removed: " + why));
  }
}
