package io.raftkv.adapters.raft.log;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.Stored;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis's list of members has no checksum, so the log and the node's identity must confirm it. */
final class ConfigurationFileTest {
  @TempDir private Path log;

  private static RaftConfigurationProto list(String... names) {
    var members = RaftConfigurationProto.newBuilder();
    for (String name : names) {
      members.addPeersBuilder().setId(RaftPeerId.valueOf(name).toByteString());
    }
    return members.build();
  }

  private void store(String... names) throws IOException {
    var entry =
        LogEntryProto.newBuilder().setTerm(1).setIndex(5).setConfigurationEntry(list(names));
    Files.write(log.resolve("raft-meta.conf"), entry.build().toByteArray());
  }

  private void append(long term, long index, String... names) throws IOException {
    Files.write(
        log.resolve("log_" + index + "-" + index),
        LogBytes.segment().configuration(term, index, list(names).toByteArray()).bytes());
  }

  @Test
  void aListThatDiffersFromItsEntryIsDamaged() throws IOException {
    store("n1", "n6");
    append(2, 5, "n1", "n2");
    assertTrue(StoredLogs.read(log).hasPeers());
    append(1, 5, "n1", "n2");
    assertInstanceOf(Stored.Damaged.class, StoredLogs.read(log).members());
    store("n1", "n2");
    assertTrue(StoredLogs.read(log).hasPeers());
  }

  @Test
  void aListFromBeforeTwoJoinsCountsOnlyIfTheLogCorrectsIt() throws IOException {
    store("n1");
    assertInstanceOf(Stored.Valid.class, StoredLogs.read(log, "n2").members());
    assertInstanceOf(Stored.Damaged.class, StoredLogs.read(log, "n2", "n3").members());
    append(1, 6, "n1", "n2", "n3");
    assertInstanceOf(Stored.Valid.class, StoredLogs.read(log, "n2", "n3").members());
  }
}
