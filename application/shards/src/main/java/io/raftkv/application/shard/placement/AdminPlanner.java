package io.raftkv.application.shard.placement;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import io.raftkv.application.api.admin.Shards;
import io.raftkv.application.api.admin.Shards.Reply;
import io.raftkv.application.shard.placement.ClusterView.Node;
import io.raftkv.application.shard.placement.ReplicaAllocator.ReplicaMove;
import io.raftkv.application.shard.rpc.ShardResponse;
import io.raftkv.application.shard.rpc.StatsResponse;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry.NoSplitRange;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns an operator's request about shards into commands for the shard map, or into refusals. It
 * changes nothing itself. For one request.
 */
public final class AdminPlanner {
  private static final int NO_SPLIT_RANGES_MAX = 10_000;

  private final ClusterView view;
  private final ShardMap map;
  private final BalancerOptions options;
  private final List<KeyRange> noSplitRanges;
  private final ReplicaAllocator allocator;
  private final PlacementMessages messages;

  /**
   * The commands for a request, in their order.
   *
   * @param reply the reply once they are done; null if it names the last shard that they add
   */
  public record AdminPlan(List<ShardCommand> commands, @Nullable Reply reply) {}

  public AdminPlanner(ClusterView view, BalancerOptions options, List<KeyRange> noSplitRanges) {
    this.view = view;
    this.map = view.map();
    this.options = options;
    this.noSplitRanges = noSplitRanges;
    this.allocator = new ReplicaAllocator(view, options.replicas());
    this.messages = new PlacementMessages(view);
  }

  /**
   * Gives a range a shard. In the middle of a shard, the keys above the range get one too.
   *
   * @param bytes the memory of the range; 0 if it is unknown
   */
  public AdminPlan split(KeyRange range, long bytes, boolean automatic) {
    KeyRanges keys = KeyRanges.of(List.of(range));
    if (keys.isEmpty()) {
      return emptyRange();
    }
    if (!map.isInOneGroup(range)) {
      return spread(range);
    }
    if (noSplitRanges.stream()
        .anyMatch(noSplit -> !noSplit.and(range).isEmpty() && !keys.covers(noSplit))) {
      return refused(
          "kept_together",
          "the range cuts keys that are kept together, or the root of a user; choose a range that has all of them or none");
    }
    List<KeyRange> rest = List.of();
    Shard host = map.find(groupOf(map, range));
    if (host != null) {
      rest = KeyRanges.of(List.of(host.range())).without(range).parts();
      if (rest.isEmpty()) {
        return refused("range_taken", "these keys are shard " + host.id() + " already");
      }
      if (map.live().stream()
          .anyMatch(
              other ->
                  other.isMoving() && (other.id() == host.id() || other.target() == host.id()))) {
        return busy(host.id());
      }
    }
    List<ShardCommand.Add> commands = new ArrayList<>();
    if (host != null && rest.size() == 2) {
      commands.add(new ShardCommand.Add(rest.getLast(), allocator.ofNew(0), host.automatic()));
    }
    commands.add(new ShardCommand.Add(range, allocator.ofNew(bytes), automatic));
    if (map.live().size() + commands.size() > Shards.SHARDS_MAX) {
      return refused(
          "too_many_shards",
          "a cluster has " + Shards.SHARDS_MAX + " shards at most; merge some first");
    }
    return commands.stream().anyMatch(command -> command.replicas().isEmpty())
        ? refused(
            "no_room",
            "too few nodes answer and have the memory for a new shard; start or add nodes")
        : new AdminPlan(List.copyOf(commands), null);
  }

  /** Returns why the group cannot be halved now; null if it can. */
  public @Nullable AdminPlan checkSplitInHalf(long id) {
    if (id != 0 && live(id) == null) {
      return unknown(id);
    }
    return map.isBusy(id) ? busy(id) : null;
  }

  /**
   * Returns the percentage of a group to split off: half, or less if a copy of half fits too few
   * nodes.
   */
  public int percentToSplit(long id) {
    long wanted = Math.min(options.replicas(), view.nodes().stream().filter(Node::answers).count());
    for (int percent : List.of(50, 25, 12)) {
      long bytes = view.group(id).bytes() * percent / 100;
      if (view.nodes().stream()
              .filter(node -> node.answers() && allocator.takes(node, bytes))
              .count()
          >= wanted) {
        return percent;
      }
    }
    return 6;
  }

  /** Splits a group where one of its replicas has proposed. */
  public AdminPlan splitInHalf(long id, ShardResponse found, boolean automatic) {
    if (!(found instanceof StatsResponse.SplitPoint point)) {
      return failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
    }
    KeyRange range = point.range();
    return range != null
        ? split(range, view.group(id).bytes() * point.percent() / 100, automatic)
        : refused(
            "cannot_split",
            "shard " + id + " has fewer than two keys, or all its keys must stay together");
  }

  public AdminPlan merge(long id, long into) {
    Shard shard = live(id);
    Shard target = live(into);
    if (shard == null || (into != 0 && target == null)) {
      return unknown(shard == null ? id : into);
    }
    if (shard.stage() == Shard.Stage.RETURNING && shard.partner() == into) {
      return new AdminPlan(List.of(), new Reply.Begun(id));
    }
    if (target != null && shard.joined(target) == null) {
      return refused(
          "not_neighbours",
          "shard "
              + into
              + " is no neighbour of shard "
              + id
              + "; choose one whose range touches it, or the first group");
    }
    if (!map.canMerge(id, into)) {
      return busy(map.isBusy(id) ? id : into);
    }
    for (Shard one : target == null ? List.of(shard) : List.of(shard, target)) {
      if (view.quotaOf(one) > 0) {
        return refused(
            "has_quota",
            "shard "
                + one.id()
                + " has a quota, which needs a shard of its own; remove the quota first");
      }
      if (view.group(one.id()).leaderId() == null) {
        return failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
      }
    }
    Node full = allocator.tooFullToMerge(shard, into);
    return full != null
        ? noRoom(full, shard)
        : new AdminPlan(List.of(new ShardCommand.Merge(id, into)), new Reply.Begun(id));
  }

  public AdminPlan move(Shards.MoveReplica request) {
    Shard shard = map.find(request.id());
    if (shard == null) {
      return unknown(request.id());
    }
    String to = request.to();
    Node target = to == null ? null : view.node(to);
    if (to != null && target == null) {
      return notMember(to);
    }
    if (!shard.replicas().containsKey(request.from())
        || (to != null && shard.replicas().containsKey(to))) {
      return refused("wrong_nodes", messages.wrongNodes(shard));
    }
    if (shard.epoch() == 0) { // its first nodes have not created the group yet
      return busy(shard.id());
    }
    if (!view.works(shard)) {
      return failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
    }
    // A replica that has not arrived may be sent elsewhere.
    if (!view.isSettled(shard) && view.holders(shard).contains(request.from())) {
      return refused(
          "replica_moving",
          "a replica of shard " + shard.id() + " is still moving; try again when it has arrived");
    }
    if (target != null && !target.answers()) {
      return refused("node_silent", to + " does not answer; start it, or choose another node");
    }
    if (target != null && !allocator.takes(target, view.group(shard.id()).bytes())) {
      return noRoom(target, shard);
    }
    ReplicaMove move =
        target == null
            ? allocator.away(shard, request.from())
            : new ReplicaMove(shard, request.from(), target);
    return move == null
        ? nowhere(shard)
        : new AdminPlan(List.of(move.command()), new Reply.Begun(shard.id()));
  }

  /** Cancels the move of a replica: the shard map names the nodes that vote in the group now. */
  public AdminPlan keepReplicas(long id) {
    Shard shard = map.find(id);
    if (shard == null) {
      return unknown(id);
    }
    if (!view.works(shard)) {
      return failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
    }
    Map<String, String> voters = view.addresses(view.holders(shard));
    return voters.keySet().containsAll(shard.replicas().keySet())
        ? refused("not_moving", "neither keys nor a replica are on their way for shard " + id)
        : new AdminPlan(List.of(new ShardCommand.SetReplicas(id, voters)), new Reply.Begun(id));
  }

  public AdminPlan balance() {
    List<ReplicaMove> moves =
        allocator.balance(options.movesAtOnce() - view.changing(), _ -> true, _ -> true);
    return moves(
        moves,
        (int)
            map.all().stream().filter(shard -> shard.isMoving() || !view.isSettled(shard)).count());
  }

  public AdminPlan drain(String node) {
    if (view.node(node) == null) {
      return notMember(node);
    }
    List<ReplicaMove> moves = new ArrayList<>();
    int free = options.movesAtOnce() - view.changing();
    int waiting = 0;
    for (Shard shard : map.all()) {
      boolean isNamed = shard.replicas().containsKey(node);
      if (isNamed && moves.size() < free && view.isSettled(shard) && !map.isBusy(shard.id())) {
        ReplicaMove move = allocator.away(shard, node);
        if (move == null) {
          return nowhere(shard);
        }
        moves.add(move);
      } else if (isNamed || view.holders(shard).contains(node) || !view.works(shard)) {
        waiting++;
      }
    }
    return moves(moves, waiting);
  }

  private static AdminPlan moves(List<ReplicaMove> moves, int waiting) {
    return new AdminPlan(
        moves.stream().<ShardCommand>map(ReplicaMove::command).toList(),
        new Reply.Moves(
            moves.stream()
                .map(move -> new Shards.MoveReplica(move.shard().id(), move.from(), move.to().id()))
                .toList(),
            waiting));
  }

  public AdminPlan keepTogether(Shards.KeepTogether keepTogether) {
    if (KeyRanges.of(List.of(keepTogether.range())).isEmpty()) {
      return emptyRange();
    }
    NoSplitRange keys = new NoSplitRange(keepTogether.range(), keepTogether.quotaBytes());
    if (!map.isInOneGroup(keys.range())) {
      return spread(keys.range());
    }
    if (map.noSplitRanges().size() >= NO_SPLIT_RANGES_MAX && !isNoSplitRange(keys.range())) {
      return refused(
          "too_many_ranges",
          NO_SPLIT_RANGES_MAX + " ranges are kept together already; remove some first");
    }
    long id = groupOf(map, keys.range());
    ShardCommand command = new ShardCommand.KeepTogether(keys);
    AdminPlan only = new AdminPlan(List.of(command), new Reply.Begun(id));
    if (!keepTogether.ownShard() && keepTogether.quotaBytes() == 0) {
      return only;
    }
    Shard host = map.find(id);
    if (host != null && host.range().equals(keys.range())) {
      return map.live().stream()
              .anyMatch(other -> other.stage() == Shard.Stage.RETURNING && other.occupies(id))
          ? busy(id)
          : only;
    }
    AdminPlan split = split(keys.range(), 0, false);
    return split.commands().isEmpty()
        ? split
        : new AdminPlan(
            Stream.concat(split.commands().stream(), Stream.of(command)).toList(), null);
  }

  public AdminPlan allowSplit(KeyRange range) {
    return isNoSplitRange(range)
        ? new AdminPlan(
            List.of(new ShardCommand.AllowSplit(range)), new Reply.Begun(groupOf(map, range)))
        : refused(
            "not_kept_together",
            "this range is not kept together; name it exactly as it is listed");
  }

  private boolean isNoSplitRange(KeyRange range) {
    List<KeyRange> usual = KeyRanges.of(List.of(range)).parts();
    return map.noSplitRanges().stream().anyMatch(noSplit -> usual.contains(noSplit.range()));
  }

  /** Returns the id of the group that has the range, which must lie in one group. */
  public static long groupOf(ShardMap map, KeyRange range) {
    return map.touching(range).stream().mapToLong(Shard::id).findFirst().orElse(0);
  }

  private @Nullable Shard live(long id) {
    Shard shard = map.find(id);
    return shard != null && shard.isLive() ? shard : null;
  }

  private AdminPlan spread(KeyRange range) {
    return refused(
        "range_taken",
        "the range crosses a border of shard "
            + groupOf(map, range)
            + "; choose a range within one group, or merge that shard first");
  }

  private AdminPlan notMember(String node) {
    return failed(new ChangeReply.NotMember(node, view.nodes().stream().map(Node::id).toList()));
  }

  private AdminPlan noRoom(Node node, Shard shard) {
    return refused("no_room", messages.noRoom(node, shard, allocator.bytesOf(node.id())));
  }

  private AdminPlan nowhere(Shard shard) {
    return refused("no_room", messages.nowhere(shard));
  }

  private static AdminPlan emptyRange() {
    return refused("empty_range", "no key can lie in this range; choose a wider one");
  }

  private static AdminPlan unknown(long id) {
    return refused(
        "no_such_shard",
        id == 0
            ? "the first group stays on all nodes; name another shard"
            : "there is no shard " + id + " with keys");
  }

  private static AdminPlan busy(long id) {
    return refused(
        "keys_moving",
        "keys are on their way to or from shard "
            + id
            + "; try again when they have arrived, or cancel that move");
  }

  private static AdminPlan refused(String code, String reason) {
    return failed(new ChangeReply.Refused(code, reason));
  }

  private static AdminPlan failed(ChangeReply why) {
    return new AdminPlan(List.of(), new Reply.Failed(why));
  }
}
