package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.rpc.Duplicates;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Finds members that were restarted with another address, and has the leader update it. Such a
 * member reaches the others, and its reports name its address, but the others cannot reach it. If
 * the leader itself has moved, its followers notice that. If the member still runs at its known
 * address, the other server is one of the {@link Duplicates}. Thread-safe.
 */
public final class AddressUpdater {
  private static final Logger LOG = LogManager.getLogger(AddressUpdater.class);

  /** The pause between two attempts for the same member. */
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private final CurrentReplica current;
  private final PeerStatusTable reports;
  private final StatusGossip gossip;
  private final RaftThreads threads;
  private final Duplicates duplicates;
  private final Change change;

  /** The time of the last attempt for each member. */
  private final Map<String, Long> triedNanos = new ConcurrentHashMap<>();

  /** The last refusal that was logged for each member, so that it is logged once. */
  private final Map<String, String> refusals = new ConcurrentHashMap<>();

  /** Has the leader update the address of a member. Blocks. */
  public interface Change {
    ChangeReply make(String nodeId, String address) throws InterruptedException;
  }

  public AddressUpdater(
      CurrentReplica current,
      PeerStatusTable reports,
      StatusGossip gossip,
      RaftThreads threads,
      Duplicates duplicates,
      Change change) {
    this.duplicates = duplicates;
    this.current = current;
    this.reports = reports;
    this.gossip = gossip;
    this.threads = threads;
    this.change = change;
  }

  /** Compares the reported addresses with those in the log. Called regularly. Does not block. */
  public void tick() {
    ReplicaInfo info = current.info();
    if (info == null) {
      return;
    }
    info.members()
        .all()
        .forEach(
            (name, known) -> {
              String other = reports.otherAddress(name, known);
              if (other != null && isDue(name)) {
                threads.work(() -> update(name, known, other, info.leaderId() != null));
              }
            });
  }

  private boolean isDue(String name) {
    long now = System.nanoTime();
    Long last = triedNanos.get(name);
    if (last != null && now - last < PAUSE.toNanos()) {
      return false;
    }
    triedNanos.put(name, now);
    return true;
  }

  private void update(String name, String known, String address, boolean hasLeader) {
    PeerStatus atKnown = gossip.poll(name, known).join();
    if (atKnown != null && atKnown.nodeId().equals(name)) {
      // One node may have two addresses, but then it reports the same one at both.
      if (!atKnown.address().equals(address) && areTwo(name, known, address)) {
        duplicates.add(name, address);
      }
      return;
    }
    if (!hasLeader || duplicates.contains(name, address)) {
      return;
    }
    if (!gossip.isAt(name, address)) {
      return; // its setting is outdated, and it has only paused
    }
    try {
      if (change.make(name, address) instanceof ChangeReply.Refused(String code, String reason)
          && !MembershipChanger.isOvertaken(code)
          && !reason.equals(refusals.put(name, reason))) {
        LOG.warn(
            "{} is now at {}, but the cluster knows it at {}, where it does not answer; its address"
                + " was not updated: {}; to try again: kvcli cluster join {} {}",
            name,
            address,
            known,
            reason,
            name,
            address);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Asks the known address once more, since the member may have moved between the two calls. */
  private boolean areTwo(String name, String known, String address) {
    PeerStatus other = gossip.memberAt(name, address);
    PeerStatus member = other == null ? null : gossip.memberAt(name, known);
    return other != null
        && member != null
        && other.address().equals(address)
        && !member.address().equals(address);
  }
}
