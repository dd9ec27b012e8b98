package io.raftkv.system.raft;

import io.raftkv.adapters.raft.network.PeerNetwork;
import io.raftkv.adapters.raft.options.StartMode;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.testkit.ReplicatedLogContract;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The log of a cluster with one node fulfils the contract of every log. */
@RunsConcurrently
final class RaftLogTest extends ReplicatedLogContract {
  @TempDir private Path folder;
  private @Nullable PeerNetwork network;

  @Override
  protected ReplicatedLog open() throws IOException {
    TestNodes nodes = new TestNodes(folder, 1_000).named("alone");
    if (network == null) {
      network = nodes.network("alone"); // outlives each group
    }
    return nodes.create("alone", "", new StartMode.CreateAlone(false), network);
  }

  @AfterEach
  void end() {
    if (network != null) {
      network.close();
    }
  }
}
