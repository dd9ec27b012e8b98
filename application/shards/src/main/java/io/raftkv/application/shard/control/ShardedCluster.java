package io.raftkv.application.shard.control;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.shard.placement.ClusterView;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.RetryBudget;
import io.raftkv.application.shard.routing.ShardStatsCollector;
import io.raftkv.domain.shard.Shard;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The membership of a sharded cluster. It is that of the first group, but refuses to remove a node
 * that a shard needs for its quorum.
 */
public final class ShardedCluster implements Cluster {
  private static final ChangeReply ELECTING = new ChangeReply.Unavailable(Refusal.NO_LEADER);
  private static final ChangeReply CATCHING_UP =
      new ChangeReply.Refused(
          "holds_shards",
          "a shard would have no quorum without this node, since another of its replicas has"
              + " failed or is catching up; wait until raftkv_shards_missing_replicas is 0");

  private final Cluster first;
  private final LocalReplicas groups;

  public ShardedCluster(Cluster first, LocalReplicas groups) {
    this.first = first;
    this.groups = groups;
  }

  @Override
  public CompletableFuture<ChangeReply> remove(String nodeId) {
    if (groups.map().all().isEmpty()) {
      return first.remove(nodeId);
    }
    return new RetryBudget(groups)
        .repeat(
            () ->
                groups
                    .shardClient()
                    .stats()
                    .withFreshView(
                        view -> obstacle(nodeId, view),
                        why -> Optional.of(new ChangeReply.Unavailable(why))),
            obstacle -> obstacle.filter(List.of(ELECTING, CATCHING_UP)::contains).isPresent())
        .thenCompose(
            obstacle ->
                obstacle
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> first.remove(nodeId)));
  }

  /** Returns the reply that prevents the removal of the node. */
  private CompletableFuture<Optional<ChangeReply>> obstacle(String nodeId, ClusterView view) {
    ShardStatsCollector stats = groups.shardClient().stats();
    List<Shard> needing = view.needing(nodeId);
    ChangeReply reply = null;
    if (view.node(nodeId) != null && !needing.isEmpty()) {
      reply = refusal(nodeId, needing, view.silentHolders(needing, nodeId));
    } else if (view.node(nodeId) != null
        && view.withUnknownVoters().stream()
            .anyMatch(shard -> stats.mayHaveReplica(nodeId, shard))) {
      reply = ELECTING;
    } else if (view.node(nodeId) != null && view.isNeededNow(nodeId, stats::hasWorkingReplica)) {
      reply = CATCHING_UP;
    }
    return CompletableFuture.completedFuture(Optional.ofNullable(reply));
  }

  private static ChangeReply refusal(String nodeId, List<Shard> needing, List<String> silent) {
    return new ChangeReply.Refused(
        "holds_shards",
        "shard "
            + needing.getFirst().id()
            + (needing.size() > 1 ? " and " + (needing.size() - 1) + " more" : "")
            + " would have no quorum without "
            + nodeId
            + (silent.isEmpty()
                ? "; move"
                : "; wait until these nodes run and have joined: "
                    + String.join(", ", silent)
                    + "; or move")
            + " its replicas away first: kvcli shard balance --drain "
            + nodeId);
  }

  @Override
  public @Nullable UUID id() {
    return first.id();
  }

  @Override
  public Leadership leadership() {
    return first.leadership();
  }

  @Override
  public List<Election> elections() {
    return first.elections();
  }

  @Override
  public CompletableFuture<List<Member>> members() {
    return first.members();
  }

  @Override
  public List<Member> lastReported() {
    return first.lastReported();
  }

  @Override
  public Map<String, List<String>> securitySettings() {
    return first.securitySettings();
  }

  @Override
  public Map<String, String> duplicates() {
    return first.duplicates();
  }

  @Override
  public CompletableFuture<ChangeReply> join(JoinRequest newcomer) {
    return first.join(newcomer);
  }

  @Override
  public CompletableFuture<ChangeReply> promote(String learner) {
    return first.promote(learner);
  }

  @Override
  public CompletableFuture<ChangeReply> register(Registration registration) {
    return first.register(registration);
  }

  @Override
  public CompletableFuture<ChangeReply> unregister(Registration registration) {
    return first.unregister(registration);
  }

  @Override
  public List<Registration> registrations() {
    return first.registrations();
  }

  @Override
  public boolean isLearner() {
    return first.isLearner();
  }

  @Override
  public CompletableFuture<ChangeReply> stepDown() {
    return first.stepDown();
  }

  @Override
  public CompletableFuture<ChangeReply> transfer(String nodeId) {
    return first.transfer(nodeId);
  }

  @Override
  public boolean isSteady(String nodeId) {
    return first.isSteady(nodeId);
  }
}
