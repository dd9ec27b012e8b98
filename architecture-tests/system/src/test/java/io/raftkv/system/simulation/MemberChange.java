package io.raftkv.system.simulation;

import io.raftkv.application.api.admin.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A change of the members, which is requested until all nodes have made it. For one thread. */
final class MemberChange {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Event kind;
  private final SimulatedNode subject;
  private final String address;
  private final Set<String> voters;
  private long nextRequestNanos = System.nanoTime();

  MemberChange(Event kind, SimulatedNode subject, String address, Set<String> votersBefore) {
    this.kind = kind;
    this.subject = subject;
    this.address = address;
    voters = new TreeSet<>(votersBefore);
    if (removes()) {
      voters.remove(subject.name());
      subject.expectRemoval();
    } else if (kind != Event.LEARNER_ADDED) {
      voters.add(subject.name());
    }
  }

  private boolean removes() {
    return kind == Event.MEMBER_REMOVED || kind == Event.LEADER_REMOVED;
  }

  /** Returns the voters after the change. */
  Set<String> voters() {
    return voters;
  }

  /** Asks the node for the change, unless that has just happened. Does not wait for a reply. */
  void request(Cluster node) {
    if (System.nanoTime() - nextRequestNanos < 0 || isKnownTo(node)) {
      return;
    }
    nextRequestNanos = System.nanoTime() + PAUSE.toNanos();
    var _ =
        switch (kind) {
          case LEARNER_ADDED, VOTER_ADDED ->
              node.join(
                  new Cluster.JoinRequest(subject.name(), address, kind == Event.LEARNER_ADDED));
          case LEARNER_PROMOTED -> node.promote(subject.name());
          case MEMBER_REMOVED, LEADER_REMOVED -> node.remove(subject.name());
          default -> throw new IllegalArgumentException(kind + " is no change of the members");
        };
  }

  boolean isKnownTo(Cluster node) {
    boolean isMember =
        node.lastReported().stream().anyMatch(member -> member.id().equals(subject.name()));
    return isMember != removes() && node.voters().equals(List.copyOf(voters));
  }

  @Override
  public String toString() {
    return kind + " for " + subject;
  }
}
