package io.raftkv.system.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.raftkv.history.Reply;
import io.raftkv.system.harness.NodeResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the response to a deletion by prefix becomes replies for each key. */
final class PrefixDeletionTest {
  private static final List<String> KEYS = List.of("a-0", "a-1");
  private static final String ENTRY =
      "{\"key\":\"a-1\",\"value_base64\":\"eA==\",\"version\":2,\"mod_revision\":5}";

  private static NodeResponse response(String fields) {
    return new NodeResponse(200, "{" + fields + "}", Map.of());
  }

  private static List<Reply> deleted(String fields) {
    PrefixDeletion deletion = PrefixDeletion.of(response(fields), KEYS);
    return deletion == null ? List.of() : deletion.deleted();
  }

  @Test
  void theCountMayTellWhichKeysExisted() {
    Reply none = new Reply.Deleted(false, 7);
    assertEquals(List.of(none, none), deleted("\"deleted\":0,\"revision\":7"));
    Reply all = new Reply.Deleted(true, 7);
    assertEquals(List.of(all, all), deleted("\"deleted\":2,\"revision\":7"));
    Reply some = new Reply.Deleted(null, 7);
    assertEquals(List.of(some, some), deleted("\"deleted\":1,\"revision\":7"));
  }

  @Test
  void previousEntriesAreReadsOfTheRevisionBefore() {
    String fields = "\"deleted\":1,\"revision\":7,\"previous\":[" + ENTRY + "],";
    assertEquals(
        new PrefixDeletion(
            List.of(new Reply.Deleted(false, 7), new Reply.Deleted(true, 7)),
            List.of(new Reply.Absent(6), new Reply.Found("x", 2, 5, 6))),
        PrefixDeletion.of(response(fields + "\"has_all_previous\":true"), KEYS));
    assertEquals(
        List.of(new Reply.Deleted(null, 7), new Reply.Deleted(null, 7)),
        deleted(fields + "\"has_all_previous\":false"));
  }

  @Test
  void wrongCountsAreAgainstTheContract() {
    assertNull(PrefixDeletion.of(response("\"deleted\":3,\"revision\":7"), KEYS));
    String none = "\"deleted\":1,\"revision\":7,\"previous\":[],\"has_all_previous\":true";
    assertNull(PrefixDeletion.of(response(none), KEYS));
    assertNull(PrefixDeletion.of(new NodeResponse(503, "{}", Map.of()), KEYS));
  }
}
