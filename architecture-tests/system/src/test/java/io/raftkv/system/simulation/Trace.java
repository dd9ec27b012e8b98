package io.raftkv.system.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The last steps of a run, and the first rule that was broken in it. Thread-safe. */
final class Trace {
  private static final int LINES_MAX = 40;

  private final long beginNanos = System.nanoTime();
  private final Deque<String> lines = new ArrayDeque<>();
  private final Map<Event, Integer> events;
  private @Nullable String failure;

  /** Creates a trace that adds its events to these counts. */
  Trace(Map<Event, Integer> events) {
    this.events = events;
  }

  void count(Event event) {
    events.merge(event, 1, Integer::sum);
  }

  synchronized void add(String step) {
    if (lines.size() == LINES_MAX) {
      lines.removeFirst();
    }
    lines.add(String.format(Locale.ROOT, "%7.3f %s", (System.nanoTime() - beginNanos) / 1e9, step));
  }

  /** Notes a broken rule, with the steps before it. Any thread may call this; it does not throw. */
  synchronized void fail(String rule) {
    if (failure == null) {
      add(rule);
      failure = rule + "\n" + String.join("\n", lines);
    }
  }

  synchronized void assertNoFailure() {
    if (failure != null) {
      throw new AssertionError(failure);
    }
  }
}
