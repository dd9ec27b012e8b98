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
  private static final int KEPT_MAX = 10_000;

  private final ClusterView layout;
  private final ShardMap map;
  private final BalancerOptions rules;
  private final List<KeyRange> unbroken;
  private final ReplicaAllocator placement;
  private final PlacementMessages reasons;

  /**
   * The commands for a request, in their order.
   *
   * @param reply the reply once they are done; null if it names the last shard that they add
   */
  public record AdminPlan(List<ShardCommand> steps, @Nullable Reply reply) {}

  public AdminPlanner(ClusterView layout, BalancerOptions rules, List<KeyRange> unbroken) {
    this.layout = layout;
    this.map = layout.map();
    this.rules = rules;
    this.unbroken = unbroken;
    this.placement = new ReplicaAllocator(layout, rules.replicas());
    this.reasons = new PlacementMessages(layout);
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
    if (unbroken.stream().anyMatch(kept -> !kept.and(range).isEmpty() && !keys.covers(kept))) {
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
    List<ShardCommand.Add> steps = new ArrayList<>();
    if (host != null && rest.size() == 2) {
      steps.add(new ShardCommand.Add(rest.getLast(), placement.ofNew(0), host.automatic()));
    }
    steps.add(new ShardCommand.Add(range, placement.ofNew(bytes), automatic));
    if (map.live().size() + steps.size() > Shards.SHARDS_MAX) {
      return refused(
          "too_many_shards",
          "a cluster has " + Shards.SHARDS_MAX + " shards at most; merge some first");
    }
    return steps.stream().anyMatch(step -> step.replicas().isEmpty())
        ? refused(
            "no_room",
            "too few nodes answer and have the memory for a new shard; start or add nodes")
        : new AdminPlan(List.copyOf(steps), null);
  }

  /** Returns why the group cannot be halved now; null if it can. */
  public @Nullable AdminPlan againstHalving(long id) {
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
    long wanted = Math.min(rules.replicas(), layout.nodes().stream().filter(Node::answers).count());
    for (int percent : List.of(50, 25, 12)) {
      long bytes = layout.group(id).bytes() * percent / 100;
      if (layout.nodes().stream()
              .filter(node -> node.answers() && placement.takes(node, bytes))
              .count()
          >= wanted) {
        return percent;
      }
    }
    return 6;
  }

  /** Splits a group where one of its replicas has proposed. */
  public AdminPlan halve(long id, ShardResponse found, boolean automatic) {
    if (!(found instanceof StatsResponse.SplitPoint half)) {
      return failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
    }
    KeyRange range = half.range();
    return range != null
        ? split(range, layout.group(id).bytes() * half.percent() / 100, automatic)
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
      if (layout.quotaOf(one) > 0) {
        return refused(
            "has_quota",
            "shard "
                + one.id()
                + " has a quota, which needs a shard of its own; remove the quota first");
      }
      if (layout.group(one.id()).leaderId() == null) {
        return failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
      }
    }
    Node full = placement.tooFullToMerge(shard, into);
    return full != null
        ? noRoom(full, shard)
        : new AdminPlan(List.of(new ShardCommand.Merge(id, into)), new Reply.Begun(id));
  }

  public AdminPlan move(Shards.MoveReplica move) {
    Shard shard = map.find(move.id());
    if (shard == null) {
      return unknown(move.id());
    }
    String to = move.to();
    Node target = to == null ? null : layout.node(to);
    if (to != null && target == null) {
      return notMember(to);
    }
    if (!shard.replicas().containsKey(move.from())
        || (to != null && shard.replicas().containsKey(to))) {
      return refused("wrong_nodes", reasons.wrongNodes(shard));
    }
    if (shard.epoch() == 0) { // its first nodes have not created the group yet
      return busy(shard.id());
    }
    if (!layout.works(shard)) {
      return failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
    }
    // A replica that has not arrived may be sent elsewhere.
    if (!layout.isSettled(shard) && layout.holders(shard).contains(move.from())) {
      return refused(
          "replica_moving",
          "a replica of shard " + shard.id() + " is still moving; try again when it has arrived");
    }
    if (target != null && !target.answers()) {
      return refused("node_silent", to + " does not answer; start it, or choose another node");
    }
    if (target != null && !placement.takes(target, layout.group(shard.id()).bytes())) {
      return noRoom(target, shard);
    }
    ReplicaMove shift =
        target == null
            ? placement.away(shard, move.from())
            : new ReplicaMove(shard, move.from(), target);
    return shift == null
        ? nowhere(shard)
        : new AdminPlan(List.of(shift.step()), new Reply.Begun(shard.id()));
  }

  /** Cancels the move of a replica: the shard map names the nodes that vote in the group now. */
  public AdminPlan keepReplicas(long id) {
    Shard shard = map.find(id);
    if (shard == null) {
      return unknown(id);
    }
    if (!layout.works(shard)) {
      return failed(new ChangeReply.Unavailable(Refusal.NO_LEADER));
    }
    Map<String, String> voters = layout.addresses(layout.holders(shard));
    return voters.keySet().containsAll(shard.replicas().keySet())
        ? refused("not_moving", "neither keys nor a replica are on their way for shard " + id)
        : new AdminPlan(List.of(new ShardCommand.SetReplicas(id, voters)), new Reply.Begun(id));
  }

  public AdminPlan balance() {
    List<ReplicaMove> shifts =
        placement.balance(rules.movesAtOnce() - layout.changing(), _ -> true, _ -> true);
    return moves(
        shifts,
        (int)
            map.all().stream()
                .filter(shard -> shard.isMoving() || !layout.isSettled(shard))
                .count());
  }

  public AdminPlan drain(String node) {
    if (layout.node(node) == null) {
      return notMember(node);
    }
    List<ReplicaMove> shifts = new ArrayList<>();
    int free = rules.movesAtOnce() - layout.changing();
    int waiting = 0;
    for (Shard shard : map.all()) {
      boolean isNamed = shard.replicas().containsKey(node);
      if (isNamed && shifts.size() < free && layout.isSettled(shard) && !map.isBusy(shard.id())) {
        ReplicaMove shift = placement.away(shard, node);
        if (shift == null) {
          return nowhere(shard);
        }
        shifts.add(shift);
      } else if (isNamed || layout.holders(shard).contains(node) || !layout.works(shard)) {
        waiting++;
      }
    }
    return moves(shifts, waiting);
  }

  private static AdminPlan moves(List<ReplicaMove> shifts, int waiting) {
    return new AdminPlan(
        shifts.stream().<ShardCommand>map(ReplicaMove::step).toList(),
        new Reply.Moves(
            shifts.stream()
                .map(
                    shift ->
                        new Shards.MoveReplica(shift.shard().id(), shift.from(), shift.to().id()))
                .toList(),
            waiting));
  }

  public AdminPlan keep(Shards.KeepTogether keep) {
    if (KeyRanges.of(List.of(keep.range())).isEmpty()) {
      return emptyRange();
    }
    NoSplitRange keys = new NoSplitRange(keep.range(), keep.quotaBytes());
    if (!map.isInOneGroup(keys.range())) {
      return spread(keys.range());
    }
    if (map.noSplitRanges().size() >= KEPT_MAX && !isKept(keys.range())) {
      return refused(
          "too_many_ranges", KEPT_MAX + " ranges are kept together already; remove some first");
    }
    long id = groupOf(map, keys.range());
    ShardCommand step = new ShardCommand.KeepTogether(keys);
    AdminPlan only = new AdminPlan(List.of(step), new Reply.Begun(id));
    if (!keep.ownShard() && keep.quotaBytes() == 0) {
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
    return split.steps().isEmpty()
        ? split
        : new AdminPlan(Stream.concat(split.steps().stream(), Stream.of(step)).toList(), null);
  }

  public AdminPlan letSplit(KeyRange range) {
    return isKept(range)
        ? new AdminPlan(
            List.of(new ShardCommand.AllowSplit(range)), new Reply.Begun(groupOf(map, range)))
        : refused(
            "not_kept_together",
            "this range is not kept together; name it exactly as it is listed");
  }

  private boolean isKept(KeyRange range) {
    List<KeyRange> usual = KeyRanges.of(List.of(range)).parts();
    return map.noSplitRanges().stream().anyMatch(kept -> usual.contains(kept.range()));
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
    return failed(new ChangeReply.NotMember(node, layout.nodes().stream().map(Node::id).toList()));
  }

  private AdminPlan noRoom(Node node, Shard shard) {
    return refused("no_room", reasons.noRoom(node, shard, placement.bytesOf(node.id())));
  }

  private AdminPlan nowhere(Shard shard) {
    return refused("no_room", reasons.nowhere(shard));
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
