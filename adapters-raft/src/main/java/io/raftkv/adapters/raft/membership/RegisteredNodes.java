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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Looks for nodes at the registered or listed addresses that the cluster does not use yet. The
 * leader admits a new node at a registered address, and follows a member that has moved.
 * Thread-safe.
 */
public final class RegisteredNodes {
  private static final Logger LOG = LogManager.getLogger(RegisteredNodes.class);

  private final CurrentReplica current;

  private final StatusGossip gossip;
  private final MembershipChanger membership;
  private final RaftThreads threads;
  private final ListedAddresses listed;
  private final AtomicBoolean isLooking = new AtomicBoolean();

  /** The last refusal that was logged for each registration, so that it is logged once. */
  private final Map<Registration, String> refusals = new ConcurrentHashMap<>();

  public RegisteredNodes(
      CurrentReplica current,
      StatusGossip gossip,
      MembershipChanger membership,
      RaftThreads threads,
      ListedAddresses listed) {
    this.listed = listed;
    this.current = current;

    this.gossip = gossip;
    this.membership = membership;
    this.threads = threads;
  }

  /** Looks once. Called regularly. Does not block. */
  public void tick() {
    ReplicaInfo info = current.info();
    Replica replica = current.get();
    if (info == null || replica == null) {
      return;
    }
    boolean mayBeLost = listed.mayBeLost(info);
    if (!mayBeLost
        && info.members().registrations().isEmpty()
        && listed.candidates(info.members()).isEmpty()) {
      replica.redirect(Map.of());
    } else if (!isLooking.getAndSet(true)) {
      threads.work(
          () -> {
            try {
              look(replica, info.members(), info.leads());
              if (mayBeLost) {
                listed.askForRemoval();
              }
            } finally {
              isLooking.set(false);
            }
          });
    }
  }

  private void look(Replica replica, Members members, boolean leads) {
    refusals.keySet().retainAll(members.registrations());
    Map<String, String> moved = new HashMap<>();
    Map<Registration, String> found = new LinkedHashMap<>();
    for (Registration one : members.registrations()) {
      String inUse = members.address(one.nodeId());
      if (inUse == null) {
        PeerStatus report = leads ? gossip.reportAt(one.address()) : null;
        if (report != null) {
          found.put(one, report.nodeId());
        }
      } else if (!one.hasAddress(inUse)
          && !gossip.isAt(one.nodeId(), inUse)
          && gossip.isAt(one.nodeId(), one.address())) {
        moved.put(inUse, one.address());
        found.put(one, one.nodeId());
      }
    }
    Map<String, String> atListed = listed.moved(members);
    atListed.forEach(
        (name, address) -> moved.put(Objects.requireNonNull(members.address(name)), address));
    replica.redirect(moved); // if a majority has moved, the election itself needs the new addresses
    if (leads) {
      found.forEach(this::admit);
    }
    if (leads && !atListed.isEmpty()) {
      var _ = membership.move(atListed); // a refusal is the same that AddressUpdater logs
    }
  }

  private void admit(Registration registration, String nodeId) {
    if (membership.make(ChangeKind.ADMIT, nodeId, registration.address())
            instanceof ChangeReply.Refused(String code, String reason)
        && !MembershipChanger.isOvertaken(code)
        && !reason.equals(refusals.put(registration, reason))) {
      LOG.warn("{} at {} was not admitted: {}", nodeId, registration.address(), reason);
    }
  }
}
