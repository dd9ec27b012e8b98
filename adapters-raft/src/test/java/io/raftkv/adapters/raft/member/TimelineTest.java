package io.raftkv.adapters.raft.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which nodes have one history. "a1" is the node a with its first folder. */
final class TimelineTest {
  private static Timeline of(String nodes) {
    Map<String, UUID> folders = new HashMap<>();
    for (String node : nodes.split(" ", -1)) {
      folders.put(node.substring(0, 1), new UUID(node.charAt(0), node.charAt(1)));
    }
    return new Timeline(new UUID(1, 1), folders);
  }

  @ParameterizedTest
  @CsvSource({"a1,b1,a1 b1", "c1,a1 b1,a1 b1 c1", "a1 b1 c1,a1 b1 c2,a1 b1 c1"})
  void nodesOfOneHistoryLearnFromEachOther(String own, String other, String merged) {
    assertFalse(of(own).conflictsWith(of(other)));
    assertEquals(of(merged), of(own).merge(of(other)));
  }

  @ParameterizedTest
  @CsvSource({"a2,a1 c1", "a2 b2,a1 b1 c1", "a2 b1,a1 b1 c1"})
  void anotherFolderMeansAnotherHistory(String own, String other) {
    assertTrue(of(own).conflictsWith(of(other)));
    assertTrue(of(other).conflictsWith(of(own)));
    assertEquals(of(own), of(own).merge(of(other)));
  }

  @Test
  void clustersThatSingleNodesHaveCreatedConflict() {
    Timeline first = of("a1").createdWithout(Set.of("b", "c"));
    assertTrue(first.conflictsWith(of("b1").createdWithout(Set.of("a", "c"))));
    assertTrue(first.conflictsWith(of("a2").createdWithout(Set.of("b", "c"))));
    assertTrue(first.conflictsWith(new Timeline(new UUID(2, 2), first.folders())));
  }
}
