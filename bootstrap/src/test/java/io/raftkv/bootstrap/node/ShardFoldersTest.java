package io.raftkv.bootstrap.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A deletion that a crash interrupts is finished at the next start, and harms no other shard. */
final class ShardFoldersTest {
  @Test
  void finishesAnInterruptedDeletion(@TempDir Path folder) throws IOException {
    ShardFolders folders = new ShardFolders(folder.resolve("data"), folder.resolve("raft"));
    Path removed = folder.resolve("data/shards/1.removed");
    for (Path made : List.of(removed, folders.log(1), folders.data(11), folders.log(11))) {
      Files.writeString(Files.createDirectories(made).resolve("file"), "x");
    }
    assertEquals(Set.of(11L), folders.recover());
    assertFalse(Files.exists(removed));
    folders.delete(11);
    assertEquals(Set.of(), folders.recover());
  }
}
