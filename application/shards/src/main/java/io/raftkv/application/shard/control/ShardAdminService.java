package io.raftkv.application.shard.control;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.placement.AdminPlanner;
import io.raftkv.application.shard.placement.AdminPlanner.AdminPlan;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.placement.ClusterView;
import io.raftkv.application.shard.placement.ReplicaAllocator;
import io.raftkv.application.shard.routing.LocalReplicas;
import io.raftkv.application.shard.routing.LocalShard;
import io.raftkv.application.shard.routing.ShardStatsCollector;
import io.raftkv.application.shard.routing.ShardedStatistics;
import io.raftkv.application.shard.routing.SplitKeyFinder;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import io.raftkv.application.shard.transfer.RangeTransferWorker;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves operators' requests to list, split, merge and move shards, by changing the shard map.
 * {@link RangeTransferWorker} and {@link ReplicaReconciler} do what the shard map says.
 */
public final class ShardAdminService implements Shards {
  /** The reply to a command that the shard map has refused. */
  static final Reply CHANGED =
      new Reply.Failed(
          new ChangeReply.Refused(
              "shards_changed",
              "another change of the shards came first; list them, and try again"));

  private final LocalReplicas groups;
  private final BalancerOptions options;
  private final TransferCancellation cancellation;

  public ShardAdminService(LocalReplicas groups, BalancerOptions options) {
    this(groups, options, _ -> {});
  }

  /**
   * Creates the service for the groups of this node.
   *
   * @param log takes a line for the operator when a pending cancellation has ended
   */
  public ShardAdminService(LocalReplicas groups, BalancerOptions options, Consumer<String> log) {
    this.groups = groups;
    this.options = options;
    this.cancellation = new TransferCancellation(groups, this, log);
  }

  private ShardStatsCollector stats() {
    return groups.shardClient().stats();
  }

  @Override
  public List<View> list() {
    return list(stats().clusterView());
  }

  @Override
  public List<View> recentList() {
    return list(stats().recentView());
  }

  private List<View> list(ClusterView view) {
    ShardStats first = view.group(0);
    Group own = groups.first();
    List<String> all = view.nodes().stream().map(ClusterView.Node::id).toList();
    List<View> views = new ArrayList<>();
    views.add(
        new View(
            0,
            null,
            null,
            0,
            ShardedStatistics.servedKeys(own),
            own.stateMachine().bytes(),
            revision(own),
            first.leaderId(),
            all,
            new Detail(
                0,
                false,
                first.members(),
                (int) all.stream().filter(id -> !view.answers(id)).count(),
                first.load(),
                0)));
    boolean knowsNodes = knowsNodes();
    view.map()
        .all()
        .forEach(shard -> views.add(view(view, shard, missing(view, shard, knowsNodes))));
    return views;
  }

  /** Returns false while this node starts or joins: it knows former members then, or none. */
  private boolean knowsNodes() {
    String self = groups.shardClient().nodeId();
    return groups.cluster().readGate().hasCaughtUp()
        && groups.members().stream().anyMatch(member -> member.id().equals(self));
  }

  /** Returns how many working replicas the shard lacks. Unknown ones count as missing. */
  private int missing(ClusterView view, Shard shard, boolean knowsNodes) {
    Collection<String> holders = view.holders(shard);
    if (!knowsNodes) {
      return holders.size();
    }
    long working =
        holders.stream()
            .filter(node -> view.answers(node) && stats().hasWorkingReplica(node, shard))
            .count();
    // A node that has left the cluster, if only to join again, votes in its shards for a while.
    int wanted = Math.min(options.replicas(), Math.max(view.nodes().size(), holders.size()));
    return (int) Math.max(0, wanted - working);
  }

  private View view(ClusterView view, Shard shard, int missing) {
    ShardStats now = view.group(shard.id());
    Group own = groups.of(shard.id());
    boolean isHere = own != null && view.holders(shard).contains(groups.shardClient().nodeId());
    return new View(
        shard.id(),
        shard.range(),
        shard.stage(),
        shard.sinceMillis(),
        own != null && isHere ? ShardedStatistics.servedKeys(own) : now.keys(),
        own != null && isHere ? ShardedStatistics.sizeBytes(groups, shard.id(), own) : now.bytes(),
        groups
            .shardClient()
            .watermarks()
            .listed(shard.id(), own != null && isHere ? revision(own) : revision(now)),
        now.leaderId(),
        List.copyOf(shard.replicas().keySet()),
        new Detail(
            shard.partner(),
            shard.automatic(),
            now.members(),
            missing,
            now.load(),
            view.quotaOf(shard)));
  }

  /** Returns the revision, unless the replica may still be behind its state before the start. */
  private static long revision(Group own) {
    return own.readGate().hasCaughtUp()
        ? own.stateMachine().view().revision()
        : StoreStatistics.UNKNOWN_REVISION;
  }

  private static long revision(ShardStats reported) {
    return reported.leaderId() == null ? StoreStatistics.UNKNOWN_REVISION : reported.revision();
  }

  @Override
  public List<Host> hosts() {
    ClusterView view = stats().clusterView();
    ReplicaAllocator allocator = new ReplicaAllocator(view, options.replicas());
    Map<String, Integer> led = view.leaders();
    return view.nodes().stream()
        .map(
            node ->
                new Host(
                    node.id(),
                    node.zone(),
                    node.answers(),
                    allocator.shardsOf(node.id()),
                    led.getOrDefault(node.id(), 0),
                    allocator.bytesOf(node.id())))
        .toList();
  }

  @Override
  public List<NoSplitRange> noSplitRanges() {
    ShardMap map = groups.map();
    List<NoSplitRange> all = new ArrayList<>();
    for (ShardEntry.NoSplitRange keys : map.noSplitRanges()) {
      long id = AdminPlanner.groupOf(map, keys.range());
      Shard shard = map.find(id);
      all.add(
          new NoSplitRange(
              keys.range(),
              keys.quotaBytes(),
              id,
              shard != null && shard.range().equals(keys.range())));
    }
    return all;
  }

  @Override
  public CompletableFuture<Reply> change(Request request) {
    return stats().withFreshView(view -> change(request, view), ShardAdminService::unavailable);
  }

  private CompletableFuture<Reply> change(Request request, ClusterView view) {
    Shard cancelled = cancelledBy(request, view.map());
    if (cancelled != null) {
      return cancellation.run(cancelled);
    }
    if (view.nodes().isEmpty()) {
      return CompletableFuture.completedFuture(unavailable(Refusal.RECOVERING));
    }
    AdminPlanner planner = new AdminPlanner(view, options, SplitKeyFinder.noSplitRanges(groups));
    return switch (request) {
      case Split(KeyRange range) -> run(planner.split(range, 0, false));
      case SplitInHalf(long id) -> {
        AdminPlan refusal = planner.checkSplitInHalf(id);
        yield refusal != null
            ? run(refusal)
            : stats()
                .findSplitPoint(id, false, planner.percentToSplit(id))
                .thenCompose(point -> run(planner.splitInHalf(id, point, false)));
      }
      case Merge(long id, long into) -> run(planner.merge(id, into));
      case Cancel(long id) -> run(planner.keepReplicas(id));
      case MoveReplica move -> run(planner.move(move));
      case Balance balance ->
          run(balance.drain() != null ? planner.drain(balance.drain()) : planner.balance());
      case KeepTogether keep -> run(planner.keepTogether(keep));
      case AllowSplit(KeyRange range) -> run(planner.allowSplit(range));
    };
  }

  /** Returns the shard whose split or merge the request cancels; null if there is none. */
  private static @Nullable Shard cancelledBy(Request request, ShardMap map) {
    return map.live().stream()
        .filter(
            shard ->
                (shard.isMoving() && request.equals(new Cancel(shard.id())))
                    || (shard.stage() == Shard.Stage.FILLING
                        && request.equals(new Merge(shard.id(), shard.partner()))))
        .findFirst()
        .orElse(null);
  }

  /**
   * Submits the commands until one fails. This node's shard map shows them before the reply comes.
   */
  CompletableFuture<Reply> run(AdminPlan plan) {
    CompletableFuture<Reply> done = CompletableFuture.completedFuture(new Reply.Begun(0));
    for (ShardCommand command : plan.commands()) {
      done =
          done.thenCompose(
              before ->
                  before instanceof Reply.Failed
                      ? CompletableFuture.completedFuture(before)
                      : submit(command, before));
    }
    return done.thenCompose(
        last ->
            last instanceof Reply.Failed
                ? CompletableFuture.completedFuture(last)
                : groups
                    .cluster()
                    .whenCurrent()
                    .thenApply(_ -> Objects.requireNonNullElse(plan.reply(), last)));
  }

  private CompletableFuture<Reply> submit(ShardCommand command, Reply before) {
    return LocalShard.first(groups)
        .submit(new Command.ShardOp(command))
        .thenApply(
            reply -> {
              if (reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied done)) {
                return command instanceof ShardCommand.Add
                    ? new Reply.Begun(done.number())
                    : before;
              }
              return failure(reply);
            });
  }

  /** Returns the reply to a change whose command was not done. */
  static Reply failure(WriteReply reply) {
    return switch (reply) {
      case WriteReply.Applied _, WriteReply.Denied _ -> CHANGED;
      case WriteReply.Refused(var why) -> unavailable(why);
      case WriteReply.Unknown(String why) -> new Reply.Failed(new ChangeReply.Unknown(why));
    };
  }

  static Reply unavailable(Refusal why) {
    return new Reply.Failed(new ChangeReply.Unavailable(why));
  }
}
