package io.raftkv.adapters.storage.offline.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.StateImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SeedStateTest {
  @Test
  void valuesBeyondTheHeapsShareReachTheSnapshotThroughFiles(@TempDir Path folder)
      throws IOException {
    try (SeedState seed = new SeedState(DataKeys.none(), 25_000)) {
      for (int i = 1; i <= 9; i++) {
        Command put =
            new Command.Put(
                Key.of("k" + i), Value.of(("v" + i).repeat(5_000)), 0, Precondition.NONE);
        seed.target().apply(new LogEntry(i, new CommandBatch(i, List.of(put))));
      }
      List<Value> values = new ArrayList<>();
      try (StateImage image = seed.state().image()) {
        image.scan(KeyRange.ALL, entry -> values.add(entry.versioned().value()));
      }
      assertEquals(7, values.stream().filter(StoredValue.class::isInstance).count());
      SnapshotFolder snapshots = new SnapshotFolder(NioFolder.at(folder));
      assertEquals(9, seed.write(snapshots, snapshots::write).index(), "read back with its hash");
    }
  }
}
