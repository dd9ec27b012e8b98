package io.raftkv.application.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.domain.command.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShardedCompactionTest {
  @Test
  void noGroupHidesTheFailureOfAnother() {
    List<WriteReply> ascending =
        List.of(
            new WriteReply.Applied(new Outcome.RevisionNotReached(1)),
            new WriteReply.Applied(new Outcome.AlreadyCompacted(3)),
            new WriteReply.Applied(new Outcome.Compacted(2)),
            new WriteReply.Refused(Refusal.NO_LEADER));
    for (int i = 0; i < ascending.size(); i++) {
      for (int k = 0; k < ascending.size(); k++) {
        assertEquals(
            ascending.get(Math.max(i, k)),
            ShardedCompaction.combined(ascending.get(i), ascending.get(k)));
      }
    }
  }
}
