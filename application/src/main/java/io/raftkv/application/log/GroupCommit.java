package io.raftkv.application.log;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.batching.EventLoops;
import io.raftkv.application.budget.SharedLimit;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.trace.RequestTrace;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Outcome;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gathers commands into batches in front of the log, and sends each batch as soon as the log can
 * take it. An idle log gets a single command at once. Under load the batches grow by themselves.
 *
 * <p>Thread-safe. Group commit has no thread of its own: it runs on the threads that submit
 * commands, and on those that complete the log's futures. An event loop sends the commands of one
 * turn together, and gets their replies in one task.
 */
public final class GroupCommit {
  /** The approximate memory of a waiting command besides its keys and values. */
  private static final int PENDING_BYTES = 512;

  /** The most unanswered commands of a light load. */
  private static final int LIGHT_COMMANDS = 4;

  private final ReplicatedLog log;
  private final CommitOptions options;
  private final InstantSource clock;
  private final LongSupplier nanoTime;
  private final int depth;
  private final SharedLimit.Share share;

  private final ReentrantLock lock = new ReentrantLock();
  // Guarded by lock.
  private final ArrayDeque<Pending> queue = new ArrayDeque<>();
  private final Set<InFlight> inFlight = new LinkedHashSet<>();
  private long queuedBytes;
  private boolean closed;

  /** The number of calls to {@link #pump} that have not been served. One thread serves them all. */
  private final AtomicInteger pumps = new AtomicInteger();

  /** Also identifies this group in the node's turns. */
  private final Runnable pumpTask = this::pump;

  /**
   * Creates group commit for a log that has been started.
   *
   * @param clock the clock that timestamps batches
   * @param nanoTime a monotonic clock in nanoseconds, for deadlines
   */
  public GroupCommit(
      ReplicatedLog log, CommitOptions options, InstantSource clock, LongSupplier nanoTime) {
    this.log = log;
    this.options = options;
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.depth = options.batchEnabled() ? log.pipelineDepth() : 1;
    this.share = options.shared().newShare();
  }

  private record Pending(
      Command command,
      @Nullable RequestTrace trace,
      int bytes,
      long sinceNanos,
      Executor loop,
      CompletableFuture<WriteReply> reply) {

    boolean hasOlderForm() {
      return command.forOldestRelease().format() < command.format();
    }

    Pending with(Command other) {
      return new Pending(other, trace, bytes, sinceNanos, loop, reply);
    }
  }

  // Not a record, because two batches with the same contents are not equal.
  private static final class InFlight {
    private final List<Pending> pending;

    InFlight(List<Pending> pending) {
      this.pending = pending;
    }
  }

  /** Returns the time after which a caller gets a reply in any case. */
  public Duration deadline() {
    return options.deadline();
  }

  /** Works as {@link ReplicatedLog#commonFormat}. */
  public int commonFormat() {
    return log.commonFormat();
  }

  /** Proposes a command that does not come from a client. */
  public CompletableFuture<WriteReply> submit(Command command) {
    return submit(command, null);
  }

  /**
   * Proposes the command. Does not block. The future completes on a thread of the log, on the
   * caller's, or on the one that calls {@link #abandonOverdue}.
   *
   * @param trace the ids of the client's request; null if there is no request
   */
  public CompletableFuture<WriteReply> submit(Command command, @Nullable RequestTrace trace) {
    Pending pending =
        new Pending(
            command,
            trace != null && trace.isFromClient() ? trace : null,
            Command.approximateBytes(command),
            nanoTime.getAsLong(),
            EventLoops.current(),
            new CompletableFuture<>());
    Refusal refusal = enqueue(pending);
    if (refusal != null) {
      return CompletableFuture.completedFuture(new WriteReply.Refused(refusal));
    }
    EventLoops.run(pending.loop(), pumpTask);
    return share.holdDuring((long) PENDING_BYTES + pending.bytes(), pending.reply());
  }

  private @Nullable Refusal enqueue(Pending pending) {
    lock.lock();
    try {
      if (closed) {
        return Refusal.SHUTTING_DOWN;
      }
      boolean fits = share.admits((long) PENDING_BYTES + pending.bytes());
      if (!fits || queue.size() >= options.queueCommands()) {
        return Refusal.OVERLOADED;
      }
      queue.add(pending);
      queuedBytes += pending.bytes();
      return null;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Sends every batch that may be sent now. The loop avoids recursion if the log completes a batch
   * at once.
   */
  private void pump() {
    if (pumps.getAndIncrement() != 0) {
      return;
    }
    int served = 1;
    do {
      for (InFlight next = nextBatch(); next != null; next = nextBatch()) {
        send(next);
      }
      served = pumps.addAndGet(-served);
    } while (served != 0);
  }

  private void send(InFlight batch) {
    List<Command> commands = new ArrayList<>(batch.pending.size());
    List<RequestTrace> traces = List.of(); // allocated only if a trace is to be sent
    for (Pending one : batch.pending) {
      commands.add(one.command());
      if (one.trace() != null) {
        traces = traces.isEmpty() ? new ArrayList<>(batch.pending.size()) : traces;
        traces.add(one.trace());
      }
    }
    CompletableFuture<AppendReply> reply;
    try {
      reply = log.append(new CommandBatch(clock.millis(), commands), traces);
    } catch (RuntimeException error) {
      reply = CompletableFuture.failedFuture(error);
    }
    var _ = reply.whenComplete((appended, error) -> completed(batch, appended, error));
  }

  private @Nullable InFlight nextBatch() {
    lock.lock();
    try {
      if (queue.isEmpty() || inFlight.size() >= depth) {
        return null;
      }
      if (!isBatchFull() && !(inFlight.isEmpty() ? hasTurn() : isLoadLight() || hasBatchWaited())) {
        return null;
      }
      List<Pending> pending = new ArrayList<>(Math.min(queue.size(), batchCommands()));
      long bytes = 0;
      while (!queue.isEmpty() && pending.size() < batchCommands()) {
        Pending head = queue.element();
        if (!pending.isEmpty() && bytes + head.bytes() > options.batchBytes()) {
          break;
        }
        queue.remove();
        queuedBytes -= head.bytes();
        bytes += head.bytes();
        pending.add(head);
      }
      InFlight batch = new InFlight(pending);
      inFlight.add(batch);
      return batch;
    } finally {
      lock.unlock();
    }
  }

  private int batchCommands() {
    return options.batchEnabled() ? options.batchCommands() : 1;
  }

  private boolean isBatchFull() {
    return queue.size() >= batchCommands() || queuedBytes >= options.batchBytes();
  }

  /**
   * Returns whether waiting would save little, and a log that merges would delay the commands
   * again.
   */
  private boolean isLoadLight() {
    int commands = queue.size();
    for (InFlight batch : inFlight) {
      commands += batch.pending.size();
    }
    return commands <= LIGHT_COMMANDS && log.mergesBatches();
  }

  private boolean hasTurn() {
    return options.batchWait().isZero() || options.turns().take(pumpTask);
  }

  private boolean hasBatchWaited() {
    return nanoTime.getAsLong() - queue.element().sinceNanos() >= options.batchWait().toNanos();
  }

  private void completed(
      InFlight batch, @Nullable AppendReply appended, @Nullable Throwable error) {
    options.turns().end(pumpTask);
    lock.lock();
    try {
      inFlight.remove(batch);
    } finally {
      lock.unlock();
    }
    List<Pending> pending = batch.pending;
    Pending first = pending.getFirst();
    Refusal why = appended instanceof AppendReply.Refused refused ? refused.why() : null;
    boolean isTooNew = why == Refusal.UPGRADING;
    boolean isUnfit = isTooNew || why == Refusal.TOO_LARGE;
    if (isUnfit && pending.size() > 1) {
      pending.forEach(this::sendAlone); // only some of the commands may be too new, or too large
    } else if (isTooNew && first.hasOlderForm()) {
      sendAlone(first.with(first.command().forOldestRelease())); // it is then applied as in 1.3.0
    } else if (why == Refusal.TOO_LARGE && first.command() instanceof Command.Labeled labeled) {
      sendAlone(first.with(labeled.command())); // no write fails because of its label
    } else if (appended == null) {
      pending.forEach(
          one ->
              one.reply()
                  .completeExceptionally(
                      error == null ? new IllegalStateException("the log gave no reply") : error));
    } else {
      EventLoops.forEach(
          pending, Pending::loop, i -> pending.get(i).reply().complete(replyOf(appended, i)));
    }
    pump();
  }

  private void sendAlone(Pending one) {
    InFlight batch = new InFlight(List.of(one));
    lock.lock();
    try {
      inFlight.add(batch);
    } finally {
      lock.unlock();
    }
    send(batch);
  }

  private static WriteReply replyOf(AppendReply appended, int position) {
    return switch (appended) {
      case AppendReply.Applied applied ->
          switch (applied.outcomes().get(position)) {
            case Outcome.Denied(Denial why) -> new WriteReply.Denied(why);
            case Outcome.NotPrimary _ -> new WriteReply.Refused(Refusal.NOT_PRIMARY);
            case Outcome.WrongShard _ -> new WriteReply.Refused(Refusal.MOVED);
            case Outcome outcome -> new WriteReply.Applied(outcome);
          };
      case AppendReply.Refused refused -> new WriteReply.Refused(refused.why());
      case AppendReply.Unknown unknown -> new WriteReply.Unknown(unknown.reason());
    };
  }

  /**
   * Replies to the callers whose deadline has passed. Waiting commands are refused and will not be
   * proposed. Commands in progress get an unknown outcome. If the log has no leader, the waiting
   * callers are told so. Call this method at regular intervals.
   */
  public void abandonOverdue() {
    long now = nanoTime.getAsLong();
    long limit = options.deadline().toNanos();
    List<Pending> refused = new ArrayList<>();
    List<Pending> unknown = new ArrayList<>();
    boolean isDue;
    lock.lock();
    try {
      for (Iterator<Pending> all = queue.iterator(); all.hasNext(); ) {
        Pending pending = all.next();
        if (now - pending.sinceNanos() < limit) {
          break;
        }
        all.remove();
        queuedBytes -= pending.bytes();
        refused.add(pending);
      }
      isDue = !queue.isEmpty() && inFlight.size() < depth && hasBatchWaited();
      for (InFlight batch : inFlight) {
        for (Pending pending : batch.pending) {
          if (now - pending.sinceNanos() >= limit) {
            unknown.add(pending);
          }
        }
      }
    } finally {
      lock.unlock();
    }
    if (isDue) { // the batches under way may be with a frozen leader
      options.turns().resumeSoon(pumpTask);
    }
    if (!refused.isEmpty()) {
      Refusal why =
          log.unavailableReason() == Refusal.NO_LEADER ? Refusal.NO_LEADER : Refusal.TIMED_OUT;
      refused.forEach(p -> p.reply().complete(new WriteReply.Refused(why)));
    }
    unknown.forEach(
        p ->
            p.reply()
                .complete(
                    new WriteReply.Unknown(
                        "no outcome within " + options.deadline() + "; it may still be applied")));
  }

  /** Refuses all later commands. Commands that were taken before still complete. Idempotent. */
  public void close() {
    lock.lock();
    try {
      closed = true;
    } finally {
      lock.unlock();
    }
  }
}
