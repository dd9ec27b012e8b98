package io.raftkv.application.api.admin;

import io.raftkv.application.api.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as a node sees it, and the changes that operators can make to it. Every node takes
 * every request, and forwards to the leader what only the leader can do.
 *
 * <p>Thread-safe; no method blocks. Futures complete normally, on any thread, within a deadline
 * that the node sets.
 */
public interface Cluster {
  /**
   * Returns whether the text is a valid node id: 1 to 64 ASCII letters, digits, dots, dashes or
   * underscores.
   */
  static boolean isNodeId(String text) {
    return text.matches("[A-Za-z0-9._-]{1,64}");
  }

  /**
   * Returns the node id for a member of etcd: its name, or else a valid part of it and its hash.
   */
  static String nodeIdOf(String name) {
    return isNodeId(name)
        ? name
        : String.format(
            "%.27s-%s",
            name.replaceAll("[^A-Za-z0-9._-]", "_"),
            UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * Returns the id that all members share; null if the node is in no cluster yet, or runs alone.
   */
  default @Nullable UUID id() {
    return null;
  }

  /** Returns the leadership as this node sees it now. */
  Leadership leadership();

  /** Returns whether this node leads or stands alone. It is cheap enough to poll for each shard. */
  default boolean leads() {
    return leadership().isLeader();
  }

  /**
   * Returns the changes of leader that this node has seen since its start, oldest first. The list
   * is bounded.
   */
  List<Election> elections();

  /**
   * Returns all members with their progress. This node asks each member, and lists a member that
   * does not answer in time as {@link Member#UNREACHABLE}.
   */
  CompletableFuture<List<Member>> members();

  /**
   * Returns all members by what they last reported to this node, without asking them. A member that
   * has not reported for some seconds is {@link Member#UNREACHABLE}. The list is empty if the node
   * runs alone.
   */
  default List<Member> lastReported() {
    return List.of();
  }

  /** Returns whether the member answers this node's calls, while none of its own calls arrive. */
  default boolean cannotCallThisNode(String nodeId) {
    return false;
  }

  /** Returns the sorted names of the voters among {@link #lastReported}, often at less cost. */
  default List<String> voters() {
    return lastReported().stream().filter(Member::voter).map(Member::id).sorted().toList();
  }

  /**
   * Returns the names of the security settings in force, for this node and each member that has
   * reported since this node's start.
   */
  default Map<String, List<String>> securitySettings() {
    return Map.of();
  }

  /**
   * Returns the servers that have lately run with a copy of a member's files beside that member:
   * their addresses by the member's name.
   */
  default Map<String, String> duplicates() {
    return Map.of();
  }

  /**
   * Adds the node as a voter or learner. If the node has that role already, the reply is {@code
   * Done} and nothing changes.
   */
  CompletableFuture<ChangeReply> join(JoinRequest request);

  /** Gives a learner a vote, if it has caught up. */
  CompletableFuture<ChangeReply> promote(String nodeId);

  /** Returns the members that were added or updated by their URLs, started or not. */
  default List<Registration> registrations() {
    return List.of();
  }

  /** Stores the registration. If its number is known, only the URLs change. */
  CompletableFuture<ChangeReply> register(Registration registration);

  /** Removes a registration, and its member if that has started. */
  CompletableFuture<ChangeReply> unregister(Registration registration);

  /** Returns the number that stands for a member in etcd's API; never 0. */
  default long numberOf(String nodeId) {
    for (Registration registration : registrations()) {
      if (registration.nodeId().equals(nodeId)) {
        return registration.number();
      }
    }
    return UUID.nameUUIDFromBytes(nodeId.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits()
        | 1;
  }

  /** Returns whether another member has been in contact with this node for about five seconds. */
  default boolean isSteady(String nodeId) {
    return true;
  }

  /** Returns whether this node is a member without a vote. */
  default boolean isLearner() {
    return false;
  }

  /** Removes the member, even if it is the leader. */
  CompletableFuture<ChangeReply> remove(String nodeId);

  /** Transfers the leadership to the member that is best prepared for it. */
  CompletableFuture<ChangeReply> stepDown();

  /** Transfers the leadership to this member. */
  CompletableFuture<ChangeReply> transfer(String nodeId);

  /**
   * A node that asks to become a member.
   *
   * @param address where other nodes reach the node, {@code host:port}
   * @param learner whether the node gets all data but no vote
   */
  record JoinRequest(String nodeId, String address, boolean learner) {
    /** Creates the request of a voter. */
    public JoinRequest(String nodeId, String address) {
      this(nodeId, address, false);
    }
  }

  /**
   * A member of the cluster.
   *
   * @param address where other nodes reach the member, {@code host:port}
   * @param voter whether the member counts for quorums
   * @param state leader, follower, candidate, standalone, or {@code unreachable}
   * @param httpAddress where HTTP clients reach the member; null while unknown
   * @param version the version of RaftKV that the member runs; null while unknown
   * @param matchIndex the last entry that the member is known to have
   * @param appliedIndex the last entry that the member has applied
   * @param lag how many committed entries the member has not applied
   * @param unavailableReason a stable code for the reason why the member does not serve; null while
   *     it serves
   * @param condition the condition of the member; null if the member does not answer
   * @param addresses where clients reach further APIs of the member, {@code host:port} each by the
   *     name of the API
   */
  record Member(
      String id,
      String address,
      boolean voter,
      String state,
      @Nullable String httpAddress,
      @Nullable String version,
      long matchIndex,
      long appliedIndex,
      long lag,
      @Nullable String unavailableReason,
      @Nullable NodeCondition condition,
      Map<String, String> addresses) {
    /** The state of a member that does not answer. */
    public static final String UNREACHABLE = "unreachable";

    /** The reason code of an unreachable member at whose address another cluster answers. */
    public static final String OTHER_CLUSTER = "other_cluster";

    /** The reason of a member at whose address a node without data answers. */
    public static final String LOST_DATA = "lost_data";

    /** The reason code of a member whose release is too old for the others. */
    public static final String OUTDATED = "outdated";

    /** The entries of its own log that a member which keeps up may not have applied. */
    private static final long UNAPPLIED_MAX = 100;

    public Member {
      addresses = Map.copyOf(addresses);
    }

    /**
     * Returns whether the member would serve at once as the leader. A leader first applies its
     * whole log, which takes a member that has just started a while.
     */
    public boolean canLeadAtOnce() {
      return unavailableReason == null && matchIndex - appliedIndex <= UNAPPLIED_MAX;
    }

    /** Returns whether the member answers. */
    public boolean responds() {
      return !state.equals(UNREACHABLE);
    }
  }

  /**
   * A change of leader.
   *
   * @param oldLeaderId the previous leader; null if there was none
   * @param cause the cause as far as this node knows it
   */
  record Election(
      long atMillis, @Nullable String oldLeaderId, String newLeaderId, long term, Cause cause) {}

  /** The cause of a change of leader. */
  enum Cause {
    /** The members elected a leader on their own, or this node does not know the request. */
    ELECTION,
    /** A request to this node transferred the leadership to a certain member. */
    TRANSFER,
    /** A request to this node made the leader step down. */
    STEP_DOWN
  }

  /** The reply to a change of the cluster. */
  sealed interface ChangeReply {
    /**
     * The change was made.
     *
     * @param nodeId the node that joined, left, or leads now
     */
    record Done(String nodeId) implements ChangeReply {}

    /** The cluster has no such member. The reply lists the members that it has. */
    record NotMember(String nodeId, List<String> members) implements ChangeReply {
      public NotMember {
        members = List.copyOf(members);
      }
    }

    /**
     * The change would do harm, or is impossible in the cluster's present state. Nothing was
     * changed.
     *
     * @param code a stable code for programs
     * @param reason a text for people that says what to do
     */
    record Refused(String code, String reason) implements ChangeReply {}

    /** The cluster takes no change now. */
    record Unavailable(Refusal why) implements ChangeReply {}

    /** The change may have been made, or may still be made. */
    record Unknown(String reason) implements ChangeReply {}
  }
}
