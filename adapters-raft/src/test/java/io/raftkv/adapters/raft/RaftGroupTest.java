package io.raftkv.adapters.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.BatchLimits;
import io.raftkv.adapters.raft.options.NetworkOptions;
import io.raftkv.adapters.raft.options.RaftMemory;
import io.raftkv.adapters.raft.options.RaftOptions;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.clock.StoreClock;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests from when on a group answers other nodes. Before it has read its membership, its report
 * would name no cluster, and the leader would replace it as a replica that has lost its data.
 */
final class RaftGroupTest {
  private static final String GROUP = "shard-1";
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final SnapshotStore snapshots = mock();
  private final PeerNetwork network =
      new PeerNetwork(
          new NetworkOptions(
              "n1",
              "1",
              "127.0.0.1:7000",
              List.of(),
              null,
              List::of,
              new RaftMemory(() -> 64 << 20, 16 << 20, 64 << 20, 64 << 20, 24 << 20)),
          () -> null);

  @TempDir private Path folder;

  private RaftGroup group;

  @BeforeEach
  void create() {
    group =
        new RaftGroup(
            new RaftOptions(
                GROUP,
                folder.resolve("raft"),
                folder.resolve("member"),
                mock(),
                new StartMode.Join(),
                SECOND,
                SECOND.multipliedBy(2),
                SECOND,
                1 << 20,
                BatchLimits.DEFAULT),
            network,
            snapshots,
            mock(),
            mock(),
            StoreClock.trusting("n1", InstantSource.system(), System::nanoTime));
  }

  @AfterEach
  void close() throws IOException {
    group.close();
    network.close();
  }

  @Test
  void aGroupAnswersOnlyOnceItHasReadItsMembership() throws IOException {
    when(snapshots.open(any(), any(), any())).thenReturn(new SnapshotStore.Opened.Refused("end"));
    assertNull(network.groups().handler(GROUP));

    assertEquals(new LogStart.Refused("end"), group.start(mock()));

    assertNotNull(network.groups().handler(GROUP));
  }

  @Test
  void aGroupThatCannotReadItsMembershipNeverAnswers() throws IOException {
    Files.writeString(folder.resolve("member"), "damaged");

    assertThrows(IOException.class, () -> group.start(mock()));

    assertNull(network.groups().handler(GROUP));
  }
}
