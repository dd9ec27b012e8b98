package io.raftkv.adapters.raft.replica;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class MembersTest {
  @Test
  void onlyTheAddressOfAnotherMemberIsTaken() {
    Members members =
        new Members(Map.of("a", "x:1", "b", "x:2"), Map.of(), 1).with("c", "x:3", true);
    assertFalse(members.hasOtherAt("x:1", "a"));
    assertFalse(members.hasOtherAt("x:4", "a"));
    assertTrue(members.hasOtherAt("x:2", "a"));
    assertTrue(members.hasOtherAt("x:3", "a"));
  }
}
