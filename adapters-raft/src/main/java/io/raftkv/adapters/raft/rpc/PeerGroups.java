package io.raftkv.adapters.raft.rpc;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.StoredEntries;
import io.raftkv.adapters.raft.options.RaftMemory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * The registry of this node's groups, which routes each message of another node to its group. Our
 * own messages carry the group's name, which a group has from the start. Those of Raft carry the
 * cluster's id. Thread-safe.
 */
public final class PeerGroups {
  private final Map<String, PeerHandler> handlers = new ConcurrentHashMap<>();
  private final Map<RaftGroupId, GuardedReplica> replicas = new ConcurrentHashMap<>();
  private final Duplicates duplicates = new Duplicates(System::nanoTime);
  private final ReleaseCheck releases = new ReleaseCheck();
  private final RaftMemory memory;

  public PeerGroups(RaftMemory memory) {
    this.memory = memory;
  }

  /** Adds a group. The name of the first group is empty. */
  public void add(String name, PeerHandler handler) {
    if (handlers.putIfAbsent(name, handler) != null) {
      throw new IllegalArgumentException("this node already takes part in the group " + name);
    }
  }

  /** Returns the servers that run with a copy of a member's files, for all groups. */
  public Duplicates duplicates() {
    return duplicates;
  }

  /** Returns the check that keeps nodes of releases that are too old out of all groups. */
  public ReleaseCheck releases() {
    return releases;
  }

  /** Returns the memory for the cached entries of one group's log. */
  public long cacheBytes() {
    return memory.cacheBytes() / Math.max(1, handlers.size());
  }

  /** Removes the group with its replica. */
  public void remove(String name) {
    PeerHandler handler = handlers.remove(name);
    close(replica -> replica.handler().equals(handler));
  }

  private void close(Predicate<GuardedReplica> which) {
    replicas
        .values()
        .removeIf(
            replica -> {
              boolean ends = which.test(replica);
              if (ends) {
                replica.close();
              }
              return ends;
            });
  }

  /**
   * Passes Raft's messages for the cluster to this replica of the group from now on.
   *
   * @param flushIndex returns the index up to which the disk has the log's present entries
   * @param fetchedFor returns the first entry of the notice whose snapshot is fetched, but not
   *     installed; null if there is none
   * @param stop takes the node out of service, with the rule of Raft that the replica has broken
   */
  public void open(
      String name,
      RaftGroupId cluster,
      RaftServer server,
      RaftServer.Division division,
      StoredEntries stored,
      LongSupplier flushIndex,
      Supplier<@Nullable TermIndex> fetchedFor,
      LeaderCheck leaders,
      Consumer<String> stop) {
    PeerHandler handler = handlers.get(name);
    if (handler != null) {
      replicas.put(
          cluster,
          new GuardedReplica(
              server,
              division,
              stored,
              flushIndex,
              fetchedFor,
              handler,
              new SafetyCheck(stop),
              leaders,
              replicas.values(),
              memory.entryBytes()));
    }
  }

  /** Refuses Raft's messages for this server from now on. */
  public void close(RaftServer server) {
    close(replica -> replica.server().equals(server));
  }

  @Nullable GuardedReplica guarded(RaftGroupId cluster) {
    return replicas.get(cluster);
  }

  /** Tells all groups that the node at the address seems to be lost. */
  public void peerLost(String address, PeerLoss sign) {
    handlers.values().forEach(handler -> handler.peerLost(address, sign));
  }

  public @Nullable PeerHandler handler(String name) {
    return handlers.get(name);
  }

  /** Returns why a candidate whose log ends there gets no vote of this node; null if it may. */
  @Nullable String objectionToVote(RaftGroupId cluster, TermIndex end) {
    GuardedReplica replica = replicas.get(cluster);
    return replica == null
        ? null
        : replica.handler().objectionToVote(new LogPosition(end.getTerm(), end.getIndex()));
  }
}
