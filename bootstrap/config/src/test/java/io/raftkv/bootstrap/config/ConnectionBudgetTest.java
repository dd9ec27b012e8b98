package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConnectionBudgetTest {
  private static ConnectionBudget budget(long openFiles, String... flags) {
    return ConnectionBudget.of(
        assertInstanceOf(
                ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1.2.3"))
            .configuration(),
        openFiles);
  }

  @Test
  void withEnoughFilesEachPortGetsItsConfiguredLimit() {
    for (long files : new long[] {65_536, Long.MAX_VALUE}) {
      ConnectionBudget budget = budget(files);
      assertEquals(10_000, budget.http());
      assertEquals(10_000, budget.grpc());
      assertNull(budget.shortage());
    }
  }

  @Test
  void withFewerFilesEnoughAreReservedForTheLog() {
    for (long files = 600; files < 10_000; files += 100) {
      ConnectionBudget budget = budget(files, "--raft.enabled", "--raft.bootstrap");
      assertTrue(budget.http() + budget.grpc() < files - 300, budget::toString);
      assertTrue(budget.grpc() >= 4, budget::toString);
      assertNotNull(budget.shortage());
    }
  }

  @Test
  void evenTheLowestLimitAllowsAFewConnections() {
    assertEquals(4, budget(10).http());
    assertEquals(1, budget(10, "--performance.max-connections=1").http());
  }
}
