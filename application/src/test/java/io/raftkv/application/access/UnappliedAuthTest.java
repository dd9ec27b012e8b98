package io.raftkv.application.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.AuthEnabled;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class UnappliedAuthTest {

  private static final AccessChange SWITCH =
      new AccessChange.EnableAuth(AuthEnabled.WITHOUT_SECRET);
  private static final Command ON = new Command.ChangeAccess(SWITCH);
  private static final Command OFF = new Command.ChangeAccess(new AccessChange.DisableAuth());

  private boolean isReadable = true;
  private int scans;

  private UnappliedAuth of(boolean hasAdmin, Command... log) {
    ReadGate gate =
        new ReadGate(
            ReadBarrier.ALONE,
            reader -> {
              scans++;
              reader.accept(new CommandBatch(1, List.of(log)));
              return CompletableFuture.completedFuture(isReadable);
            });
    return new UnappliedAuth(gate, () -> hasAdmin);
  }

  private boolean copied(StandbyCommand.Step step) {
    var advance = new StandbyCommand.Advance(1, mock(StandbyState.class), step);
    return of(false, new Command.StandbyOp(advance)).mayBeEnabled().join();
  }

  @Test
  void theLastSwitchCountsUnlessItMustFail() {
    Command other = new Command.ChangeAccess(new AccessChange.DeleteKey(new UUID(1, 1)));
    assertTrue(of(true, ON).mayBeEnabled().join());
    assertTrue(of(false, ON, other, ON).mayBeEnabled().join());
    assertFalse(of(true, ON, OFF, other).mayBeEnabled().join());
    assertFalse(of(false, ON, ON).mayBeEnabled().join());
  }

  @Test
  void theCopiesOfAStandbyCount() {
    ChangeRecord change = mock(ChangeRecord.class);
    when(change.events()).thenReturn(List.of(new ChangeEvent.AccessChanged(SWITCH)));
    assertTrue(copied(new StandbyCommand.Replay(List.of(change), false)));
    assertTrue(
        copied(
            new StandbyCommand.CopyAuthState(
                new ShardCommand.AmendAuthState(
                    0, List.of(), List.of(AuthEnabled.WITHOUT_SECRET)))));
    assertFalse(copied(StandbyCommand.Replay.NOTHING));
  }

  @Test
  void aStaleBackupNeedsALogWhoseRestChangesNoAccess() {
    Command revocation = new Command.ChangeAccess(new AccessChange.DeleteKey(new UUID(1, 1)));
    Command write = new Command.Expire(List.of());
    assertTrue(of(true, write).isUnchanged().join());
    assertFalse(of(true, revocation).isUnchanged().join());
    isReadable = false;
    assertFalse(of(true, write).isUnchanged().join());
  }

  @Test
  void onlyAFailedScanIsRepeated() {
    UnappliedAuth auth = of(true, OFF);
    isReadable = false;
    assertTrue(auth.mayBeEnabled().join());
    isReadable = true;
    assertFalse(auth.mayBeEnabled().join());
    assertFalse(auth.mayBeEnabled().join());
    assertEquals(2, scans);
  }
}
