package io.raftkv.application.group;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.fairness.ManualTime;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CleanupTaskTest {

  private final StateMachine machine = new StateMachine(new Retention(0, 0), ChangeListener.NONE);
  private final ManualTime time = new ManualTime();

  private void apply(Command command) {
    var _ =
        machine.apply(
            new LogEntry(
                1, machine.view().appliedIndex() + 1, new CommandBatch(1, List.of(command))));
  }

  private static Command.Change leased(int number) {
    return new Command.Put(
        Key.of("key" + number), Value.wrap(new byte[1]), 0, Precondition.NONE, 1);
  }

  @Test
  void freesALargeRevocationInSlicesWithoutAnotherEntry() {
    apply(new Command.GrantLease(1, 1_000));
    apply(new Command.Batch(IntStream.range(0, 30_000).mapToObj(CleanupTaskTest::leased).toList()));
    apply(new Command.RevokeLease(1));
    CleanupTask task = new CleanupTask(machine, ReplicatedState.of(machine), time);
    for (int i = 0; i < 1_000; i++) {
      task.startIfDue();
    }
    time.advance(10);
    assertTrue(machine.hasLeftovers());
    time.advance(10_000);
    assertFalse(machine.hasLeftovers());
    assertFalse(time.hasTasks());
  }
}
