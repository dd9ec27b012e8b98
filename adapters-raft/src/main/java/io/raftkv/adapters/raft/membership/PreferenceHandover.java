package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.NodeCondition;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** Transfers the leadership of a group to the voter that {@link PreferredSuccessor} chooses. */
public final class PreferenceHandover {
  private static final Logger LOG = LogManager.getLogger(PreferenceHandover.class);

  private final PreferredSuccessor successor = new PreferredSuccessor();
  private final RaftOptions options;
  private final PeerNetwork network;
  private final CurrentReplica current;
  private final PeerStatusTable reports;
  private final StatusGossip gossip;
  private final MembershipChanger membership;
  private final RaftThreads threads;

  public PreferenceHandover(
      GroupContext context,
      PeerNetwork network,
      PeerStatusTable reports,
      StatusGossip gossip,
      MembershipChanger membership) {
    this.options = context.options();
    this.network = network;
    this.current = context.current();
    this.reports = reports;
    this.gossip = gossip;
    this.membership = membership;
    this.threads = context.threads();
  }

  /** Begins a transfer if one is due. One thread calls this every second. Does not block. */
  public void tick() {
    ReplicaInfo info = current.info();
    NodeCondition own = network.condition();
    if (info == null || own == null) {
      return;
    }
    String next = successor.check(info, own, name -> reports.recent(name));
    if (next != null && !membership.isChanging()) {
      threads.work(() -> transfer(next, PeerStatus.isSlow(own)));
    }
  }

  private void transfer(String next, boolean isSlow) {
    if (!network.handovers().tryAcquire()) {
      return; // the next tick tries again
    }
    try {
      successor.attempted(next);
      String address = current.members().address(next);
      // A transfer to a node that has just failed would hold up writes until its timeout.
      if (address != null
          && gossip.isAt(next, address)
          && membership.make(ChangeKind.TRANSFER, next, "") instanceof ChangeReply.Done) {
        LOG.info(
            "{} leads {} now, because {}",
            next,
            options.isFirst() ? "the cluster" : options.group(),
            isSlow ? "this node is slow" : "it is more willing to lead");
      }
    } finally {
      network.handovers().release();
    }
  }
}
