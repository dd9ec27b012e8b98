package io.raftkv.application.store;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.Scheduler;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Makes a linearizable read wait for the cross-shard transactions that had intents on its keys when
 * it began. Later intents do not count, so that a stream of them cannot starve the read.
 */
final class IntentWait {
  private static final Duration PAUSE = Duration.ofMillis(1);

  private final StateMachine state;
  private final List<KeyRange> ranges;
  private final Set<UUID> awaited;
  private final long beganNanos;
  private final Scheduler scheduler;
  private final Duration timeout;
  private final CompletableFuture<ReadBarrier.Reached> ended = new CompletableFuture<>();

  IntentWait(StateMachine state, List<KeyRange> ranges, Duration timeout, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.beganNanos = scheduler.nanoTime();
    this.state = state;
    this.ranges = ranges;
    this.timeout = timeout;
    this.awaited = Set.copyOf(state.ownership().intents().pending(ranges));
  }

  CompletableFuture<ReadBarrier.Reached> begin() {
    poll();
    return ended;
  }

  private void poll() {
    long waited = scheduler.nanoTime() - beganNanos;
    if (awaited.isEmpty()
        || Collections.disjoint(awaited, state.ownership().intents().pending(ranges))) {
      ended.complete(new ReadBarrier.Reached(null));
    } else if (waited > timeout.toNanos()) {
      ended.complete(new ReadBarrier.Reached(Refusal.MOVED));
    } else {
      scheduler.runAfter(PAUSE.plusNanos(waited / 20), this::poll);
    }
  }
}
