package io.raftkv.operator.plan;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of one timeline as they were observed.
 *
 * @param nodes the nodes, by their ordinals
 * @param leader the node that leads and has listed the members; null if none did
 * @param unknownMembers the members that are not among the nodes
 * @param loginRefused whether the leader refuses the admin's password
 * @param keyUnusable whether a running member cannot use the master key, which a new node needs
 */
public record NodeSet(
    List<Node> nodes,
    @Nullable String leader,
    List<String> unknownMembers,
    List<Shard> shards,
    boolean loginRefused,
    boolean keyUnusable) {
  /** The set of a timeline that has neither pods nor claims. */
  public static final NodeSet EMPTY =
      new NodeSet(List.of(), null, List.of(), List.of(), false, false);

  public List<Node> where(Predicate<Node> test) {
    return nodes.stream().filter(test).toList();
  }

  /** Returns the first node that passes the test, or null. */
  public @Nullable Node first(Predicate<Node> test) {
    return nodes.stream().filter(test).findFirst().orElse(null);
  }

  boolean leads(Node node) {
    return node.name().equals(leader);
  }

  int members() {
    return where(Node::member).size() + unknownMembers.size();
  }

  /**
   * Returns whether a node needs its master key, and no new volume. The running members may know
   * that before the node has started and says so. Only the user can tell that the node's own key is
   * gone for good.
   */
  boolean lacksMasterKey(Node node) {
    Problem problem = node.problem();
    return keyUnusable
        || (problem != null
            && problem.kind() == Problem.Kind.MASTER_KEY
            && node.claim() == Node.Claim.BOUND
            && !node.requests(Node.RequestedAction.REPLACE));
  }

  boolean areHealthyBesides(Node node) {
    return nodes.stream().allMatch(other -> other.equals(node) || other.healthy());
  }

  /**
   * Returns whether the healthy nodes other than this one are a quorum of the cluster and of each
   * of its shards.
   */
  boolean hasQuorumWithout(Node node) {
    return 2 * healthyBesides(node).size() > members() && shardThatNeeds(node) == null;
  }

  /** Returns a shard that has no certain quorum without the node, or null. */
  @Nullable Shard shardThatNeeds(Node node) {
    Set<String> healthy = healthyBesides(node);
    for (Shard shard : shards) {
      long voting = shard.voters().stream().filter(healthy::contains).count();
      long down = shard.nodes().stream().filter(name -> !healthy.contains(name)).count();
      // A missing replica that no sick node explains is still being copied to a healthy one.
      boolean copying = shard.missing() > down - (node.healthy() ? 1 : 0);
      boolean involved =
          shard.nodes().contains(node.name()) || shard.voters().contains(node.name());
      if (involved && (copying || 2 * voting <= shard.voters().size())) {
        return shard;
      }
    }
    return null;
  }

  private Set<String> healthyBesides(Node node) {
    return nodes.stream()
        .filter(other -> other.healthy() && !other.equals(node))
        .map(Node::name)
        .collect(Collectors.toSet());
  }
}
