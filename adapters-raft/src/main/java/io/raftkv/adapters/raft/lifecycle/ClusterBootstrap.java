package io.raftkv.adapters.raft.lifecycle;

import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.JoinState;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.member.Member;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.options.VoterList;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a cluster together with the other initial members, or lets the node join an existing
 * one. It is for nodes whose settings name both the initial members and a member to join, so that
 * the settings never have to change.
 *
 * <p>The cluster is created once all initial members answer, by those that hold the same data. A
 * node without data waits to be admitted if another one has data or already belongs to a cluster.
 * So no empty cluster appears beside existing data.
 */
public final class ClusterBootstrap {
  private static final Logger LOG = LogManager.getLogger(ClusterBootstrap.class);

  /** The time in which each running member has asked all others for a report at least twice. */
  private static final Duration LISTENING = Duration.ofSeconds(3);

  /** The same time if members are listed by host name, since a changed address is noticed late. */
  private static final Duration LISTENING_BY_NAME = Duration.ofSeconds(15);

  /** The pause between two attempts, which may fail at once. */
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final LocalIdentity identity;
  private final JoinState joinState;
  private final ServingState serving;
  private final PeerProbe probe;
  private final ReplicaSupervisor supervisor;
  private final RaftThreads threads;
  private long startNanos; // confined to the creating thread
  private String lastLogged = ""; // confined to the creating thread

  public ClusterBootstrap(GroupContext context, PeerProbe probe, ReplicaSupervisor supervisor) {
    this.identity = context.identity();
    this.joinState = context.joinState();
    this.serving = context.serving();
    this.probe = probe;
    this.supervisor = supervisor;
    this.threads = context.threads();
  }

  /**
   * Creates the cluster with the other initial members, or lets the node wait to be admitted. A
   * node without data may decide that later, in the background. A node with data blocks until all
   * others answer.
   *
   * @param self the identity of this node if it creates the cluster
   * @param members the addresses of the initial members, by name
   * @return why the node can do neither, or null
   * @throws IOException if the disk fails
   */
  @Nullable String createOrJoin(Member self, Map<String, String> members, boolean restored)
      throws IOException {
    startNanos = System.nanoTime();
    if (restored) {
      try {
        return createWithData(self, members);
      } finally {
        serving.awaits(null);
      }
    }
    if (!tryOnce(self, members)) {
      threads.work(() -> keepTrying(self, members));
    }
    return null;
  }

  /**
   * Asks the listed members until none of them belongs to another cluster that has had a leader. So
   * machines can be restored one after the other. Members of that cluster that do not answer, or
   * are not listed, may still serve.
   */
  PeerProbe.Result awaitEndOfOtherCluster(Member self, Map<String, String> members) {
    Set<String> logged = new HashSet<>();
    while (true) {
      PeerProbe.Result result = probe.probe(self, members);
      List<String> reasons =
          result.responses().values().stream()
              .filter(ClusterBootstrap::isOfLedOtherCluster)
              .map(PeerProbe.Response::rejectionReason)
              .toList();
      if (reasons.isEmpty() || serving.isClosed()) {
        serving.awaits(null);
        return result;
      }
      serving.awaits("waiting until the listed members of another cluster stop; see the log");
      if (logged.addAll(reasons)) {
        LOG.warn(
            "{}. This node waits until all members of that cluster have stopped. If that cluster"
                + " is the right one, remove this member from it, move its folders away, and add it again",
            reasons.getFirst());
      }
      pause();
    }
  }

  /**
   * Waits for reports before a node without data creates a cluster alone. Blocks.
   *
   * @return why the node must not create it, or null
   */
  @Nullable String listenAlone(Map<String, String> members) {
    Duration time = listeningTime(members);
    LOG.info(
        "a new cluster is created in {} s, unless another one expects this node", time.toSeconds());
    long began = System.nanoTime();
    while (joinState.expectedBy() == null
        && !serving.isClosed()
        && System.nanoTime() - began < time.toNanos()) {
      pause();
    }
    String expecting = joinState.expectedBy();
    return expecting == null
        ? null
        : expecting
            + " belongs to a cluster that expects this node to have data, but its folder is empty;"
            + " check storage.data_dir, or start the node with that cluster's list of members, or with raft.join_addr in place of raft.bootstrap";
  }

  static boolean isOfLedOtherCluster(PeerProbe.Response response) {
    return response.report().joined() && StatusGossip.isOfOtherCluster(response.rejectionReason());
  }

  private void keepTrying(Member self, Map<String, String> members) {
    try {
      while (!serving.isClosed() && identity.member() == null && !tryOnce(self, members)) {
        pause();
      }
    } catch (IOException e) {
      serving.logFailed(
          "it could neither create nor join a cluster: " + e.getMessage() + "; repair that");
    }
  }

  /**
   * Asks the other members once and acts on their responses. Returns false if it must ask again.
   */
  private boolean tryOnce(Member self, Map<String, String> members) throws IOException {
    PeerProbe.Result others = probe.probeWhenReady(self, members);
    for (Map.Entry<String, PeerProbe.Response> other : others.responses().entrySet()) {
      if (hasOtherCluster(other.getValue(), self)) {
        LOG.warn(
            "{} has data or belongs to an existing cluster; this node has no data, and joins as"
                + " a new member",
            other.getKey());
        joinState.waitsBecause(null);
        joinState.joinAsNewMember();
        return true;
      }
    }
    String expecting = joinState.expectedBy();
    String otherList = otherListReason(others, members);
    if (!others.silent().isEmpty()) {
      logOnce(
          "waiting for "
              + String.join(", ", others.silent())
              + ": a cluster is created once all its first members answer. If there is a cluster"
              + " already, this node waits until one of its members admits it"
              + " (raft.join_addr)");
      joinState.joinAsNewMember();
    } else if (expecting != null && !isInThisCluster(expecting, self, others)) {
      logOnce(
          expecting
              + " belongs to a cluster that expects this node to have data, but the data are"
              + " lost. This node creates no cluster, and waits until a member admits it;"
              + " if most nodes have lost their data, see raftkv recover");
      joinState.joinAsNewMember();
    } else if (otherList != null) {
      logOnce(otherList);
      joinState.joinAsNewMember();
    } else if (System.nanoTime() - startNanos < listeningTime(members).toNanos()) {
      logOnce(
          "all first members answer: their cluster is created within "
              + listeningTime(members).toSeconds()
              + " s, unless a node has data of it");
    } else {
      var _ = supervisor.create(self, members); // false if a leader has just admitted this node
      return true;
    }
    return false;
  }

  /** Returns why the members' lists allow no cluster yet, or null. Each list would get its own. */
  private static @Nullable String otherListReason(
      PeerProbe.Result others, Map<String, String> members) {
    return others.responses().values().stream()
        .map(PeerProbe.Response::report)
        .filter(
            report ->
                report.voterList().isBinding() && !report.voterList().voters().equals(members))
        .findAny()
        .map(
            report ->
                "this node lists %s, but %s lists %s; a cluster is created once all have the same list"
                    .formatted(
                        VoterList.textOf(members),
                        report.nodeId(),
                        VoterList.textOf(report.voterList().voters())))
        .orElse(null);
  }

  /** Reports the text, and logs it unless it is the same as the last time. */
  private void logOnce(String text) {
    joinState.waitsBecause(text);
    if (!text.equals(lastLogged)) {
      lastLogged = text;
      LOG.info(text);
    }
  }

  /**
   * Returns whether the member that expects this node belongs to the cluster that is being created:
   * another initial member already lists both.
   */
  private static boolean isInThisCluster(String expecting, Member self, PeerProbe.Result others) {
    return others.responses().values().stream()
        .map(response -> response.report().members())
        .anyMatch(members -> members.contains(expecting) && members.contains(self.nodeId()));
  }

  /**
   * Returns how long to wait for reports of members that joined after the initial ones. Only the
   * initial members are asked.
   */
  private static Duration listeningTime(Map<String, String> members) {
    return members.values().stream().allMatch(ClusterBootstrap::isLiteral)
        ? LISTENING
        : LISTENING_BY_NAME;
  }

  private static boolean isLiteral(String address) {
    String host = address.substring(0, address.lastIndexOf(':'));
    try {
      return InetAddress.ofLiteral(host) != null;
    } catch (IllegalArgumentException aName) {
      return false;
    }
  }

  private void pause() {
    threads.completeOnTimeout(new CompletableFuture<>(), PAUSE, true).join();
  }

  private static boolean hasOtherCluster(PeerProbe.Response response, Member self) {
    PeerStatus report = response.report();
    return !response.rejectionReason().isEmpty()
        || (report.clusterId() != null
            && (!report.clusterId().equals(self.clusterId()) || hasClusterWithout(report, self)));
  }

  /** Returns whether the node's cluster exists and this node is not a member of it. */
  private static boolean hasClusterWithout(PeerStatus report, Member self) {
    return !report.members().isEmpty() && !report.members().contains(self.nodeId());
  }

  /** Returns why a node with data can create no cluster with these others, or null. */
  static @Nullable String otherDataReason(PeerProbe.Result others, Member self) {
    for (Map.Entry<String, PeerProbe.Response> other : others.responses().entrySet()) {
      if (hasOtherCluster(other.getValue(), self)) {
        return other.getKey()
            + " has other data than this node, or belongs to an existing cluster; restore the"
            + " same backup into both, or decide whose data count, and move the other node's folders away, so that it joins";
      }
    }
    return null;
  }

  private @Nullable String createWithData(Member self, Map<String, String> members)
      throws IOException {
    while (!serving.isClosed()) {
      PeerProbe.Result others = probe.probeWhenReady(self, members);
      String refusal = otherDataReason(others, self);
      if (refusal != null) {
        return refusal;
      }
      Map<String, String> withSameData = new HashMap<>(members);
      for (Map.Entry<String, PeerProbe.Response> other : others.responses().entrySet()) {
        if (other.getValue().report().clusterId() == null) {
          withSameData.remove(other.getKey());
        }
      }
      if (others.silent().isEmpty()) {
        LOG.info(
            "creating a cluster with the data of {}", String.join(", ", withSameData.keySet()));
        Set<String> empty = new HashSet<>(members.keySet());
        empty.removeAll(withSameData.keySet());
        var _ =
            supervisor.create(
                self.withTimeline(self.timeline().createdWithout(empty)), withSameData);
        return null;
      }
      String awaited =
          "waiting for "
              + String.join(", ", others.silent())
              + ", which may also have data; to create the cluster without them, start this node"
              + " once with --raft.initial-cluster= --raft.join-addr= --raft.bootstrap in place of"
              + " its own flags of these names";
      if (!awaited.equals(serving.awaited())) {
        serving.awaits(awaited);
        LOG.warn(awaited);
      }
      pause();
    }
    return null;
  }
}
