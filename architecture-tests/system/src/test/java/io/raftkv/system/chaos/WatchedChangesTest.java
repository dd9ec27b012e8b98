package io.raftkv.system.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.command.Precondition;
import io.raftkv.history.Call;
import io.raftkv.history.Operation;
import io.raftkv.history.Reply;
import io.raftkv.system.chaos.WatchedChanges.ReceivedChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that {@link WatchedChanges} detects wrong changes. */
final class WatchedChangesTest {
  private static final List<Operation<Call, Reply>> HISTORY =
      List.of(
          returned("a", new Call.Put("x", Precondition.NONE), new Reply.Written(1, 1)),
          returned("a", new Call.Delete(Precondition.NONE), new Reply.Deleted(true, 2)),
          returned("b", new Call.Read(), new Reply.Found("y", 1, 3, 3)));

  private final WatchedChanges changes = new WatchedChanges();

  private static Operation<Call, Reply> returned(String key, Call call, Reply reply) {
    return Operation.returned(1, key, call, 1, 2, reply);
  }

  private static ReceivedChange put(String key, String value) {
    return new ReceivedChange(key, "put", value, 1, 7, 1);
  }

  private void receiveAll(String value) {
    changes.receive("1", put("a", value));
    changes.receive("2", new ReceivedChange("a", "delete", "", 0, 8, 1));
    changes.receive("3", put("b", "y"));
  }

  @Test
  void acceptsTheChangesOfTheHistory() {
    receiveAll("x");
    assertEquals(List.of(), changes.violations(HISTORY));
    assertEquals(3, changes.upTo());
  }

  @Test
  void detectsAWrongValue() {
    receiveAll("z");
    assertEquals(1, changes.violations(HISTORY).size());
  }

  @Test
  void detectsMissingAndRepeatedRevisions() {
    changes.receive("2", put("a", "x"));
    changes.receive("2", put("a", "x"));
    assertEquals(2, changes.violations(List.of()).size());
    assertEquals(
        5,
        changes.violations(HISTORY).size(),
        "all three operations of the history lack their change");
  }

  @Test
  void skipsOnlyRevisionsThatWereNotReceived() {
    changes.skipTo(3);
    changes.receive("3", put("b", "y"));
    assertEquals(List.of(), changes.violations(HISTORY));
    changes.skipTo(2);
    assertEquals(1, changes.violations(HISTORY).size());
    assertEquals(2, changes.gaps());
  }

  @Test
  void detectsDifferencesBetweenWatchers() {
    WatchedChanges other = new WatchedChanges();
    changes.receive("1", put("a", "x"));
    other.receive("1", put("a", "x"));
    assertEquals(List.of(), changes.differences(other));
    changes.receive("2", put("a", "x"));
    other.receive("2", new ReceivedChange("a", "put", "x", 1, 7, 2)); // another term
    assertEquals(1, changes.differences(other).size());
  }

  @Test
  void aRevisionMayChangeSeveralKeys() {
    changes.receive("1.1", put("a", "x"));
    assertEquals(0, changes.upTo());
    changes.receive("1.2", put("b", "x"));
    changes.receive("1", put("c", "x"));
    assertEquals(1, changes.upTo());
    changes.receive("2.1", put("a", "y"));
    assertEquals(List.of(), changes.violations(List.of()));
    changes.receive("2.1", put("a", "y"));
    assertEquals(1, changes.violations(List.of()).size());
  }
}
