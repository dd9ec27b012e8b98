package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.message.RegistrationText;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.AdminResult;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Registration;
import io.raftkv.application.syntax.PeerSocket;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members and the leader of the cluster, one change at a time. Only the leader can do
 * this. All methods block, with deadlines.
 */
public final class MembershipChanger {
  /** The code of the refusal of a change while another one is under way. */
  private static final String CHANGE_IN_PROGRESS = "change_in_progress";

  private static final String OTHER_ROLE = "other_role";

  private static final String MEMBERS_DIFFER = "members_differ";

  private static final Logger LOG = LogManager.getLogger(MembershipChanger.class);
  private static final Duration PREPARE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);

  /** The time in which a new leader must get the committed entries. Writes wait about as long. */
  private static final Duration TRANSFER_LAG_MAX = Duration.ofSeconds(1);

  /** The time that a leader gives the best successor, before it takes one with a longer log. */
  private static final Duration SUCCESSOR_LAG_MAX = Duration.ofMillis(300);

  private static final Duration LAG_PERIOD = Duration.ofMillis(2);

  /** The most committed entries that a learner may not have applied at its promotion. */
  private static final long PROMOTION_LAG_MAX = 100;

  private static final int PENDING_MAX = 16;

  private final String group;
  private final LocalIdentity identity;
  private final CurrentReplica current;
  private final PeerCalls peers;
  private final PeerStatusTable reports;
  private final StatusGossip gossip;
  private final ListCheck list;
  private final ReentrantLock changing = new ReentrantLock();

  public MembershipChanger(
      GroupContext context, PeerStatusTable reports, StatusGossip gossip, ListCheck list) {
    this.list = list;
    this.group = context.options().group();
    this.identity = context.identity();
    this.current = context.current();
    this.peers = context.peers();
    this.reports = reports;
    this.gossip = gossip;
  }

  /**
   * Makes the change. Returns null if the caller must ask the leader again, because this node does
   * not lead, or does not yet.
   */
  public @Nullable ChangeReply make(PeerMessage.ChangeKind kind, String nodeId, String address) {
    return asLeader((replica, info) -> make(replica, info, kind, nodeId, address));
  }

  /**
   * Gives members their new addresses in one change, since they may have exchanged them. Leaves out
   * a member whose new address another member keeps.
   */
  @Nullable ChangeReply move(Map<String, String> addresses) {
    return asLeader(
        (replica, info) -> {
          Members members = info.members();
          Map<String, String> moved = new TreeMap<>(addresses);
          moved
              .entrySet()
              .removeIf(
                  one -> {
                    String known = members.address(one.getKey());
                    return known == null || !hasMoved(one.getKey(), known, one.getValue());
                  });
          for (int round = moved.size(); round > 0; round--) {
            Map<String, String> staying = new HashMap<>(members.all());
            staying.keySet().removeAll(moved.keySet());
            moved.values().removeIf(staying::containsValue);
          }
          Members next = members;
          for (Map.Entry<String, String> one : moved.entrySet()) {
            next = next.with(one.getKey(), one.getValue(), members.isLearner(one.getKey()));
          }
          ChangeReply reply = moved.isEmpty() ? null : change(replica, members, next, "");
          if (reply instanceof ChangeReply.Done) {
            LOG.info(
                "{} uses the new addresses {}",
                group.isEmpty() ? "the cluster" : group,
                VoterList.textOf(moved));
          }
          return reply;
        });
  }

  private @Nullable ChangeReply asLeader(
      BiFunction<Replica, ReplicaInfo, @Nullable ChangeReply> change) {
    if (!changing.tryLock()) {
      return new ChangeReply.Refused(
          CHANGE_IN_PROGRESS,
          "another change of the cluster is under way; retry when it has ended");
    }
    try {
      ReplicaInfo info = current.info();
      Replica replica = current.get();
      if (info == null || replica == null || !info.leads() || !info.leaderReady()) {
        return null;
      }
      return change.apply(replica, info);
    } finally {
      changing.unlock();
    }
  }

  private @Nullable ChangeReply make(
      Replica replica,
      ReplicaInfo info,
      PeerMessage.ChangeKind kind,
      String nodeId,
      String address) {
    return switch (kind) {
      case JOIN -> join(replica, info.members(), nodeId, address, false);
      case ADMIT ->
          info.members().registration(one -> one.hasAddress(address)) == null
              ? notMember(info.members(), nodeId)
              : join(replica, info.members(), nodeId, address, false);
      case JOIN_AS_LEARNER -> join(replica, info.members(), nodeId, address, true);
      case PROMOTE -> promote(replica, info, nodeId);
      case REGISTER ->
          register(replica, info.members(), RegistrationText.parse(address).getFirst());
      case UNREGISTER ->
          unregister(replica, info.members(), RegistrationText.parse(address).getFirst());
      case REMOVE -> remove(replica, info.members(), nodeId);
      case TRANSFER -> transfer(replica, info.members(), nodeId);
      case STEP_DOWN -> stepDown(replica, info.members());
    };
  }

  /**
   * Gives up a leadership that has not begun to serve. Such a leader cannot name a successor, so
   * the others elect one. Returns whether this node was such a leader.
   */
  boolean resignIfUnready() {
    ReplicaInfo info = current.info();
    Replica replica = current.get();
    if (info == null || replica == null || !info.leads() || info.leaderReady()) {
      return false;
    }
    replica.resign();
    return true;
  }

  /** Returns whether a change is under way. Does not block. */
  boolean isChanging() {
    return changing.isLocked();
  }

  private @Nullable ChangeReply promote(Replica replica, ReplicaInfo info, String nodeId) {
    Members members = info.members();
    String address = members.learners().get(nodeId);
    if (address == null) {
      return members.contains(nodeId)
          ? new ChangeReply.Refused("not_a_learner", nodeId + " has a vote already")
          : notMember(members, nodeId);
    }
    PeerStatus report = gossip.poll(nodeId, address).join();
    VoterList agreed = list.agreed(members);
    if (report != null
        && report.voterList().isBinding()
        && agreed != null
        && !agreed.voters().containsKey(nodeId)) {
      return new ChangeReply.Refused(
          MEMBERS_DIFFER, nodeId + " gets a vote once it is in the list of members; add it there");
    }
    if (report == null
        || !report.nodeId().equals(nodeId)
        || !report.unavailableReason().isEmpty()
        || report.term() != info.term()
        || report.appliedIndex() < info.commitIndex() - PROMOTION_LAG_MAX) {
      return new ChangeReply.Refused(
          "learner_not_ready", nodeId + " has not caught up with the leader; retry when it has");
    }
    ChangeReply reply = change(replica, members, members.with(nodeId, address, false), nodeId);
    if (reply instanceof ChangeReply.Done) {
      LOG.info("the learner {} is now a voter", nodeId);
    }
    return reply;
  }

  /** Returns whether the refusal of a move only means that another request came first. */
  static boolean isOvertaken(String code) {
    return code.equals(CHANGE_IN_PROGRESS) || code.equals(OTHER_ROLE);
  }

  private static ChangeReply notMember(Members members, String nodeId) {
    return new ChangeReply.NotMember(nodeId, List.copyOf(members.all().keySet()));
  }

  private @Nullable ChangeReply register(Replica replica, Members members, Registration asked) {
    Registration known = members.registration(one -> one.number() == asked.number());
    Registration next = known == null ? asked : known.withUrls(asked.urls());
    if (!next.isPending() && !members.contains(next.nodeId())) {
      return notMember(members, next.nodeId());
    }
    Members others = (next.isPending() ? members : members.without(next.nodeId())).without(next);
    for (String url : next.urls()) {
      String address = Registration.addressOf(url);
      if (others.all().containsValue(address)
          || others.registration(one -> one.hasAddress(address)) != null) {
        return new ChangeReply.Refused(
            "address_taken", address + " is the address of another member");
      }
    }
    if (next.isPending()
        && others.registrations().stream().filter(Registration::isPending).count() >= PENDING_MAX) {
      return new ChangeReply.Refused(
          "too_many_pending", "too many members have not started; start or remove them first");
    }
    return change(replica, members, members.with(next), next.nodeId());
  }

  private @Nullable ChangeReply unregister(Replica replica, Members members, Registration asked) {
    Registration known = members.registration(one -> one.number() == asked.number());
    if (known == null) {
      return notMember(members, asked.address());
    }
    return known.isPending()
        ? change(replica, members, members.without(known), "")
        : remove(replica, members, known.nodeId());
  }

  private @Nullable ChangeReply join(
      Replica replica, Members members, String nodeId, String address, boolean learner) {
    String known = members.address(nodeId);
    PeerStatus asking = list.isBinding() ? gossip.reportAt(address) : null;
    VoterList its =
        asking != null && asking.nodeId().equals(nodeId) ? asking.voterList() : VoterList.NONE;
    if (known == null) { // a node with a binding list gets its vote from ListFollower
      String obstacle = its.isBinding() ? list.obstacleToGrowth() : null;
      if (obstacle == null && its.isBinding() && members.all().containsValue(address)) {
        obstacle =
            address
                + " is the address of another member, which leaves once a majority of the voters runs with the new list";
      }
      return obstacle == null
          ? admit(replica, members, nodeId, address, learner || its.isBinding())
          : new ChangeReply.Refused(MEMBERS_DIFFER, obstacle);
    }
    if (!known.equals(address)) {
      if (its.isBinding() && !gossip.isAt(nodeId, known) && hasLostItsData(nodeId, address)) {
        return replace(replica, members, nodeId, address);
      }
      boolean isRegistered =
          members.registration(one -> one.nodeId().equals(nodeId) && one.hasAddress(address))
              != null;
      return hasMoved(nodeId, known, address)
              || (isRegistered && nodeId.equals(identity.nodeId()) && gossip.isAt(nodeId, address))
          ? updateAddress(replica, members, nodeId, address)
          : new ChangeReply.Refused(
              "node_id_taken",
              nodeId
                  + " is a member already, at "
                  + known
                  + "; give the new node another raft.node_id, or remove that one first");
    }
    if (hasLostItsData(nodeId, address)) {
      return replace(replica, members, nodeId, address);
    }
    return learner == members.isLearner(nodeId) || its.isBinding()
        ? new ChangeReply.Done(nodeId)
        : new ChangeReply.Refused(
            OTHER_ROLE,
            nodeId
                + (learner
                    ? " is a voter already; remove it first"
                    : " is a learner already; promote it to give it a vote"));
  }

  /**
   * Returns whether the member itself, with its data, now runs at the new address. At the known one
   * it no longer answers, or names the new one, which is then another spelling. A copy of its
   * folder, or another node with its name, is not the member.
   */
  private boolean hasMoved(String nodeId, String known, String address) {
    if (nodeId.equals(identity.nodeId())) {
      return address.equals(identity.address());
    }
    PeerStatus before = gossip.poll(nodeId, known).join();
    Member member = identity.member();
    if (member == null
        || (before != null
            && before.nodeId().equals(nodeId)
            && !before.address().equals(address))) {
      return false;
    }
    Member.Peer peer = member.peers().get(nodeId);
    PeerStatus now = gossip.pollWhenReady(nodeId, address, PREPARE_TIMEOUT).join();
    return now != null
        && peer != null
        && now.nodeId().equals(nodeId)
        && now.incarnation().equals(peer.incarnation())
        && member.clusterId().equals(now.clusterId());
  }

  private @Nullable ChangeReply updateAddress(
      Replica replica, Members members, String nodeId, String address) {
    ChangeReply refusal = refusalIfAddressTaken(members, address);
    if (refusal != null) {
      return refusal;
    }
    String before = members.address(nodeId);
    Members next = members.with(nodeId, address, members.isLearner(nodeId));
    Registration outdated =
        members.registration(one -> one.nodeId().equals(nodeId) && !one.hasAddress(address));
    if (outdated != null) {
      String url =
          PeerSocket.encode(outdated.urls().getFirst()).replace(outdated.address(), address);
      next = next.with(outdated.withUrls(List.of(PeerSocket.decode(url))));
    }
    ChangeReply reply = change(replica, members, next, nodeId);
    if (reply instanceof ChangeReply.Done) {
      LOG.info(
          "{} has moved from {} to {}; the cluster uses its new address", nodeId, before, address);
    }
    return reply;
  }

  private static @Nullable ChangeReply refusalIfAddressTaken(Members members, String address) {
    for (Map.Entry<String, String> member : members.all().entrySet()) {
      if (member.getValue().equals(address)) {
        return new ChangeReply.Refused(
            "address_taken",
            address + " is the address of " + member.getKey() + "; remove that one first");
      }
    }
    return null;
  }

  private @Nullable ChangeReply admit(
      Replica replica, Members members, String nodeId, String address, boolean learner) {
    ChangeReply taken = refusalIfAddressTaken(members, address);
    if (taken != null) {
      return taken;
    }
    gossip.setJoining(nodeId, true);
    try {
      ChangeReply refusal = refusalIfUnprotected(address);
      refusal = refusal == null ? prepare(members, nodeId, address) : refusal;
      return refusal == null ? add(replica, members, nodeId, address, learner) : refusal;
    } finally {
      gossip.setJoining(nodeId, false);
    }
  }

  private @Nullable ChangeReply add(
      Replica replica, Members members, String nodeId, String address, boolean learner) {
    Registration pending = members.registration(one -> one.isPending() && one.hasAddress(address));
    Members next =
        pending == null
            ? members.with(nodeId, address, learner)
            : members.with(nodeId, address, pending.learner()).with(pending.withNodeId(nodeId));
    ChangeReply reply = change(replica, members, next, nodeId);
    if (reply instanceof ChangeReply.Done) {
      LOG.info(
          "{} at {} is now a {}{}",
          nodeId,
          address,
          next.isLearner(nodeId) ? "learner" : "member",
          group.isEmpty() ? "" : " of " + group);
    }
    return reply;
  }

  /** Returns whether the member has no data, and waits to be admitted to a cluster. */
  private boolean hasLostItsData(String nodeId, String address) {
    PeerStatus report = gossip.pollWhenReady(nodeId, address, PREPARE_TIMEOUT).join();
    return report != null && report.nodeId().equals(nodeId) && report.clusterId() == null;
  }

  /**
   * Removes the member and admits it again as a new one. Its votes and the entries that it had
   * acknowledged were lost with its data, so it must not count as the old member.
   */
  private @Nullable ChangeReply replace(
      Replica replica, Members members, String nodeId, String address) {
    ChangeReply unprotected = refusalIfUnprotected(address); // while the cluster still misses it
    if (unprotected != null) {
      return unprotected;
    }
    Set<String> reachable = reachable(members);
    reachable.remove(nodeId);
    ChangeReply removed = takeOutMember(replica, members, nodeId, reachable);
    ReplicaInfo info = current.info();
    if (!(removed instanceof ChangeReply.Done) || info == null) {
      return removed;
    }
    if (group.isEmpty()) {
      LOG.warn("{} has lost its data; it was removed, and joins again as a new member", nodeId);
    } else {
      LOG.warn("{} was removed from {}: it has lost its data, and joins again", nodeId, group);
    }
    return admit(replica, info.members(), nodeId, address, members.isLearner(nodeId));
  }

  /** Asks the node to get ready to join. Returns the refusal, or null if the node is ready. */
  private @Nullable ChangeReply prepare(Members members, String nodeId, String address) {
    UUID clusterId = identity.clusterId();
    if (clusterId == null) {
      return new ChangeReply.Unavailable(Refusal.RECOVERING);
    }
    try {
      PeerMessage response =
          peers
              .callWhenReady(
                  address,
                  new PeerMessage.Prepare(
                      clusterId,
                      nodeId,
                      members.index(),
                      identity.newestFormat(current.members().voters())),
                  PREPARE_TIMEOUT)
              .join();
      if (response instanceof PeerMessage.Prepared(String reason)) {
        return reason.isEmpty()
            ? null
            : new ChangeReply.Refused("cannot_join", "the node at " + address + " says: " + reason);
      }
      return new ChangeReply.Refused("cannot_join", "no RaftKV node answers at " + address);
    } catch (CompletionException e) {
      return unreachable(e);
    }
  }

  private @Nullable ChangeReply refusalIfUnprotected(String address) {
    try {
      String reason =
          identity.isInFirstGroup() ? gossip.missingProtectionAt(address, PREPARE_TIMEOUT) : null;
      return reason == null
          ? null
          : new ChangeReply.Refused("cannot_join", "the node at " + address + " says: " + reason);
    } catch (CompletionException e) {
      return unreachable(e);
    }
  }

  private static ChangeReply unreachable(CompletionException e) {
    Throwable why = e.getCause() == null ? e : e.getCause();
    return new ChangeReply.Refused(
        "unreachable",
        why.getMessage() + "; start it with raft.join_addr, reachable from the leader");
  }

  private @Nullable ChangeReply change(
      Replica replica, Members members, Members next, String nodeId) {
    return switch (replica.change(members, next).join()) {
      case AdminResult.Done _ -> new ChangeReply.Done(nodeId);
      case AdminResult.NotLeader _ ->
          new ChangeReply.Unknown("leadership was lost while the change was under way");
      case AdminResult.Failed(String reason) -> {
        ReplicaInfo info = current.info();
        yield info != null
                && info.members().addresses().equals(members.addresses())
                && info.members().learners().equals(members.learners())
                && info.members().registrations().equals(members.registrations())
            ? new ChangeReply.Refused("not_changed", reason)
            : new ChangeReply.Unknown(reason);
      }
    };
  }

  private @Nullable ChangeReply remove(Replica replica, Members members, String nodeId) {
    if (!members.contains(nodeId)) {
      return notMember(members, nodeId);
    }
    if (members.addresses().size() == 1 && !members.isLearner(nodeId)) {
      return new ChangeReply.Refused(
          "last_member", nodeId + " is the only member, and holds all data");
    }
    if (nodeId.equals(identity.nodeId())) {
      ChangeReply refusal = refusalIfQuorumLost(members, nodeId, reachable(members));
      ChangeReply handed = refusal == null ? stepDown(replica, members) : refusal;
      return handed instanceof ChangeReply.Done
          ? null // the next leader removes this node
          : handed;
    }
    ChangeReply reply = takeOutMember(replica, members, nodeId, reachable(members));
    if (reply instanceof ChangeReply.Done) {
      LOG.info("{} was removed from {}", nodeId, group.isEmpty() ? "the cluster" : group);
      notifyRemoved(nodeId, members.address(nodeId));
    }
    return reply;
  }

  private @Nullable ChangeReply takeOutMember(
      Replica replica, Members members, String nodeId, Set<String> reachable) {
    ChangeReply refusal = refusalIfQuorumLost(members, nodeId, reachable);
    if (refusal != null) {
      return refusal;
    }
    return change(replica, members, members.without(nodeId), nodeId);
  }

  /**
   * Returns a refusal if the members that answer are no majority before the removal or after it.
   * Else returns null.
   */
  private static @Nullable ChangeReply refusalIfQuorumLost(
      Members members, String nodeId, Set<String> reachable) {
    Members rest = members.without(nodeId);
    if (!members.isQuorum(reachable::contains) || !rest.isQuorum(reachable::contains)) {
      return new ChangeReply.Refused(
          "would_lose_quorum",
          "of the members "
              + members.names()
              + " only "
              + reachable.stream().sorted().toList()
              + " answer, and without "
              + nodeId
              + " they would be no majority; bring the others back first");
    }
    return null;
  }

  /** Tells the node that it was removed. If this fails, it learns that from the reports. */
  private void notifyRemoved(String nodeId, @Nullable String address) {
    UUID clusterId = identity.clusterId();
    if (clusterId != null && address != null) {
      var _ =
          peers.call(address, new PeerMessage.Leave(clusterId, nodeId), PeerCalls.SHORT_TIMEOUT);
    }
  }

  /** Returns the members that answer and can serve, and this node. */
  private Set<String> reachable(Members members) {
    Set<String> reachable = new HashSet<>(Set.of(identity.nodeId()));
    Map<String, CompletableFuture<@Nullable PeerStatus>> responses = new HashMap<>();
    members
        .addresses()
        .forEach(
            (name, address) -> {
              if (!name.equals(identity.nodeId())) {
                responses.put(name, gossip.poll(name, address));
              }
            });
    responses.forEach(
        (name, response) -> {
          PeerStatus report = response.join();
          if (report != null && report.unavailableReason().isEmpty()) {
            reachable.add(name);
          }
        });
    return reachable;
  }

  private @Nullable ChangeReply transfer(Replica replica, Members members, String nodeId) {
    if (!members.contains(nodeId)) {
      return notMember(members, nodeId);
    }
    if (members.isLearner(nodeId)) {
      return new ChangeReply.Refused(
          "is_learner", nodeId + " is a learner and cannot lead; promote it first");
    }
    if (nodeId.equals(identity.nodeId())) {
      return new ChangeReply.Done(nodeId);
    }
    // Ratis takes no writes while the new leader catches up, so that must be nearly done.
    for (long left = TRANSFER_TIMEOUT.dividedBy(TRANSFER_LAG_MAX); left > 0; left--) {
      boolean hasCaughtUp = awaitFollower(replica, nodeId, TRANSFER_LAG_MAX).contains(nodeId);
      if (isStoppingOrGone(members, nodeId)) {
        return new ChangeReply.Refused(
            "not_transferred",
            nodeId + " did not become the leader: it is stopping, or does not answer");
      }
      if (hasCaughtUp || !replica.leads()) {
        return handOver(replica, nodeId);
      }
    }
    return new ChangeReply.Refused(
        "not_transferred", nodeId + " lacks entries of the log; retry when it has caught up");
  }

  /**
   * Returns whether the member says that it stops, or a call to it fails at once. Its last report
   * and its log still look good. A transfer to it would hold up writes until a timeout, or leave
   * their outcome unknown.
   */
  private boolean isStoppingOrGone(Members members, String nodeId) {
    String stopping = ServingState.code(Refusal.SHUTTING_DOWN);
    return gossip
        .poll(nodeId, Objects.requireNonNull(members.address(nodeId)))
        .handle((report, _) -> report == null || report.unavailableReason().equals(stopping))
        .completeOnTimeout(false, SUCCESSOR_LAG_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /**
   * Waits until the follower has the entries that are committed now, or until the timeout. Returns
   * all followers that have them.
   */
  private List<String> awaitFollower(Replica replica, String nodeId, Duration timeout) {
    ReplicaInfo info = current.info();
    long committed = info == null ? 0 : info.commitIndex();
    long began = System.nanoTime();
    while (true) {
      List<String> complete =
          replica.followerIndexes().entrySet().stream()
              .filter(follower -> follower.getValue() >= committed)
              .map(Map.Entry::getKey)
              .toList();
      if (complete.contains(nodeId)
          || !replica.leads()
          || System.nanoTime() - began > timeout.toNanos()) {
        return complete;
      }
      LockSupport.parkNanos(LAG_PERIOD.toNanos());
    }
  }

  private static @Nullable ChangeReply handOver(Replica replica, String nodeId) {
    return switch (replica.transfer(nodeId, TRANSFER_TIMEOUT).join()) {
      case AdminResult.Done _ -> new ChangeReply.Done(nodeId);
      case AdminResult.NotLeader _ -> null;
      case AdminResult.Failed(String reason) ->
          new ChangeReply.Refused(
              "not_transferred", nodeId + " did not become the leader: " + reason);
    };
  }

  private @Nullable ChangeReply stepDown(Replica replica, Members members) {
    List<PeerStatus> others =
        members.names().stream()
            .filter(name -> !name.equals(identity.nodeId()))
            .map(name -> reports.recent(name))
            .filter(Objects::nonNull)
            .filter(report -> !isStoppingOrGone(members, report.nodeId()))
            .toList();
    String best = TransferTarget.among(others);
    if (best == null) {
      return new ChangeReply.Refused(
          "no_successor", "no other member that could lead answers; bring one back first");
    }
    // The reports are up to seconds old, and a few entries may be many bytes.
    List<String> complete = awaitFollower(replica, best, SUCCESSOR_LAG_MAX);
    String next =
        complete.contains(best)
            ? best
            : TransferTarget.among(
                others.stream().filter(report -> complete.contains(report.nodeId())).toList());
    return next == null ? transfer(replica, members, best) : handOver(replica, next);
  }
}
