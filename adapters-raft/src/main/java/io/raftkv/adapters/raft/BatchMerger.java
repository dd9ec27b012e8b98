package io.raftkv.adapters.raft;

import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.replica.Submitted;
import io.raftkv.application.batching.Adaptation;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges the batches that reach a leader while an entry is under way, because an entry costs as
 * much as dozens of commands. An idle log gets a batch at once. Batches keep their order and stay
 * whole. Thread-safe.
 *
 * <p>Under load, callers send their next commands as soon as they have the results of the last. A
 * leader that is short of CPU time waits briefly for as many commands as it has just served.
 * Otherwise they would just miss each next entry. A lone caller waits only if it sends fewer
 * commands than the last entry had. While no other node forwards batches, nothing waits: the
 * leader's own batches are large already, and cores would be idle.
 */
final class BatchMerger {
  /** The longest wait for as many commands as were just served. */
  static final Duration GATHER_MAX = Duration.ofMillis(5);

  /** The time after a forwarded batch in which further ones are expected. */
  static final Duration FORWARDING = Duration.ofMillis(100);

  private final Log log;
  private final Function<CommandBatch, ByteBuffer> encoder;
  private final BatchLimits limits;
  private final LongSupplier nanoTime;
  private final BiConsumer<Duration, Runnable> timer;

  // Guarded by this.
  private final Queue<Waiting> queue = new ArrayDeque<>();
  private int waitingCommands;
  private long waitingBytes;
  private long sent; // the number of the last entry
  private long completed; // the highest number of an entry that has a result
  private boolean isSending;
  private @Nullable Long timerNanos; // the end of the earliest timer
  private int expected; // the number of commands for which the next entry waits
  private long expectedNanos; // until this time
  private boolean isGathering;
  private boolean isStopped;

  private volatile long othersWriteUntil;

  /** The log of a leader. */
  interface Log {
    /** Appends the batch as one entry. */
    CompletableFuture<Submitted> submit(CommandBatch batch, ByteBuffer encoded);
  }

  private record Waiting(
      CommandBatch batch, ByteBuffer encoded, long dueNanos, CompletableFuture<Submitted> result) {
    int commands() {
      return batch.commands().size();
    }
  }

  private record Entry(long number, List<Waiting> parts) {}

  BatchMerger(
      Log log,
      Function<CommandBatch, ByteBuffer> encoder,
      BatchLimits limits,
      LongSupplier nanoTime,
      BiConsumer<Duration, Runnable> timer) {
    this.log = log;
    this.encoder = encoder;
    this.limits = limits;
    this.nanoTime = nanoTime;
    this.timer = timer;
    othersWriteUntil = nanoTime.getAsLong();
  }

  /** Notes that another node has forwarded a batch. */
  void noteForwarded() {
    othersWriteUntil = nanoTime.getAsLong() + FORWARDING.toNanos();
  }

  /** Appends the batch. The result has the outcomes of only this batch's commands. */
  CompletableFuture<Submitted> submit(CommandBatch batch, ByteBuffer encoded) {
    long due = nanoTime.getAsLong() + limits.delay().toNanos();
    Waiting waiting = new Waiting(batch, encoded, due, new CompletableFuture<>());
    synchronized (this) {
      queue.add(waiting);
      waitingCommands += waiting.commands();
      waitingBytes += encoded.remaining();
    }
    sendDue();
    return waiting.result();
  }

  /** Sends the waiting batches, and each later one at once. */
  void stopMerging() {
    synchronized (this) {
      isStopped = true;
    }
    sendDue();
  }

  /** Sends all entries that are due, unless another call is doing that. */
  private void sendDue() {
    synchronized (this) {
      if (isSending) {
        return;
      }
      isSending = true;
    }
    for (Entry entry = next(); entry != null; entry = next()) {
      send(entry);
    }
  }

  /** Returns the next entry, or ends the sending and returns null. */
  private synchronized @Nullable Entry next() {
    if (!queue.isEmpty()) {
      long now = nanoTime.getAsLong();
      long left = queue.element().dueNanos() - now;
      if (completed == sent) {
        left = waitingCommands < expected ? Math.min(left, expectedNanos - now) : 0;
      }
      boolean isFull = waitingCommands >= limits.commands() || waitingBytes >= limits.bytes();
      if (isFull || isStopped || left <= 0) {
        isGathering = false;
        return new Entry(++sent, takeParts());
      }
      if (completed == sent && !isGathering) {
        isGathering = true;
        Adaptation.GATHERED_ENTRY.note();
      }
      long end = now + left;
      if (timerNanos == null || end - timerNanos < 0) {
        timerNanos = end;
        timer.accept(Duration.ofNanos(left), () -> timerEnded(end));
      }
    }
    isSending = false;
    return null;
  }

  private void timerEnded(long end) {
    synchronized (this) {
      if (timerNanos != null && timerNanos == end) {
        timerNanos = null;
      }
    }
    sendDue();
  }

  private List<Waiting> takeParts() {
    List<Waiting> parts = new ArrayList<>();
    int commands = 0;
    long bytes = 0;
    for (Waiting first = queue.peek(); first != null; first = queue.peek()) {
      commands += first.commands();
      bytes += first.encoded().remaining();
      if (!parts.isEmpty() && (commands > limits.commands() || bytes > limits.bytes())) {
        break;
      }
      parts.add(queue.remove());
      waitingCommands -= first.commands();
      waitingBytes -= first.encoded().remaining();
    }
    return parts;
  }

  private void send(Entry entry) {
    CompletableFuture<Submitted> result;
    try {
      result = append(entry.parts());
    } catch (RuntimeException error) {
      result = CompletableFuture.failedFuture(error);
    } catch (Error error) { // the future that has called this method would hide it
      Thread thread = Thread.currentThread();
      thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
      result = CompletableFuture.failedFuture(error);
    }
    var _ =
        result
            .thenAccept(submitted -> divide(submitted, entry.parts()))
            .whenComplete((_, error) -> ended(entry, error));
  }

  private CompletableFuture<Submitted> append(List<Waiting> parts) {
    if (parts.size() == 1) {
      return log.submit(parts.getFirst().batch(), parts.getFirst().encoded());
    }
    List<Command> commands = new ArrayList<>();
    long millis = Long.MIN_VALUE; // the state would also keep the latest time of single entries
    for (Waiting part : parts) {
      commands.addAll(part.batch().commands());
      millis = Math.max(millis, part.batch().proposedAtMillis());
    }
    CommandBatch merged = new CommandBatch(millis, commands);
    return log.submit(merged, encoder.apply(merged));
  }

  private synchronized void expectSuccessors(List<Waiting> served) {
    expected =
        nanoTime.getAsLong() - othersWriteUntil < 0 && limits.turns().isBusy()
            ? waitingCommands + served.stream().mapToInt(Waiting::commands).sum()
            : 0;
    expectedNanos = nanoTime.getAsLong() + GATHER_MAX.toNanos();
  }

  private void divide(Submitted submitted, List<Waiting> parts) {
    expectSuccessors(parts);
    int from = 0;
    for (Waiting part : parts) {
      int to = from + part.commands();
      part.result()
          .complete(
              submitted instanceof Submitted.Applied(long index, var outcomes)
                  ? new Submitted.Applied(index, outcomes.subList(from, to))
                  : submitted);
      from = to;
    }
  }

  /** Runs after the callers have their results, so that their next batches join the next entry. */
  private void ended(Entry entry, @Nullable Throwable error) {
    if (error != null) {
      entry.parts().forEach(part -> part.result().completeExceptionally(error));
    }
    synchronized (this) {
      completed = Math.max(completed, entry.number());
    }
    sendDue();
  }
}
