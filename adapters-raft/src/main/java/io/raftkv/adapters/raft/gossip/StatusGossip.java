package io.raftkv.adapters.raft.gossip;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.JoinState;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.OlderReleaseException;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.RemovalCheck;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.rpc.Duplicates;
import io.raftkv.adapters.raft.rpc.PeerGroups;
import io.raftkv.adapters.raft.rpc.ReleaseCheck;
import io.raftkv.adapters.raft.rpc.TimelineCheck.Caller;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.clock.StoreClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges status reports with the other members of a group every second. A report holds a node's
 * identity, its progress in the log, its addresses for clients, and the hashes of its state. From
 * the reports a node learns that it was removed, that it has lost the data by which the others know
 * it, or that its state has diverged. Thread-safe.
 */
public final class StatusGossip {
  private static final Logger LOG = LogManager.getLogger(StatusGossip.class);
  private static final String REMOVED = "removed";
  private static final String OTHER_CLUSTER = "other_cluster";
  private static final String LOST_DATA = "lost_data";
  private static final String DUPLICATE = "duplicate";
  private static final String WAY_BACK =
      "to let a server join again, move its folders away and start it with raft.join_addr. A member inside a service joins again at its next start with the cluster's list";
  private static final String SETTING_MISSING = "setting_missing: ";

  private final LocalIdentity identity;
  private final JoinState joinState;
  private final ServingState serving;
  private final CurrentReplica current;
  private final LocalStatus localStatus;
  private final PeerCalls peers;
  private final PeerStatusTable reports;
  private final DivergenceDetector divergence;
  private final RaftThreads threads;
  private final StoreClock clock;
  private final Duplicates duplicates;
  private final ReleaseCheck releases;
  private final IdleRounds idleRounds;

  /**
   * The last rejection reason that was logged for each node, so that it is not logged every second.
   */
  private final Map<String, String> rejectionReasons = new ConcurrentHashMap<>();

  /** The members at whose addresses a node of another cluster answers under the same name. */
  private final Set<String> foreign = ConcurrentHashMap.newKeySet();

  /** The members at whose addresses the last answer came from another cluster. */
  private final Set<String> inOtherCluster = ConcurrentHashMap.newKeySet();

  /** The members whose last answer was that they have no data. */
  private final Set<String> emptied = ConcurrentHashMap.newKeySet();

  /** The nodes that did not respond when they were last asked. */
  private final UnreachablePeers unreachable = new UnreachablePeers(System::nanoTime);

  /** The nodes that are about to become members. The leader must not take them for removed ones. */
  private final Set<String> newcomers = ConcurrentHashMap.newKeySet();

  /** The last entry that named this node as the only member while it led. */
  private volatile long ledAloneAt = Long.MIN_VALUE;

  public StatusGossip(
      GroupContext context,
      LocalStatus localStatus,
      PeerStatusTable reports,
      DivergenceDetector divergence,
      StoreClock clock,
      PeerGroups groups) {
    this.duplicates = groups.duplicates();
    this.releases = groups.releases();
    this.identity = context.identity();
    this.joinState = context.joinState();
    this.serving = context.serving();
    this.current = context.current();
    this.localStatus = localStatus;
    this.peers = context.peers();
    this.reports = reports;
    this.divergence = divergence;
    this.threads = context.threads();
    this.clock = clock;
    idleRounds = new IdleRounds(reports);
  }

  /** Returns the addresses of the other members that this node knows, by name. */
  private Map<String, String> others() {
    Map<String, String> known = current.members().all();
    Map<String, String> members =
        !known.isEmpty()
            ? known
            : joinState.mode() instanceof StartMode.CreateTogether together
                ? together.members()
                : Map.of();
    Map<String, String> others = new HashMap<>(members);
    others.remove(identity.nodeId());
    return others;
  }

  /** Returns whether an idle shard leaves out this second's {@link #pollAll}. For one thread. */
  public boolean skipsRound(@Nullable ReplicaInfo info) {
    return info != null
        && identity.hasJoined()
        && localStatus.unavailableReason().isEmpty()
        && idleRounds.skips(identity.nodeId(), info, System.nanoTime());
  }

  /** Asks all other nodes for their reports, and forgets former members. Does not block. */
  public void pollAll() {
    others()
        .forEach(
            (name, address) -> {
              var _ = poll(name, address);
            });
    forgetFormerMembers();
    ReplicaInfo info = current.info();
    noteLeadingAlone(info); // the leader of the others may depose this node before it reports
    if (info != null && info.leaderReady() && !identity.hasJoined()) {
      threads.work(() -> changeMember(Member::markedJoined));
    }
  }

  /**
   * Asks the node for its report.
   *
   * @return completes with the report, or with null if the node does not answer, or belongs to
   *     another cluster
   */
  public CompletableFuture<@Nullable PeerStatus> poll(String nodeId, String address) {
    return handleReply(
        nodeId,
        acknowledgedIndex(nodeId),
        clock.nanoTime(),
        peers.probe(nodeId, address, statusRequest()));
  }

  /** Asks the node as {@link #poll} does, but waits for a node that is still starting. */
  public CompletableFuture<@Nullable PeerStatus> pollWhenReady(
      String nodeId, String address, Duration timeout) {
    return handleReply(
        nodeId,
        acknowledgedIndex(nodeId),
        clock.nanoTime(),
        peers.callWhenReady(address, statusRequest(), timeout));
  }

  /**
   * Returns the report of whichever node answers at the address, or null, and does not keep it.
   * Blocks.
   */
  public @Nullable PeerStatus reportAt(String address) {
    try {
      return peers.call(address, statusRequest(), PeerCalls.SHORT_TIMEOUT).join()
              instanceof PeerMessage.ReportReply(PeerStatus report, _)
          ? report
          : null;
    } catch (CompletionException silent) {
      return null;
    }
  }

  /**
   * Returns whether this member, with the data by which it is known, answers at the address. A
   * server that any member has found to be a duplicate does not count. Blocks.
   */
  public boolean isAt(String nodeId, String address) {
    PeerStatus report = memberAt(nodeId, address);
    return report != null && !report.isRemoved();
  }

  /** Returns the report of a server with the member's data at the address, or null. Blocks. */
  public @Nullable PeerStatus memberAt(String nodeId, String address) {
    PeerStatus report = reportAt(address);
    return report != null
            && report.nodeId().equals(nodeId)
            && Objects.equals(report.clusterId(), identity.clusterId())
            && !hasLostData(report)
        ? report
        : null;
  }

  /**
   * Returns why the new node at the address must get no data: it lacks a protection that this
   * node's report names. Returns null if it has all. Blocks.
   *
   * @throws CompletionException if no node answers in time
   */
  public @Nullable String missingProtectionAt(String address, Duration timeout) {
    return peers.callWhenReady(address, statusRequest(), timeout).join()
                instanceof PeerMessage.ReportReply(_, String reason)
            && reason.startsWith(SETTING_MISSING)
        ? reason.substring(SETTING_MISSING.length())
        : null;
  }

  private PeerMessage statusRequest() {
    return new PeerMessage.Report(ownReport());
  }

  /** Returns this node's report. */
  public PeerStatus ownReport() {
    return localStatus.write(divergence.samples());
  }

  /** Returns the last entry that the node has acknowledged to this leader; -1 if there is none. */
  private long acknowledgedIndex(String nodeId) {
    Replica replica = current.get();
    return replica == null ? -1 : replica.followerIndexes().getOrDefault(nodeId, -1L);
  }

  /**
   * Processes the response of a node.
   *
   * @param acknowledged the last entry that the node had acknowledged before it was asked; if its
   *     log is shorter, it has lost its end
   */
  private CompletableFuture<@Nullable PeerStatus> handleReply(
      String nodeId, long acknowledged, long askedNanos, CompletableFuture<PeerMessage> reply) {
    return reply.handle(
        (response, error) -> {
          noteEmptied(nodeId, response);
          if (response
              instanceof PeerMessage.ReportReply(PeerStatus report, String rejectionReason)) {
            reports.reachability().answered(nodeId);
            releases.accept(report.nodeId());
            if (unreachable.end(nodeId)) {
              LOG.info("the node {} answers again", nodeId);
            }
            if (isOfOtherCluster(rejectionReason)) {
              inOtherCluster.add(nodeId);
              handleRejection(nodeId, rejectionReason);
              noteForeign(nodeId, report);
              return null;
            }
            inOtherCluster.remove(nodeId);
            foreign.remove(nodeId);
            if (identity.isInFirstGroup() && report.nodeId().equals(nodeId)) {
              clock.compare(nodeId, askedNanos, report.clockMillis(), report.storeTime());
              var _ = clock.settle();
            }
            if (hasLostData(report)) {
              logLostData(report);
            } else {
              process(report);
              Replica replica = current.get();
              if (replica != null
                  && report.nodeId().equals(nodeId) // another node may have its former address
                  && report.lastLogTerm() >= 0
                  && report.lastLogIndex() < acknowledged) {
                replica.forgetMatch(nodeId, report.lastLogIndex());
              }
              if (!rejectionReason.isEmpty()) {
                handleRejection(nodeId, rejectionReason);
              }
            }
            return report;
          }
          inOtherCluster.remove(nodeId);
          if (error instanceof OlderReleaseException older) {
            releases.refuse(nodeId, older);
          } else if (identity.isInFirstGroup()) { // once for the node, not for each shard
            unreachable.begin(nodeId, error);
          }
          return null;
        });
  }

  private void noteEmptied(String nodeId, @Nullable PeerMessage response) {
    if (response instanceof PeerMessage.ReportReply(PeerStatus report, _)
        && report.nodeId().equals(nodeId)
        && report.clusterId() == null) {
      emptied.add(nodeId);
    } else {
      emptied.remove(nodeId);
    }
  }

  /** Returns whether the member answers, but has no data. */
  public boolean isEmptied(String nodeId) {
    return emptied.contains(nodeId);
  }

  /** Returns whether a node of another cluster answers at the member's address. */
  public boolean isInOtherCluster(String nodeId) {
    return inOtherCluster.contains(nodeId);
  }

  /** Stops serving, and changes no file, once most of the members belong to another cluster. */
  private void noteForeign(String nodeId, PeerStatus report) {
    if (identity.isInFirstGroup() && report.nodeId().equals(nodeId) && report.joined()) {
      foreign.add(nodeId);
      Members members = current.members();
      if (members.index() >= 0 && members.isQuorum(foreign::contains)) {
        serving.stop(
            Refusal.REMOVED,
            "most of its members belong to another cluster now; to let it join that cluster,"
                + " move its folders away and start it with raft.join_addr");
      }
    }
  }

  /** Processes the report of another node, and returns this node's report. */
  public PeerMessage handleReport(PeerStatus report, Caller caller) {
    reports.reachability().called(report.nodeId());
    releases.accept(report.nodeId());
    if (isExpectedBy(report)) {
      threads.work(() -> abandonOwnCluster("the data are lost"));
    } else if (!caller.isForeign() && showsOldCopy(report)) {
      leaveAsOldCopy();
    }
    if (identity.member() == null && isExpectedByUnlisted(report)) {
      joinState.setExpectedBy(report.nodeId());
    }
    String rejectionReason = rejectionReasonFor(report, caller);
    if (rejectionReason.isEmpty()) {
      if (!caller.mayGetVote() && identity.isInFirstGroup()) {
        introduceTo(others().getOrDefault(report.nodeId(), report.address()));
      }
      process(report);
      String address = identity.isInFirstGroup() ? others().get(report.nodeId()) : null;
      if (address != null && !clock.knows(report.nodeId()) && !clock.settle()) {
        var _ = poll(report.nodeId(), address); // the first write need not wait for the next poll
      }
    }
    return new PeerMessage.ReportReply(ownReport(), rejectionReason);
  }

  /**
   * Calls a node that has just started, so that its first election need not wait for the next poll.
   */
  private void introduceTo(String address) {
    UUID clusterId = identity.clusterId();
    if (clusterId != null) {
      var _ = peers.call(address, new PeerMessage.TermRequest(clusterId), PeerCalls.SHORT_TIMEOUT);
    }
  }

  private void process(PeerStatus report) {
    UUID mine = identity.clusterId();
    if (mine == null
        || !mine.equals(report.clusterId())
        || report.nodeId().equals(identity.nodeId())) {
      return;
    }
    reports.add(report);
    Member member = identity.member();
    Member.Peer reported =
        new Member.Peer(
            report.incarnation(),
            report.release().format(),
            identity.isInFirstGroup() ? report.clients().others() : Map.of());
    boolean isMember = !report.members().isEmpty(); // else it may yet start with other data
    if (member != null && isMember && changesPeer(member.peers().get(report.nodeId()), reported)) {
      threads.work(() -> changeMember(known -> known.withPeer(report.nodeId(), reported)));
    }
    ReplicaInfo info = current.info();
    if (info != null) {
      boolean fromLeader = report.nodeId().equals(info.leaderId());
      if (fromLeader && hasCommittedThisNode(report) && !identity.hasJoined()) {
        threads.work(() -> changeMember(Member::markedJoined));
      }
      if (info.members().address(report.nodeId()) == null) {
        return; // a removed node that still reports must not bring its alarm back
      }
      DivergenceDetector.Verdict verdict =
          divergence.compare(report, info.members().all().size(), fromLeader);
      if (verdict == DivergenceDetector.Verdict.WRONG) {
        serving.stop(
            Refusal.DIVERGED,
            "its state differs from that of the other nodes after the same entry of the log;"
                + " remove it from the cluster, move its folders away and let it join again");
      }
    }
  }

  /**
   * Returns whether the report's members are committed, and include this node. The next leader may
   * lack an entry that is not committed, and would take a node that has joined for a removed one.
   */
  private boolean hasCommittedThisNode(PeerStatus report) {
    return report.members().contains(identity.nodeId())
        && report.commitIndex() >= report.configurationIndex();
  }

  /**
   * Returns whether the report changes what is known of the peer. Data that the cluster knows to be
   * lost do not.
   */
  private static boolean changesPeer(Member.@Nullable Peer known, Member.Peer reported) {
    return known == null
        || reported.incarnation().supersedes(known.incarnation())
        || (reported.incarnation().equals(known.incarnation())
            && (reported.format() != known.format()
                || !(reported.advertised().isEmpty() || reported.equals(known))));
  }

  /** Returns whether the node has lost the data by which it is known, and cannot be trusted. */
  private boolean hasLostData(PeerStatus report) {
    Member member = identity.member();
    Member.Peer known = member == null ? null : member.peers().get(report.nodeId());
    return known != null && isReplacement(report.incarnation(), known.incarnation());
  }

  private static boolean isReplacement(Incarnation reported, Incarnation known) {
    return !reported.equals(known) && !reported.supersedes(known);
  }

  private void changeMember(UnaryOperator<Member> change) {
    try {
      identity.change(change);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns why the node that sent the report is not accepted; empty if it is. */
  private String rejectionReasonFor(PeerStatus report, Caller caller) {
    Member member = identity.member();
    if (member == null
        && identity.isInFirstGroup()
        && (report.joined() || report.role().equals(Leadership.LEADER))
        && joinState.mode() instanceof StartMode.Join) {
      String unprotected = localStatus.joinRefusal(report);
      return unprotected == null ? "" : SETTING_MISSING + unprotected;
    }
    if (member == null || report.clusterId() == null) {
      return "";
    }
    if (!member.clusterId().equals(report.clusterId())) {
      return OTHER_CLUSTER
          + ": the node "
          + identity.nodeId()
          + " at "
          + identity.address()
          + " belongs to another cluster (raft.initial_cluster must be the same on all nodes,"
          + " and their data must be of one cluster); decide whose data count before you move any folder away";
    }
    if (caller.isForeign()) {
      return OTHER_CLUSTER
          + ": the node "
          + identity.nodeId()
          + " at "
          + identity.address()
          + " belongs to another cluster with the same members: one of the two nodes was restored,"
          + " recovered or emptied without the other; decide whose data count, move the other"
          + " node's folders away, and let it join (raft.join_addr)";
    }
    if (hasLostData(report)) {
      return LOST_DATA
          + ": "
          + report.nodeId()
          + " has lost the data that the cluster expects it to have; remove it from the cluster,"
          + " then let it join again (raft.join_addr)";
    }
    if (identity.isInFirstGroup() && duplicates.contains(report.nodeId(), report.address())) {
      duplicates.add(report.nodeId(), report.address()); // blocked for as long as it calls
      return DUPLICATE
          + ": the member "
          + report.nodeId()
          + " runs at "
          + current.members().address(report.nodeId())
          + ", so this server has a copy of its files, and stays out; to use the copy for a test,"
          + " make it a cluster of its own; see raftkv recover";
    }
    ReplicaInfo info = current.info();
    boolean removed =
        report.joined()
            && info != null
            && info.leaderReady()
            && !RemovalCheck.isNewer(report, info)
            && info.members().previous().isEmpty()
            && info.commitIndex() >= info.members().index()
            && !info.members().contains(report.nodeId())
            && !newcomers.contains(report.nodeId());
    return removed ? REMOVED + ": by the leader " + identity.nodeId() : "";
  }

  /**
   * Returns whether another cluster expects this node to have data, while this node has just
   * created a cluster of its own. That happens if its disk was lost and it was started with
   * raft.bootstrap as before, or with a list that names only itself.
   */
  private boolean isExpectedBy(PeerStatus report) {
    UUID mine = identity.clusterId();
    return joinState.wasCreatedEmpty()
        && mine != null
        && report.clusterId() != null
        && !mine.equals(report.clusterId())
        && report.members().contains(identity.nodeId())
        && current.members().all().size() <= 1
        // The remains of an old cluster must not make a service set its new data aside.
        && (report.role().equals(Leadership.LEADER) || !ownReport().voterList().isBinding());
  }

  /**
   * Returns whether the node expects this one to have data, and is not one of the initial members.
   * Only the initial members are asked when a cluster is created.
   */
  private boolean isExpectedByUnlisted(PeerStatus report) {
    return report.members().contains(identity.nodeId())
        && !report.unavailableReason().equals(ServingState.code(Refusal.REMOVED))
        && switch (joinState.configured()) {
          case StartMode.CreateTogether first -> !first.members().containsKey(report.nodeId());
          case StartMode.CreateAlone _ -> true;
          case StartMode.Join _, StartMode.ExistingDataOnly _ -> false;
        };
  }

  /**
   * Returns whether this node has led alone, although its cluster has committed later members. Any
   * change of the members would have passed through this node's log, so the log has lost its end.
   */
  private boolean showsOldCopy(PeerStatus report) {
    ReplicaInfo info = current.info();
    noteLeadingAlone(info);
    return identity.isInFirstGroup()
        && info != null
        && info.members().index() == ledAloneAt
        && Objects.equals(report.clusterId(), identity.clusterId())
        && RemovalCheck.isNewer(report, info)
        && report.commitIndex() >= report.configurationIndex();
  }

  private void noteLeadingAlone(@Nullable ReplicaInfo info) {
    if (info != null && info.leaderReady() && info.members().replicas().size() == 1) {
      ledAloneAt = info.members().index();
    }
  }

  /** Takes a node out for good that has led alone beside its cluster. Does not block. */
  public void leaveAsOldCopy() {
    threads.work(() -> abandonOwnCluster("its folder is a copy from before the others joined"));
  }

  private void abandonOwnCluster(String cause) {
    changeMember(Member::markedRemoved);
    serving.stop(
        Refusal.REMOVED,
        "another cluster expects this node to have data, but "
            + cause
            + ", and the node has led a cluster of its own instead; remove the node from the old cluster; "
            + WAY_BACK);
  }

  /** Logs, once, that the node has lost its data but claims to belong to a cluster. */
  private void logLostData(PeerStatus report) {
    if (report.clusterId() != null
        && !LOST_DATA.equals(rejectionReasons.put(report.nodeId(), LOST_DATA))) {
      LOG.error(
          "{} has lost the data by which this node knows it, so its reports are ignored; remove"
              + " it from the cluster, then let it join again (raft.join_addr)",
          report.nodeId());
    }
  }

  private void handleRejection(String by, String rejectionReason) {
    String code = rejectionReason.substring(0, Math.max(0, rejectionReason.indexOf(':')));
    switch (code) {
      case REMOVED -> threads.work(this::leaveCluster);
      case LOST_DATA -> serving.stop(Refusal.REMOVED, rejectionReason);
      case DUPLICATE ->
          threads.work(
              () -> {
                duplicates.addSelf();
                changeMember(Member::markedRemoved);
                serving.stop(Refusal.REMOVED, rejectionReason);
              });
      default -> {
        if (!rejectionReason.equals(
            rejectionReasons.put(by, rejectionReason))) { // once, not every second
          LOG.error("the node {} does not accept this node: {}", by, rejectionReason);
        }
      }
    }
  }

  /** Stores that this node was removed, so that it stays out, and stops serving. */
  private void leaveCluster() {
    changeMember(Member::markedRemoved);
    serving.stop(Refusal.REMOVED, "it was removed from the cluster; " + WAY_BACK);
  }

  /** Forgets the nodes that were removed. They may come back with a new folder. */
  private void forgetFormerMembers() {
    Member member = identity.member();
    ReplicaInfo info = current.info();
    if (member == null || info == null || info.members().index() < 0) {
      return;
    }
    List<String> former = new ArrayList<>(member.peers().keySet());
    former.removeAll(info.members().replicas());
    former.removeAll(newcomers);
    reports.all().stream() // this node may be catching up, or be an old copy
        .filter(report -> RemovalCheck.isNewer(report, info))
        .forEach(report -> former.remove(report.nodeId()));
    if (!former.isEmpty() && info.commitIndex() >= info.members().index()) {
      threads.work(
          () ->
              former.forEach(
                  peer -> {
                    reports.forget(peer);
                    divergence.forget(peer);
                    changeMember(known -> known.withoutPeer(peer));
                  }));
    }
  }

  /** Returns whether the rejection reason says that the two nodes belong to different clusters. */
  public static boolean isOfOtherCluster(String rejectionReason) {
    return rejectionReason.startsWith(OTHER_CLUSTER);
  }

  /** Notes whether the node is about to become a member. */
  public void setJoining(String nodeId, boolean now) {
    if (now) {
      newcomers.add(nodeId);
    } else {
      newcomers.remove(nodeId);
    }
  }
}
