package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.JoinState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.member.Timeline;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.rpc.TimelineCheck.Caller;
import io.raftkv.domain.OldestRelease;
import java.io.IOException;
import java.util.Map;
import java.util.UUID;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Makes this node ready to join a cluster when the leader of that cluster asks for it. */
public final class JoinHandler {
  private static final Logger LOG = LogManager.getLogger(JoinHandler.class);

  private final LocalIdentity identity;
  private final JoinState joinState;
  private final CurrentReplica current;
  private final ReplicaSupervisor supervisor;

  public JoinHandler(GroupContext context, ReplicaSupervisor supervisor) {
    this.identity = context.identity();
    this.joinState = context.joinState();
    this.current = context.current();
    this.supervisor = supervisor;
  }

  /**
   * Creates the log of the asking leader's cluster, which is empty until the leader adds this node.
   * Returns why this node cannot join, or an empty text if it is ready. Blocks.
   */
  public synchronized String prepare(PeerMessage.Prepare request, Caller leader) {
    UUID clusterId = request.clusterId();
    if (!request.nodeId().equals(identity.nodeId())) {
      return "this node is " + identity.nodeId() + ", not " + request.nodeId();
    }
    if (request.format() > identity.release().format()) {
      return "it runs version "
          + identity.release().version()
          + ", which cannot read all data of the cluster; start it with the version of the"
          + " members";
    }
    if (OldestRelease.isAfter(request.format())) {
      return "the cluster runs an older release; " + OldestRelease.ADVICE;
    }
    Member member = identity.member();
    if (member == null
        && (current.get() == null || !(joinState.mode() instanceof StartMode.Join))) {
      return "it was not started to join a cluster (raft.join_addr)";
    }
    try {
      if (member != null) {
        return prepareMember(member, clusterId, leader);
      }
      Member admitted =
          Member.create(
              identity.nodeId(),
              clusterId,
              identity.incarnation().admittedAt(request.configurationIndex()));
      if (!supervisor.create(inTimelineOf(leader, admitted), Map.of())) {
        return "it has just created a cluster of its own; ask again";
      }
      LOG.info("ready to join the cluster {}; waiting until its leader adds this node", clusterId);
      return "";
    } catch (IOException e) {
      LOG.error(
          "this node cannot join the cluster because its disk failed; repair the disk and"
              + " ask again",
          e);
      return "its disk failed: " + e.getMessage();
    }
  }

  private Member inTimelineOf(Caller leader, Member member) {
    Timeline timeline = leader.timeline();
    return timeline != null && identity.isInFirstGroup() ? member.withTimeline(timeline) : member;
  }

  private String prepareMember(Member member, UUID clusterId, Caller leader) throws IOException {
    // A node that was started as an initial member has no history until it gets an entry.
    ReplicaInfo info = current.info();
    boolean mayHaveHistory = info == null || info.members().index() >= 0;
    if (!member.clusterId().equals(clusterId) || (leader.isForeign() && mayHaveHistory)) {
      return "its data belong to another cluster; move its folders away to let it join this one";
    }
    if (member.removed()) {
      return "it was removed from this cluster; move its folders away to let it join again";
    }
    if (leader.isForeign()) {
      identity.change(known -> inTimelineOf(leader, known));
    }
    return "";
  }
}
