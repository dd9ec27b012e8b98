package io.raftkv.application.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ConnectionLimitTest {
  private final List<String> closed = new ArrayList<>();
  private long nanos;

  private ConnectionLimit limit(int max, int spare) {
    return new ConnectionLimit(max, spare, () -> nanos);
  }

  private ConnectionLimit.@Nullable Slot admit(ConnectionLimit limit, String name) {
    return limit.admit(() -> closed.add(name));
  }

  private ConnectionLimit.Slot admitBusy(ConnectionLimit limit, String name) {
    ConnectionLimit.Slot slot = present(admit(limit, name));
    slot.markActive();
    return slot;
  }

  private static ConnectionLimit.Slot present(ConnectionLimit.@Nullable Slot slot) {
    if (slot == null) {
      throw new AssertionError("there was no place");
    }
    return slot;
  }

  @Test
  void aConnectionTooManyIsRefusedUntilAnotherLeaves() {
    ConnectionLimit limit = limit(2, 0);
    ConnectionLimit.Slot first = admitBusy(limit, "a");
    admitBusy(limit, "b");
    assertNull(admit(limit, "c"));
    first.leave();
    first.leave();
    assertFalse(admitBusy(limit, "d").isSpare());
    assertNull(admit(limit, "e"));
    assertEquals(2, limit.open());
    assertEquals(2, limit.crowded());
    assertEquals(List.of(), closed);
  }

  @Test
  void aSilentConnectionGivesUpItsSlot() {
    ConnectionLimit limit = limit(3, 0);
    admitBusy(limit, "busy");
    admit(limit, "idle 1");
    admit(limit, "idle 2");
    assertNull(admit(limit, "too soon"));
    nanos += ConnectionLimit.FIRST_BYTE_TIMEOUT_NANOS;
    assertFalse(present(admit(limit, "new 1")).isSpare());
    assertFalse(present(admit(limit, "new 2")).isSpare());
    assertEquals(List.of("idle 1", "idle 2"), closed);
    assertEquals(3, limit.open());
  }

  @Test
  void keepsASpareSlotForHealthChecks() {
    ConnectionLimit limit = limit(1, 2);
    admitBusy(limit, "busy");
    for (int i = 0; i < 10; i++) {
      assertTrue(present(admit(limit, "idle " + i)).isSpare());
    }
    assertEquals(3, limit.open());
    assertEquals(8, closed.size());
    admitBusy(limit, "check"); // its response is sent long before two others have connected
    assertFalse(closed.contains("check"));
  }
}
