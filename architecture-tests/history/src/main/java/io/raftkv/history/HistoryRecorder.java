package io.raftkv.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls of clients and their results, with times in nanoseconds since the recorder was
 * created. Thread-safe, and cheap: each process writes to a queue of its own.
 */
public final class HistoryRecorder {
  private final long originNanos = System.nanoTime();
  private final AtomicInteger processes = new AtomicInteger();
  private final Queue<Queue<Invocation>> recorded = new ConcurrentLinkedQueue<>();

  /** Creates a recorder, whose clock starts now. */
  public HistoryRecorder() {}

  /** Returns the time of the recorder's clock, in nanoseconds. */
  public long nanos() {
    return System.nanoTime() - originNanos;
  }

  /** Returns a new process. The numbers of processes start at 0. */
  public ClientProcess process() {
    Queue<Invocation> invocations = new ConcurrentLinkedQueue<>();
    recorded.add(invocations);
    return new ClientProcess(processes.getAndIncrement(), invocations);
  }

  /** Returns all operations except the refused ones, by invocation. Unfinished ones are open. */
  public List<Operation<Call, Reply>> history() {
    List<Operation<Call, Reply>> history = new ArrayList<>();
    for (Queue<Invocation> invocations : recorded) {
      for (Invocation invocation : invocations) {
        switch (invocation.end.get()) {
          case null -> history.add(invocation.open());
          case End.Unknown _ -> history.add(invocation.open());
          case End.Refused _ -> {}
          case End.Answered(Reply reply, long nanos) ->
              history.add(
                  Operation.returned(
                      invocation.process,
                      invocation.key,
                      invocation.call,
                      invocation.invokedNanos,
                      nanos,
                      reply));
        }
      }
    }
    history.sort(Comparator.comparingLong(Operation::invokedNanos));
    return history;
  }

  /** The end of an invocation. */
  private sealed interface End {
    record Answered(Reply reply, long nanos) implements End {}

    record Unknown() implements End {}

    record Refused() implements End {}
  }

  /** A client that makes one call at a time. For use by one thread at a time. */
  public final class ClientProcess {
    private final int number;
    private final Queue<Invocation> invocations;
    private List<Invocation> current = List.of();

    private ClientProcess(int number, Queue<Invocation> invocations) {
      this.number = number;
      this.invocations = invocations;
    }

    /**
     * Begins an operation. Call this method right before the request is sent.
     *
     * @throws IllegalStateException if the last operation of the process has not ended
     */
    public Invocation invoke(String key, Call call) {
      return invokeOnEach(List.of(key), call).getFirst();
    }

    /**
     * Begins one request that does the same to several keys, such as the deletion of a range.
     * Returns an operation for each key, in the same order. All of them have the same process and
     * time of invocation.
     *
     * @throws IllegalStateException if the last operations of the process have not ended
     */
    public List<Invocation> invokeOnEach(List<String> keys, Call call) {
      for (Invocation last : current) {
        if (last.end.get() == null) {
          throw new IllegalStateException("process " + number + " has not ended: " + last.open());
        }
      }
      long now = nanos();
      current = keys.stream().map(key -> new Invocation(number, key, call, now)).toList();
      invocations.addAll(current);
      return current;
    }
  }

  /** An operation in progress. The operation ends once, on any thread; a second end is refused. */
  public final class Invocation {
    private final int process;
    private final String key;
    private final Call call;
    private final long invokedNanos;
    private final AtomicReference<@Nullable End> end = new AtomicReference<>();

    private Invocation(int process, String key, Call call, long invokedNanos) {
      this.process = process;
      this.key = key;
      this.call = call;
      this.invokedNanos = invokedNanos;
    }

    /** Ends the operation with the reply that arrived. */
    public void answered(Reply reply) {
      end(new End.Answered(reply, nanos()));
    }

    /** Ends the operation with an unknown outcome, as after a timeout or a lost connection. */
    public void unknown() {
      end(new End.Unknown());
    }

    /** Ends the operation as refused: it did not take effect and never will. */
    public void refused() {
      end(new End.Refused());
    }

    private void end(End how) {
      if (!end.compareAndSet(null, how)) {
        throw new IllegalStateException("ended twice: " + open());
      }
    }

    private Operation<Call, Reply> open() {
      return Operation.open(process, key, call, invokedNanos);
    }
  }
}
