package io.raftkv.adapters.grpc.etcd.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ValueOrderTest {
  @Test
  void ordersAsTheWholeValuesDoWhateverPartOfThemItKeeps() {
    SplittableRandom random = new SplittableRandom(1);
    List<KeyEntry> entries = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      byte[] bytes = new byte[random.nextInt(10)];
      for (int at = 0; at < bytes.length; at++) {
        bytes[at] = (byte) -random.nextInt(2);
      }
      Value value = random.nextBoolean() ? StoredValue.unwritten(bytes, 0) : Value.wrap(bytes);
      entries.add(new KeyEntry(Key.of("k" + i), VersionedValue.copy(value, 1, 1, 1, 0, 0)));
    }
    List<KeyEntry> expected =
        entries.stream().sorted(Comparator.comparing(entry -> entry.versioned().value())).toList();
    for (int keys : List.of(1, 4 << 20, Integer.MAX_VALUE)) {
      assertEquals(expected, entries.stream().sorted(new ValueOrder(keys)).toList());
    }
  }
}
