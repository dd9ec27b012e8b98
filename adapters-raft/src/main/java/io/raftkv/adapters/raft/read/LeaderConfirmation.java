package io.raftkv.adapters.raft.read;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.support.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Finds the read index of a leader: an index that covers every write that any node acknowledged
 * before the request.
 *
 * <p>The leader of term T notes its commit index, then asks the voters for their terms. It waits
 * until a quorum, itself included, has answered T after the request came. Then no later leader had
 * been elected when the first of them answered. A later leader needs the votes of a quorum, so at
 * least one of these voters would have been in the later term already.
 *
 * <p>So this leader or an earlier one committed every write that was acknowledged before the
 * request. A leader that is ready knows all of them as committed. No clock is involved. Source of
 * the idea: D. Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 6.4, which uses
 * the responses to heartbeats for the same purpose.
 *
 * <p>Requests that come during a round share the next round: a response that was sent before a
 * request came proves nothing for that request. Thread-safe.
 */
public final class LeaderConfirmation {
  private static final Logger LOG = LogManager.getLogger(LeaderConfirmation.class);

  /** The time that a voter has to answer before further voters are asked. */
  private static final Duration PROMPT_RESPONSE = Duration.ofMillis(5);

  /** The longest time of a round. Every voter that answers at all has answered by then. */
  private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(10);

  private final Voters voters;
  private final String self;
  private final Duration roundTimeout;

  /** The voter that answered last. It is asked first, since others may be slow or dead. */
  private volatile String promptVoter = "";

  private final Timeouts timeouts = new Timeouts();
  private final Object lock = new Object();
  private List<CompletableFuture<OptionalLong>> waiting = new ArrayList<>(); // guarded by lock
  private boolean running; // guarded by lock
  private @Nullable Round latest; // null while no timer runs; guarded by lock

  /** The terms of this node and of the other voters. */
  interface Voters {
    /** Returns what this node's replica knows; null if there is no replica. */
    @Nullable ReplicaInfo info();

    /** Returns the current term of this node; -1 if it has no replica. */
    long term();

    /** Returns the term of the node at the address; -1 if it is no member or does not respond. */
    CompletableFuture<Long> termAt(String address);

    /** Runs the task after the time that a prompt voter needs to answer. */
    void runLater(Runnable task);
  }

  /** Creates a confirmation for the node with this name. */
  public LeaderConfirmation(String self, Voters voters) {
    this(self, voters, ROUND_TIMEOUT);
  }

  /** Creates a confirmation whose rounds end after the timeout, with or without a result. */
  LeaderConfirmation(String self, Voters voters, Duration roundTimeout) {
    this.self = self;
    this.voters = voters;
    this.roundTimeout = roundTimeout;
  }

  /** Returns voters that are asked over the network, each with the deadline. */
  public static Voters overNetwork(GroupContext context, Duration deadline) {
    CurrentReplica current = context.current();
    return new Voters() {
      @Override
      public @Nullable ReplicaInfo info() {
        return current.info();
      }

      @Override
      public long term() {
        return current.term();
      }

      @Override
      public CompletableFuture<Long> termAt(String address) {
        UUID clusterId = context.identity().clusterId();
        return clusterId == null
            ? CompletableFuture.completedFuture(-1L)
            : context
                .peers()
                .call(address, new PeerMessage.TermRequest(clusterId), deadline)
                .handle(
                    (response, error) ->
                        response instanceof PeerMessage.Term(long term) ? term : -1L);
      }

      @Override
      public void runLater(Runnable task) {
        context.threads().after(PROMPT_RESPONSE, task);
      }
    };
  }

  /** Returns the read index; empty if this node does not lead, or cannot confirm it in time. */
  CompletableFuture<OptionalLong> confirm() {
    CompletableFuture<OptionalLong> index = new CompletableFuture<>();
    synchronized (lock) {
      waiting.add(index);
      if (running) {
        return index;
      }
      running = true;
    }
    run();
    return index;
  }

  /**
   * Returns the read index for a node that has just sent its term. In a cluster of three, that node
   * and the leader are a quorum, and no round is needed. Empty as in {@link #confirm()}.
   */
  public CompletableFuture<OptionalLong> confirm(String sender, long senderTerm) {
    ReplicaInfo info = voters.info();
    if (info == null || !info.leaderReady()) {
      return CompletableFuture.completedFuture(OptionalLong.empty());
    }
    boolean enough =
        info.members()
            .isQuorum(
                voter -> voter.equals(self) || (voter.equals(sender) && senderTerm == info.term()));
    return enough
        ? CompletableFuture.completedFuture(indexIfInTerm(info.term(), info.commitIndex()))
        : confirm();
  }

  private OptionalLong indexIfInTerm(long term, long commitIndex) {
    return voters.term() == term ? OptionalLong.of(Math.max(0, commitIndex)) : OptionalLong.empty();
  }

  /** Runs rounds as long as requests wait. It is a loop because a round may end at once. */
  private void run() {
    for (List<CompletableFuture<OptionalLong>> served = next(); served != null; served = next()) {
      CompletableFuture<OptionalLong> round = round();
      if (!round.isDone()) {
        List<CompletableFuture<OptionalLong>> waiters = served;
        var _ =
            round.whenComplete(
                (index, error) -> {
                  complete(waiters, error == null ? index : OptionalLong.empty());
                  run();
                });
        return;
      }
      complete(served, round.join());
    }
  }

  private @Nullable List<CompletableFuture<OptionalLong>> next() {
    synchronized (lock) {
      if (waiting.isEmpty()) {
        running = false;
        return null;
      }
      List<CompletableFuture<OptionalLong>> served = waiting;
      waiting = new ArrayList<>();
      return served;
    }
  }

  private static void complete(List<CompletableFuture<OptionalLong>> waiters, OptionalLong index) {
    waiters.forEach(waiter -> waiter.complete(index));
  }

  /** Runs one round. Its result always completes, because all later requests wait for it. */
  private CompletableFuture<OptionalLong> round() {
    try {
      ReplicaInfo info = voters.info();
      if (info == null || !info.leaderReady()) {
        return CompletableFuture.completedFuture(OptionalLong.empty());
      }
      Round round = new Round(info);
      round.begin();
      return timeouts
          .limit(round.result, roundTimeout)
          .exceptionally(undecided -> round.endUndecided());
    } catch (RuntimeException error) {
      LOG.error(
          "a fault kept this node from confirming that it still leads; the reads will ask"
              + " again",
          error);
      return CompletableFuture.completedFuture(OptionalLong.empty());
    }
  }

  /** All rounds share one timer, since each timer wakes a thread. */
  private void askOthersIfLate(Round round) {
    boolean hasTimer;
    synchronized (lock) {
      hasTimer = latest != null;
      latest = round;
    }
    if (!hasTimer) {
      voters.runLater(() -> timerEnded(round));
    }
  }

  private void timerEnded(Round timed) {
    Round next;
    synchronized (lock) {
      next = latest == null || latest.equals(timed) || latest.result.isDone() ? null : latest;
      latest = next;
    }
    if (next != null) {
      voters.runLater(() -> timerEnded(next));
    }
    timed.askTheOthers();
  }

  private final class Round {
    private final ReplicaInfo info;
    private final List<String> notAsked = new ArrayList<>(); // guarded by this
    private final Set<String> confirmed = new HashSet<>(); // guarded by this
    private final Set<String> notConfirmed = new HashSet<>(); // guarded by this
    private final CompletableFuture<OptionalLong> result = new CompletableFuture<>();

    Round(ReplicaInfo info) {
      this.info = info;
    }

    /** Asks as few voters as needed: a request costs each side as much as several reads. */
    void begin() {
      List<String> others = new ArrayList<>(info.members().voters());
      others.remove(self);
      if (others.remove(promptVoter)) {
        others.addFirst(promptVoter);
      }
      Set<String> enough = new HashSet<>(Set.of(self));
      List<String> first = new ArrayList<>();
      synchronized (this) {
        for (String voter : others) {
          if (info.members().isQuorum(enough::contains)) {
            notAsked.add(voter);
          } else {
            enough.add(voter);
            first.add(voter);
          }
        }
      }
      record(self, info.term());
      first.forEach(this::ask);
      if (!result.isDone()) {
        askOthersIfLate(this);
      }
    }

    private void ask(String voter) {
      String address = info.members().address(voter);
      if (address == null) {
        record(voter, -1);
        return;
      }
      var _ =
          voters
              .termAt(address)
              .whenComplete((term, error) -> record(voter, error == null ? term : -1));
    }

    private void askTheOthers() {
      List<String> late;
      synchronized (this) {
        late = List.copyOf(notAsked);
        notAsked.clear();
      }
      if (!result.isDone()) {
        late.forEach(this::ask);
      }
    }

    /** Ends an undecided round. Network errors end earlier, by the requests' deadlines. */
    private synchronized OptionalLong endUndecided() {
      LOG.warn(
          "reads waited for {} ms because this node could not confirm that it still leads: of"
              + " the voters {} ({} without the change under way), {} confirmed it, and {} did"
              + " not",
          roundTimeout.toMillis(),
          info.members().voters(),
          info.members().names(),
          confirmed,
          notConfirmed);
      return OptionalLong.empty();
    }

    private void record(String voter, long term) {
      OptionalLong decided = null;
      synchronized (this) {
        (term == info.term() ? confirmed : notConfirmed).add(voter);
        if (info.members().isQuorum(confirmed::contains)) {
          decided = indexIfInTerm(info.term(), info.commitIndex());
        } else if (term > info.term()
            || !info.members().isQuorum(member -> !notConfirmed.contains(member))) {
          decided = OptionalLong.empty(); // no quorum can confirm the term
        }
      }
      if (decided != null) {
        if (decided.isPresent() && term == info.term()) { // the voter confirmed the term
          promptVoter = voter;
        }
        result.complete(decided);
      } else if (term != info.term()) {
        askTheOthers();
      }
    }
  }
}
