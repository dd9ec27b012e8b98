package io.raftkv.testkit.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.standby.StandbyFollower;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.TransferredKey;
import io.raftkv.domain.standby.StandbyCommand;
import io.raftkv.domain.standby.StandbyState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class StandbyFollowerTest {
  @Test
  void takesNoStepWhileTheLastOneIsBeingApplied() {
    try (InMemoryGroups groups = new InMemoryGroups()) {
      List<String> events = new CopyOnWriteArrayList<>();
      // Without a source, the first attempt of a step fails and is logged.
      var follower =
          new StandbyFollower(groups.first(), groups, null, (_, _, _, _) -> events.add("attempt"));
      groups.duringChange =
          () -> {
            follower.run();
            events.add("key");
          };
      var key =
          new TransferredKey(Key.of("k"), new TransferredKey.Content(Value.EMPTY, 1, 1, 1, 0, 0));
      for (StandbyCommand command :
          List.of(
              new StandbyCommand.Follow(5, 1, false),
              advance(1, new StandbyCommand.BeginCopy(1)),
              advance(2, new StandbyCommand.Copy(List.of(), List.of(key))))) {
        var _ = groups.first().commit().submit(new Command.StandbyOp(command)).join();
      }
      follower.run();

      assertEquals(List.of("key", "attempt"), events);
    }
  }

  private static StandbyCommand advance(long token, StandbyCommand.Step step) {
    return new StandbyCommand.Advance(
        token, new StandbyState(StandbyState.Role.COPYING, 5, token + 1, null, 0), step);
  }
}
