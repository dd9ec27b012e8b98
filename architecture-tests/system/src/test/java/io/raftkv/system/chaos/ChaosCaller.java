package io.raftkv.system.chaos;

import io.raftkv.history.HistoryRecorder;
import io.raftkv.system.chaos.KeyExchange.Ending;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.NodeResponse;
import io.raftkv.time.GoDuration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one client of a chaos run to random nodes, and counts their outcomes. Not
 * thread-safe.
 */
final class ChaosCaller {
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  private final List<ClusterNode> nodes;
  private final HistoryRecorder clock;
  private final ChaosTally tally;
  private final SplittableRandom random;

  ChaosCaller(
      List<ClusterNode> nodes, HistoryRecorder clock, ChaosTally tally, SplittableRandom random) {
    this.nodes = List.copyOf(nodes);
    this.clock = clock;
    this.tally = tally;
    this.random = random;
  }

  /** A response, with a time before the request was sent and a time after the response arrived. */
  record Timed(long invokedNanos, long returnedNanos, NodeResponse response) {
    /** Returns whether the response has this error code. */
    boolean is(String code) {
      return response.code().equals(code);
    }

    /** Returns the remaining time of a lease that the response states. */
    long remainingNanos() throws IOException {
      String remaining = response.json().text("remaining");
      return GoDuration.parse(remaining)
          .orElseThrow(() -> new IOException("no duration: " + remaining))
          .toNanos();
    }
  }

  /** Returns the time of the history's clock. */
  long nanos() {
    return clock.nanos();
  }

  /**
   * Sends a request, and returns the response if it has one of the statuses that the client
   * expects. Returns null if no response came, or one that promises nothing.
   */
  @Nullable Timed call(String method, String target, String body, Integer... expected) {
    ClusterNode node = nodes.get(random.nextInt(nodes.size()));
    long invoked = clock.nanos();
    NodeResponse response;
    try {
      response = node.client().within(DEADLINE).call(method, target, body);
    } catch (IOException e) {
      tally.count(node.name(), KeyExchange.failed(e));
      return null;
    }
    if (List.of(expected).contains(response.status())) {
      tally.add("answered about leases");
      return new Timed(invoked, clock.nanos(), response);
    }
    if (response.status() == 503) {
      tally.count(node.name(), KeyExchange.unavailable(response));
    } else {
      tally.count(node.name(), new Ending.Unexpected(response));
    }
    return null;
  }

  /** Records a response that breaks the API's contract. */
  void breach(String what, Timed timed) {
    tally.breach(what + ": " + timed);
  }
}
