package io.raftkv.adapters.raft.peer;

import io.raftkv.adapters.raft.log.LogPosition;
import io.raftkv.adapters.raft.log.StoredEntries;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.apache.ratis.grpc.server.GroupsService;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * The groups of this node, so that each message of another node reaches its group. Our own messages
 * carry the group's name, which a group has from the start. Those of Raft carry the cluster's id.
 * Safe for any thread.
 */
public final class PeerGroups implements GroupsService.Groups {
  private final Map<String, PeerHandler> handlers = new ConcurrentHashMap<>();
  private final Map<RaftGroupId, Replica> replicas = new ConcurrentHashMap<>();

  /**
   * The replica of a group on this node.
   *
   * @param division the replica itself, within the server
   * @param waiting ends the appends of leaders that have no answer yet
   * @param order held while the replica takes a message that may change its log. Ratis checks the
   *     sender's term first and adds the entries later. Without the lock, those of a former leader
   *     could come after those of its successor
   */
  record Replica(
      RaftServer server,
      RaftServer.Division division,
      StoredEntries stored,
      PeerHandler handler,
      Set<Runnable> waiting,
      ReentrantLock order) {
    /** Ends all appends, since Ratis gives no answer to a heartbeat that a closed server gets. */
    private void close() {
      waiting.forEach(Runnable::run);
    }
  }

  /** Creates an object without groups. */
  public PeerGroups() {}

  /** Adds a group. Its name is empty if it is the only one, as in versions without names. */
  public void add(String name, PeerHandler handler) {
    if (handlers.putIfAbsent(name, handler) != null) {
      throw new IllegalArgumentException("this node already takes part in the group " + name);
    }
  }

  /** Removes the group with its replica. */
  public void remove(String name) {
    PeerHandler handler = handlers.remove(name);
    close(replica -> replica.handler().equals(handler));
  }

  private void close(Predicate<Replica> which) {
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

  /** Passes Raft's messages for the cluster to this replica of the group from now on. */
  public void open(
      String name,
      RaftGroupId cluster,
      RaftServer server,
      RaftServer.Division division,
      StoredEntries stored) {
    PeerHandler handler = handlers.get(name);
    if (handler != null) {
      replicas.put(
          cluster,
          new Replica(
              server,
              division,
              stored,
              handler,
              ConcurrentHashMap.newKeySet(),
              new ReentrantLock()));
    }
  }

  /** Refuses Raft's messages for this server from now on. */
  public void close(RaftServer server) {
    close(replica -> replica.server().equals(server));
  }

  @Nullable Replica replica(RaftGroupId cluster) {
    return replicas.get(cluster);
  }

  @Nullable PeerHandler handler(String name) {
    return handlers.get(name);
  }

  @Override
  public @Nullable RaftServer server(RaftGroupId cluster) {
    Replica replica = replicas.get(cluster);
    return replica == null ? null : replica.server();
  }

  @Override
  public @Nullable AppendEntriesRequestProto toStore(
      RaftGroupId cluster, AppendEntriesRequestProto request) {
    Replica replica = replicas.get(cluster);
    return replica == null ? null : replica.stored().toStore(request);
  }

  @Override
  public void inOrder(RaftGroupId cluster, Runnable message) {
    Replica replica = replicas.get(cluster);
    if (replica == null) {
      message.run();
      return;
    }
    replica.order().lock();
    try {
      message.run();
    } finally {
      replica.order().unlock();
    }
  }

  @Override
  public @Nullable String objectionToVote(RaftGroupId cluster, TermIndex end) {
    Replica replica = replicas.get(cluster);
    return replica == null
        ? null
        : replica.handler().objectionToVote(new LogPosition(end.getTerm(), end.getIndex()));
  }
}
