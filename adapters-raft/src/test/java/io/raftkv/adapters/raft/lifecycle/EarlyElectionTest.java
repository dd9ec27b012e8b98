package io.raftkv.adapters.raft.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class EarlyElectionTest {
  private static final List<String> FOLLOWERS = List.of("a", "b", "c", "d");

  @Test
  void noTwoFollowersStandAtOnceAndGroupsBeginWithDifferentOnes() {
    Set<String> first = new HashSet<>();
    for (String group : List.of("", "shard-1", "shard-2", "shard-3", "shard-4")) {
      TreeMap<Duration, String> turns = new TreeMap<>();
      for (String node : FOLLOWERS) {
        EarlyElection.turns(group, FOLLOWERS, node).forEach(at -> assertNull(turns.put(at, node)));
      }
      first.add(turns.firstEntry().getValue());
    }

    assertEquals(Set.copyOf(FOLLOWERS), first);
  }

  @Test
  void aNodeThatIsNoMemberDoesNotStand() {
    assertEquals(List.of(), EarlyElection.turns("", FOLLOWERS, "e"));
  }
}
