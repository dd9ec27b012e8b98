package io.raftkv.application.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.mockito.Mockito.mock;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.load.SlowRequest.Phases;
import io.raftkv.application.port.GrowthObserver;
import io.raftkv.application.port.log.SyncObserver;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RequestTimerTest {
  private long now;
  private final LogActivity log = new LogActivity(() -> now);
  private final SyncObserver disk = log.syncs(mock(SyncObserver.class));
  private final GrowthObserver entries = log.entries(GrowthObserver.NONE);
  private final RequestTimer timer = new RequestTimer();
  private final CompletableFuture<Boolean> reply = new CompletableFuture<>();

  private @Nullable Phases phases() {
    timer.sentBy(new Caller.Unchecked(Origin.of("a", false, "id")));
    return Objects.requireNonNull(timer.describe(1, "PUT", "200", now)).phases();
  }

  @Test
  void dividesTheTimeOfAWrite() {
    timer.queued(log, null);
    disk.writing();
    now += 1;
    var _ = timer.time(() -> reply);
    now += 300;
    entries.applying();
    now += 4_000;
    disk.written();
    entries.applied();
    now += 20;
    reply.complete(true);
    now += 50_000;
    assertEquals(new Phases(1, 20, 300, 4_000, 50_000), phases());
  }

  @Test
  void aScanWaitsForTheQuorumOnlyUntilItsBarrier() {
    CompletableFuture<Boolean> barrier = new CompletableFuture<>();
    timer.queued(log, null);
    var _ =
        timer.time(
            () ->
                timer.scan(() -> RequestTimer.afterBarrier(() -> barrier).thenCompose(_ -> reply)));
    now += 5;
    barrier.complete(true);
    disk.writing();
    now += 70;
    reply.complete(true);
    assertEquals(new Phases(0, 5, 0, 70, 0), phases());
  }

  @Test
  void anUnansweredRequestShowsWhereItWaits() {
    now += 3;
    assertNull(phases());
    timer.queued(log, null);
    assertEquals(new Phases(3, 0, 0, 0, 0), phases());
    var _ = timer.time(() -> reply);
    now += 40;
    assertEquals(new Phases(3, 40, 0, 0, 0), phases());
  }
}
