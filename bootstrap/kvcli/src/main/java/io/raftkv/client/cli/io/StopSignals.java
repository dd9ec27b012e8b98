package io.raftkv.client.cli.io;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/**
 * A handler for SIGINT, SIGTERM and SIGHUP. The signals wait in a queue, with other events, instead
 * of ending the process. So the process can give back a lock first. Closing this object restores
 * the usual effect of the signals.
 */
public final class StopSignals implements AutoCloseable {
  private static final List<String> NAMES = List.of("INT", "TERM", "HUP");

  private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
  private final List<@Nullable Object> previous = new ArrayList<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private @Nullable Signal first; // guarded by this
  private @Nullable Thread waiting; // guarded by this

  public record Signal(String name) {
    /** Returns the exit code of a process that this signal ends. */
    public int exitCode() {
      return switch (name) {
        case "INT" -> 130;
        case "HUP" -> 129;
        default -> 143;
      };
    }
  }

  private StopSignals() {
    for (String name : NAMES) {
      previous.add(Signals.register(name, () -> arrive(new Signal(name))));
    }
  }

  public static StopSignals catching() {
    return new StopSignals();
  }

  private synchronized void arrive(Signal signal) {
    first = first == null ? signal : first;
    events.add(signal);
    stopped.countDown();
    if (waiting != null) {
      waiting.interrupt();
    }
  }

  /** Returns the first signal that has arrived, or null. */
  public synchronized @Nullable Signal arrived() {
    return first;
  }

  /** Runs the work on this thread, which a signal interrupts. */
  public <T extends @Nullable Object> T interrupting(Supplier<T> work) {
    synchronized (this) {
      waiting = Thread.currentThread();
    }
    try {
      return work.get();
    } finally {
      synchronized (this) {
        waiting = null;
        var _ = Thread.interrupted(); // the thread may have to give back a lock now
      }
    }
  }

  /** Adds an event of another kind to the queue. */
  public void add(Object event) {
    events.add(event);
  }

  /** Waits for the next event. */
  public Object take() {
    while (true) {
      try {
        return events.take();
      } catch (InterruptedException spurious) {
        // only signals interrupt this thread, and they are in the queue as well
      }
    }
  }

  /** Waits for the next event. Returns null if none arrives in time. */
  public @Nullable Object poll(Duration atMost) {
    try {
      return events.poll(atMost.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException spurious) {
      return null;
    }
  }

  /** Waits for a signal, and leaves it in the queue. Returns whether one has arrived. */
  public boolean await(Duration atMost) {
    try {
      return stopped.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException signal) {
      return true;
    }
  }

  @Override
  public void close() {
    for (int i = 0; i < NAMES.size(); i++) {
      Object handler = previous.get(i);
      if (handler != null) {
        Signals.unregister(NAMES.get(i), handler);
      }
    }
  }
}
