package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Registration;
import java.util.Map;
import java.util.Optional;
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
  private final PeerCalls peers;
  private final StatusGossip gossip;
  private final MembershipChanger membership;
  private final RaftThreads threads;
  private final AtomicBoolean isLooking = new AtomicBoolean();

  /** The last refusal that was logged for each registration, so that it is logged once. */
  private final Map<Registration, String> refusals = new ConcurrentHashMap<>();

  public RegisteredNodes(
      CurrentReplica current,
      PeerCalls peers,
      StatusGossip gossip,
      MembershipChanger membership,
      RaftThreads threads) {
    this.current = current;
    this.peers = peers;
    this.gossip = gossip;
    this.membership = membership;
    this.threads = threads;
  }

  /** Looks once, if this node leads. Called regularly. Does not block. */
  public void tick() {
    ReplicaInfo info = current.info();
    if (info == null
        || !info.leads()
        || info.members().registrations().isEmpty()
        || isLooking.getAndSet(true)) {
      return;
    }
    Members members = info.members();
    refusals.keySet().retainAll(members.registrations());
    threads.work(
        () -> {
          try {
            members.registrations().forEach(one -> look(one, members.address(one.nodeId())));
          } finally {
            isLooking.set(false);
          }
        });
  }

  private void look(Registration registration, @Nullable String inUse) {
    if (inUse != null
        && (registration.hasAddress(inUse) || registration.nodeId().equals(nodeAt(inUse)))) {
      return;
    }
    String address = registration.address();
    String found = nodeAt(address);
    if (found != null
        && (registration.isPending() || found.equals(registration.nodeId()))
        && membership.make(ChangeKind.ADMIT, found, address)
            instanceof ChangeReply.Refused(_, String reason)
        && !reason.equals(refusals.put(registration, reason))) {
      LOG.warn("{} at {} was not admitted: {}", found, address, reason);
    }
  }

  /** Returns the name of the node that answers at the address, or null. */
  private @Nullable String nodeAt(String address) {
    return peers
                .call(address, new PeerMessage.Report(gossip.ownReport()), PeerCalls.SHORT_TIMEOUT)
                .handle((response, _) -> Optional.ofNullable(response))
                .join()
                .orElse(null)
            instanceof PeerMessage.ReportReply(var report, _)
        ? report.nodeId()
        : null;
  }
}
