package io.raftkv.adapters.storage.offline.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.TransferredKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChangedKeysTest {
  @TempDir Path folder;

  @Test
  void changesThatExceedTheMemoryAreMergedFromFiles() throws IOException {
    WorkFolder work = WorkFolder.at(folder.resolve("work"));
    ChangedKeys changed = new ChangedKeys(work, 4_000);
    Map<Key, Long> expected = new TreeMap<>();
    Random random = new Random(43);
    for (long version = 1; version < 500; version++) {
      Key key = Key.of("k" + random.nextInt(200));
      if (random.nextInt(3) == 0) {
        changed.add(new KeyWrite(KeyWrite.Kind.DELETE, key, null));
        expected.remove(key);
      } else {
        changed.add(
            new KeyWrite(
                KeyWrite.Kind.PUT,
                key,
                new TransferredKey.Content(Value.wrap(new byte[0]), version, 1, 1, 0, 0)));
        expected.put(key, version);
      }
    }
    List<Map.Entry<Key, Long>> merged = new ArrayList<>();
    changed
        .applyTo(List.of())
        .scan(
            KeyRange.ALL, entry -> merged.add(Map.entry(entry.key(), entry.versioned().version())));
    assertEquals(List.copyOf(expected.entrySet()), merged);
  }
}
