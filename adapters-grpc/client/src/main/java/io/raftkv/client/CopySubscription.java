package io.raftkv.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a {@link LocalCopy} that one listener has yet to get, one for each name.
 * Thread-safe.
 */
final class CopySubscription<T> {
  private final ClientCore core;
  private final CopyListener<T> listener;
  private final Map<String, Change<T>> due = new LinkedHashMap<>(); // guarded by this
  private boolean isDelivering; // guarded by this

  private record Change<T>(String name, Optional<T> before, Optional<T> after) {}

  CopySubscription(ClientCore core, CopyListener<T> listener) {
    this.core = core;
    this.listener = Objects.requireNonNull(listener, "listener");
  }

  synchronized void add(String name, Optional<T> before, Optional<T> after) {
    due.merge(
        name,
        new Change<>(name, before, after),
        (first, next) -> new Change<>(name, first.before(), after));
    if (!isDelivering) {
      isDelivering = true;
      core.threads().callbacks().execute(this::deliver);
    }
  }

  synchronized void clear() {
    due.clear();
  }

  private synchronized @Nullable Change<T> next() {
    isDelivering = !due.isEmpty();
    return isDelivering ? due.remove(due.keySet().iterator().next()) : null;
  }

  private void deliver() {
    for (Change<T> change = next(); change != null; change = next()) {
      try {
        if (!change.before().equals(change.after())) {
          listener.changed(change.name(), change.before(), change.after());
        }
      } catch (Throwable thrown) {
        core.losses().note("a listener of a local copy threw " + thrown, thrown);
      }
    }
  }
}
