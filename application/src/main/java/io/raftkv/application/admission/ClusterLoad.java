package io.raftkv.application.admission;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.load.Client;
import io.raftkv.application.load.Load;
import io.raftkv.application.load.LoadAccount;
import io.raftkv.application.load.LoadOrder;
import io.raftkv.application.load.SlowRequest;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.application.shard.rpc.StatsRequest;
import io.raftkv.application.shard.rpc.StatsResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Gathers the load and the slow requests of all nodes. Needs no quorum. Thread-safe; does not
 * block.
 */
public final class ClusterLoad {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final String nodeId;
  private final LoadAccount account;
  private final SlowRequests slow;
  private final Supplier<List<Cluster.Member>> members;
  private final ShardTransport peers;

  /**
   * The load of a cluster.
   *
   * @param nodes the nodes whose load is included
   * @param missing the other nodes, each with the reason
   * @param slow the slow requests, newest first
   */
  public record Report(
      List<String> nodes, Map<String, String> missing, Load load, List<SlowRequest.Seen> slow) {}

  public ClusterLoad(
      String nodeId,
      LoadAccount account,
      SlowRequests slow,
      Supplier<List<Cluster.Member>> members,
      ShardTransport peers) {
    this.nodeId = nodeId;
    this.account = account;
    this.slow = slow;
    this.members = members;
    this.peers = peers;
  }

  /** Returns the load of a lone node that counts nothing. */
  public static ClusterLoad none() {
    return new ClusterLoad(
        "", new LoadAccount(() -> 0), SlowRequests.NONE, List::of, ShardTransport.NONE);
  }

  /** Returns this node's part of a report. */
  public ShardResponse local() {
    return new StatsResponse.NodeLoad(account.recent(), slow.latest(nodeId));
  }

  /** Returns a report with at most so many rows in each table, which the executor computes. */
  public CompletableFuture<Report> top(LoadOrder order, int limit, Executor executor) {
    ShardRequest request = new ShardRequest(0, new StatsRequest.Describe(true));
    Map<String, CompletableFuture<ShardResponse>> asked = new TreeMap<>();
    asked.put(nodeId, CompletableFuture.supplyAsync(this::local, executor));
    for (Cluster.Member member : members.get()) {
      if (!member.id().equals(nodeId)) {
        asked.put(member.id(), peers.send(member.address(), request, TIMEOUT));
      }
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
        .thenApplyAsync(_ -> combine(asked, order, limit), executor);
  }

  private static Report combine(
      Map<String, CompletableFuture<ShardResponse>> asked, LoadOrder order, int limit) {
    List<String> nodes = new ArrayList<>();
    Map<String, String> missing = new TreeMap<>();
    Load sum = Load.NONE;
    List<SlowRequest.Seen> requests = new ArrayList<>();
    for (var node : asked.entrySet()) {
      switch (node.getValue().join()) {
        case StatsResponse.NodeLoad part -> {
          nodes.add(node.getKey());
          sum = sum.plus(part.load());
          requests.addAll(part.slow());
        }

        case ShardResponse.NoReplica _ -> missing.put(node.getKey(), "it does not serve now");
        default -> missing.put(node.getKey(), "it did not answer within a second");
      }
    }
    Comparator<SlowRequest.Seen> newestFirst = Comparator.comparingLong(SlowRequest.Seen::ageNanos);
    requests.sort(newestFirst);
    List<SlowRequest.Seen> fair =
        inTurns(inTurns(requests, connection -> connection), Client::withoutPort);
    return new Report(
        nodes,
        missing,
        sum.top(order, limit),
        fair.stream().limit(limit).sorted(newestFirst).toList());
  }

  /** Returns the first request of each sender, then the second of each, and so on. */
  private static List<SlowRequest.Seen> inTurns(
      List<SlowRequest.Seen> requests, UnaryOperator<Client> sender) {
    Map<Client, Integer> counts = new HashMap<>();
    Map<Integer, List<SlowRequest.Seen>> rounds = new TreeMap<>();
    for (SlowRequest.Seen seen : requests) {
      int round = counts.merge(sender.apply(seen.request().client()), 1, Integer::sum);
      rounds.computeIfAbsent(round, _ -> new ArrayList<>()).add(seen);
    }
    return rounds.values().stream().flatMap(List::stream).toList();
  }
}
