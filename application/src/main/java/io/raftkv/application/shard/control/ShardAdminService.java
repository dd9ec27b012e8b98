package io.raftkv.application.shard.control;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.StoreStatistics;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.group.Group;
import io.raftkv.application.shard.placement.AdminPlanner;
import io.raftkv.application.shard.placement.AdminPlanner.AdminPlan;
import io.raftkv.application.shard.placement.BalancerOptions;
import io.raftkv.application.shard.placement.ClusterView;
import io.raftkv.application.shard.placement.ReplicaAllocator;
import io.raftkv.application.shard.routing.LocalReplicas;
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
  private final BalancerOptions rules;
  private final TransferCancellation cancellation;

  public ShardAdminService(LocalReplicas groups, BalancerOptions rules) {
    this(groups, rules, _ -> {});
  }

  /**
   * Creates the service for the groups of this node.
   *
   * @param log takes a line for the operator when a pending cancellation has ended
   */
  public ShardAdminService(LocalReplicas groups, BalancerOptions rules, Consumer<String> log) {
    this.groups = groups;
    this.rules = rules;
    this.cancellation = new TransferCancellation(groups, this, log);
  }

  private ShardStatsCollector survey() {
    return groups.distant().survey();
  }

  @Override
  public List<View> list() {
    ClusterView layout = survey().layout();
    ShardStats first = layout.group(0);
    List<String> all = layout.nodes().stream().map(ClusterView.Node::id).toList();
    List<View> views = new ArrayList<>();
    views.add(
        new View(
            0,
            null,
            null,
            0,
            ShardedStatistics.servedKeys(groups.first()),
            groups.first().stateMachine().bytes(),
            revision(groups.first()),
            first.leaderId(),
            all,
            new Detail(
                0,
                false,
                first.members(),
                (int) all.stream().filter(id -> !layout.answers(id)).count(),
                first.load(),
                0)));
    layout
        .map()
        .all()
        .forEach(shard -> views.add(view(layout, shard, Math.min(rules.replicas(), all.size()))));
    return views;
  }

  private View view(ClusterView layout, Shard shard, int wanted) {
    ShardStats now = layout.group(shard.id());
    Group own = groups.of(shard.id());
    boolean isHere = own != null && layout.holders(shard).contains(groups.distant().nodeId());
    int working = (int) layout.holders(shard).stream().filter(layout::answers).count();
    return new View(
        shard.id(),
        shard.range(),
        shard.stage(),
        shard.sinceMillis(),
        own != null && isHere ? ShardedStatistics.servedKeys(own) : now.keys(),
        own != null && isHere ? own.stateMachine().bytes() : now.bytes(),
        groups
            .distant()
            .shown()
            .listed(shard.id(), own != null && isHere ? revision(own) : revision(now)),
        now.leaderId(),
        List.copyOf(shard.replicas().keySet()),
        new Detail(
            shard.partner(),
            shard.automatic(),
            now.members(),
            Math.max(0, wanted - working),
            now.load(),
            layout.quotaOf(shard)));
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
    ClusterView layout = survey().layout();
    ReplicaAllocator placement = new ReplicaAllocator(layout, rules.replicas());
    Map<String, Integer> led = layout.leaders();
    return layout.nodes().stream()
        .map(
            node ->
                new Host(
                    node.id(),
                    node.zone(),
                    node.answers(),
                    placement.shardsOf(node.id()),
                    led.getOrDefault(node.id(), 0),
                    placement.bytesOf(node.id())))
        .toList();
  }

  @Override
  public List<NoSplitRange> kept() {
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
    return survey()
        .withFreshLayout(layout -> change(request, layout), ShardAdminService::unavailable);
  }

  private CompletableFuture<Reply> change(Request request, ClusterView layout) {
    Shard cancelled = cancelledBy(request, layout.map());
    if (cancelled != null) {
      return cancellation.run(cancelled);
    }
    if (layout.nodes().isEmpty()) {
      return CompletableFuture.completedFuture(unavailable(Refusal.RECOVERING));
    }
    AdminPlanner orders = new AdminPlanner(layout, rules, SplitKeyFinder.unbroken(groups));
    return switch (request) {
      case Split(KeyRange range) -> run(orders.split(range, 0, false));
      case SplitInHalf(long id) -> {
        AdminPlan refusal = orders.againstHalving(id);
        yield refusal != null
            ? run(refusal)
            : survey()
                .half(id, false, orders.percentToSplit(id))
                .thenCompose(half -> run(orders.halve(id, half, false)));
      }
      case Merge(long id, long into) -> run(orders.merge(id, into));
      case Cancel(long id) -> run(orders.keepReplicas(id));
      case MoveReplica move -> run(orders.move(move));
      case Balance balance ->
          run(balance.drain() != null ? orders.drain(balance.drain()) : orders.balance());
      case KeepTogether keep -> run(orders.keep(keep));
      case AllowSplit(KeyRange range) -> run(orders.letSplit(range));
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
  CompletableFuture<Reply> run(AdminPlan order) {
    CompletableFuture<Reply> done = CompletableFuture.completedFuture(new Reply.Begun(0));
    for (ShardCommand step : order.steps()) {
      done =
          done.thenCompose(
              before ->
                  before instanceof Reply.Failed
                      ? CompletableFuture.completedFuture(before)
                      : submit(step, before));
    }
    return done.thenCompose(
        last ->
            last instanceof Reply.Failed
                ? CompletableFuture.completedFuture(last)
                : groups
                    .first()
                    .readGate()
                    .whenReadable(ReadConsistency.LINEARIZABLE)
                    .thenApply(_ -> Objects.requireNonNullElse(order.reply(), last)));
  }

  private CompletableFuture<Reply> submit(ShardCommand step, Reply before) {
    return groups
        .first()
        .commit()
        .submit(new Command.ShardOp(step))
        .thenApply(
            reply -> {
              if (reply instanceof WriteReply.Applied(Outcome.ShardCommandApplied done)) {
                return step instanceof ShardCommand.Add ? new Reply.Begun(done.number()) : before;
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
