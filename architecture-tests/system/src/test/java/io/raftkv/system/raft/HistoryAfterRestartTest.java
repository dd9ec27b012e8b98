package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of a cluster keeps the history of the log before its newest snapshot over a restart. */
final class HistoryAfterRestartTest {
  private static final int SNAPSHOT_EVERY = 20;

  @TempDir private Path folder;

  @Test
  void watchesCanBeginBeforeTheNewestSnapshot() throws IOException {
    try (TestNodes nodes = new TestNodes(folder, SNAPSHOT_EVERY).named("n1")) {
      assertInstanceOf(
          LogStart.Ready.class, nodes.start("n1", new StartMode.CreateAlone(false)).start());
      nodes.leader();
      for (int i = 0; i < 5 * SNAPSHOT_EVERY; i++) {
        Command put =
            new Command.Put(
                Key.of("k" + i % 7), Value.of("v" + i), Command.NO_DEADLINE, Precondition.NONE);
        assertInstanceOf(
            AppendReply.Applied.class,
            nodes.get("n1").node().append(new CommandBatch(i, List.of(put))).join());
      }
      AppliedState before = nodes.get("n1").state().view();
      nodes.stop("n1");
      LogStart.Ready ready =
          assertInstanceOf(
              LogStart.Ready.class, nodes.start("n1", new StartMode.ExistingDataOnly()).start());
      StateMachine state = nodes.get("n1").state();
      TestNodes.await("the whole log", () -> state.view().revision() == before.revision());
      assertEquals(before.hash(), state.view().hash());
      assertTrue(ready.snapshotIndex() > 0, ready::toString);
      // Each entry of a client has one revision here, and the log has some entries of Ratis, too.
      long floor = state.history().floor();
      assertTrue(floor <= ready.snapshotIndex() - SNAPSHOT_EVERY, floor + " after " + ready);
      assertNotNull(state.history().at(floor + 1));
    }
  }
}
