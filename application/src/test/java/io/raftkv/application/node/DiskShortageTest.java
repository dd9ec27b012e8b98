package io.raftkv.application.node;

import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.application.group.Group;
import io.raftkv.domain.history.ChangeHistory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how much history a node gives up for a disk that is short of room. */
final class DiskShortageTest {
  private long nanos;

  @ParameterizedTest
  @CsvSource({"0, 0", "50, 2", "900, 10", "1601, 0"})
  void theOldestHistoryGoesIfThatEndsTheShortage(long shortage, int blocks) throws Exception {
    Group group = mock(Group.class, RETURNS_DEEP_STUBS);
    ChangeHistory history = group.stateMachine().history();
    when(group.store().isOpen()).thenReturn(true);
    when(group.eraser().diskShortage()).thenReturn(shortage);
    when(group.eraser().freeRoom()).thenReturn(true);
    when(history.diskBytes()).thenReturn(1_600L);
    when(history.dropOldestBlock()).thenReturn(100L);
    var reclaimer = new DiskReclaimer(() -> List.of(group), () -> nanos, (_, _, _, _) -> {});

    reclaimer.tick();
    verify(history, never()).dropOldestBlock(); // garbage goes first
    nanos += Duration.ofMinutes(1).toNanos();
    reclaimer.tick();

    verify(history, times(blocks)).dropOldestBlock();
  }
}
