package io.raftkv.adapters.raft.membership;

import io.raftkv.adapters.raft.gossip.StatusGossip;
import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.ElectionHistory;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.message.PeerMessage.ChangeKind;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.rpc.PeerUnreachableException;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Cluster.Cause;
import io.raftkv.application.api.admin.Cluster.ChangeReply;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Sends changes of the members or of the leadership to the current leader, which may be this node.
 * Thread-safe.
 */
public final class MembershipClient {
  private static final Logger LOG = LogManager.getLogger(MembershipClient.class);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** The longest time of a change. A new member may have much to catch up with. */
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(3);

  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final PeerCalls peers;
  private final StatusGossip gossip;
  private final MembershipChanger membership;
  private final ElectionHistory elections;
  private final RaftThreads threads;
  private final Duration timeout;

  /**
   * Creates an object for one group.
   *
   * @param timeout the longest time that a change waits for a leader
   */
  public MembershipClient(
      GroupContext context,
      StatusGossip gossip,
      MembershipChanger membership,
      ElectionHistory elections,
      Duration timeout) {
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.peers = context.peers();
    this.gossip = gossip;
    this.membership = membership;
    this.elections = elections;
    this.threads = context.threads();
    this.timeout = timeout;
  }

  /** Makes the change in the background. Does not block. */
  CompletableFuture<ChangeReply> change(ChangeKind kind, String nodeId, String address) {
    CompletableFuture<ChangeReply> reply = new CompletableFuture<>();
    threads.work(
        () -> {
          try {
            reply.complete(changeOnLeader(kind, nodeId, address));
          } catch (RuntimeException error) {
            reply.completeExceptionally(error);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reply.complete(new ChangeReply.Unavailable(Refusal.SHUTTING_DOWN));
          }
        });
    return reply;
  }

  /** Asks the leader for the change until one makes or refuses it, or the timeout. Blocks. */
  public ChangeReply changeOnLeader(ChangeKind kind, String nodeId, String address)
      throws InterruptedException {
    if (identity.clusterId() == null
        && (kind == ChangeKind.JOIN || kind == ChangeKind.JOIN_AS_LEARNER)) {
      // This node is itself waiting to join. The newcomer should ask its next address at once.
      return new ChangeReply.Unavailable(Refusal.NO_LEADER);
    }
    long began = System.nanoTime();
    while (System.nanoTime() - began < timeout.toNanos()) {
      Refusal refusal = serving.refusal();
      if (refusal != null) {
        return new ChangeReply.Unavailable(refusal);
      }
      ReplicaInfo info = current.info();
      UUID clusterId = identity.clusterId();
      ChangeReply reply = null;
      if (info != null && info.leads()) {
        reply = membership.make(kind, nodeId, address);
      } else if (info != null && clusterId != null && info.leaderId() != null) {
        String leader = info.members().address(info.leaderId());
        if (kind == ChangeKind.JOIN
            && nodeId.equals(info.leaderId())
            && leader != null
            && gossip.poll(nodeId, leader).join() == null) {
          leader = address; // the leader itself may have moved there
        }
        if (leader != null) {
          reply = sendToLeader(leader, new PeerMessage.Change(clusterId, kind, nodeId, address));
        }
      }
      if (info != null && reply != null) {
        explainLeader(kind, info, reply);
        return reply;
      }
      threads.pause(PAUSE);
    }
    return new ChangeReply.Unavailable(Refusal.NO_LEADER);
  }

  private void explainLeader(ChangeKind kind, ReplicaInfo before, ChangeReply reply) {
    if (reply instanceof ChangeReply.Done(String leaderId)
        && (kind == ChangeKind.TRANSFER || kind == ChangeKind.STEP_DOWN)) {
      Cause cause = kind == ChangeKind.TRANSFER ? Cause.TRANSFER : Cause.STEP_DOWN;
      elections.explainLeader(leaderId, before.term(), cause);
    }
  }

  /** Returns the leader's reply; null if that node no longer leads, or could not be reached. */
  private @Nullable ChangeReply sendToLeader(String leader, PeerMessage.Change request)
      throws InterruptedException {
    try {
      return peers.call(leader, request, CHANGE_TIMEOUT).get()
              instanceof PeerMessage.Changed(var reply)
          ? reply
          : null;
    } catch (ExecutionException e) {
      Throwable why = e.getCause();
      return why instanceof PeerUnreachableException unreachable && !unreachable.wasSent()
          ? null
          : new ChangeReply.Unknown("the leader gave no answer: " + why);
    }
  }

  /**
   * Transfers the leadership to another node if this one leads. Does not block.
   *
   * @param why the reason, for the log
   */
  public void yieldLeadership(String why) {
    Replica replica = current.get();
    if (replica != null && replica.leads() && current.members().addresses().size() > 1) {
      // Virtual threads that wait for the same disk may hold all their carriers.
      threads.afterAtDisk(
          Duration.ZERO,
          () -> {
            // Not sent to the leader, which may be another node by now.
            ChangeReply reply = membership.make(ChangeKind.STEP_DOWN, "", "");
            if (reply != null) {
              LOG.warn(
                  "tried to transfer the leadership to another node, because {}: {}", why, reply);
            } else if (membership.resignIfUnready()) {
              LOG.warn("resigned as the leader before it began to serve, because {}", why);
            }
          });
    }
  }

  /**
   * Transfers the leadership, if held, before a stop, so that nobody waits for an election. Blocks
   * for three seconds at most.
   */
  public void handOver() {
    ReplicaInfo info = current.info();
    if (info == null || !info.leads() || info.members().addresses().size() < 2) {
      return;
    }
    // Not sent to the leader, which may be another node by now.
    CompletableFuture<@Nullable ChangeReply> made = new CompletableFuture<>();
    threads.work(() -> made.complete(membership.make(ChangeKind.STEP_DOWN, "", "")));
    try {
      ChangeReply reply = made.get(HAND_OVER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      if (reply instanceof ChangeReply.Done) {
        LOG.info("transferred the leadership to another node before the stop");
      } else if (reply != null) {
        LOG.warn("stopping while this node leads, so clients wait for an election: {}", reply);
      }
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "stopping while this node leads, so clients wait for an election: no other node"
              + " took over in time",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
