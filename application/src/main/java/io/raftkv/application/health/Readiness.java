package io.raftkv.application.health;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.AlarmCode;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeStatus;
import io.raftkv.application.cluster.ClusterState;
import io.raftkv.application.cluster.NodeGroups;
import io.raftkv.application.cluster.WriteHold;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.Replication;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules that say whether a node is ready for clients, and whether it needs a restart.
 * Thread-safe.
 */
public final class Readiness {
  /** The code of a node without a leader, and so without a quorum. */
  public static final String NO_LEADER = "no_leader";

  /** The largest lag of a ready node, in entries. Beyond it, reads are slow and data too old. */
  private static final long LAG_MAX = 1_000;

  private final NodeGroups shards;
  private final Replication replication;
  private final ClusterState cluster;
  private final ReadGate readGate;
  private final ReadWarmup reads;
  private final HealthMonitor health;
  private final boolean requiresCredentials;
  private volatile Phase phase = Phase.RECOVERING;

  /** The phases of a node's life. */
  public enum Phase {
    RECOVERING,
    SERVING,
    DRAINING
  }

  /**
   * Creates the rules for a node that is reading its log.
   *
   * @param requiresCredentials whether the node is of no use until its first user exists
   */
  public Readiness(
      Replication first,
      NodeGroups shards,
      ReadWarmup reads,
      HealthMonitor health,
      boolean requiresCredentials) {
    this.shards = shards;
    this.replication = first;
    this.cluster = shards.cluster();
    this.readGate = cluster.readGate();
    this.reads = reads;
    this.health = health;
    this.requiresCredentials = requiresCredentials;
  }

  /** Notes that the node has begun to serve, or to stop. */
  public void enter(Phase next) {
    phase = next;
  }

  /**
   * Returns why the node needs a restart; null if it does not. A full disk, a missing leader or a
   * log that takes long to read are no reasons: a restart would not help.
   */
  public NodeStatus.@Nullable FatalCondition fatalCondition() {
    if (phase != Phase.SERVING) {
      return null;
    }
    if (replication.participation().needsRestart() || shards.needsRestart()) {
      NodeStatus.NotReady why = reason(Refusal.LOG_FAILED);
      return new NodeStatus.FatalCondition(why.code(), why.message());
    }
    return health.status().fatalCondition();
  }

  /** Returns why the node should get no traffic; null if it should. */
  public NodeStatus.@Nullable NotReady notReady() {
    return notReady(replication.cluster().leadership());
  }

  /** Works as {@link #notReady()}, for a leadership of the first group that the caller has read. */
  public NodeStatus.@Nullable NotReady notReady(Leadership leadership) {
    return switch (phase) {
      case RECOVERING ->
          because(
              "recovering",
              Objects.requireNonNullElse(
                  replication.participation().trouble(), "the node is reading its log; wait"));
      case DRAINING -> because("draining", "the node is stopping; use another one");
      case SERVING -> whileServing(leadership);
    };
  }

  private NodeStatus.@Nullable NotReady whileServing(Leadership leadership) {
    Refusal unavailable = replication.log().unavailableReason();
    if (unavailable == null && cluster.view().restored()) {
      return because("recovering", "the store is starting from a backup; wait");
    }
    HealthStatus well = health.status();
    NodeStatus.NotReady byHealth = well.notReady();
    Replication.Participation part = replication.participation();
    if (part.joining()) {
      return because(
          "joining",
          "the node is waiting to join its cluster; "
              + Objects.requireNonNullElse(part.trouble(), "its log has the reason of a refusal"));
    }
    if (unavailable == Refusal.NO_LEADER && (well.isDiskStalled() || well.isCutOff())) {
      return byHealth; // the cause is this node's own: a vote, too, needs the disk
    }
    Replication.ListDifference list = unavailable == null ? null : replication.listDifference();
    if (unavailable == Refusal.NO_LEADER) {
      String cause = replication.withheldVote();
      return because(
          NO_LEADER,
          "no leader elected: "
              + (cause == null ? Quorum.of(replication.cluster().lastReported()).text() : cause)
              + (list == null ? "" : "; " + list.text()));
    }
    if (unavailable == Refusal.RECOVERING && list != null && list.stopsService()) {
      return because(AlarmCode.MEMBERS_DIFFER.code(), list.text());
    }
    if (unavailable != null) {
      NodeStatus.NotReady why = reason(unavailable);
      return part.trouble() == null ? why : because(why.code(), part.trouble());
    }
    if (byHealth == null && part.cannotCallLeader()) {
      return because(
          HealthStatus.CUT_OFF,
          "the leader does not answer the calls of this node; check the network to the"
              + " leader's raft.raft_addr");
    }
    return behind(part, leadership, byHealth);
  }

  /** Returns why a node whose log takes writes is not ready yet, or null if it is. */
  private NodeStatus.@Nullable NotReady behind(
      Replication.Participation part,
      Leadership leadership,
      NodeStatus.@Nullable NotReady byHealth) {
    if (readGate.hasCaughtUp() && awaitsFirstUser()) {
      return firstUserMissing();
    }
    WriteHold hold = cluster.hold();
    if (byHealth == null && readGate.hasCaughtUp() && hold != null && hold.isStarting()) {
      return because("recovering", hold.why());
    }
    if (byHealth == null && readGate.hasCaughtUp() && !cluster.time().givesDeadlines()) {
      return because("recovering", "the node is learning the store's time; wait");
    }
    if (byHealth == null && replication.isRegainingVote()) {
      return because("catching_up", "the node is learning whether its log is complete; wait");
    }
    long lag =
        Math.max(leadership.commitIndex(), part.leaderCommitIndex()) - leadership.appliedIndex();
    if (byHealth != null || (reads.arePrompt() && lag <= LAG_MAX)) {
      String shard = byHealth == null ? shards.unavailableReason() : null;
      return shard == null ? byHealth : because("catching_up", shard);
    }
    String withheld = replication.withheldVote();
    if (withheld != null) {
      return because("catching_up", withheld);
    }
    return because(
        "catching_up",
        lag > LAG_MAX
            ? "the node is " + lag + " entries behind the others; wait"
            : "the node has started, and is catching up with the others; wait");
  }

  private static NodeStatus.NotReady firstUserMissing() {
    return because("founding", "the first user is being created; wait");
  }

  /** Returns whether the first user is missing, so that all credentials are refused. */
  private boolean awaitsFirstUser() {
    return requiresCredentials && !cluster.auth().hasAdmin();
  }

  private static NodeStatus.NotReady reason(Refusal unavailable) {
    return switch (unavailable) {
      case NO_LEADER -> because(NO_LEADER, "no leader elected");
      case DISK_FULL ->
          because("disk_full", "the disk is full; make room, and the node accepts writes again");
      case LOG_STALLED ->
          because(
              "log_stalled",
              "the write-ahead log gets no new file; the server's log says why; once that is"
                  + " mended, the node accepts writes again");
      case LOG_FAILED ->
          because(
              "log_failed",
              "the write-ahead log cannot be written; see the server's log, then restart the node");
      case RECOVERING -> because("recovering", "the node is catching up with the others; wait");
      case REMOVED -> because("removed", "the node was removed from its cluster");
      case DIVERGED -> because("diverged", "the node's state differs from that of the other nodes");
      case OUTDATED -> because("outdated", "the node runs an older version than the others");
      case OVERLOADED,
          STORE_FULL,
          OVER_QUOTA,
          NOT_PRIMARY,
          TIMED_OUT,
          TOO_LARGE,
          UPGRADING,
          MOVED,
          SHUTTING_DOWN ->
          because("not_ready", "the log accepts no writes at the moment");
    };
  }

  private static NodeStatus.NotReady because(String code, String message) {
    return new NodeStatus.NotReady(code, message);
  }
}
