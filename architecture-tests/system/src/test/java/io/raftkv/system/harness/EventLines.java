package io.raftkv.system.harness;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Collects the server-sent events of one response. Only one thread may read them. */
public final class EventLines implements Flow.Subscriber<String>, AutoCloseable {
  /** A server-sent event. */
  public record Event(String name, String id, String data) {
    /** A marker for the end of the response. */
    public static final Event END = new Event("", "", "");
  }

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private volatile Flow.@Nullable Subscription subscription;
  private volatile boolean closed;
  private String name = "";
  private String id = "";
  private String data = "";

  /**
   * Waits for the next event. Returns null if none arrives in time, and {@link Event#END} after the
   * last one.
   */
  public @Nullable Event next(Duration timeout) {
    try {
      return events.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    if (closed) {
      given.cancel();
    } else {
      given.request(Long.MAX_VALUE);
    }
  }

  @Override
  public void onNext(String line) {
    if (line.isEmpty()) {
      events.add(new Event(name, id, data));
      name = "";
      id = "";
      data = "";
    } else if (line.startsWith("{")) { // a JSON response instead of a stream
      events.add(new Event("answer", "", line));
    } else if (line.startsWith("event: ")) {
      name = line.substring(7);
    } else if (line.startsWith("id: ")) {
      id = line.substring(4);
    } else if (line.startsWith("data: ")) {
      data = line.substring(6);
    }
  }

  @Override
  public void onError(Throwable cut) {
    events.add(Event.END);
  }

  @Override
  public void onComplete() {
    events.add(Event.END); // an incomplete event is dropped
  }

  @Override
  public void close() {
    closed = true;
    Flow.Subscription now = subscription;
    if (now != null) {
      now.cancel();
    }
  }
}
