package io.raftkv.bootstrap.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConnectionBudgetTest {
  private static ConnectionBudget shares(long openFiles, String... flags) {
    return ConnectionBudget.of(
        assertInstanceOf(
                ConfigOutcome.Run.class, ConfigSource.load(flags, Map.of(), false, "1.2.3"))
            .configuration(),
        openFiles);
  }

  @Test
  void withEnoughFilesEachPortGetsItsConfiguredLimit() {
    for (long files : new long[] {65_536, Long.MAX_VALUE}) {
      ConnectionBudget shares = shares(files);
      assertEquals(10_000, shares.http());
      assertEquals(10_000, shares.grpc());
      assertNull(shares.shortage());
    }
  }

  @Test
  void withFewerFilesEnoughAreReservedForTheLog() {
    for (long files = 600; files < 10_000; files += 100) {
      ConnectionBudget shares = shares(files, "--raft.enabled", "--raft.bootstrap");
      assertTrue(shares.http() + shares.grpc() < files - 300, shares::toString);
      assertTrue(shares.grpc() >= 4, shares::toString);
      assertNotNull(shares.shortage());
    }
  }

  @Test
  void evenTheLowestLimitAllowsAFewConnections() {
    assertEquals(4, shares(10).http());
    assertEquals(1, shares(10, "--performance.max-connections=1").http());
  }
}
