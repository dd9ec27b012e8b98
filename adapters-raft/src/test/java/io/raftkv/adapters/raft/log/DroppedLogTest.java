package io.raftkv.adapters.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A dropped log stays on disk until the node has its entries again. */
final class DroppedLogTest {
  @TempDir private Path group;

  @Test
  void aSecondRepairKeepsTheSegmentsOfTheFirst() throws IOException {
    Path log = Files.createDirectory(group.resolve("current"));
    Path aside = group.resolve("dropped-segments");
    DroppedLog dropped = new DroppedLog(log);
    for (String content : List.of("first", "second")) {
      Files.writeString(log.resolve("log_0-9"), content);
      dropped.drop(new LogPosition(2, 9));
    }

    StoredLog stored = StoredLogs.read(log);
    assertTrue(stored.isDropped());
    assertEquals(LogPosition.NONE, stored.last());
    assertEquals(9, stored.acknowledged());
    assertEquals("first", Files.readString(aside.resolve("log_0-9")));
    assertEquals("second", Files.readString(aside.resolve("log_0-9.2")));

    dropped.unmark();
    assertFalse(dropped.isMarked());
    assertFalse(Files.exists(aside));
  }
}
