package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.ElectionHistory;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.AdvertisedAddresses;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.RegistrationText;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Cluster.Election;
import io.raftkv.application.api.admin.Cluster.JoinRequest;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lists and changes the members and the leader of a Raft group, for operators. Each change is sent
 * to the leader.
 */
public final class RaftClusterAdmin implements Cluster {

  private final PeerNetwork network;
  private final LocalIdentity identity;
  private final CurrentReplica current;
  private final PeerStatusTable reports;
  private final StatusGossip gossip;
  private final MembershipClient changes;
  private final ElectionHistory elections;
  private final SnapshotStore snapshots;
  private final AppliedIndex applied;

  public RaftClusterAdmin(
      GroupContext context,
      PeerNetwork network,
      PeerStatusTable reports,
      StatusGossip gossip,
      MembershipClient changes,
      ElectionHistory elections,
      SnapshotStore snapshots) {
    this.network = network;
    this.identity = context.identity();
    this.current = context.current();
    this.reports = reports;
    this.gossip = gossip;
    this.changes = changes;
    this.elections = elections;
    this.snapshots = snapshots;
    this.applied = context.applied();
  }

  @Override
  public @Nullable UUID id() {
    return identity.clusterId();
  }

  @Override
  public Leadership leadership() {
    ReplicaInfo info = current.info();
    if (info == null) {
      return new Leadership(
          identity.nodeId(),
          Leadership.FOLLOWER,
          null,
          null,
          null,
          null,
          0,
          0,
          applied.get(),
          0,
          0,
          0,
          0,
          elections.changes(),
          0,
          0);
    }
    Replica replica = current.get();
    String leader = info.leaderId();
    AdvertisedAddresses clients = leader == null ? AdvertisedAddresses.NONE : clients(leader);
    return new Leadership(
        identity.nodeId(),
        info.role(),
        leader,
        leader == null ? null : info.members().address(leader),
        emptyToNull(clients.http()),
        emptyToNull(clients.grpc()),
        info.term(),
        Math.max(0, info.commitIndex()),
        applied.get(),
        Math.max(0, info.lastIndex()),
        info.lastTerm(),
        snapshotIndex(),
        Math.max(0, info.members().addresses().size() - 1),
        elections.changes(),
        leader == null ? 0 : elections.leaderMillis(),
        replica == null ? 0 : replica.contactMillis());
  }

  @Override
  public boolean leads() {
    Replica replica = current.get();
    return replica != null && replica.leads() && replica.isOpen();
  }

  private AdvertisedAddresses clients(String nodeId) {
    if (nodeId.equals(identity.nodeId())) {
      return network.clients();
    }
    PeerStatus report = reports.last(nodeId);
    return report == null ? AdvertisedAddresses.NONE : report.clients();
  }

  /** Returns the last entry that the newest snapshot covers; 0 if there is no snapshot. */
  private long snapshotIndex() {
    AppliedState newest = snapshots.newest();
    return newest == null ? 0 : newest.appliedIndex();
  }

  /** Returns what a member had advertised before this node's start. */
  private Map<String, String> advertisedEarlier(String name) {
    var own = identity.member();
    var peer = own == null ? null : own.peers().get(name);
    return peer == null ? Map.of() : peer.advertised();
  }

  /** Returns the addresses of a node's APIs besides HTTP, by name. */
  private static Map<String, String> apis(AdvertisedAddresses clients) {
    Map<String, String> all = new HashMap<>(clients.others());
    if (!clients.grpc().isEmpty()) {
      all.put("grpc", clients.grpc());
    }
    return all;
  }

  private static @Nullable String emptyToNull(String text) {
    return text.isEmpty() ? null : text;
  }

  @Override
  public List<Election> elections() {
    return elections.all();
  }

  @Override
  public CompletableFuture<List<Member>> members() {
    return askMembers(true);
  }

  /**
   * Asks each member. If one knows a later change, this node may wait for it a moment, and ask
   * again.
   */
  private CompletableFuture<List<Member>> askMembers(boolean mayWait) {
    Members members = current.members();
    List<CompletableFuture<@Nullable PeerStatus>> responses = new ArrayList<>();
    members
        .all()
        .forEach(
            (name, address) ->
                responses.add(
                    name.equals(identity.nodeId())
                        ? CompletableFuture.completedFuture(gossip.ownReport())
                        : gossip.poll(name, address)));
    return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
        .thenCompose(
            _ -> {
              List<@Nullable PeerStatus> answered = new ArrayList<>();
              responses.forEach(response -> answered.add(response.join()));
              long newest =
                  answered.stream()
                      .mapToLong(report -> report == null ? -1 : report.configurationIndex())
                      .max()
                      .orElse(-1);
              return mayWait && newest > members.index()
                  ? applied
                      .reached(newest)
                      .orTimeout(1, TimeUnit.SECONDS)
                      .handle((_, _) -> false)
                      .thenComposeAsync(this::askMembers)
                  : CompletableFuture.completedFuture(
                      toMembers(members, answered, newestTerm(answered)));
            });
  }

  private static long newestTerm(List<@Nullable PeerStatus> answered) {
    return answered.stream()
        .mapToLong(report -> report == null ? 0 : report.term())
        .max()
        .orElse(0);
  }

  @Override
  public List<String> voters() {
    Members members = current.members();
    return members.all().keySet().stream()
        .filter(name -> !members.isLearner(name))
        .sorted()
        .toList();
  }

  @Override
  public List<Member> lastReported() {
    Members members = current.members();
    List<@Nullable PeerStatus> own = new ArrayList<>();
    for (String name : members.all().keySet()) {
      own.add(name.equals(identity.nodeId()) ? gossip.ownReport() : null);
    }
    return toMembers(members, own, 0);
  }

  @Override
  public Map<String, List<String>> securitySettings() {
    Map<String, List<String>> settings = new HashMap<>();
    for (String name : current.members().all().keySet()) {
      PeerStatus report = reports.last(name);
      if (report != null) {
        settings.put(name, report.securitySettings());
      }
    }
    settings.put(identity.nodeId(), network.options().securitySettings().get());
    return settings;
  }

  /**
   * Returns the members in their order.
   *
   * @param answered the response of each member; null if it gave none, so that its last report
   *     counts
   * @param term the oldest term in which such a report may still claim the leadership
   */
  private List<Member> toMembers(Members members, List<@Nullable PeerStatus> answered, long term) {
    long committed = 0;
    for (PeerStatus report : answered) {
      committed = report == null ? committed : Math.max(committed, report.commitIndex());
    }
    List<Member> listed = new ArrayList<>();
    List<String> names = List.copyOf(members.all().keySet());
    for (int i = 0; i < answered.size(); i++) {
      String name = names.get(i);
      String address = String.valueOf(members.address(name));
      PeerStatus report = answered.get(i) == null ? unasked(name, term) : answered.get(i);
      PeerStatus last = report == null ? reports.last(name) : report;
      long match = last == null ? 0 : Math.max(0, last.lastLogIndex());
      long at = last == null ? 0 : last.appliedIndex();
      listed.add(
          new Member(
              name,
              address,
              !members.isLearner(name),
              report == null ? Member.UNREACHABLE : report.role(),
              last == null ? null : emptyToNull(last.clients().http()),
              last == null ? null : last.release().version(),
              match,
              at,
              Math.max(0, committed - at),
              report == null ? absenceOf(name) : emptyToNull(report.unavailableReason()),
              report == null ? null : report.condition(),
              last == null ? advertisedEarlier(name) : apis(last.clients())));
    }
    return listed;
  }

  /** Returns the reason code of a member of which there is no report. */
  private String absenceOf(String name) {
    if (network.groups().releases().refusalOf(name) != null) {
      return Member.OUTDATED;
    }
    if (gossip.isEmptied(name) && identity.hasJoined()) {
      return Member.LOST_DATA;
    }
    return gossip.isInOtherCluster(name) ? Member.OTHER_CLUSTER : Member.UNREACHABLE;
  }

  /**
   * Returns the recent report of a member that gave no response. A node that takes no part in Raft
   * may send reports although it cannot be asked. A replaced leader would seem to be a second one.
   */
  private @Nullable PeerStatus unasked(String name, long term) {
    PeerStatus report = reports.recent(name);
    return report != null && report.role().equals(Leadership.LEADER) && report.term() < term
        ? null
        : report;
  }

  @Override
  public CompletableFuture<ChangeReply> join(JoinRequest newcomer) {
    ChangeKind kind = newcomer.learner() ? ChangeKind.JOIN_AS_LEARNER : ChangeKind.JOIN;
    return changes.change(kind, newcomer.nodeId(), newcomer.address());
  }

  @Override
  public CompletableFuture<ChangeReply> remove(String nodeId) {
    return changes.change(ChangeKind.REMOVE, nodeId, "");
  }

  @Override
  public CompletableFuture<ChangeReply> promote(String learner) {
    return changes.change(ChangeKind.PROMOTE, learner, "");
  }

  @Override
  public CompletableFuture<ChangeReply> register(Registration registration) {
    return changes.change(ChangeKind.REGISTER, "", RegistrationText.of(List.of(registration)));
  }

  @Override
  public CompletableFuture<ChangeReply> unregister(Registration registration) {
    return changes.change(ChangeKind.UNREGISTER, "", RegistrationText.of(List.of(registration)));
  }

  @Override
  public List<Registration> registrations() {
    return current.members().registrations();
  }

  @Override
  public boolean isLearner() {
    return current.members().isLearner(identity.nodeId());
  }

  @Override
  public CompletableFuture<ChangeReply> stepDown() {
    return changes.change(ChangeKind.STEP_DOWN, "", "");
  }

  @Override
  public CompletableFuture<ChangeReply> transfer(String nodeId) {
    return changes.change(ChangeKind.TRANSFER, nodeId, "");
  }

  @Override
  public boolean cannotCallThisNode(String nodeId) {
    return reports.reachability().isUnheard(nodeId);
  }

  @Override
  public boolean isSteady(String nodeId) {
    return reports.isSteady(nodeId);
  }

  @Override
  public Map<String, String> duplicates() {
    return network.duplicates().recent();
  }
}
