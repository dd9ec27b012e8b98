package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.kv.KvRequest;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.ShardTransport;
import io.raftkv.application.shard.rpc.StatsResponse;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.shard.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Sends {@link ShardRequest}s to other nodes' replicas of a shard, and fails over between those
 * nodes. Thread-safe; does not block.
 */
public final class ShardClient {
  /** The longest time to wait for one node if another one can answer as well. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

  /** The time for which a node that did not respond, or is stopping, is tried last. */
  private static final Duration BACKOFF = Duration.ofSeconds(3);

  /** The refusals that say something about one node, and nothing about its group. */
  private static final Set<Refusal> OF_ONE_NODE =
      Set.of(
          Refusal.NO_LEADER,
          Refusal.RECOVERING,
          Refusal.REMOVED,
          Refusal.DIVERGED,
          Refusal.OUTDATED,
          Refusal.LOG_FAILED,
          Refusal.LOG_STALLED,
          Refusal.SHUTTING_DOWN);

  private final LocalReplicas groups;
  private final String nodeId;
  private final ShardTransport transport;
  private final ShardStatsCollector stats;
  private final RevisionWatermarks watermarks;
  private final Map<String, Long> silentNanos = new ConcurrentHashMap<>(); // by address
  private final LongAdder forwarded = new LongAdder();

  public ShardClient(
      LocalReplicas groups,
      String nodeId,
      String zone,
      long replicasMax,
      ShardTransport transport) {
    this.groups = groups;
    this.nodeId = nodeId;
    this.transport = transport;
    this.stats = new ShardStatsCollector(groups, zone, replicasMax);
    this.watermarks = new RevisionWatermarks(id -> groups.map().find(id) != null);
  }

  public String nodeId() {
    return nodeId;
  }

  public ShardTransport transport() {
    return transport;
  }

  /** Returns how much of each group this node has shown to its clients. */
  public RevisionWatermarks watermarks() {
    return watermarks;
  }

  /** Returns what this node knows of the groups. */
  public ShardStatsCollector stats() {
    return stats;
  }

  /** Returns the number of clients' requests that this node has sent to others. */
  public long forwarded() {
    return forwarded.sum();
  }

  /**
   * Sends the request to one of the nodes that have the shard.
   *
   * @param repeatable whether the request may be sent twice
   * @return the response; {@link ShardResponse.NoReplica} if no node has the shard
   */
  CompletableFuture<ShardResponse> send(
      Shard shard, ShardRequest.Body request, boolean repeatable) {
    if (request instanceof ShardRequest.Execute) {
      forwarded.increment();
    }
    return new RemoteCall(shard, request, repeatable)
        .run()
        .thenApply(reply -> watermarks.note(shard.id(), request, reply));
  }

  /** Returns the addresses of the other nodes that are to have the shard, the best one first. */
  public List<String> addresses(Shard shard) {
    StatsResponse.ShardStats known = stats.description(shard);
    List<String> nodes = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    shard
        .replicas()
        .forEach(
            (id, address) -> {
              if (id.equals(nodeId)) {
                return;
              }
              Long since = silentNanos.get(address);
              if (since != null && groups.nanoTime() - since < BACKOFF.toNanos()) {
                silent.add(address);
              } else {
                nodes.add(known != null && id.equals(known.leaderId()) ? 0 : nodes.size(), address);
              }
            });
    nodes.addAll(silent);
    return nodes;
  }

  /** Sends the request to the node at the address, without failover. */
  public CompletableFuture<ShardResponse> sendToNode(
      String address, Shard shard, ShardRequest.Body request, Duration timeout) {
    return sendToNode(address, new ShardRequest(shard.id(), request), timeout);
  }

  /** Works as the other method, for any group. */
  public CompletableFuture<ShardResponse> sendToNode(
      String address, ShardRequest request, Duration timeout) {
    return transport.send(address, request, timeout);
  }

  /** One request on its way from node to node. */
  private final class RemoteCall {
    private final Shard shard;
    private final ShardRequest.Body request;
    private final boolean repeatable;
    private final RetryBudget retries = new RetryBudget(groups);

    /** The silence of a node that may have done the write. No later refusal makes up for it. */
    private ShardResponse.@Nullable NoResponse inDoubt;

    RemoteCall(Shard shard, ShardRequest.Body request, boolean repeatable) {
      this.shard = shard;
      this.request = request;
      this.repeatable = repeatable;
    }

    CompletableFuture<ShardResponse> run() {
      return retries
          .repeat(
              this::round,
              reply -> !(reply instanceof ShardResponse.NoReplica) && triesNextNode(reply))
          .thenApply(reply -> inDoubt != null && isOnlyAboutItsAttempt(reply) ? inDoubt : reply);
    }

    /** Returns whether an earlier attempt may be applied in spite of this reply. */
    private static boolean isOnlyAboutItsAttempt(ShardResponse reply) {
      return reply.refusal() != null
          || reply.failure() instanceof WriteReply.Denied
          || (reply.failure() instanceof WriteReply.Applied(Outcome outcome)
              && (outcome instanceof Outcome.TooManyClients
                  || outcome instanceof Outcome.LeaseNotFound
                  || outcome instanceof Outcome.KeyOfLock));
    }

    /**
     * Asks the nodes that the shard map names. If none has the shard, it is on its way to them or
     * the shard map is stale, so all others are asked.
     */
    private CompletableFuture<ShardResponse> round() {
      List<String> named =
          addresses(Objects.requireNonNullElse(groups.map().find(shard.id()), shard));
      return send(named, new ShardResponse.NoReplica())
          .thenCompose(
              reply ->
                  triesNextNode(reply)
                      ? send(others(named), reply)
                      : CompletableFuture.completedFuture(reply));
    }

    private List<String> others(List<String> named) {
      return groups.members().stream()
          .filter(Cluster.Member::responds)
          .map(Cluster.Member::address)
          .filter(address -> !named.contains(address))
          .toList();
    }

    /** Returns whether another node is to be asked after this reply. */
    private boolean triesNextNode(ShardResponse reply) {
      Refusal why = reply.refusal();
      return reply instanceof ShardResponse.NoReplica
          || (why != null && OF_ONE_NODE.contains(why))
          || (repeatable && reply instanceof ShardResponse.NoResponse);
    }

    private CompletableFuture<ShardResponse> send(List<String> left, ShardResponse last) {
      Duration time = retries.left();
      if (left.isEmpty() || !time.isPositive()) {
        return CompletableFuture.completedFuture(last);
      }
      String address = left.getFirst();
      boolean usesAllTime = !repeatable || left.size() == 1 || time.compareTo(ATTEMPT_TIMEOUT) < 0;
      return sendToNode(address, shard, request, usesAllTime ? time : ATTEMPT_TIMEOUT)
          .thenCompose(
              reply -> {
                if (reply instanceof ShardResponse.NoResponse lost) {
                  silentNanos.put(address, groups.nanoTime());
                  inDoubt = lost.mayBeDone() && writes() ? lost : inDoubt;
                } else if (reply.refusal() == Refusal.SHUTTING_DOWN) {
                  // Its connection is about to close, which would leave a write in doubt.
                  silentNanos.put(address, groups.nanoTime());
                }
                return triesNextNode(reply)
                    ? send(
                        left.subList(1, left.size()),
                        reply instanceof ShardResponse.NoReplica ? last : reply)
                    : CompletableFuture.completedFuture(reply);
              });
    }

    private boolean writes() {
      return request instanceof ShardRequest.Propose
          || (request instanceof ShardRequest.Execute execute
              && execute.request() instanceof KvRequest.Write);
    }
  }
}
