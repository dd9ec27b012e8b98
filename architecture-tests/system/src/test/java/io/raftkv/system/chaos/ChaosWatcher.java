package io.raftkv.system.chaos;

import io.raftkv.system.chaos.WatchedChanges.ReceivedChange;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.EventLines;
import io.raftkv.system.harness.EventLines.Event;
import io.raftkv.system.harness.Fields;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches all keys at changing nodes. Faults and the watcher itself end the watches. Each new watch
 * continues after the last revision that was received, as a browser does. Not thread-safe.
 */
final class ChaosWatcher {
  private static final Duration OPENING = Duration.ofSeconds(3);
  private static final int SILENCE_MILLIS_MAX = 4_000;
  private static final int EVENTS_MAX = 400;
  private static final int AFTER_FAILURE_MILLIS = 50;

  private final List<ClusterNode> nodes;
  private final SplittableRandom random;
  private final WatchedChanges changes = new WatchedChanges();
  private final Set<ClusterNode> lackingNodes = new HashSet<>(); // which lack the next change
  private final AtomicLong connections = new AtomicLong();
  private String lastId = "0"; // of the last event that had one

  ChaosWatcher(List<ClusterNode> nodes, SplittableRandom random) {
    this.nodes = List.copyOf(nodes);
    this.random = random;
  }

  WatchedChanges changes() {
    return changes;
  }

  long connections() {
    return connections.get();
  }

  /** Watches until {@code goOn} returns false. */
  void runWhile(BooleanSupplier goOn) {
    while (goOn.getAsBoolean()) {
      ClusterNode node = nodes.get(random.nextInt(nodes.size()));
      try (EventLines events = new EventLines()) {
        if (opened(node, events)) {
          connections.incrementAndGet();
          follow(node, events, goOn);
        }
      } catch (IOException cut) {
        // expected during faults
      }
      Await.pass(Duration.ofMillis(random.nextInt(AFTER_FAILURE_MILLIS)));
    }
  }

  private boolean opened(ClusterNode node, EventLines events) throws IOException {
    String target = "/watch?start_revision=" + (changes.upTo() + 1);
    CompletableFuture<Integer> opening = node.client().events(target, lastId, events);
    try {
      switch (opening.get(OPENING.toMillis(), TimeUnit.MILLISECONDS)) {
        case 200 -> {
          return true;
        }
        case 410 -> { // the body has one line
          Event body = events.next(OPENING);
          handleMissingHistory(node, body == null ? "" : body.data());
        }
        case 503 -> {} // not ready
        default -> changes.breach(node + " answered " + opening.join() + " to " + target);
      }
      return false;
    } catch (TimeoutException | ExecutionException silent) {
      opening.cancel(true);
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private void follow(ClusterNode node, EventLines events, BooleanSupplier goOn)
      throws IOException {
    for (int left = random.nextInt(EVENTS_MAX); left > 0 && goOn.getAsBoolean(); left--) {
      Event event = events.next(Duration.ofMillis(random.nextInt(1_000, SILENCE_MILLIS_MAX)));
      if (event == null || event.equals(Event.END)) {
        return;
      }
      if (!event.id().isEmpty()) {
        lastId = event.id();
      }
      switch (event.name()) {
        case "watch" -> {
          lackingNodes.clear();
          changes.receive(event.id(), toChange(Fields.of(event.data())));
        }
        case "open", "progress" -> {
          long revision = Fields.of(event.data()).number("revision");
          if (event.name().equals("progress") && revision > changes.upTo()) {
            changes.breach(node + " left out what led to revision " + revision);
          }
        }
        case "error" -> {
          handleMissingHistory(node, event.data());
          return;
        }
        default -> changes.breach(node + " sent " + event);
      }
    }
  }

  private static ReceivedChange toChange(Fields fields) throws IOException {
    return new ReceivedChange(
        fields.text("key"),
        fields.text("operation"),
        fields.has("value") ? fields.text("value") : "",
        fields.number("version"),
        fields.number("raft_index"),
        fields.number("raft_term"));
  }

  /**
   * Handles a node that lacks the history of the next change. If all nodes lack it, the watcher
   * skips the missing changes.
   */
  private void handleMissingHistory(ClusterNode node, String json) throws IOException {
    @Nullable Fields error = json.isEmpty() ? null : Fields.of(json);
    if (error == null || !error.text("code").equals("compacted")) {
      return;
    }
    lackingNodes.add(node);
    if (lackingNodes.size() == nodes.size()) {
      lackingNodes.clear();
      changes.skipTo(error.number("oldest_revision"));
      lastId = Long.toString(changes.upTo());
    }
  }
}
