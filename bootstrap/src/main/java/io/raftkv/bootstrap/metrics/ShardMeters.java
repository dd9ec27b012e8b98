package io.raftkv.bootstrap.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.raftkv.application.api.admin.Shards.View;
import io.raftkv.application.shard.placement.BalancerAction;
import io.raftkv.application.shard.routing.ShardClient;
import io.raftkv.application.shard.txn.TransactionCounts;
import io.raftkv.domain.shard.Shard;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The metrics of shards. Only the leader of a shard reports its size and load, so that sums over
 * the nodes count it once.
 */
public final class ShardMeters {
  private final MeterRegistry registry;
  private final String nodeId;
  private final Map<BalancerAction.Kind, Counter> changes =
      new EnumMap<>(BalancerAction.Kind.class);
  private final List<PerShard> perShard = new ArrayList<>();
  private final Map<Long, Long> movingNanos = new ConcurrentHashMap<>(); // since when, by shard
  private volatile List<View> shards = List.of();
  private volatile Map<Long, View> led = Map.of();
  private volatile long intents;

  private record PerShard(MultiGauge gauge, ToLongFunction<View> value) {}

  public ShardMeters(MeterRegistry registry, String nodeId) {
    this.registry = registry;
    this.nodeId = nodeId;
    count("raftkv_shards", "shards with keys, without the first group", ShardMeters::isLive);
    count(
        "raftkv_shards_hosted",
        "shards with keys that this node is to have",
        shard -> isLive(shard) && shard.nodes().contains(nodeId));
    count("raftkv_shards_led", "shards with keys that this node leads", this::leads);
    count(
        "raftkv_shards_leaderless",
        "shards of which this node knows no leader",
        shard -> shard.leader() == null);
    count(
        "raftkv_shards_moving",
        "shards whose keys or replicas are on their way",
        ShardMeters::isMoving);
    Gauge.builder("raftkv_shards_open_claims", this, meters -> meters.intents)
        .description("claims of transactions over shards in this node's groups")
        .register(registry);
    Gauge.builder("raftkv_shards_longest_move_seconds", this, ShardMeters::longestMove)
        .description("how long this node has seen the oldest move of keys or replicas")
        .register(registry);
    each("raftkv_shard_keys", "keys of a shard, at its leader", View::keys);
    each("raftkv_shard_memory_bytes", "memory of a shard's keys, at its leader", View::memoryBytes);
    each(
        "raftkv_shard_quota_bytes",
        "a shard's own quota or 0, at its leader",
        shard -> shard.detail().quotaBytes());
    each(
        "raftkv_shard_load",
        "keys of a shard read and written a second, at its leader",
        shard -> shard.detail().requestsPerSecond());
    for (BalancerAction.Kind kind : BalancerAction.Kind.values()) {
      changes.put(
          kind,
          Counter.builder("raftkv_shards_changes")
              .description("changes of shards that this node began by itself")
              .tag("kind", kind.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
  }

  /**
   * Registers the number of missing replicas. It is counted at each scrape, since operators wait
   * for 0 right after a removal.
   *
   * @param groups lists the groups now; none while it is unknown whether there are shards
   */
  void bindMissing(Supplier<List<View>> groups) {
    Gauge.builder("raftkv_shards_missing_replicas", () -> missing(groups.get()))
        .description("working replicas that all shards together lack")
        .register(registry);
  }

  private static double missing(List<View> groups) {
    return groups.isEmpty()
        ? Double.NaN
        : groups.stream()
            .filter(group -> group.id() != 0)
            .mapToInt(shard -> shard.detail().missing())
            .sum();
  }

  /** Registers the counts of requests that involve other groups. */
  public void bind(ShardClient client, TransactionCounts transactions) {
    var _ =
        FunctionCounter.builder("raftkv_shards_forwarded_requests", client, ShardClient::forwarded)
            .description("requests sent on to a node that has the shard")
            .register(registry);
    transactions(transactions, "committed", TransactionCounts::committed);
    transactions(transactions, "aborted", TransactionCounts::aborted);
  }

  private void transactions(
      TransactionCounts counts, String result, ToDoubleFunction<TransactionCounts> value) {
    var _ =
        FunctionCounter.builder("raftkv_shards_transactions", counts, value)
            .description("attempts at transactions over several shards")
            .tag("result", result)
            .register(registry);
  }

  /** Counts a change. Thread-safe. */
  public void changed(BalancerAction.Kind kind) {
    Objects.requireNonNull(changes.get(kind)).increment();
  }

  /** Takes the current state of the groups. For one thread. */
  public void show(List<View> groups, long openIntents) {
    intents = openIntents;
    shards = groups.stream().filter(group -> group.id() != 0).toList();
    led = shards.stream().filter(this::leads).collect(Collectors.toMap(View::id, shard -> shard));
    List<Long> moving = shards.stream().filter(ShardMeters::isMoving).map(View::id).toList();
    movingNanos.keySet().retainAll(moving);
    moving.forEach(id -> movingNanos.putIfAbsent(id, registry.config().clock().monotonicTime()));
    for (PerShard series : perShard) {
      series.gauge.register(
          led.keySet().stream().<MultiGauge.Row<?>>map(id -> row(series, id)).toList());
    }
  }

  private MultiGauge.Row<?> row(PerShard series, long id) {
    return MultiGauge.Row.of(
        Tags.of("shard", Long.toString(id)),
        this,
        meters -> {
          View shard = meters.led.get(id);
          return shard == null ? 0 : (double) series.value.applyAsLong(shard);
        });
  }

  private boolean leads(View shard) {
    return isLive(shard) && nodeId.equals(shard.leader());
  }

  private static boolean isLive(View shard) {
    return shard.stage() != Shard.Stage.ENDED;
  }

  private static boolean isMoving(View shard) {
    List<String> members = shard.detail().members();
    return (isLive(shard) && shard.stage() != Shard.Stage.SERVING)
        || (!members.isEmpty() && !members.equals(shard.nodes()));
  }

  private void count(String name, String help, Predicate<View> counts) {
    Gauge.builder(name, this, meters -> meters.shards.stream().filter(counts).count())
        .description(help)
        .register(registry);
  }

  private void each(String name, String help, ToLongFunction<View> value) {
    perShard.add(
        new PerShard(MultiGauge.builder(name).description(help).register(registry), value));
  }

  private double longestMove() {
    long now = registry.config().clock().monotonicTime();
    return movingNanos.values().stream().mapToLong(since -> now - since).max().orElse(0) / 1e9;
  }
}
