package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.network.RemovalCheck;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Leadership;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the members that run at the addresses in this node's list, and no longer at those in the
 * log. If all have moved at once, only the list tells where they are. Thread-safe.
 */
public final class ListedAddresses {
  private final LocalIdentity identity;
  private final VoterList list;
  private final RemovalCheck strangers;
  private final PeerStatusTable reports;
  private final StatusGossip gossip;

  public ListedAddresses(
      GroupContext context, PeerNetwork network, PeerStatusTable reports, StatusGossip gossip) {
    this.identity = context.identity();
    this.list = network.voterList();
    this.strangers = network.removalCheck(context.options().group());
    this.reports = reports;
    this.gossip = gossip;
  }

  /** Returns the listed addresses at which members may be, by their names. Does not block. */
  Map<String, String> candidates(Members members) {
    Map<String, String> candidates = new HashMap<>();
    members
        .all()
        .forEach(
            (name, inUse) -> {
              String listed = list.voters().getOrDefault(name, inUse);
              PeerStatus report = reports.recent(name);
              String own =
                  name.equals(identity.nodeId())
                      ? identity.address()
                      : report == null ? listed : report.address();
              if (!listed.equals(inUse) && listed.equals(own)) {
                candidates.put(name, listed);
              }
            });
    return candidates;
  }

  /** Returns whether only the list may lead this node to its cluster's leader. Does not block. */
  boolean mayBeLost(ReplicaInfo info) {
    return list.isBinding() && info.leaderId() == null && identity.hasJoined();
  }

  /**
   * Reports to a listed leader that does not have this node. So a node learns of its removal even
   * if all members that it knows have moved or left meanwhile. Blocks.
   */
  void askForRemoval() {
    for (PeerStatus report : strangers.reportsOf(list.voters().values())) {
      String address = list.voters().get(report.nodeId());
      if (address != null
          && report.role().equals(Leadership.LEADER)
          && Objects.equals(report.clusterId(), identity.clusterId())
          && !report.members().contains(identity.nodeId())) {
        var _ = gossip.pollWhenReady(report.nodeId(), address, PeerCalls.SHORT_TIMEOUT).join();
      }
    }
  }

  /** Returns the new addresses of the members that have moved, by their names. Blocks. */
  Map<String, String> moved(Members members) {
    Map<String, String> candidates = candidates(members);
    // An outdated list may name a node of another cluster, which must not hear of this one.
    Set<String> ours =
        strangers.reportsOf(candidates.values()).stream()
            .filter(report -> Objects.equals(report.clusterId(), identity.clusterId()))
            .map(PeerStatus::nodeId)
            .collect(Collectors.toSet());
    candidates
        .entrySet()
        .removeIf(
            member ->
                !ours.contains(member.getKey())
                    || staysAt(
                        member.getKey(),
                        Objects.requireNonNull(members.address(member.getKey())),
                        member.getValue())
                    || !gossip.isAt(member.getKey(), member.getValue()));
    return candidates;
  }

  /**
   * A binding list may give a new name to a member's socket, such as a host name for an address.
   */
  private boolean staysAt(String name, String known, String listed) {
    PeerStatus report = gossip.memberAt(name, known);
    return report != null
        && !report.isRemoved()
        && !(list.isBinding() && report.address().equals(listed));
  }
}
