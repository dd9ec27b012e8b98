package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Registration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Looks for nodes at the registered addresses that the cluster does not use yet. The leader admits
 * a new node there, and follows a member that has moved there. Thread-safe.
 */
public final class RegisteredNodes {
  private static final Logger LOG = LogManager.getLogger(RegisteredNodes.class);

  private final CurrentReplica current;

  private final StatusGossip gossip;
  private final MembershipChanger membership;
  private final RaftThreads threads;
  private final AtomicBoolean isLooking = new AtomicBoolean();

  /** The last refusal that was logged for each registration, so that it is logged once. */
  private final Map<Registration, String> refusals = new ConcurrentHashMap<>();

  public RegisteredNodes(
      CurrentReplica current,
      StatusGossip gossip,
      MembershipChanger membership,
      RaftThreads threads) {
    this.current = current;

    this.gossip = gossip;
    this.membership = membership;
    this.threads = threads;
  }

  /** Looks once. Called regularly. Does not block. */
  public void tick() {
    ReplicaInfo info = current.info();
    if (info == null || info.members().registrations().isEmpty() || isLooking.getAndSet(true)) {

      return;
    }
    Members members = info.members();
    refusals.keySet().retainAll(members.registrations());
    threads.work(
        () -> {
          try {
            members
                .registrations()
                .forEach(one -> look(one, members.address(one.nodeId()), info.leads()));
          } finally {
            isLooking.set(false);
          }
        });
  }

  private void look(Registration registration, @Nullable String inUse, boolean leads) {
    String address = registration.address();
    String nodeId = registration.nodeId();
    if (inUse == null) {
      PeerStatus found = leads ? gossip.reportAt(address) : null;
      if (found != null) {
        admit(registration, found.nodeId());
      }
      return;
    }
    boolean hasMoved =
        !registration.hasAddress(inUse)
            && !gossip.isAt(nodeId, inUse)
            && gossip.isAt(nodeId, address);
    Replica replica = current.get();
    if (replica != null) { // if a majority has moved, the election itself needs the new addresses
      replica.redirect(nodeId, inUse, hasMoved ? address : inUse);
    }
    if (hasMoved && leads) {
      admit(registration, nodeId);
    }
  }

  private void admit(Registration registration, String nodeId) {
    if (membership.make(ChangeKind.ADMIT, nodeId, registration.address())
            instanceof ChangeReply.Refused(_, String reason)
        && !reason.equals(refusals.put(registration, reason))) {
      LOG.warn("{} at {} was not admitted: {}", nodeId, registration.address(), reason);
    }
  }
}
