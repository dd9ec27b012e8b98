package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.network.RemovalCheck;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.adapters.raft.replica.Members;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.port.log.Replication;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Compares the voters with the list in this node's settings. Thread-safe.
 *
 * <p>Two clusters must never both serve under one list. So a node with a binding list serves only
 * while most of the listed nodes are voters of its cluster. A cluster gains that majority only once
 * each other listed node has answered that it has no data.
 *
 * <p>A list that is not binding may be outdated. It stops a node only if it has the same lack of a
 * majority, and a listed node leads another cluster.
 */
public final class ListCheck {
  private static final String ADVICE =
      "; decide whose data count, and stop the nodes with other data; to let them join, move their directories away";

  private final LocalIdentity identity;
  private final CurrentReplica current;
  private final PeerStatusTable reports;
  private final VoterList list;
  private final RemovalCheck strangers;

  /** The last answers of the listed nodes that are no members, by name. */
  private volatile Map<String, PeerStatus> outsiders = Map.of();

  /**
   * Whether one of them was last heard as the leader of another cluster. Silence does not end that.
   */
  private final Set<String> foreignLeaders = ConcurrentHashMap.newKeySet();

  private volatile boolean mayServe;

  /** Creates the check. A shard has no list. */
  public ListCheck(GroupContext context, PeerNetwork network, PeerStatusTable reports) {
    this.identity = context.identity();
    this.current = context.current();
    this.reports = reports;
    list = identity.isInFirstGroup() ? network.voterList() : VoterList.NONE;
    strangers = network.removalCheck(context.options().group());
    mayServe = list.voters().isEmpty();
  }

  boolean isBinding() {
    return list.isBinding();
  }

  /**
   * Asks the listed nodes that are no members, if their answers matter. Blocks for a second at
   * most.
   */
  void refresh() {
    Members members = current.members();
    Map<String, String> absent = new HashMap<>(list.voters());
    absent.keySet().removeIf(name -> members.contains(name) || name.equals(identity.nodeId()));
    if (members.all().isEmpty() || (!list.isBinding() && hasMajority(members))) {
      absent.clear();
    }
    Map<String, PeerStatus> answers = new TreeMap<>();
    strangers.reportsOf(absent.values()).stream()
        .filter(report -> absent.containsKey(report.nodeId()))
        .forEach(report -> answers.put(report.nodeId(), report));
    foreignLeaders.retainAll(absent.keySet());
    answers.forEach(
        (name, report) -> {
          if (!isForeign(report)) {
            foreignLeaders.remove(name);
          } else if (report.role().equals(Leadership.LEADER)) {
            foreignLeaders.add(name);
          }
        });
    outsiders = answers;
    mayServe = isClear(current.members());
  }

  private boolean isForeign(PeerStatus report) {
    return report.clusterId() != null
        && !report.isRemoved()
        && !report.clusterId().equals(identity.clusterId());
  }

  private boolean hasMajority(Members members) {
    return 2 * list.voters().keySet().stream().filter(members.voters()::contains).count()
        > list.voters().size();
  }

  private boolean isClear(Members members) {
    return list.voters().isEmpty()
        || hasMajority(members)
        || (!list.isBinding() && foreignLeaders.isEmpty());
  }

  /** Returns whether the node must serve no clients. This costs one read while it may. */
  public boolean stopsService() {
    if (!mayServe) {
      Members members = current.members();
      if (members.all().isEmpty() && !identity.hasJoined()) {
        return false; // a write may wait for the first leader
      }
      mayServe = isClear(members);
    }
    return !mayServe;
  }

  /** Returns whether the listed node has answered that it has no data. */
  boolean isWaiting(String nodeId) {
    PeerStatus report = outsiders.get(nodeId);
    return report != null && report.clusterId() == null;
  }

  /** Returns why the cluster must take no listed node now; null if it may. */
  @Nullable String obstacleToGrowth() {
    if (!stopsService()) {
      return null;
    }
    Members members = current.members();
    Set<String> foreign = new TreeSet<>(list.isBinding() ? Set.of() : foreignLeaders);
    outsiders.values().stream()
        .filter(this::isForeign)
        .forEach(report -> foreign.add(report.nodeId()));
    if (!foreign.isEmpty()) {
      return "the data of " + String.join(",", foreign) + " belong to another cluster" + ADVICE;
    }
    List<String> silent =
        list.voters().keySet().stream()
            .filter(name -> !members.contains(name) && !outsiders.containsKey(name))
            .toList();
    return silent.isEmpty()
        ? null
        : "start " + String.join(",", silent) + ", which may have the data of another cluster";
  }

  /** Returns the binding list that a majority of the voters has; null if there is none. */
  @Nullable VoterList agreed(Members members) {
    Map<String, VoterList> lists = new HashMap<>(Map.of(identity.nodeId(), list));
    members.voters().stream()
        .map(reports::recent)
        .filter(Objects::nonNull)
        .forEach(report -> lists.put(report.nodeId(), report.voterList()));
    lists.values().removeIf(one -> !one.isBinding());
    return lists.values().stream()
        .filter(
            one ->
                members.isQuorum(
                    name -> one.voters().equals(lists.getOrDefault(name, VoterList.NONE).voters())))
        .findAny()
        .orElse(null);
  }

  /** Works as {@link Replication#listDifference}. */
  public Replication.@Nullable ListDifference difference() {
    Members members = current.members();
    boolean stops = stopsService();
    if (members.all().isEmpty()
        || (!stops && (!list.isBinding() || members.addresses().equals(list.voters())))) {
      return null;
    }
    return new Replication.ListDifference(
        "this node lists %s, but the voters of its cluster are %s: %s"
            .formatted(
                VoterList.textOf(list.voters()),
                VoterList.textOf(members.addresses()),
                remedy(members)),
        stops);
  }

  private String remedy(Members members) {
    String obstacle = obstacleToGrowth();
    if (obstacle != null) {
      return obstacle;
    }
    VoterList agreed = agreed(members);
    if (agreed == null || !agreed.voters().equals(list.voters())) {
      return "the cluster follows a list once a majority of its present voters runs with it";
    }
    List<String> foreign =
        outsiders.values().stream().filter(this::isForeign).map(PeerStatus::nodeId).toList();
    return foreign.isEmpty()
        ? "the cluster follows once all listed nodes run; if they do, the leader's log says why it cannot"
        : "the data of " + String.join(",", foreign) + " belong to another cluster" + ADVICE;
  }
}
