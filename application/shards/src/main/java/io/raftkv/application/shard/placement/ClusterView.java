package io.raftkv.application.shard.placement;

import io.raftkv.application.api.admin.LeaderPreference;
import io.raftkv.application.shard.rpc.StatsResponse.ShardStats;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardEntry.NoSplitRange;
import io.raftkv.domain.shard.ShardMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes, the shard map and the state of the groups at one moment. All plans start from it.
 * Immutable.
 */
public final class ClusterView {
  private final Map<String, Node> nodes = new TreeMap<>();
  private final ShardMap map;
  private final Map<Long, ShardStats> groups;
  private final Set<Long> busy = new HashSet<>();
  private final Set<Long> working = new HashSet<>();
  private final Map<KeyRange, NoSplitRange> noSplitRanges = new HashMap<>();

  /**
   * A member of the cluster.
   *
   * @param zone empty if the node names none
   * @param isWell whether the node answers, serves and has no alarm
   */
  public record Node(
      String id,
      String address,
      String zone,
      boolean answers,
      boolean isWell,
      long quotaBytes,
      long replicasMax,
      LeaderPreference leaderPreference) {}

  public ClusterView(Collection<Node> nodes, ShardMap map, Map<Long, ShardStats> groups) {
    nodes.forEach(node -> this.nodes.put(node.id(), node));
    this.map = map;
    this.groups = Map.copyOf(groups);
    map.noSplitRanges().forEach(keys -> noSplitRanges.put(keys.range(), keys));
    for (Shard shard : map.all()) {
      if (shard.isMoving()) {
        busy.add(shard.id());
        busy.add(shard.partner());
      }
      ShardStats group = group(shard.id());
      if (group.leaderId() != null
          && 2 * group.members().stream().filter(this::answers).count() > group.members().size()) {
        working.add(shard.id());
      }
    }
  }

  public ShardMap map() {
    return map;
  }

  /** Returns the members of the cluster, by ascending id. */
  public List<Node> nodes() {
    return List.copyOf(nodes.values());
  }

  public @Nullable Node node(String id) {
    return nodes.get(id);
  }

  /** Returns the addresses of those of the nodes that are members, by name. */
  Map<String, String> addresses(Collection<String> ids) {
    Map<String, String> all = new HashMap<>();
    nodes.values().stream()
        .filter(node -> ids.contains(node.id()))
        .forEach(node -> all.put(node.id(), node.address()));
    return all;
  }

  /** Returns whether the transfer of the shard's keys waits for a group that has no quorum. */
  boolean isStalled(Shard shard) {
    return !works(shard) || (shard.partner() != 0 && !working.contains(shard.partner()));
  }

  public boolean answers(String id) {
    Node node = node(id);
    return node != null && node.answers();
  }

  /** Returns the state of a group. An unknown group is empty and has no leader. */
  public ShardStats group(long id) {
    ShardStats known = groups.get(id);
    return known != null ? known : ShardStats.unknown(id);
  }

  /** Returns whether the group has a leader and a quorum, so that it can change its members. */
  boolean works(Shard shard) {
    return working.contains(shard.id());
  }

  /** Returns whether keys are on their way from the group or to it. */
  boolean isBusy(long id) {
    return busy.contains(id);
  }

  /** Returns whether the group works, and has exactly the members that the shard map names. */
  boolean isSettled(Shard shard) {
    List<String> members = group(shard.id()).members();
    return works(shard)
        && members.size() == shard.replicas().size()
        && shard.replicas().keySet().containsAll(members);
  }

  /** Returns whether neither keys nor replicas of the shard move, and all its nodes answer. */
  boolean isCalm(Shard shard) {
    return isSettled(shard)
        && shard.replicas().keySet().stream().allMatch(this::answers)
        && !isBusy(shard.id());
  }

  /** Returns whether the group is changing its members, and waits for no silent node. */
  boolean isChanging(Shard shard) {
    if (!works(shard) || isSettled(shard)) {
      return false;
    }
    Set<String> named = shard.replicas().keySet();
    List<String> absent = new ArrayList<>(named);
    absent.removeAll(group(shard.id()).members());
    return absent.isEmpty()
        ? 2 * named.stream().filter(this::answers).count() > named.size()
        : absent.stream().anyMatch(this::answers);
  }

  /** Returns the number of groups that are changing their members. */
  int changing() {
    return (int) map.all().stream().filter(this::isChanging).count();
  }

  /**
   * Returns the voters of the group, or the nodes in the shard map while no leader has named them.
   */
  public Collection<String> holders(Shard shard) {
    List<String> members = group(shard.id()).members();
    return members.isEmpty() ? shard.replicas().keySet() : members;
  }

  /** Returns the shards that would have no quorum without the node, now or after their move. */
  public List<Shard> needing(String node) {
    return map.all().stream()
        .filter(
            shard ->
                needs(holders(shard), node, this::answers)
                    || needs(shard.replicas().keySet(), node, this::answers))
        .toList();
  }

  /** Returns the members besides the given one that have or get the shards, but do not answer. */
  public List<String> silentHolders(List<Shard> shards, String besides) {
    return shards.stream()
        .flatMap(
            shard -> Stream.concat(holders(shard).stream(), shard.replicas().keySet().stream()))
        .filter(id -> !id.equals(besides) && node(id) != null && !answers(id))
        .distinct()
        .sorted()
        .toList();
  }

  /** Returns whether the known voters of a shard have no working quorum without the node. */
  public boolean isNeededNow(String node, BiPredicate<String, Shard> hasWorkingReplica) {
    return map.all().stream()
        .anyMatch(
            shard ->
                needs(
                    group(shard.id()).members(),
                    node,
                    id -> answers(id) && hasWorkingReplica.test(id, shard)));
  }

  /**
   * Returns the shards of which no leader has reported. Their voters may be fewer or others than
   * the shard map names.
   */
  public List<Shard> withUnknownVoters() {
    return map.all().stream()
        .filter(shard -> shard.epoch() > 0)
        .filter(
            shard -> group(shard.id()).leaderId() == null || group(shard.id()).members().isEmpty())
        .toList();
  }

  private static boolean needs(Collection<String> voters, String node, Predicate<String> counts) {
    return voters.contains(node)
        && 2 * voters.stream().filter(id -> !id.equals(node) && counts.test(id)).count()
            <= voters.size();
  }

  /** Returns how many shards with keys each node leads. */
  public Map<String, Integer> leaders() {
    Map<String, Integer> led = new HashMap<>();
    for (Shard shard : map.live()) {
      String leader = group(shard.id()).leaderId();
      if (leader != null) {
        led.merge(leader, 1, Integer::sum);
      }
    }
    return led;
  }

  /** Returns the no-split range that is exactly this shard; null if there is none. */
  @Nullable NoSplitRange noSplitRangeOf(Shard shard) {
    return noSplitRanges.get(shard.range());
  }

  /** Returns the shard's own limit of memory; 0 if it has none. */
  public long quotaOf(Shard shard) {
    NoSplitRange keys = noSplitRangeOf(shard);
    return shard.isLive() && keys != null ? keys.quotaBytes() : 0;
  }
}
