package io.raftkv.adapters.raft.read;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.AppliedIndex;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.support.Timeouts;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReadBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Makes reads linearizable on every node. The leader confirms that it leads; a follower asks the
 * leader for its read index. The node then waits until it has applied that index.
 *
 * <p>Reads that come while a request is under way share the next request, so many reads cost one
 * request. An event loop sends it at the end of its turn, and gets the results of its reads in one
 * task. Thread-safe.
 */
public final class ReadIndexBarrier implements ReadBarrier {
  private static final Logger LOG = LogManager.getLogger(ReadIndexBarrier.class);

  /** The pause before the next request if nobody leads or the leader did not respond. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  /** The longest time that a request may take. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The pause before a follower asks its leader again for an entry that it still lacks. Most
   * entries need no second request. The pause doubles up to the longest one.
   */
  private static final Duration REMINDER_PAUSE_MIN = Duration.ofMillis(5);

  private static final Duration REMINDER_PAUSE_MAX = Duration.ofMillis(100);

  private static final CompletableFuture<Reached> FRESH =
      CompletableFuture.completedFuture(new Reached(null));

  private final LocalIdentity identity;
  private final ServingState serving;
  private volatile BooleanSupplier isRefusing = () -> false;
  private final CurrentReplica current;
  private final PeerCalls peers;
  private final LeaderConfirmation confirmation;
  private final AppliedIndex applied;
  private final RaftThreads threads;
  private final RaftObserver observer;
  private final Duration timeout;

  /**
   * The deadline of a request to the leader. A leader that is silent for so long may have been
   * replaced, and the next request goes to the new one.
   */
  private final Duration leaderTimeout;

  /** The last entry whose outcome this node has passed on. A follower may apply it later. */
  private final AtomicLong acknowledged = new AtomicLong();

  /**
   * Whether a read has passed since the start. Until then the state may lack what the node showed
   * before: the node waits for a leader's commit index, and may have acknowledged entries that it
   * never got.
   */
  private volatile boolean caughtUp;

  private final Timeouts timeouts = new Timeouts();
  private final Object lock = new Object();
  private List<Waiter> waiting = new ArrayList<>(); // guarded by lock
  private boolean requesting; // guarded by lock
  private long awaited; // the last entry that a read has waited for; guarded by lock
  private boolean reminding; // guarded by lock

  private record Waiter(long sinceNanos, Executor loop, CompletableFuture<Reached> reached) {
    Waiter() {
      this(System.nanoTime(), EventLoops.current(), new CompletableFuture<>());
    }
  }

  public ReadIndexBarrier(
      GroupContext context,
      LeaderConfirmation confirmation,
      RaftObserver observer,
      Duration timeout,
      Duration leaderTimeout) {
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.peers = context.peers();
    this.confirmation = confirmation;
    this.applied = context.applied();
    this.threads = context.threads();
    this.observer = observer;
    this.timeout = timeout;
    this.leaderTimeout = leaderTimeout;
  }

  /**
   * Returns why even stale reads are refused: a diverged state is wrong, and the state of a removed
   * node stays old.
   */
  @Override
  public @Nullable Refusal unavailableReason() {
    Refusal refusal = serving.refusal();
    return refusal == Refusal.DIVERGED || refusal == Refusal.REMOVED ? refusal : null;
  }

  /** Sets when no read is served although the node takes part in Raft. */
  public void refuseWhile(BooleanSupplier condition) {
    isRefusing = condition;
  }

  @Override
  public CompletableFuture<Reached> reach() {
    Refusal refusal = serving.refusal();
    refusal = refusal == null && isRefusing.getAsBoolean() ? Refusal.RECOVERING : refusal;
    if (refusal != null) {
      return CompletableFuture.completedFuture(new Reached(refusal));
    }
    Waiter waiter = new Waiter();
    synchronized (lock) {
      waiting.add(waiter);
      if (requesting) {
        return waiter.reached();
      }
    }
    EventLoops.run(waiter.loop(), this::beginRequests);
    return waiter.reached();
  }

  private void beginRequests() {
    synchronized (lock) {
      if (requesting) {
        return;
      }
      requesting = true;
    }
    requestReadIndex();
  }

  /**
   * Leaves the next request to the loops of the waiting reads, so that further reads join it. A
   * stuck loop holds up no other.
   */
  private void resumeOnLoops() {
    List<Waiter> due;
    synchronized (lock) {
      requesting = false;
      due = List.copyOf(waiting);
    }
    EventLoops.forEach(due, Waiter::loop, _ -> beginRequests());
  }

  /** Notes the reply to a write before a client gets it, and returns the reply. */
  public AppendReply acknowledge(AppendReply reply) {
    if (reply instanceof AppendReply.Applied(long index, _)) {
      acknowledged.accumulateAndGet(index, Math::max);
    }
    return reply;
  }

  @Override
  public CompletableFuture<Reached> reachShown() {
    if (!caughtUp) {
      return reach();
    }
    long index = acknowledged.get();
    if (applied.get() >= index) {
      return FRESH;
    }
    Refusal refusal = serving.refusal();
    if (refusal != null) {
      return CompletableFuture.completedFuture(new Reached(refusal));
    }
    Waiter waiter = new Waiter();
    awaitApplied(List.of(waiter), index);
    return waiter.reached();
  }

  @Override
  public CompletableFuture<Reached> reachCommitted() {
    if (caughtUp) {
      return FRESH;
    }
    Replica replica = current.get();
    if (replica == null) {
      return CompletableFuture.completedFuture(new Reached(Refusal.RECOVERING));
    }
    return CompletableFuture.supplyAsync(
            replica::restoreCommitIndex, task -> threads.afterAtDisk(Duration.ZERO, task))
        .thenCompose(index -> timeouts.limit(applied.reached(index), timeout))
        .handle((_, error) -> new Reached(error == null ? null : Refusal.RECOVERING));
  }

  /** Sends requests as long as reads wait. It is a loop because a response may be there at once. */
  private void requestReadIndex() {
    for (List<Waiter> served = next(); served != null; served = next()) {
      long began = System.nanoTime();
      List<Waiter> readers = served;
      CompletableFuture<OptionalLong> index = readIndex();
      // Not in the same chain, so that an error of the observer does not stop later reads.
      var _ = index.thenRun(() -> observer.confirmed(readers.size(), System.nanoTime() - began));
      if (!index.isDone()) {
        var _ =
            index.thenAccept(
                response -> {
                  if (handleResponse(readers, response)) {
                    resumeOnLoops();
                  }
                });
        return;
      }
      if (!handleResponse(readers, index.join())) {
        return;
      }
    }
  }

  private @Nullable List<Waiter> next() {
    synchronized (lock) {
      if (waiting.isEmpty()) {
        requesting = false;
        return null;
      }
      List<Waiter> served = waiting;
      waiting = new ArrayList<>();
      return served;
    }
  }

  /**
   * Returns the read index of the leader; empty if there is none. The result never fails and always
   * completes, because all later reads wait for it.
   */
  private CompletableFuture<OptionalLong> readIndex() {
    try {
      return timeouts
          .limit(requestFromLeader(), REQUEST_TIMEOUT)
          .exceptionally(ReadIndexBarrier::unanswered);
    } catch (RuntimeException error) {
      LOG.error(
          "a fault kept this node from asking for the read index; the reads will ask again", error);
      return CompletableFuture.completedFuture(OptionalLong.empty());
    }
  }

  private static OptionalLong unanswered(Throwable error) {
    if (error instanceof TimeoutException) {
      LOG.warn(
          "reads waited for {} ms for a read index, and got none; check the network between this"
              + " node and the leader",
          REQUEST_TIMEOUT.toMillis());
    }
    return OptionalLong.empty();
  }

  private CompletableFuture<OptionalLong> requestFromLeader() {
    ReplicaInfo info = current.info();
    return info != null && info.leads() ? confirmation.confirm() : requestFromRemoteLeader(info);
  }

  /** Asks another node that leads. Its response is empty if there is none. */
  private CompletableFuture<OptionalLong> requestFromRemoteLeader(@Nullable ReplicaInfo info) {
    UUID clusterId = identity.clusterId();
    if (info == null || clusterId == null) {
      return CompletableFuture.completedFuture(OptionalLong.empty());
    }
    String leader = info.leaderId() == null ? null : info.members().address(info.leaderId());
    Replica replica = current.get();
    if (leader == null || replica == null) {
      return CompletableFuture.completedFuture(OptionalLong.empty());
    }
    PeerMessage request =
        new PeerMessage.ReadIndex(
            clusterId, identity.nodeId(), replica.confirmingTerm(), applied.get());
    return peers
        .call(leader, request, leaderTimeout)
        .thenApply(
            response ->
                response instanceof PeerMessage.ReadAt(long index)
                    ? OptionalLong.of(index)
                    : OptionalLong.empty());
  }

  /**
   * Processes the response. Returns whether the caller is to ask on at once; else the next request
   * follows after a pause.
   */
  private boolean handleResponse(List<Waiter> served, OptionalLong index) {
    if (index.isPresent()) {
      awaitApplied(served, index.getAsLong());
      return true;
    }
    List<Waiter> stillWaiting = new ArrayList<>();
    Refusal refusal = serving.refusal();
    for (Waiter waiter : served) {
      if (refusal != null || System.nanoTime() - waiter.sinceNanos() >= timeout.toNanos()) {
        waiter.reached().complete(new Reached(refusal == null ? Refusal.NO_LEADER : refusal));
      } else {
        stillWaiting.add(waiter);
      }
    }
    synchronized (lock) {
      waiting.addAll(stillWaiting);
    }
    threads.after(PAUSE, this::requestReadIndex);
    return false;
  }

  private static void complete(List<Waiter> served, Reached end) {
    EventLoops.forEach(served, Waiter::loop, i -> served.get(i).reached().complete(end));
  }

  private void awaitApplied(List<Waiter> served, long index) {
    CompletableFuture<Void> reached = applied.reached(index);
    if (reached.isDone()) {
      caughtUp = true;
      complete(served, new Reached(null));
      return;
    }
    remindLeader(index);
    var _ =
        timeouts
            .limit(reached.copy(), timeout)
            .whenComplete(
                (_, error) -> {
                  boolean fresh = error == null;
                  if (fresh) {
                    caughtUp = true;
                  } else {
                    reached.cancel(false); // so that AppliedIndex forgets it
                  }
                  Reached end = fresh ? new Reached(null) : new Reached(Refusal.TIMED_OUT);
                  complete(served, end);
                });
  }

  /**
   * Makes sure that this node learns soon that the entry is committed. The leader tells it when it
   * answers the request, but Ratis may drop that message, for example while the entry is still on
   * its way. The next heartbeat would come up to a second later.
   */
  private void remindLeader(long index) {
    synchronized (lock) {
      awaited = Math.max(awaited, index);
      if (reminding) {
        return;
      }
      reminding = true;
    }
    remindAfter(REMINDER_PAUSE_MIN, index);
  }

  /** Repeats the request until all awaited entries are applied. The responses do not matter. */
  private void remindAfter(Duration pause, long index) {
    threads.after(
        pause,
        () -> {
          long last;
          synchronized (lock) {
            last = awaited;
            reminding = applied.get() < last && serving.refusal() == null;
            if (!reminding) {
              return;
            }
          }
          if (applied.get() >= index) { // later reads wait for later entries
            remindAfter(REMINDER_PAUSE_MIN, last);
            return;
          }
          ReplicaInfo info = current.info();
          if (info != null && !info.leads()) {
            var _ = requestFromRemoteLeader(info);
          }
          Duration next = pause.multipliedBy(2);
          remindAfter(next.compareTo(REMINDER_PAUSE_MAX) < 0 ? next : REMINDER_PAUSE_MAX, index);
        });
  }
}
