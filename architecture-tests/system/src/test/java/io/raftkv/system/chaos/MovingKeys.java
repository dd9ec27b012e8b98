package io.raftkv.system.chaos;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.Fields;
import io.raftkv.system.harness.NodeClient;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.system.harness.ShardAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Splits and merges the shards of the chaos clients' keys, and moves their replicas, again and
 * again, and cancels a third of these changes. Any node may be down meanwhile, so each request may
 * fail. For one thread at a time.
 */
final class MovingKeys {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

  /** The most splits of a run. Shards that have ended keep their memory for an hour. */
  private static final int SPLITS_MAX = 40;

  private static final List<String> SPLIT_KEYS =
      List.of(
          ChaosBank.key(1),
          ChaosBank.key(3),
          ChaosBank.key(5),
          ChaosBank.key(7),
          ChaosKeys.PREFIX,
          ChaosKeys.PREFIX + "3",
          ChaosKeys.PREFIX + "z");

  private final List<ClusterNode> nodes;
  private final SplittableRandom random;
  private final Map<Change, Integer> begun = new EnumMap<>(Change.class);
  private final Map<String, Integer> cancels = new TreeMap<>(); // by their responses

  private enum Change {
    SPLIT,
    MERGE,
    MOVE,
    RETURN
  }

  MovingKeys(List<ClusterNode> nodes, SplittableRandom random) {
    this.nodes = nodes;
    this.random = random;
  }

  /** Creates two neighbouring shards, so that the first transactions already span groups. */
  void prepare() throws IOException {
    ShardAdmin admin = new ShardAdmin(nodes.getFirst());
    for (Fields split :
        List.of(admin.begin("POST", "", range(0, 2)), admin.begin("POST", "", range(2, 6)))) {
      admin.awaitStage(split.number("id"), "serving");
    }
  }

  private static String range(int from, int to) {
    return "{\"from\":\"%s\",\"to\":\"%s\"}".formatted(SPLIT_KEYS.get(from), SPLIT_KEYS.get(to));
  }

  /** Returns how many changes the cluster has accepted. */
  int moves() {
    return begun.values().stream().mapToInt(count -> count).sum();
  }

  /** Begins changes for about this time, or longer if the faults have let too few begin. */
  void runWhile(BooleanSupplier goOn, Duration time) {
    long start = System.nanoTime();
    while (goOn.getAsBoolean()
        || (moves() < 3 && System.nanoTime() - start < time.plus(ShardAdmin.CHANGE).toNanos())) {
      Await.pass(Duration.ofMillis(100));
      Change change = any(List.of(Change.values()));
      long allowed = 1 + SPLITS_MAX * (System.nanoTime() - start) / time.toNanos();
      int splits = begun.getOrDefault(Change.SPLIT, 0);
      boolean isDue =
          switch (change) {
            case SPLIT -> splits < allowed;
            case MERGE -> begun.getOrDefault(change, 0) <= splits;
            case MOVE -> begun.getOrDefault(change, 0) <= 2 * splits;
            case RETURN -> begun.getOrDefault(change, 0) < splits / 2;
          };
      try {
        NodeResponse response =
            isDue ? send(any(nodes).client().within(REQUEST_TIMEOUT), change) : null;
        if (response != null && response.status() == 202) {
          begun.merge(change, 1, Integer::sum);
          Await.pass(Duration.ofMillis(random.nextInt(100, 1_000)));
          if (random.nextInt(3) == 0) {
            cancelAny();
          }
        }
      } catch (IOException down) {
        // another node may answer
      }
    }
  }

  /** Cancels a move that is under way. It may have begun long ago, and so be in any stage. */
  private void cancelAny() throws IOException {
    NodeClient node = any(nodes).client().within(REQUEST_TIMEOUT.multipliedBy(2));
    List<Fields> moving = new ArrayList<>();
    for (Fields shard : node.get(ShardAdmin.SHARDS).json().objects("shards")) {
      if (shard.has("stage")
          && (Set.of("filling", "returning").contains(shard.text("stage"))
              || !shard.texts("members").equals(shard.texts("nodes")))) {
        moving.add(shard);
      }
    }
    if (!moving.isEmpty()) {
      NodeResponse response =
          node.post(ShardAdmin.SHARDS + "/" + any(moving).number("id") + "/cancel", "");
      String accepted = response.json().has("pending") ? "pending" : "done";
      cancels.merge(
          response.status() == 202 ? accepted : response.json().text("code"), 1, Integer::sum);
    }
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private NodeResponse send(NodeClient node, Change change) throws IOException {
    if (change == Change.SPLIT) {
      int from = random.nextInt(SPLIT_KEYS.size() - 1);
      return node.post(ShardAdmin.SHARDS, range(from, random.nextInt(from + 1, SPLIT_KEYS.size())));
    }
    List<Fields> live = new ArrayList<>();
    for (Fields shard : node.get(ShardAdmin.SHARDS).json().objects("shards")) {
      if (shard.has("stage") && shard.text("stage").equals("serving")) {
        live.add(shard);
      }
    }
    if (live.isEmpty()) {
      throw new IOException("no shard serves");
    }
    Fields shard = any(live);
    String path = ShardAdmin.SHARDS + "/" + shard.number("id");
    return change == Change.MOVE
        ? node.post(path + "/move", ShardAdmin.move(any(shard.texts("nodes")), any(nodes).name()))
        : node.call(
            "DELETE", path + "?into=" + (change == Change.MERGE ? any(live).number("id") : 0), "");
  }

  /** Waits until all changes have ended, and each shard is whole and on its own nodes only. */
  void awaitRest() throws IOException {
    ShardAdmin admin = new ShardAdmin(nodes.getFirst());
    Await.until(
        ShardAdmin.CHANGE,
        "all shards rest",
        () -> {
          for (Fields shard : admin.all()) {
            if (shard.has("stage")
                && (!Set.of("serving", "ended").contains(shard.text("stage"))
                    || shard.number("missing_replicas") > 0)) {
              throw new IOException(shard.toString());
            }
          }
          return true;
        });
    for (Fields shard : admin.all()) {
      if (shard.has("stage")) {
        admin.awaitFiles(shard.number("id"), nodes);
      }
    }
  }

  @Override
  public String toString() {
    return "changes of shards: " + begun + ", cancellations: " + cancels;
  }
}
