package io.raftkv.application.shard.placement;

import io.raftkv.application.api.admin.Cluster.Member;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A node that is to join a shard's group or to leave it. */
public record MemberChange(Member node, boolean joins) {
  /**
   * Returns the next change of a group's members; null if none is due. A member leaves only after
   * the one that comes for it has all keys, and only if a quorum of the rest answers.
   *
   * @param named the nodes that the shard map names
   * @param present the members of the group
   * @param nodes the members of the cluster
   */
  public static @Nullable MemberChange next(
      Set<String> named, List<Member> present, List<Member> nodes) {
    boolean isComplete = true;
    Member empty = null; // a node that runs while its replica is silent may have lost its data
    for (String id : named) {
      Member node = find(nodes, id);
      Member member = find(present, id);
      if (node != null && node.responds()) {
        if (member == null || !member.voter()) {
          return new MemberChange(node, true);
        }
        empty = member.responds() ? empty : node;
      }
      isComplete &= node != null && member != null;
    }
    for (Member member : present) {
      boolean isGone = !nodes.isEmpty() && find(nodes, member.id()) == null;
      boolean isSpare =
          isComplete && !named.contains(member.id()) && (empty == null || !member.responds());
      List<Member> rest =
          present.stream().filter(other -> other.voter() && !other.equals(member)).toList();
      if ((isGone || isSpare) && 2 * rest.stream().filter(Member::responds).count() > rest.size()) {
        return new MemberChange(member, false);
      }
    }
    return empty == null ? null : new MemberChange(empty, true);
  }

  private static @Nullable Member find(List<Member> members, String id) {
    for (Member member : members) {
      if (member.id().equals(id)) {
        return member;
      }
    }
    return null;
  }
}
