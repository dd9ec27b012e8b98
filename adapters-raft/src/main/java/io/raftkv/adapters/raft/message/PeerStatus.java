package io.raftkv.adapters.raft.message;

import io.raftkv.adapters.raft.member.Incarnation;
import io.raftkv.adapters.raft.member.Release;
import io.raftkv.adapters.raft.options.VoterList;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.NodeCondition;
import io.raftkv.application.clock.StoreClock;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status report of a node about itself. Nodes exchange reports: a request carries one, and so
 * does its response.
 *
 * @param release the program that the node runs
 * @param clusterId the node's cluster; null if it has not joined one yet
 * @param incarnation the identity of the node's data
 * @param joined whether the leader has ever counted the node as a member
 * @param address the address at which peers reach the node
 * @param clients the addresses at which clients reach the node
 * @param role leader, follower or candidate
 * @param configurationIndex the log entry that names the members
 * @param members the names of all members in that entry
 * @param unavailableReason the code of the reason why the node does not serve; empty if it serves
 * @param samples the hashes of the state after some of the applied entries
 * @param clockMillis the node's wall clock at the time of the report, in milliseconds since the
 *     epoch
 * @param lastLogTerm the term of the last entry in the node's log. It is -1 if the end of the log
 *     is not known: the node takes no part in Raft, or its disk hangs
 * @param condition the condition of the node's store, disk and backups; null if it is not known
 * @param securitySettings the names of the security settings in force
 * @param storeTime the store's time at the node
 * @param voterList the voters in the node's settings; none in a shard, and from 1.3.0
 */
public record PeerStatus(
    String nodeId,
    Release release,
    @Nullable UUID clusterId,
    Incarnation incarnation,
    boolean joined,
    String address,
    AdvertisedAddresses clients,
    String role,
    long term,
    long lastLogIndex,
    long commitIndex,
    long appliedIndex,
    long configurationIndex,
    List<String> members,
    String unavailableReason,
    List<Sample> samples,
    long clockMillis,
    long lastLogTerm,
    @Nullable NodeCondition condition,
    List<String> securitySettings,
    StoreClock.Report storeTime,
    VoterList voterList) {
  public PeerStatus {
    members = List.copyOf(members);
    samples = List.copyOf(samples);
    securitySettings = List.copyOf(securitySettings);
  }

  /** Returns whether a node in this condition has the alarm that it is far slower than others. */
  public static boolean isSlow(@Nullable NodeCondition condition) {
    return condition != null
        && condition.alarms().stream().anyMatch(alarm -> alarm.code().equals("node_slow"));
  }

  /** Returns whether the node stays out for good, as a removed member or as a duplicate. */
  public boolean isRemoved() {
    return Refusal.REMOVED.name().equalsIgnoreCase(unavailableReason);
  }

  /** Returns whether the node takes no part in Raft because it cannot write its log. */
  public boolean lacksLog() {
    return Stream.of(Refusal.DISK_FULL, Refusal.LOG_STALLED, Refusal.LOG_FAILED)
        .anyMatch(refusal -> refusal.name().equalsIgnoreCase(unavailableReason));
  }

  /** The hash of the state after an entry. */
  public record Sample(long index, long high, long low) {}
}
