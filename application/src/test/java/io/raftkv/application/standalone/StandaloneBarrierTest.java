package io.raftkv.application.standalone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.Refusal;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StandaloneBarrierTest {
  private final AtomicReference<@Nullable Refusal> unavailableReason =
      new AtomicReference<>(Refusal.RECOVERING);
  private final StandaloneBarrier barrier = new StandaloneBarrier(unavailableReason::get);

  private @Nullable Refusal refusal() {
    return barrier.reach().join().refusal();
  }

  @ParameterizedTest
  @EnumSource(names = {"DISK_FULL", "LOG_STALLED", "LOG_FAILED"})
  void readsContinueWhileTheLogRefusesWrites(Refusal later) {
    assertEquals(Refusal.RECOVERING, refusal());
    unavailableReason.set(later);
    assertNull(refusal());
  }

  @Test
  void readsAreRefusedIfTheServerStopsDuringRecovery() {
    unavailableReason.set(Refusal.SHUTTING_DOWN);
    assertEquals(Refusal.SHUTTING_DOWN, refusal());
  }

  @Test
  void readsContinueDuringAStopAfterRecovery() {
    unavailableReason.set(null);
    assertNull(refusal());
    unavailableReason.set(Refusal.SHUTTING_DOWN);
    assertNull(refusal());
  }
}
