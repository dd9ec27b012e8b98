package io.raftkv.adapters.raft.gossip;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.JoinState;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.clock.StoreClock;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds the {@link PeerStatus} reports that this node sends to the other nodes. Thread-safe. */
public final class LocalStatus {
  static final String DISK_STALLED = "disk_stalled";

  private final PeerNetwork network;
  private final LocalIdentity identity;
  private final JoinState joinState;
  private final ServingState serving;
  private final CurrentReplica current;
  private final AppliedIndex applied;
  private final StoreClock clock;

  public LocalStatus(GroupContext context, PeerNetwork network, StoreClock clock) {
    this.network = network;
    this.identity = context.identity();
    this.joinState = context.joinState();
    this.serving = context.serving();
    this.current = context.current();
    this.applied = context.applied();
    this.clock = clock;
  }

  /** Returns a report with these hashes of the state. */
  PeerStatus write(List<PeerStatus.Sample> samples) {
    boolean logIsBusy = current.isLogBusy();
    ReplicaInfo info = current.info(logIsBusy);
    Members members = info == null ? current.members() : info.members();
    UUID clusterId = identity.clusterId();
    return new PeerStatus(
        identity.nodeId(),
        identity.release(),
        clusterId == null ? joinState.clusterToCreate() : clusterId,
        identity.incarnation(),
        identity.hasJoined(),
        identity.address(),
        network.clients(),
        info == null ? Leadership.FOLLOWER : info.role(),
        info == null ? -1 : info.term(),
        info == null ? -1 : info.lastIndex(),
        info == null ? -1 : info.commitIndex(),
        applied.get(),
        members.index(),
        List.copyOf(members.all().keySet()),
        unavailableReason(),
        samples,
        clock.wallMillis(),
        info == null || logIsBusy ? -1 : info.lastTerm(), // the end is not up to date then
        condition(),
        securitySettings(),
        clock.report(),
        voterList());
  }

  /**
   * Returns the report of a node that has not opened its log yet, with the identity that it would
   * take.
   */
  public PeerStatus writeBeforeStart(Member self) {
    return new PeerStatus(
        self.nodeId(),
        identity.release(),
        self.clusterId(),
        self.incarnation(),
        false,
        identity.address(),
        network.clients(),
        Leadership.FOLLOWER,
        -1,
        -1,
        -1,
        -1,
        -1,
        List.of(),
        "",
        List.of(),
        clock.wallMillis(),
        -1,
        null,
        securitySettings(),
        clock.report(),
        voterList());
  }

  /** Returns why this new node must not join the sender of the report; null if it may. */
  @Nullable String joinRefusal(PeerStatus member) {
    String stranger =
        voterList()
            .strangerReason(
                identity.nodeId(), identity.address(), member.voterList(), member.members());
    if (stranger != null) {
      joinState.waitsBecause("this node joins no other cluster than its own: " + stranger);
    }
    return stranger == null ? network.joinRefusal(member.securitySettings()) : stranger;
  }

  private VoterList voterList() {
    return identity.isInFirstGroup() ? network.voterList() : VoterList.NONE;
  }

  String unavailableReason() {
    Refusal refusal = serving.refusal();
    if (refusal != null) {
      return ServingState.code(refusal);
    }
    if (network.duplicates().includesSelf()) { // so that no shard moves the member to this server
      return ServingState.code(Refusal.REMOVED);
    }
    if (network.isStopping()) {
      return ServingState.code(Refusal.SHUTTING_DOWN);
    }
    return serving.isDiskStalled() ? DISK_STALLED : "";
  }

  /** Leaves out the settings for a shard, since nodes compare them only in the first group. */
  private @Nullable NodeCondition condition() {
    NodeCondition own = network.condition();
    return own == null || identity.isInFirstGroup() ? own : own.withSettings(null);
  }

  /** Returns none for a shard, since nodes compare them only in the first group. */
  private List<String> securitySettings() {
    return identity.isInFirstGroup() ? network.options().securitySettings().get() : List.of();
  }
}
