package io.raftkv.adapters.raft.replica;

import io.raftkv.adapters.raft.message.RegistrationText;
import io.raftkv.application.api.admin.Registration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster, as named by one entry of the log.
 *
 * @param addresses the addresses at which peers reach the voting members, by name
 * @param previous the former members while a change is under way, since they vote as well; else
 *     empty
 * @param index the index of the entry; -1 if no entry has named members yet
 * @param learners the addresses of the members without a vote, by name
 * @param registrations the members that were added or updated by their URLs
 */
public record Members(
    Map<String, String> addresses,
    Map<String, String> previous,
    long index,
    Map<String, String> learners,
    List<Registration> registrations) {
  /** An empty set of members, before any entry names them. */
  public static final Members NONE = new Members(Map.of(), Map.of(), -1);

  /** Copies the maps, sorted by name. */
  public Members {
    addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    previous = Collections.unmodifiableSortedMap(new TreeMap<>(previous));
    learners = Map.copyOf(learners);
    registrations = List.copyOf(registrations);
  }

  /** Creates members that all vote. */
  public Members(Map<String, String> addresses, Map<String, String> previous, long index) {
    this(addresses, previous, index, Map.of(), List.of());
  }

  /** Converts the members from Ratis's type. */
  static Members of(RaftConfiguration configuration) {
    return new Members(
        addresses(configuration.getCurrentPeers()),
        addresses(configuration.getPreviousPeers()),
        configuration.getLogEntryIndex(),
        addresses(configuration.getCurrentPeers(RaftPeerRole.LISTENER)),
        RegistrationText.parse(
            configuration.getCurrentPeers().stream()
                .map(RaftPeer::getAdminAddress)
                .filter(Objects::nonNull)
                .findAny()
                .orElse("")));
  }

  /**
   * Converts members to Ratis's type.
   *
   * @param addresses their addresses, by name
   */
  static List<RaftPeer> peers(Map<String, String> addresses) {
    return peers(addresses, 0, "");
  }

  /**
   * Converts the voters to Ratis's type, all with the same priority in elections. Each carries the
   * registrations in a field that our transport does not need, so that they change with the members
   * in one entry.
   */
  List<RaftPeer> votingPeers(int priority) {
    return peers(addresses, priority, RegistrationText.of(registrations));
  }

  private static List<RaftPeer> peers(Map<String, String> addresses, int priority, String note) {
    return addresses.entrySet().stream()
        .map(member -> RaftPeer.newBuilder().setId(member.getKey()).setAddress(member.getValue()))
        .map(peer -> peer.setPriority(priority).setAdminAddress(note).build())
        .toList();
  }

  private static Map<String, String> addresses(@Nullable Collection<RaftPeer> peers) {
    return peers == null
        ? Map.of()
        : peers.stream()
            .collect(Collectors.toMap(peer -> peer.getId().toString(), RaftPeer::getAddress));
  }

  /** Returns the addresses of the voting members and the learners, sorted by name. */
  public Map<String, String> all() {
    if (learners.isEmpty()) {
      return addresses;
    }
    Map<String, String> all = new TreeMap<>(addresses);
    all.putAll(learners);
    return all;
  }

  /** Returns the names of all nodes that get the log: the {@link #voters} and the learners. */
  public Set<String> replicas() {
    Set<String> replicas = voters();
    replicas.addAll(learners.keySet());
    return replicas;
  }

  public boolean isLearner(String nodeId) {
    return learners.containsKey(nodeId);
  }

  /** Returns these members with the node at this address and in this role. */
  public Members with(String nodeId, String address, boolean learner) {
    Members others = without(nodeId);
    Map<String, String> voting = new TreeMap<>(others.addresses);
    Map<String, String> learning = new TreeMap<>(others.learners);
    (learner ? learning : voting).put(nodeId, address);
    return new Members(voting, Map.of(), index, learning, registrations);
  }

  /** Returns these members with the registration, in place of one with the same number. */
  public Members with(Registration registration) {
    List<Registration> more = new ArrayList<>(without(registration).registrations);
    more.add(registration);
    return new Members(addresses, previous, index, learners, more);
  }

  /** Returns these members without the node and its registration. */
  public Members without(String nodeId) {
    Map<String, String> voting = new TreeMap<>(addresses);
    Map<String, String> learning = new TreeMap<>(learners);
    voting.remove(nodeId);
    learning.remove(nodeId);
    return new Members(
        voting,
        Map.of(),
        index,
        learning,
        registrations.stream().filter(one -> !one.nodeId().equals(nodeId)).toList());
  }

  public Members without(Registration registration) {
    return new Members(
        addresses,
        previous,
        index,
        learners,
        registrations.stream().filter(one -> one.number() != registration.number()).toList());
  }

  /** Returns a registration that meets the condition, or null. */
  public @Nullable Registration registration(Predicate<Registration> condition) {
    return registrations.stream().filter(condition).findAny().orElse(null);
  }

  /** Returns the names of the voting members, sorted. */
  public List<String> names() {
    return List.copyOf(addresses.keySet());
  }

  /** Returns the names of all voters: the members, and the former members during a change. */
  public Set<String> voters() {
    Set<String> voters = new TreeSet<>(addresses.keySet());
    voters.addAll(previous.keySet());
    return voters;
  }

  /** Returns whether the node is a member and stays one after a change that is under way. */
  public boolean contains(String nodeId) {
    return addresses.containsKey(nodeId) || isLearner(nodeId);
  }

  /** Returns the address at which peers reach the node; null if it gets no log. */
  public @Nullable String address(String nodeId) {
    String address = (isLearner(nodeId) ? learners : addresses).get(nodeId);
    return address == null ? previous.get(nodeId) : address;
  }

  /**
   * Returns whether the voters for which the condition holds are a quorum. They must be a majority
   * of the members and, during a change, also of the former members. Source: D. Ongaro and J.
   * Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), section 6.
   */
  public boolean isQuorum(Predicate<String> holds) {
    return isMajority(addresses.keySet(), holds)
        && (previous.isEmpty() || isMajority(previous.keySet(), holds));
  }

  private static boolean isMajority(Set<String> voters, Predicate<String> holds) {
    return 2 * voters.stream().filter(holds).count() > voters.size();
  }

  /** Returns whether the address is that of a member with another name. */
  public boolean hasOtherAt(String address, String nodeId) {
    return !address.equals(address(nodeId)) && all().containsValue(address);
  }
}
