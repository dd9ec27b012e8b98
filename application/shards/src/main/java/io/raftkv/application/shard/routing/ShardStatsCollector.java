package io.raftkv.application.shard.routing;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster;
import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.api.admin.Leadership;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.placement.ClusterView;
import io.raftkv.application.shard.rpc.ShardRequest;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.StatsRequest;
import io.raftkv.application.shard.rpc.StatsResponse;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.ownership.TransferJournal;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Collects the sizes, loads, members and leaders of all groups. It costs one request to each node,
 * however many shards there are. Thread-safe.
 */
public final class ShardStatsCollector {
  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /** The time between two ticks, with their responses. */
  private static final Duration RECENT = Duration.ofMillis(1_100);

  /** The age at which a report no longer shows who leads. */
  private static final Duration STALE = Duration.ofSeconds(5);

  /** The time for which the last report of a silent node still limits writes. */
  private static final Duration LIMITING = Duration.ofMinutes(1);

  private final LocalReplicas groups;
  private final String zone;
  private final long replicasMax;
  private final Map<String, Received> reports = new ConcurrentHashMap<>();
  private final Map<Long, Rates> rates = new ConcurrentHashMap<>();
  private volatile Map<Long, ShardStats> descriptions = Map.of();
  private volatile long combinedNanos;

  private volatile Executor searching = Runnable::run;

  /** A node's report, and the groups of which it shows a working replica. */
  private record Received(StatsResponse.Report report, long sentNanos, Set<Long> working) {
    static Received of(StatsResponse.Report report, long sentNanos) {
      Set<Long> working = new HashSet<>();
      report.groups().forEach(group -> working.add(group.id()));
      report.notWorking().forEach(working::remove);
      return new Received(report, sentNanos, working);
    }
  }

  /** The counters of a replica, and their growth in a second, smoothed over about five seconds. */
  private record Rates(long nanos, long read, long written, double reads, double writes) {
    Rates then(Rates now) {
      double seconds = Math.max(1, now.nanos - nanos) / 1e9;
      double weight = 1 - Math.exp(-seconds / 5);
      return new Rates(
          now.nanos,
          now.read,
          now.written,
          reads + weight * (Math.max(0, now.read - read) / seconds - reads),
          writes + weight * (Math.max(0, now.written - written) / seconds - writes));
    }
  }

  ShardStatsCollector(LocalReplicas groups, String zone, long replicasMax) {
    this.zone = zone;
    this.replicasMax = replicasMax;
    this.groups = groups;
  }

  /** Sets the thread that searches for split keys, which reads all keys of a group. */
  public void searchOn(Executor thread) {
    searching = thread;
  }

  /** Returns what the nodes have reported of the group; null if they have reported nothing. */
  @Nullable ShardStats description(Shard shard) {
    return descriptions.get(shard.id());
  }

  /**
   * Returns whether the node may have a replica of the shard: its report says so, or is missing.
   */
  public boolean mayHaveReplica(String node, Shard shard) {
    Received received = reports.get(node);
    return received == null
        || shard.replicas().containsKey(node)
        || received.report.groups().stream().anyMatch(group -> group.id() == shard.id());
  }

  /**
   * Returns whether the node has lately reported a replica of the shard that has caught up. A node
   * that has lost its disk answers, and is still a voter by its name, long before that.
   */
  public boolean hasWorkingReplica(String node, Shard shard) {
    Received received = reports.get(node);
    return received != null
        && groups.nanoTime() - received.sentNanos < STALE.toNanos()
        && received.working.contains(shard.id());
  }

  /** Measures this node's load, and asks the other nodes. Call this method every second. */
  public void tick() {
    Map<Long, Group> own = own();
    rates.keySet().retainAll(own.keySet());
    own.forEach(
        (id, group) -> {
          StoreStatistics now = group.store().statistics();
          rates.merge(
              id,
              new Rates(groups.nanoTime(), now.gets(), now.puts() + now.deletes(), 0, 0),
              Rates::then);
        });
    var _ = refresh();
  }

  /**
   * Limits the writes of each group to the room that its fullest replica has, because only the node
   * that takes a write can refuse it. Call this method several times a second.
   */
  public void limitWrites() {
    long now = groups.nanoTime();
    Map<Long, Group> own = own();
    Map<Long, Long> bytes = new HashMap<>();
    own.forEach((id, group) -> bytes.put(id, group.stateMachine().bytes()));
    List<StatsResponse.Report> others = new ArrayList<>();
    reports.forEach(
        (node, received) -> {
          if (!node.equals(groups.shardClient().nodeId())
              && now - received.sentNanos < LIMITING.toNanos()) {
            others.add(received.report);
          }
        });
    Map<Long, Long> limits = limits(others, bytes);
    own.forEach((id, group) -> group.store().limitByPeers(limits.getOrDefault(id, Long.MAX_VALUE)));
  }

  /**
   * Returns the memory that each group may use, so that none of the nodes exceeds its quota.
   *
   * @param here the present sizes of this node's groups, which are newer than the reports
   */
  static Map<Long, Long> limits(List<StatsResponse.Report> nodes, Map<Long, Long> here) {
    ToLongFunction<ShardStats> size =
        group -> Math.max(group.bytes(), here.getOrDefault(group.id(), 0L));
    Map<Long, Long> limits = new HashMap<>();
    for (StatsResponse.Report node : nodes) {
      long room = node.quotaBytes() - node.groups().stream().mapToLong(size).sum();
      for (ShardStats group : node.groups()) {
        limits.merge(group.id(), Math.max(0, room + size.applyAsLong(group)), Math::min);
      }
    }
    return limits;
  }

  /** Returns why a group has no room: its own quota, unless its nodes have less memory for it. */
  public Refusal whyFull(long id) {
    Shard shard = groups.map().find(id);
    long quota = shard == null ? 0 : groups.map().quotaOf(shard);
    if (quota == 0) {
      return Refusal.STORE_FULL;
    }
    List<StatsResponse.Report> nodes = reports.values().stream().map(Received::report).toList();
    return quota <= limits(nodes, Map.of()).getOrDefault(id, Long.MAX_VALUE)
        ? Refusal.OVER_QUOTA
        : Refusal.STORE_FULL;
  }

  /** Asks all nodes that answer. The future completes when their reports count. */
  CompletableFuture<Void> refresh() {
    long now = groups.nanoTime();
    List<CompletableFuture<?>> asked = new ArrayList<>();
    List<Member> members = members();
    reports.keySet().retainAll(members.stream().map(Member::id).toList());
    for (Member node : members) {
      if (!node.responds()) {
        noteSilence(node.id(), now);
      } else if (!node.id().equals(groups.shardClient().nodeId())) {
        asked.add(
            groups
                .shardClient()
                .transport()
                .send(node.address(), new ShardRequest(0, new StatsRequest.Describe()), DEADLINE)
                .thenAccept(reply -> note(node.id(), reply, now)));
      }
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
        .thenRun(this::combine);
  }

  private void note(String node, ShardResponse reply, long sentNanos) {
    if (reply instanceof StatsResponse.Report report) {
      reports.merge(
          node,
          Received.of(report, sentNanos),
          (old, next) -> next.sentNanos - old.sentNanos < 0 ? old : next);
    } else {
      noteSilence(node, sentNanos);
    }
  }

  /** Stops counting the node's replicas, since it may come back without them. */
  private void noteSilence(String node, long askedNanos) {
    reports.computeIfPresent(
        node,
        (_, old) ->
            askedNanos - old.sentNanos < 0
                ? old
                : new Received(old.report, old.sentNanos, Set.of()));
  }

  private synchronized void combine() {
    long now = groups.nanoTime();
    note(groups.shardClient().nodeId(), report(), now);
    Map<Long, ShardStats> all = new HashMap<>();
    reports.forEach(
        (node, received) -> {
          boolean isFresh = now - received.sentNanos < STALE.toNanos();
          for (ShardStats group : received.report.groups()) {
            all.merge(
                group.id(),
                isFresh ? group : group.with(null, 0, 0),
                ShardStatsCollector::combined);
          }
        });
    combinedNanos = now;
    descriptions = all;
  }

  /** Believes the newest leader, and adds up the requests that the replicas took. */
  static ShardStats combined(ShardStats one, ShardStats other) {
    Comparator<ShardStats> trust =
        Comparator.comparing((ShardStats group) -> group.leaderId() != null)
            .thenComparingLong(ShardStats::term)
            .thenComparing(group -> !group.members().isEmpty())
            .thenComparingLong(ShardStats::revision);
    ShardStats best = trust.compare(one, other) >= 0 ? one : other;
    return best.with(best.leaderId(), one.reads() + other.reads(), one.writes() + other.writes());
  }

  /** Returns the cluster by this node's own state and the last reports of the others. */
  public ClusterView clusterView() {
    combine();
    return lastView();
  }

  /** Returns a view whose groups may be as old as the last {@link #tick}. It costs much less. */
  public ClusterView recentView() {
    return descriptions.isEmpty() || groups.nanoTime() - combinedNanos > RECENT.toNanos()
        ? clusterView()
        : lastView();
  }

  private ClusterView lastView() {
    List<ClusterView.Node> nodes = new ArrayList<>();
    for (Member member : members()) {
      Received received = reports.get(member.id());
      NodeCondition condition = member.condition();
      nodes.add(
          new ClusterView.Node(
              member.id(),
              member.address(),
              received == null ? "" : received.report.zone(),
              member.responds(),
              member.responds()
                  && member.unavailableReason() == null
                  && (condition == null || condition.alarms().isEmpty()),
              received == null ? Long.MAX_VALUE : received.report.quotaBytes(),
              received == null ? Long.MAX_VALUE : received.report.replicasMax(),
              LeaderPreference.of(condition)));
    }
    return new ClusterView(nodes, groups.map(), descriptions);
  }

  /**
   * Passes on a view that has all acknowledged changes of the shard map, or the reason why there is
   * none.
   */
  public <T> CompletableFuture<T> withFreshView(
      Function<ClusterView, CompletableFuture<T>> then, Function<Refusal, T> otherwise) {
    return groups
        .cluster()
        .readGate()
        .whenCurrent(
            () -> refresh().thenComposeAsync(_ -> then.apply(clusterView()), groups.waiting()),
            otherwise);
  }

  /** Returns the nodes that can have replicas. A learner has none, since a replica votes. */
  private List<Member> members() {
    return groups.members().stream().filter(Member::voter).toList();
  }

  /** Asks a replica of the group for a {@link StatsResponse.SplitPoint}. */
  public CompletableFuture<ShardResponse> findSplitPoint(long id, boolean byWrites, int percent) {
    Shard shard = groups.map().find(id);
    Group group = groups.of(id);
    if (group != null && (id == 0 || ShardLocator.isReady(group))) {
      return findSplitPoint(group, byWrites, percent);
    }
    return shard == null
        ? CompletableFuture.completedFuture(new ShardResponse.NoReplica())
        : groups.shardClient().send(shard, new StatsRequest.FindSplitKey(byWrites, percent), false);
  }

  private CompletableFuture<ShardResponse> findSplitPoint(
      Group group, boolean byWrites, int percent) {
    return group
        .readGate()
        .whenReadable(ReadConsistency.LINEARIZABLE)
        .thenApplyAsync(
            reached ->
                reached.refusal() != null
                    ? new ShardResponse.NoReplica()
                    : SplitKeyFinder.findSplitPoint(
                        group.stateMachine(),
                        SplitKeyFinder.noSplitRanges(groups),
                        byWrites,
                        percent),
            searching);
  }

  /** Responds to another node. */
  public CompletableFuture<ShardResponse> respond(LocalShard replica, StatsRequest request) {
    return switch (request) {
      case StatsRequest.Describe _ ->
          CompletableFuture.completedFuture(
              groups.hasResumed() ? report() : new ShardResponse.NoReplica());
      case StatsRequest.FindSplitKey(boolean byWrites, int percent) ->
          findSplitPoint(replica.group(), byWrites, percent);
    };
  }

  private Map<Long, Group> own() {
    Map<Long, Group> own = new HashMap<>(Map.of(0L, groups.first()));
    for (Shard shard : groups.map().all()) {
      Group group = groups.of(shard.id());
      if (group != null) {
        own.put(shard.id(), group);
      }
    }
    return own;
  }

  private StatsResponse.Report report() {
    List<ShardStats> all = new ArrayList<>();
    List<Long> unopened =
        groups.unopened(); // first, so that a replica that opens now is in one of the two
    Map<Long, Group> own = own();
    own.forEach((id, group) -> all.add(describe(id, group)));
    unopened.stream()
        .filter(id -> !own.containsKey(id))
        .forEach(id -> all.add(ShardStats.unknown(id)));
    long left = groups.first().store().statistics().quotaBytes(); // what the shards leave
    long taken = all.stream().filter(group -> group.id() != 0).mapToLong(ShardStats::bytes).sum();
    StoreStatistics node = ShardedStatistics.of(groups);
    long quota = Math.max(left, left + taken);
    if (node.heap().quotaBytes() < node.quotaBytes()) {
      quota = reportedQuota(quota, node.memoryBytes(), node.heap());
    }
    List<Long> notWorking =
        all.stream().map(ShardStats::id).filter(id -> !works(own.get(id))).toList();
    return new StatsResponse.Report(zone, quota, replicasMax, all, notWorking);
  }

  private static boolean works(@Nullable Group replica) {
    return replica != null && ShardLocator.takesPart(replica) && replica.readGate().hasCaughtUp();
  }

  /**
   * Returns the size at which a node is full. With values on disk, its heap may fill first. Other
   * nodes know only one quota, so they get the size at which the present mix of values fills the
   * heap. The mix in an almost empty heap predicts nothing.
   */
  static long reportedQuota(long quotaBytes, long usedBytes, StoreStatistics.Heap heap) {
    return heap.bytes() <= heap.quotaBytes() / 4
        ? quotaBytes
        : Math.min(quotaBytes, (long) ((double) usedBytes / heap.bytes() * heap.quotaBytes()));
  }

  private ShardStats describe(long id, Group group) {
    Cluster cluster = group.replication().cluster();
    Leadership leadership = cluster.leadership();
    Rates rate = rates.get(id);
    return new ShardStats(
        id,
        ShardedStatistics.servedKeys(group),
        ShardedStatistics.sizeBytes(groups, id, group),
        group.stateMachine().view().revision(),
        leadership.term(),
        leadership.leaderId(),
        id == 0 || leadership.isLeader() ? cluster.voters() : List.of(),
        rate == null ? 0 : Math.round(rate.reads),
        rate == null ? 0 : Math.round(rate.writes),
        merges(group.stateMachine()));
  }

  private static List<Long> merges(StateMachine state) {
    return state.ownership().journal().after(state.history().readFloor(), KeyRange.ALL).stream()
        .map(TransferJournal.Entry::transfer)
        .filter(RangeTransfer::back)
        .map(RangeTransfer::shard)
        .toList();
  }
}
