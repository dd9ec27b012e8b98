package io.raftkv.adapters.storage.offline.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.NioFolder;
import io.raftkv.adapters.storage.offline.OfflineData;
import io.raftkv.adapters.storage.snapshot.SnapshotAdoption;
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
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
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
      try (StateImage image = seed.machine().image()) {
        image.scan(KeyRange.ALL, entry -> values.add(entry.versioned().value()));
      }
      assertEquals(7, values.stream().filter(StoredValue.class::isInstance).count());
      SnapshotFolder snapshots = new SnapshotFolder(NioFolder.at(folder));
      assertEquals(9, seed.write(snapshots, false, () -> {}).index(), "read back with its hash");
    }
  }

  @Test
  void aSeedThatCannotBeReadBackGetsNoName(@TempDir Path folder) throws IOException {
    Folder real = NioFolder.at(folder);
    real.create("empty").close();
    SnapshotFolder faulty =
        new SnapshotFolder(
            (Folder)
                Proxy.newProxyInstance(
                    Folder.class.getClassLoader(),
                    new Class<?>[] {Folder.class},
                    (_, method, arguments) ->
                        method.getName().equals("openToRead")
                            ? real.openToRead("empty")
                            : method.invoke(real, arguments)));
    SnapshotFolder sound = new SnapshotFolder(NioFolder.at(folder.resolve("sound")));
    try (SeedState seed = new SeedState(DataKeys.none())) {
      seed.target().apply(new LogEntry(1, OfflineData.batch(1)));
      assertThrows(IOException.class, () -> seed.write(faulty, false, Assertions::fail));
      try (InputStream backup = sound.open(seed.write(sound, false, () -> {}))) {
        assertThrows(IOException.class, () -> new SnapshotAdoption(faulty).ofSeed(backup, true));
      }
    }
    assertEquals(List.of("empty"), real.list());
  }
}
