package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.gossip.PeerStatusTable;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.log.LogSize;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerStatus;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** Polls the Raft metrics that no event reports: the size of the log, and how far followers lag. */
final class RaftMetricsPoller {
  private static final Logger LOG = LogManager.getLogger(RaftMetricsPoller.class);

  private final LocalIdentity identity;
  private final CurrentReplica current;
  private final RaftOptions options;
  private final PeerStatusTable reports;
  private final RaftObserver observer;
  private volatile long logBytes;
  private @Nullable ReplicaInfo measured; // the replica's state at the last reading of the size

  RaftMetricsPoller(GroupContext context, PeerStatusTable reports, RaftObserver observer) {
    this.identity = context.identity();
    this.current = context.current();
    this.options = context.options();
    this.reports = reports;
    this.observer = observer;
  }

  /** Reports how far the followers are behind. Called every second; does not block. */
  void compareFollowers() {
    observer.followersLag(lagByFollower());
  }

  private Map<String, Long> lagByFollower() {
    Replica replica = current.get();
    ReplicaInfo info = current.info();
    if (replica == null || info == null || !info.leads()) {
      return Map.of();
    }
    Map<String, Long> lagByFollower = new TreeMap<>();
    replica
        .followerIndexes()
        .forEach(
            (name, index) -> {
              // A follower that was down before this node led is known by its own last report only.
              PeerStatus last = reports.last(name);
              long has = last == null ? index : Math.max(index, last.lastLogIndex());
              lagByFollower.put(name, Math.max(0, info.lastIndex() - has));
            });
    return lagByFollower;
  }

  /** Returns the size of the log at the last poll. */
  long logBytes() {
    return logBytes;
  }

  /** Reports the size of the log. Called every second; blocks while the disk does. */
  void readLogSize() {
    UUID clusterId = identity.clusterId();
    if (clusterId == null) {
      return;
    }
    ReplicaInfo info = options.isFirst() ? null : current.info();
    if (info != null && info.equals(measured)) {
      return; // an idle shard; only the first group's size is a metric, and must be exact
    }
    try {
      LogSize size = LogSize.of(options.logFolder(clusterId));
      logBytes = size.bytes();
      measured = info;
      observer.logSize(size.segments(), size.bytes());
    } catch (IOException e) {
      LOG.debug("the size of the log cannot be read now", e);
    }
  }
}
