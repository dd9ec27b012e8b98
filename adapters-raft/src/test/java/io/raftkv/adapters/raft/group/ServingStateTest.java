package io.raftkv.adapters.raft.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.application.api.Refusal;
import org.junit.jupiter.api.Test;

final class ServingStateTest {
  private final ServingState serving = new ServingState("");

  @Test
  void failedLogStopsTheService() {
    assertNull(serving.refusal());
    serving.logFailed("the disk is gone");
    assertEquals(Refusal.LOG_FAILED, serving.refusal());
    assertNotNull(serving.unavailableReason());
  }

  /** Closing a node interrupts its thread at the disk, which must not look like a broken disk. */
  @Test
  void closedNodeReportsNoFailedLog() {
    serving.close();
    serving.logFailed("its folders cannot be used: null");
    assertNull(serving.unavailableReason());
    assertEquals(Refusal.SHUTTING_DOWN, serving.refusal());
  }

  @Test
  void firstReasonStaysUntilItsCauseIsGone() {
    serving.stop(Refusal.DISK_FULL, "no room");
    serving.stop(Refusal.REMOVED, "removed");
    serving.resume(Refusal.REMOVED);
    assertEquals(Refusal.DISK_FULL, serving.refusal());
    serving.resume(Refusal.DISK_FULL);
    assertNull(serving.refusal());
  }
}
