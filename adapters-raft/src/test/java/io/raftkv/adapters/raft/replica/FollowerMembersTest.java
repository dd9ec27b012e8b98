package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower's members are the last ones in its log, whatever an append replaces or repeats. */
final class FollowerMembersTest extends ReplicaTestCase {
  @ParameterizedTest
  @CsvSource({
    "replaced by members, 2, true, 1",
    "replaced by another entry, 2, false, 0",
    "resent, 1, true, 2"
  })
  void afterASecondAppendOfEntryOne(String name, long term, boolean hasMembers, long expected)
      throws Exception {
    try (Replica replica = create(Duration.ofHours(1))) {
      var three =
          append(1)
              .addEntries(first(1))
              .addEntries(first(1).setIndex(1))
              .addEntries(first(1).setIndex(2));
      assertEquals(AppendResult.SUCCESS, send(three));
      var entry = first(term).setIndex(1);
      if (!hasMembers) {
        entry.getStateMachineLogEntryBuilder().setClientId(ClientId.randomId().toByteString());
      }

      assertEquals(
          AppendResult.SUCCESS,
          send(append(2).setPreviousLog(TermIndex.valueOf(1, 0).toProto()).addEntries(entry)));

      assertEquals(expected, divisionOf(replica).getRaftConf().getLogEntryIndex(), name);
    }
  }

  @Test
  void membersThatCannotBeStoredFailTheLogAndAreNotApplied() throws Exception {
    long before = applied.get();
    try (Replica replica = create(Duration.ofHours(1))) {
      Path log = divisionOf(replica).getRaftStorage().getStorageDir().getCurrentDir().toPath();
      Files.createDirectories(log.resolve("raft-meta.conf.tmp/obstacle"));

      var two = append(1).addEntries(first(1)).addEntries(first(1).setIndex(1));
      assertEquals(AppendResult.SUCCESS, send(two.setLeaderCommit(1)));

      verify(events, timeout(30_000).times(2)).logFailed(any(IOException.class));
    }
    assertEquals(before, applied.get());
  }
}
