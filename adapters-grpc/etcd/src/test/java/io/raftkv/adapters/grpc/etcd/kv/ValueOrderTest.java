package io.raftkv.adapters.grpc.etcd.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.grpc.etcd.call.EtcdException;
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

  @Test
  void tooManySimilarValuesAreSortedInNarrowerRanges() {
    Value large = StoredValue.unwritten(new byte[8 << 20], 0);
    List<KeyEntry> entries = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      entries.add(new KeyEntry(Key.of("k" + i), VersionedValue.copy(large, 1, 1, 1, 0, 0)));
    }
    String refusal =
        assertThrows(EtcdException.class, () -> entries.sort(new ValueOrder(400))).toString();
    assertTrue(refusal.contains("narrower ranges"), refusal);
    List<KeyEntry> half = entries.subList(0, 200);
    assertEquals(half, half.stream().sorted(new ValueOrder(200)).toList());
  }
}
