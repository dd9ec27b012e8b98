package io.raftkv.application.shard.placement;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.admin.Cluster.Member;
import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.shard.placement.BalancerAction.Kind;
import io.raftkv.application.shard.rpc.StatsResponse;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry.NoSplitRange;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A cluster for tests of the balancer, whose nodes and groups exist only as numbers. The shard map,
 * the plans and the order of member changes are the real ones. A tick is five seconds, in which
 * each group takes one step.
 */
public final class SimulatedCluster {
  public static final long MIB = 1 << 20;
  static final int CELLS = 9_000;

  /** The memory and the load of the keys 0000 to 8999. */
  final long[] bytes = new long[CELLS];

  final long[] load = new long[CELLS];
  final Map<String, ClusterView.Node> nodes = new TreeMap<>();
  final List<Kind> changes = new ArrayList<>();

  /** Decides whether an operator cancels a transfer of keys, just before it would end. */
  BooleanSupplier cancels = () -> false;

  /** Decides whether a planned transfer of a leadership succeeds. */
  BooleanSupplier transfersLeader = () -> true;

  int cancelled;
  private BalancerOptions options;
  private final StateMachine state = new StateMachine(new Retention(10, MIB), ChangeListener.NONE);
  private final Map<Long, List<String>> members = new HashMap<>();
  private final Map<Long, String> leaders = new HashMap<>();
  private RebalancePolicy replicas;
  private final SplitMergePolicy ranges;
  private final LeaderPolicy leaderPolicy = new LeaderPolicy();
  private long index;
  private long nanos;

  SimulatedCluster(BalancerOptions options, int count, int zones) {
    this.options = options;
    replicas = new RebalancePolicy(options, 0);
    ranges = new SplitMergePolicy(options, 0);
    join(count, zones);
  }

  /** Returns a cluster at rest, in which shard n has cell n - 1. */
  static SimulatedCluster withShards(int nodes, int shards) {
    SimulatedCluster cluster = new SimulatedCluster(options(3, 0, 0), nodes, 0);
    IntStream.range(0, shards)
        .forEach(i -> cluster.execute(planner -> planner.split(range(i, i + 1), 0, false)));
    cluster.runMinutes(2);
    cluster.changes.clear();
    return cluster;
  }

  static BalancerOptions options(int replicas, long splitBytes, long splitLoad) {
    return new BalancerOptions(
        replicas,
        4,
        Duration.ofMinutes(10),
        Duration.ofMinutes(1),
        splitBytes,
        splitLoad,
        Duration.ofMinutes(10));
  }

  static KeyRange range(int from, int to) {
    return new KeyRange(key(from), true, key(to), false);
  }

  private static Key key(int cell) {
    return Key.of(Integer.toString(10_000 + cell).substring(1));
  }

  private static IntStream cells(KeyRange range) {
    return IntStream.range(
        range.from() == null ? 0 : Integer.parseInt(range.from().utf8()),
        range.to() == null ? CELLS : Integer.parseInt(range.to().utf8()));
  }

  void join(int count, int zones) {
    for (int i = 0; i < count; i++) {
      put("n" + (nodes.size() + 1), zones == 0 ? "" : "z" + i % zones, true);
    }
  }

  void restartWithReplicas(int count) {
    options = options(count, 0, 0);
    replicas = new RebalancePolicy(options, 0);
  }

  void setReachable(String id, boolean answers) {
    put(id, zone(id), answers);
  }

  private void put(String id, String zone, boolean answers) {
    nodes.put(
        id,
        new ClusterView.Node(
            id, id + ":1", zone, answers, answers, 32_000 * MIB, 80, LeaderPreference.NEUTRAL));
  }

  String zone(String id) {
    return Objects.requireNonNull(nodes.get(id)).zone();
  }

  ShardMap map() {
    return state.ownership().map();
  }

  Set<String> nodesOf(long id) {
    return Objects.requireNonNull(map().find(id)).replicas().keySet();
  }

  int count(Kind kind) {
    return Collections.frequency(changes, kind);
  }

  AdminPlanner planner() {
    return new AdminPlanner(
        clusterView(), options, map().noSplitRanges().stream().map(NoSplitRange::range).toList());
  }

  void apply(ShardCommand step) {
    CommandBatch batch =
        new CommandBatch(1 + nanos / 1_000_000, List.of(new Command.ShardOp(step)));
    assertInstanceOf(
        Outcome.ShardCommandApplied.class,
        state.apply(new LogEntry(++index, batch)).getFirst(),
        step::toString);
  }

  /** Applies an operator's request, and lets it end. */
  void execute(Function<AdminPlanner, AdminPlanner.AdminPlan> request) {
    AdminPlanner.AdminPlan plan = request.apply(planner());
    assertFalse(plan.commands().isEmpty(), plan::toString);
    plan.commands().forEach(this::apply);
    for (int i = 0; i < 3; i++) {
      tick();
    }
  }

  void runMinutes(int minutes) {
    for (int i = 0; i < 12 * minutes; i++) {
      tick();
    }
  }

  ClusterView clusterView() {
    Map<Long, ShardStats> groups = new HashMap<>();
    long restBytes = Arrays.stream(bytes).sum();
    long restLoad = Arrays.stream(load).sum();
    for (Shard shard : map().all()) {
      long size = shard.isLive() ? sum(bytes, shard.range()) : 0;
      long reads = shard.isLive() ? sum(load, shard.range()) : 0;
      restBytes -= size;
      restLoad -= reads;
      groups.put(
          shard.id(),
          new ShardStats(
              shard.id(),
              0,
              size,
              0,
              0,
              leaders.get(shard.id()),
              members.getOrDefault(shard.id(), List.of()),
              reads,
              0,
              List.of()));
    }
    groups.put(0L, new ShardStats(0, 0, restBytes, 0, 0, null, List.of(), restLoad, 0, List.of()));
    return new ClusterView(nodes.values(), map(), groups);
  }

  private static long sum(long[] values, KeyRange range) {
    return cells(range).mapToLong(cell -> values[cell]).sum();
  }

  void tick() {
    nanos += 5_000_000_000L;
    List<Member> all = nodes.keySet().stream().map(this::member).toList();
    map().all().forEach(shard -> follow(shard, all));
    ClusterView view = clusterView();
    List<BalancerAction> actions = new ArrayList<>(replicas.next(view, nanos));
    assertTrue(actions.isEmpty() || actions.size() + view.changing() <= options.movesAtOnce());
    BalancerAction ofRanges = actions.isEmpty() ? ranges.next(view, nanos) : null;
    if (ofRanges != null) {
      actions.add(ofRanges);
    }
    for (BalancerAction action : actions) {
      switch (action) {
        case BalancerAction.Change change -> {
          apply(change.command());
          changes.add(change.kind());
        }
        case BalancerAction.SplitInHalf split -> splitInHalf(split.id());
      }
    }
    for (ReplicaAllocator.ReplicaMove move : leaderPolicy.next(view, _ -> true, nanos)) {
      if (transfersLeader.getAsBoolean()) {
        leaders.put(move.shard().id(), move.to().id());
        changes.add(Kind.LEADER);
      }
    }
  }

  private void splitInHalf(long id) {
    Shard shard = map().find(id);
    KeyRange range =
        shard != null
            ? shard.range()
            : new KeyRange(
                null,
                true,
                map().live().isEmpty() ? null : map().live().getFirst().range().from(),
                false);
    int[] cells = cells(range).toArray();
    if (cells.length < 2) {
      ranges.couldNotSplit(id, nanos);
      changes.add(Kind.SPLIT_FAILED);
      return;
    }
    planner()
        .splitInHalf(
            id,
            new StatsResponse.SplitPoint(range.from(key(cells[cells.length / 2]), true), 50),
            true)
        .commands()
        .forEach(this::apply);
    changes.add(Kind.SPLIT);
  }

  private void follow(Shard shard, List<Member> all) {
    List<String> voters =
        members.computeIfAbsent(shard.id(), _ -> new ArrayList<>(shard.replicas().keySet()));
    if (!hasQuorum(voters)) {
      leaders.remove(shard.id());
      return;
    }
    if (map().find(shard.id()) == null) {
      return; // cancelled with another split
    }
    if (map().mayTransferNow(shard) && cancels.getAsBoolean()) {
      cancel(shard);
    } else if (map().mayTransferNow(shard)) {
      apply(
          new ShardCommand.SetStage(
              shard.id(), shard.transfer().back() ? Shard.Stage.ENDED : Shard.Stage.SERVING, true));
    }
    if (MemberChange.next(
            shard.replicas().keySet(), voters.stream().map(this::member).toList(), all)
        instanceof MemberChange(Member node, boolean joins)) {
      assertTrue(joins ? voters.add(node.id()) : voters.remove(node.id()));
      assertTrue(hasQuorum(voters), "a change of members cost the quorum");
    }
    List<String> up = voters.stream().filter(this::answers).toList();
    leaders.compute(shard.id(), (_, old) -> old != null && up.contains(old) ? old : up.getFirst());
  }

  /** Takes the steps of {@code TransferCancellation} for a transfer that has begun. */
  private void cancel(Shard shard) {
    long epoch = state.ownership().nextEpoch();
    apply(new ShardCommand.SetStage(shard.id(), shard.stage(), true));
    map().dependents(shard).forEach(split -> apply(new ShardCommand.Remove(split.id())));
    apply(new ShardCommand.Cancel(shard.id(), epoch));
    cancelled++;
  }

  private boolean hasQuorum(List<String> voters) {
    return 2 * voters.stream().filter(this::answers).count() > voters.size();
  }

  private boolean answers(String id) {
    ClusterView.Node node = nodes.get(id);
    return node != null && node.answers();
  }

  Member member(String id) {
    return new Member(
        id,
        id,
        true,
        answers(id) ? "follower" : Member.UNREACHABLE,
        null,
        null,
        1,
        1,
        0,
        null,
        null,
        Map.of());
  }
}
