package io.raftkv.application.standalone;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.Election;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.domain.hash.AppliedState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of a node without peers: the node leads itself and accepts no members. Its address
 * for peers is empty. Thread-safe.
 */
public final class StandaloneCluster implements Cluster {
  private static final String NO_ADDRESS = "";
  private static final ChangeReply ALONE =
      new ChangeReply.Refused(
          "standalone",
          "this node runs alone; to form a cluster, stop it, run raftkv migrate DATA_DIR, and start"
              + " it with raft.enabled and raft.bootstrap (see docs/cluster.md)");

  private final String nodeId;
  private final String version;
  private final Supplier<AppliedState> state;
  private final Supplier<@Nullable String> unavailableReason;
  private final Supplier<@Nullable NodeCondition> condition;
  private final LongSupplier nanoTime;
  private final long beganNanos;
  private volatile @Nullable String http;
  private volatile @Nullable String grpc;
  private volatile Map<String, String> others = Map.of();

  /**
   * Creates the cluster of a node.
   *
   * @param version the version of this program
   * @param unavailableReason the code of the reason why the node is not ready; null if it is
   * @param condition the node's condition; null while unknown
   */
  public StandaloneCluster(
      String nodeId,
      String version,
      Supplier<AppliedState> state,
      Supplier<@Nullable String> unavailableReason,
      Supplier<@Nullable NodeCondition> condition,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.nodeId = nodeId;
    this.beganNanos = nanoTime.getAsLong();
    this.version = version;
    this.state = state;
    this.unavailableReason = unavailableReason;
    this.condition = condition;
  }

  /** Sets the addresses at which clients reach the node; that of gRPC is empty if unused. */
  void servesClientsAt(String httpAddress, String grpcAddress) {
    http = httpAddress.isEmpty() ? null : httpAddress;
    grpc = grpcAddress.isEmpty() ? null : grpcAddress;
  }

  /** Sets the addresses of further APIs by their names. */
  void servesClientsAt(Map<String, String> addresses) {
    others = Map.copyOf(addresses);
  }

  /**
   * Returns the node's own leadership. The index of the newest snapshot is always 0, since the log
   * keeps it to itself.
   */
  @Override
  public Leadership leadership() {
    AppliedState view = state.get();
    long index = view.appliedIndex();
    return new Leadership(
        nodeId,
        Leadership.STANDALONE,
        nodeId,
        NO_ADDRESS,
        http,
        grpc,
        view.appliedTerm(),
        index,
        index,
        index,
        view.appliedTerm(),
        0,
        0,
        0,
        (nanoTime.getAsLong() - beganNanos) / 1_000_000,
        0);
  }

  @Override
  public List<Election> elections() {
    return List.of();
  }

  @Override
  public CompletableFuture<List<Member>> members() {
    long index = state.get().appliedIndex();
    return CompletableFuture.completedFuture(
        List.of(
            new Member(
                nodeId,
                NO_ADDRESS,
                true,
                Leadership.STANDALONE,
                http,
                version,
                index,
                index,
                0,
                unavailableReason.get(),
                condition.get(),
                others)));
  }

  @Override
  public CompletableFuture<ChangeReply> join(JoinRequest request) {
    return alone();
  }

  @Override
  public CompletableFuture<ChangeReply> remove(String member) {
    return alone();
  }

  @Override
  public CompletableFuture<ChangeReply> promote(String learner) {
    return alone();
  }

  @Override
  public CompletableFuture<ChangeReply> register(Registration registration) {
    return alone();
  }

  @Override
  public CompletableFuture<ChangeReply> unregister(Registration registration) {
    return alone();
  }

  @Override
  public CompletableFuture<ChangeReply> stepDown() {
    return alone();
  }

  @Override
  public CompletableFuture<ChangeReply> transfer(String member) {
    return member.equals(nodeId)
        ? CompletableFuture.completedFuture(new ChangeReply.Done(nodeId))
        : alone();
  }

  private static CompletableFuture<ChangeReply> alone() {
    return CompletableFuture.completedFuture(ALONE);
  }
}
