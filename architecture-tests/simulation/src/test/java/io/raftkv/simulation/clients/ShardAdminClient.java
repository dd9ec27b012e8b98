package io.raftkv.simulation.clients;

import io.raftkv.application.api.admin.Shards;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.simulation.engine.SeededRandom;
import io.raftkv.simulation.model.Descriptions;
import io.raftkv.simulation.model.SimulatedUser;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** The operator who splits, merges and moves shards, and cancels such changes. */
record ShardAdminClient(Workload workload) implements Client {
  /**
   * The number of shards at which splits end. Those that were merged count, since they stay for an
   * hour.
   */
  private static final int SHARDS_MAX = 8;

  @Override
  public void step() {
    workload.think(200, 3_000);
    Shards.Request request = draw(workload.cluster.map());
    Optional<Shards.Reply> reply =
        workload.call(
            SimulatedUser.ADMIN,
            Action.MANAGE_CLUSTER,
            Descriptions.of(request),
            (server, _) -> server.shards().change(request));
    workload
        .simulator
        .trace()
        .cluster(() -> Descriptions.of(request) + ": " + Descriptions.of(reply.orElse(null)));
  }

  private Shards.Request draw(ShardMap map) {
    SeededRandom random = workload.random;
    if (map.live().isEmpty() || (map.all().size() < SHARDS_MAX && random.chance(0.3))) {
      return map.all().size() < SHARDS_MAX ? split(map) : new Shards.Balance(null);
    }
    Shard shard = random.pick(map.live());
    String node = random.pick(workload.cluster.nodes()).name();
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> new Shards.Merge(shard.id(), 0);
      case 3, 4 ->
          new Shards.Merge(
              shard.id(),
              map.live().stream()
                  .filter(other -> shard.joined(other) != null)
                  .mapToLong(Shard::id)
                  .findFirst()
                  .orElse(0));
      case 5, 6 ->
          new Shards.Cancel(
              map.live().stream().filter(Shard::isMoving).findFirst().orElse(shard).id());
      case 7 -> new Shards.Balance(random.nextBoolean() ? null : node);
      default ->
          new Shards.MoveReplica(
              shard.id(),
              random.pick(List.copyOf(shard.replicas().keySet())),
              random.nextBoolean() ? null : node);
    };
  }

  private Shards.Request split(ShardMap map) {
    SeededRandom random = workload.random;
    int keys = workload.settings.keys();
    int from = random.nextInt(keys);
    return switch (random.nextInt(10)) {
      case 0 ->
          new Shards.SplitInHalf(
              map.live().isEmpty() || random.nextBoolean() ? 0 : random.pick(map.live()).id());
      case 1, 2 -> new Shards.Split(prefix(random.pick(List.of("f", "k", "l", "s", "s", "ty/"))));
      case 3 ->
          new Shards.KeepTogether(
              prefix("tx/"), random.oneOf(0, 4) * (long) workload.settings.valueBytes(), true);
      default ->
          new Shards.Split(
              new KeyRange(
                  SimulatedUser.ADMIN.key(from),
                  true,
                  SimulatedUser.ADMIN.key(random.between(from + 1, keys)),
                  false));
    };
  }

  private static KeyRange prefix(String text) {
    return KeyRange.prefix(text.getBytes(StandardCharsets.UTF_8));
  }
}
