package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Makes the voters equal to the binding list that a majority of them has. The leader takes one step
 * at a time, and each is an ordinary change of the members. Thread-safe.
 *
 * <ol>
 *   <li>A new node joins as a learner.
 *   <li>A listed learner gets its vote once it has caught up.
 *   <li>A voter that is not listed is removed once all listed ones vote, or if a listed one needs
 *       its address. A server without a binding list stays, since an operator has added it.
 * </ol>
 *
 * <p>From {@code a,b,c} to {@code a,b,d}, the voters are thus {@code a,b,c,d} for a moment. {@link
 * ListedAddresses} follows the addresses.
 */
public final class ListFollower {
  private static final Logger LOG = LogManager.getLogger(ListFollower.class);

  /** The time in which a running node has certainly reported what kind it is. */
  private static final Duration SILENCE = Duration.ofSeconds(10);

  private final GroupContext context;
  private final PeerNetwork network;
  private final PeerStatusTable reports;
  private final ListCheck check;
  private final MembershipChanger membership;
  private final AtomicBoolean isWorking = new AtomicBoolean();
  private final long startNanos = System.nanoTime();

  /** The last refusal that was logged for each node, so that it is logged once. */
  private final Map<String, String> refusals = new ConcurrentHashMap<>();

  public ListFollower(
      GroupContext context,
      PeerNetwork network,
      PeerStatusTable reports,
      ListCheck check,
      MembershipChanger membership) {
    this.context = context;
    this.network = network;
    this.reports = reports;
    this.check = check;
    this.membership = membership;
  }

  /** Takes the next step, if there is one. Called regularly. Does not block. */
  public void tick() {
    if (context.options().isFirst() && !isWorking.getAndSet(true)) {
      context
          .threads()
          .work(
              () -> {
                try {
                  check.refresh();
                  step();
                } finally {
                  isWorking.set(false);
                }
              });
    }
  }

  private void step() {
    ReplicaInfo info = context.current().info();
    VoterList list = info != null && info.leaderReady() ? check.agreed(info.members()) : null;
    if (info == null || list == null) {
      return;
    }
    Members members = info.members();
    for (Map.Entry<String, String> listed : list.voters().entrySet()) {
      String name = listed.getKey();
      if (check.obstacleToGrowth() == null && grow(members, name, listed.getValue())) {
        return;
      }
    }
    for (String name : members.all().keySet()) {
      if (mustGo(members, name, list) && isDone(name, "removed", remove(name))) {
        return;
      }
    }
  }

  /**
   * A new node asks to join by itself, but a cluster that does not serve may not check its token.
   */
  private boolean grow(Members members, String name, String address) {
    if (members.isLearner(name)) {
      return isDone(name, "promoted", membership.make(ChangeKind.PROMOTE, name, ""));
    }
    return !members.contains(name)
        && check.stopsService()
        && check.isWaiting(name)
        && isDone(name, "added", membership.make(ChangeKind.JOIN_AS_LEARNER, name, address));
  }

  private boolean mustGo(Members members, String name, VoterList list) {
    if (list.voters().containsKey(name)) {
      return false;
    }
    PeerStatus report = reports.last(name);
    VoterList its =
        name.equals(context.identity().nodeId())
            ? network.voterList()
            : report == null ? null : report.voterList();
    if (members.isLearner(
        name)) { // one that came to be a voter, and whose deployment was taken back
      return its != null
          && its.isBinding()
          && its.voters().containsKey(name)
          && reports.isSilentFor(name, SILENCE);
    }
    boolean follows =
        its == null ? System.nanoTime() - startNanos > SILENCE.toNanos() : its.isBinding();
    boolean isInTheWay =
        list.voters().containsValue(members.address(name)) && reports.recent(name) == null;
    return follows && (isInTheWay || members.voters().containsAll(list.voters().keySet()));
  }

  private @Nullable ChangeReply remove(String name) {
    Cluster all = network.wholeCluster();
    return all == null ? membership.make(ChangeKind.REMOVE, name, "") : all.remove(name).join();
  }

  private boolean isDone(String name, String verb, @Nullable ChangeReply reply) {
    if (reply instanceof ChangeReply.Refused(String code, String reason)) {
      boolean passes = MembershipChanger.isOvertaken(code) || code.equals("learner_not_ready");
      if (!passes && !reason.equals(refusals.put(name, reason))) {
        LOG.warn("{} was not {}, as the list of members asks: {}", name, verb, reason);
      }
      return false;
    }
    refusals.remove(name);
    return true;
  }
}
