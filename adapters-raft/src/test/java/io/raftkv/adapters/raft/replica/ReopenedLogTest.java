package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica opens its closed segments without reading their batches. */
final class ReopenedLogTest extends ReplicaTestCase {
  private static final Duration NEVER = Duration.ofHours(1);

  private List<LogEntryProto> entries = List.of();

  @BeforeEach
  void writeThreeSegments() throws Exception {
    var request = append(1).setLeaderCommit(-1).addEntries(first(1));
    for (int index = 1; index <= 6; index++) {
      request
          .addEntriesBuilder()
          .setTerm(1)
          .setIndex(index)
          .getStateMachineLogEntryBuilder()
          .setClientId(ClientId.randomId().toByteString())
          .setLogData(ByteString.copyFrom(new byte[30_000 + index]));
    }
    entries = request.build().getEntriesList();
    try (Replica _ = create(NEVER)) {
      assertEquals(AppendResult.SUCCESS, send(request));
    }
  }

  private Path firstSegment() {
    return folder.resolve(group.getUuid() + "/current/log_0-2");
  }

  @Test
  void entriesAndMembersAreFoundAndPaddingIsCut() throws Exception {
    long size = Files.size(firstSegment());
    Files.write(firstSegment(), new byte[100], StandardOpenOption.APPEND);

    try (Replica replica = open(NEVER, group.getUuid())) {
      RaftLog log = divisionOf(replica).getRaftLog();
      for (LogEntryProto entry : entries.reversed()) {
        assertEquals(entry, log.get(entry.getIndex()));
      }
      var members = divisionOf(replica).getRaftConf();
      assertEquals(0, members.getLogEntryIndex());
      assertEquals("n2", members.getPeer(PEER).getId().toByteString().toStringUtf8());
      assertEquals(size, Files.size(firstSegment()));
    }
  }

  @Test
  void damageAfterTheCheckOfTheStartFailsTheRead() throws Exception {
    byte[] bytes = Files.readAllBytes(firstSegment());
    bytes[10_000] ^= 1;
    Files.write(firstSegment(), bytes);

    try (Replica replica = open(NEVER, group.getUuid())) {
      RaftLog log = divisionOf(replica).getRaftLog();
      assertThrows(IOException.class, () -> log.get(1));
    }
  }
}
