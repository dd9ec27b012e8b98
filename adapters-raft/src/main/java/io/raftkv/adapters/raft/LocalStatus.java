package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.peer.PeerStatus;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Leadership;
import io.raftkv.application.api.Refusal;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;

/** Writes the reports of this node about itself, for the other nodes. Safe for any thread. */
final class LocalStatus {
  private static final String DISK_STALLED = "disk_stalled";

  private final PeerNetwork network;
  private final LocalIdentity identity;
  private final JoinState joining;
  private final ServingState serving;
  private final CurrentReplica current;
  private final AppliedIndex applied;
  private final InstantSource clock;

  LocalStatus(
      PeerNetwork network,
      LocalIdentity identity,
      JoinState joining,
      ServingState serving,
      CurrentReplica current,
      AppliedIndex applied,
      InstantSource clock) {
    this.network = network;
    this.identity = identity;
    this.joining = joining;
    this.serving = serving;
    this.current = current;
    this.applied = applied;
    this.clock = clock;
  }

  /** Returns a report with these hashes of the state. */
  PeerStatus write(List<PeerStatus.Sample> samples) {
    boolean logIsBusy = current.isLogBusy();
    ReplicaInfo info = current.info();
    Members members = info == null ? current.members() : info.members();
    UUID clusterId = identity.clusterId();
    Refusal refusal = serving.refusal();
    return new PeerStatus(
        identity.nodeId(),
        identity.release(),
        clusterId == null ? joining.clusterToCreate() : clusterId,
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
        members.names(),
        refusal != null ? ServingState.code(refusal) : serving.isDiskStalled() ? DISK_STALLED : "",
        samples,
        clock.millis(),
        info == null || logIsBusy ? -1 : info.lastTerm(), // the end is not up to date then
        network.condition());
  }

  /** Returns the report of a node that has not opened its log yet, and says who it would be. */
  PeerStatus writeBeforeStart(Member self) {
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
        clock.millis(),
        -1);
  }
}
