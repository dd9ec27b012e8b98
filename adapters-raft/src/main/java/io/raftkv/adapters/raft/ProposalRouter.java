package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.group.CurrentReplica;
import io.raftkv.adapters.raft.group.GroupContext;
import io.raftkv.adapters.raft.group.RaftThreads;
import io.raftkv.adapters.raft.group.ServingState;
import io.raftkv.adapters.raft.member.LocalIdentity;
import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.adapters.raft.options.RaftObserver;
import io.raftkv.adapters.raft.peer.PeerCalls;
import io.raftkv.adapters.raft.replica.Replica;
import io.raftkv.adapters.raft.replica.ReplicaInfo;
import io.raftkv.adapters.raft.replica.Submitted;
import io.raftkv.adapters.raft.rpc.PeerUnreachableException;
import io.raftkv.adapters.raft.support.Futures;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.BatchCodec;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.OldestRelease;
import io.raftkv.domain.command.CommandBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.apache.logging.log4j.CloseableThreadContext;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Routes proposed batches to the leader of a Raft group. The leader appends a batch to its own
 * replica. Any other node sends the batch to the leader in one call.
 *
 * <p>A batch waits while there is no leader. It is sent again only if it is certain that it was not
 * applied and never will be. Otherwise its outcome is reported as unknown. A follower answers as
 * soon as the leader has applied the batch, and may apply it later itself. Thread-safe.
 */
final class ProposalRouter {
  private static final Logger LOG = LogManager.getLogger(ProposalRouter.class);
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final LocalIdentity identity;
  private final ServingState serving;
  private final CurrentReplica current;
  private final PeerCalls peers;
  private final BatchCodec codec;
  private final RaftThreads threads;
  private final RaftObserver observer;
  private final StoreClock clock;
  private final Duration timeout;
  private final int entryBytesMax;
  private final BatchMerger merger;
  private final SharedLimit.Share share;
  private final OpenForwards forwards = new OpenForwards(System::nanoTime);
  private final Set<Attempt> paused = ConcurrentHashMap.newKeySet();
  private volatile IntSupplier formatInUse = () -> OldestRelease.FORMAT;

  ProposalRouter(
      GroupContext context,
      BatchCodec codec,
      RaftObserver observer,
      StoreClock clock,
      SharedLimit ofNode) {
    this.identity = context.identity();
    this.serving = context.serving();
    this.current = context.current();
    this.peers = context.peers();
    this.codec = codec;
    this.threads = context.threads();
    this.observer = observer;
    this.clock = clock;
    timeout = context.options().requestTimeout();
    entryBytesMax = context.options().entryBytesMax();
    share = ofNode.newShare();
    merger =
        new BatchMerger(
            this::propose,
            codec::encode,
            context.options().batchLimits().within(entryBytesMax),
            System::nanoTime,
            context.threads()::afterAtDisk);
  }

  private CompletableFuture<Submitted> propose(CommandBatch batch, ByteBuffer encoded) {
    Replica replica = current.get();
    return replica == null
        ? CompletableFuture.completedFuture(new Submitted.NotLeader())
        : replica.submit(batch, encoded);
  }

  /** Sets the format up to which no batch is held back, whatever the members report. */
  void neverHoldBack(IntSupplier format) {
    formatInUse = format;
  }

  /**
   * Appends the batch.
   *
   * @param traces the traces of requests in the batch; sent to the leader if that is another node
   */
  CompletableFuture<AppendReply> append(CommandBatch batch, List<RequestTrace> traces) {
    ByteBuffer encoded = codec.encode(batch);
    if (encoded.remaining() > entryBytesMax) {
      return CompletableFuture.completedFuture(new AppendReply.Refused(Refusal.TOO_LARGE));
    }
    Attempt attempt = new Attempt(batch, encoded, traces);
    attempt.run();
    return attempt.reply;
  }

  /** Holds no more batches back, so that a stop finds them in the log. */
  void stopMerging() {
    merger.stopMerging();
  }

  /** Works as {@link OpenForwards#abandon}, if this node knows a leader. */
  void abandonForwards(Predicate<String> isSick) {
    Replica replica = current.get();
    String leaderId = replica == null ? null : replica.leaderId();
    if (leaderId != null) {
      forwards.abandon(leaderId, isSick);
    }
  }

  /** Refuses the batches that wait for a leader. Call this once the group serves no more. */
  void refuseWaiting() {
    paused.forEach(Attempt::resume);
  }

  private final class Attempt {
    private final CommandBatch batch;
    private final ByteBuffer encoded;
    private final long sinceNanos = System.nanoTime();
    private final CompletableFuture<AppendReply> reply = new CompletableFuture<>();
    private final List<RequestTrace> traces;

    Attempt(CommandBatch batch, ByteBuffer encoded, List<RequestTrace> traces) {
      this.batch = batch;
      this.encoded = encoded;
      this.traces = traces;
    }

    void run() {
      guarded(this::send);
    }

    /**
     * Runs one step of the attempt. The write, and its slot in the group commit, wait for the
     * reply. So an error in any step must complete the reply.
     */
    private void guarded(Runnable step) {
      try {
        step.run();
      } catch (RuntimeException error) {
        LOG.error(
            "a write was interrupted by a fault of this program, and its outcome is"
                + " unknown; please report the fault",
            error);
        reply.complete(new AppendReply.Unknown("a fault of this node, see its log: " + error));
      }
    }

    private void send() {
      if (reply.isDone()) {
        return; // abandoned, so the caller may have gone on
      }
      Refusal refusal = serving.refusal();
      if (refusal != null) {
        reply.complete(new AppendReply.Refused(refusal));
        return;
      }
      ReplicaInfo info = current.info();
      if (info == null) {
        retryLater();
      } else if (info.leads() && isTooNewForMembers(encoded)) {
        reply.complete(new AppendReply.Refused(Refusal.UPGRADING));
      } else if (info.leads()) {
        var _ =
            submit(batch, encoded.duplicate())
                .whenComplete(
                    (submitted, error) -> guarded(() -> handleSubmitted(submitted, error)));
      } else {
        String leaderId = info.leaderId();
        String leader = leaderId == null ? null : info.members().address(leaderId);
        if (leaderId == null || leader == null) {
          retryLater();
        } else {
          forward(leaderId, leader);
        }
      }
    }

    private void handleSubmitted(@Nullable Submitted submitted, @Nullable Throwable error) {
      switch (submitted) {
        case null -> reply.completeExceptionally(error == null ? new AssertionError() : error);
        case Submitted.Applied(long index, var outcomes) ->
            reply.complete(new AppendReply.Applied(index, outcomes));
        case Submitted.NotLeader _ -> retryLater();
        case Submitted.Overloaded _ -> reply.complete(new AppendReply.Refused(Refusal.OVERLOADED));
        case Submitted.Unknown(String reason) -> reply.complete(new AppendReply.Unknown(reason));
      }
    }

    private void forward(String leaderId, String leader) {
      UUID clusterId = identity.clusterId();
      if (clusterId == null) {
        retryLater();
        return;
      }
      long began = System.nanoTime();
      PeerMessage request =
          new PeerMessage.Forward(clusterId, traces, new PeerMessage.Bytes(encoded.duplicate()));
      long number = forwards.add(reply, leaderId);
      var _ =
          peers
              .call(leader, request, timeLeft())
              .whenComplete(
                  (response, error) ->
                      guarded(
                          () -> {
                            forwards.remove(number);
                            observer.forwarded(System.nanoTime() - began);
                            if (response == null) {
                              handleFailure(error);
                            } else {
                              handleResponse(response);
                            }
                          }));
    }

    private void handleResponse(PeerMessage response) {
      switch (response) {
        case PeerMessage.ForwardApplied(long index, PeerMessage.Bytes outcomes) -> {
          try {
            reply.complete(new AppendReply.Applied(index, codec.decodeOutcomes(outcomes.buffer())));
          } catch (MalformedBytesException e) {
            reply.complete(new AppendReply.Unknown("the leader's answer cannot be read: " + e));
          }
        }
        case PeerMessage.Refused(Refusal why) -> reply.complete(new AppendReply.Refused(why));
        case PeerMessage.Unknown(String reason) -> reply.complete(new AppendReply.Unknown(reason));
        case PeerMessage.NotLeader _ -> retryLater();
        default -> reply.complete(new AppendReply.Unknown("the leader gave an unexpected answer"));
      }
    }

    private void handleFailure(@Nullable Throwable error) {
      Throwable why = error == null ? null : Futures.unwrap(error);
      if (why instanceof PeerUnreachableException unreachable && !unreachable.wasSent()) {
        retryLater();
      } else {
        reply.complete(
            new AppendReply.Unknown(
                why == null ? "the leader gave no answer" : String.valueOf(why.getMessage())));
      }
    }

    private Duration timeLeft() {
      Duration left = timeout.minusNanos(System.nanoTime() - sinceNanos);
      return left.isNegative() ? PAUSE : left;
    }

    /** Tries again after a pause: no node has taken the batch, and a leader may appear soon. */
    private void retryLater() {
      if (System.nanoTime() - sinceNanos >= timeout.toNanos()) {
        reply.complete(new AppendReply.Refused(Refusal.NO_LEADER));
      } else {
        paused.add(this);
        if (serving.isClosed()) {
          resume();
        } else {
          threads.after(PAUSE, this::resume);
        }
      }
    }

    private void resume() {
      if (paused.remove(this)) {
        run();
      }
    }
  }

  /**
   * Appends the batch to the log of this node, which leads. The batch gets the leader's time if its
   * own is ahead, or far behind.
   */
  private CompletableFuture<Submitted> submit(CommandBatch batch, ByteBuffer encoded) {
    CommandBatch admitted = clock.settle() ? clock.stamp(batch).orElse(null) : null;
    if (admitted == null) { // until the other members have reported their clocks
      return CompletableFuture.completedFuture(new Submitted.NotLeader());
    }
    int bytes = encoded.remaining();
    if (!share.admits(bytes)) {
      return CompletableFuture.completedFuture(new Submitted.Overloaded());
    }
    CompletableFuture<Submitted> result =
        merger.submit(
            admitted,
            admitted.proposedAtMillis() == batch.proposedAtMillis()
                ? encoded
                : codec.encode(admitted));
    return share.holdDuring(bytes, result);
  }

  /** Returns the newest batch format that the members can apply, as far as this node knows. */
  public int commonFormat() {
    return Math.max(formatInUse.getAsInt(), identity.commonFormat(current.members().replicas()));
  }

  /** Returns whether some member could not apply the batch, and would have to leave the cluster. */
  private boolean isTooNewForMembers(ByteBuffer encoded) {
    int format = codec.formatOf(encoded);
    return format > formatInUse.getAsInt()
        && format > identity.commonFormat(current.members().replicas());
  }

  /**
   * Appends a batch that a follower has forwarded.
   *
   * @param traces the traces of requests in the batch; the log gets a debug line for each
   */
  CompletableFuture<PeerMessage> appendForwarded(ByteBuffer encoded, List<RequestTrace> traces) {
    Refusal refusal = serving.refusal();
    Replica replica = current.get();
    if (refusal != null || replica == null) {
      return CompletableFuture.completedFuture(new PeerMessage.NotLeader());
    }
    if (encoded.remaining() > entryBytesMax) {
      return CompletableFuture.completedFuture(new PeerMessage.Refused(Refusal.TOO_LARGE));
    }
    if (isTooNewForMembers(encoded)) {
      return CompletableFuture.completedFuture(new PeerMessage.Refused(Refusal.UPGRADING));
    }
    CommandBatch batch;
    try {
      batch = codec.decode(encoded.duplicate());
    } catch (MalformedBytesException e) {
      return CompletableFuture.failedFuture(e);
    }
    long began = System.nanoTime();
    merger.noteForwarded();
    return submit(batch, encoded)
        .thenApply(
            submitted -> {
              if (!traces.isEmpty() && LOG.isDebugEnabled()) {
                logForwarded(traces, submitted, System.nanoTime() - began);
              }
              return response(submitted);
            });
  }

  private static void logForwarded(List<RequestTrace> traces, Submitted submitted, long nanos) {
    String outcome =
        switch (submitted) {
          case Submitted.Applied applied -> "applied as entry " + applied.index();
          case Submitted.NotLeader _ -> "not taken, since this node does not lead";
          case Submitted.Overloaded _ -> "not taken, since too much is under way";
          case Submitted.Unknown(String reason) -> "unknown outcome: " + reason;
        };
    for (RequestTrace trace : traces) {
      try (var _ = CloseableThreadContext.putAll(trace.fields())) {
        LOG.debug(
            "write of request {} came by another node: {} in {} ms",
            trace.requestId(),
            outcome,
            String.format(Locale.ROOT, "%.3f", nanos / 1e6));
      }
    }
  }

  private PeerMessage response(Submitted submitted) {
    return switch (submitted) {
      case Submitted.Applied(long index, var outcomes) ->
          new PeerMessage.ForwardApplied(
              index, new PeerMessage.Bytes(codec.encodeOutcomes(outcomes)));
      case Submitted.NotLeader _ -> new PeerMessage.NotLeader();
      case Submitted.Overloaded _ -> new PeerMessage.Refused(Refusal.OVERLOADED);
      case Submitted.Unknown(String reason) -> new PeerMessage.Unknown(reason);
    };
  }
}
