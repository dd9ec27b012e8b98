package io.raftkv.application.port.log;

import io.raftkv.application.api.admin.Cluster;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The way in which a log is kept: on this node alone, or on several nodes that agree on it. Nothing
 * behind this port depends on which it is. Thread-safe.
 */
public interface Replication {
  /**
   * Recovers the state from what is on disk, then takes appends. Called once. Blocks.
   *
   * @throws IOException if the disk fails; acknowledged entries are not lost
   */
  LogStart start(ReplicatedState state) throws IOException;

  /** Returns the log, which {@link #start} starts. */
  ReplicatedLog log();

  /** Returns the barrier that makes reads linearizable. */
  ReadBarrier barrier();

  /**
   * Reads the stored batches that the state has not applied, whether or not they are committed.
   * Does not block. The result is false if some could not be read. A log that applies all at its
   * start has none.
   */
  default CompletableFuture<Boolean> readUnapplied(Consumer<CommandBatch> reader) {
    return CompletableFuture.completedFuture(true);
  }

  /** Returns the term in which this node leads. */
  LeaderTerm leaderTerm();

  /**
   * Returns a way to ask the leader about leases, whichever node that is.
   *
   * @param own responds while this node leads
   */
  LeaseRenewer leaseRenewer(LeaseRenewer own);

  /**
   * Returns a way to get values from the other replicas.
   *
   * @param own the state from which they get values in turn
   */
  default ValueReplicas valueReplicas(StateMachine own) {
    return ValueReplicas.NONE;
  }

  /** Returns the members, as operators see them. */
  Cluster cluster();

  /** Returns the clock that stamps the log while this node leads. */
  InstantSource clock();

  /**
   * Returns whether this node joined the group after its creation, as every node with a new disk
   * does. Such a node may have voted with files that it no longer has.
   */
  boolean wasAdmitted();

  /** Returns how this node takes part now. */
  Participation participation();

  /** Returns {@link Participation#needsRestart}, which a node asks often of each shard. */
  default boolean needsRestart() {
    return participation().needsRestart();
  }

  /** Returns why this node helps to elect no leader, and what to do; null if it does help. */
  default @Nullable String withheldVote() {
    return null;
  }

  /**
   * Returns how the voters differ from the list in this node's settings; null if that does not
   * matter.
   */
  default @Nullable ListDifference listDifference() {
    return null;
  }

  /**
   * A difference between the voters and a node's list.
   *
   * @param text names both, and what to do
   * @param stopsService whether the node serves no clients, since another cluster could have the
   *     same list
   */
  record ListDifference(String text, boolean stopsService) {}

  /** Returns whether this node is about to vote again, and will open its log anew for that. */
  default boolean isRegainingVote() {
    return false;
  }

  /**
   * The part that a node takes.
   *
   * @param joining whether the node still waits to become a member
   * @param trouble why the node does not serve, in words for people; null if nothing prevents it
   * @param needsRestart whether only a restart of the process lets the node serve again
   * @param ended whether the node takes no part although no reason is known
   * @param leaderCommitIndex the last commit index that the leader has reported; 0 without a recent
   *     report
   * @param mismatches the number of other nodes whose state after the same entry differs
   * @param clockAheadMillis how far this node's clock is ahead of the store's time; negative if it
   *     is behind
   * @param cannotCallLeader whether the node follows a leader that does not answer its calls
   */
  record Participation(
      boolean joining,
      @Nullable String trouble,
      boolean needsRestart,
      boolean ended,
      long leaderCommitIndex,
      int mismatches,
      long clockAheadMillis,
      boolean cannotCallLeader) {}

  /**
   * Sets the addresses at which clients reach this node, {@code host:port} each.
   *
   * @param grpc the address of gRPC; empty if gRPC is not served
   */
  void servesClientsAt(String http, String grpc);

  /**
   * Sets the addresses at which clients reach the further APIs of this node, {@code host:port} each
   * by the name of the API.
   */
  void servesClientsAt(Map<String, String> others);

  /**
   * Sets what learns of committed writes that any group of this node has lost. Called before {@link
   * #start}.
   *
   * @param listener gets the folders that keep those writes whenever they change, on any thread
   */
  default void reportLostWrites(Consumer<List<String>> listener) {}

  /** Sets whether the disk of the log has stalled, so that no node makes this one the leader. */
  void diskStalled(boolean now);

  /**
   * Transfers the leadership to another node if this one leads and there is another. Does not
   * block.
   *
   * @param why the reason, for the log
   */
  void yieldLeadership(String why);

  /**
   * Transfers the leadership before the node stops, if this node leads and there is another.
   * Clients are served meanwhile, and need not wait for an election. From now on, other nodes do
   * not transfer the leadership of any group to this one. Blocks for three seconds at most.
   */
  void handOver();
}
