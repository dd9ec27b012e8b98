package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.batching.Adaptation;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated // the count of early snapshots is the process's
final class SnapshotPolicyTest {
  private static final long MIB = 1 << 20;

  private long valueBytes;
  private long nanos = 123_456_789_000L;

  private final SnapshotPolicy policy = policy(10_000, 1, () -> 0);

  private SnapshotPolicy policy(long every, int groups, DoubleSupplier random) {
    return new SnapshotPolicy(every, () -> groups, () -> valueBytes, random, () -> nanos);
  }

  private void write(int large, int small) {
    for (int i = 0; i < large; i++) {
      valueBytes += MIB;
      policy.applied(1, 1, MIB);
    }
    for (int i = 0; i < small; i++) {
      policy.applied(1, 1, 100);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0, 32, 100, true",
    "0, 32, 99, false",
    "0, 31, 100, false",
    "0, 255, 0, false",
    "0, 256, 0, true",
    "10, 39, 100, false",
    "10, 40, 100, true"
  })
  void largeValuesCauseASnapshotSoonerOnceTheyEnd(
      int snapshotMib, int large, int small, boolean isDue) {
    policy.newestHas(snapshotMib * MIB, 0);
    write(large, small);
    assertEquals(isDue, policy.isDue());
  }

  @ParameterizedTest
  @CsvSource({
    "large entries, 0, 1, 9999, 0, 1048576, 64",
    "small entries, 0, 1, 9999, 0, 100, 10748",
    "small entries of a larger store, 0, 1, 9999, 20, 1024, 20480",
    "a quarter of a large store, 0, 1, 9999, 400, 1048576, 100",
    "few shards, 0, 4, 9999, 0, 1048576, 16",
    "many shards, 0, 200, 9999, 0, 1048576, 8",
    "small writes on a small disk, 0, 1, 160, 0, 100, 1000",
    "large writes on a small disk, 0, 1, 160, 0, 1048576, 256",
    "a low count, 500, 1, 9999, 0, 100, 50",
    "a high count, 200000, 4, 160, 0, 100, 20000"
  })
  void theSizeOfTheLogDecidesUnlessACountIsSet(
      String name,
      int every,
      int groups,
      int diskMib,
      int snapshotMib,
      int entryBytes,
      int expected) {
    SnapshotPolicy tested = policy(every, groups, () -> 0.5);
    tested.diskHas(diskMib * MIB);
    tested.newestHas(snapshotMib * MIB, 0);
    for (int round = 0; round < 2; round++) {
      int entries = 0;
      while (!tested.isDue()) {
        tested.applied(1, 10, entryBytes);
        entries++;
      }
      assertEquals(expected, entries, name);
      tested.snapshotStarted();
    }
  }

  /** The limit is 64 MiB without a snapshot, and a quarter of a large one. */
  @ParameterizedTest
  @CsvSource({"0, 52, 77, 64", "400, 80, 120, 100"})
  void eachIntervalHasItsOwnLength(int snapshotMib, int first, int second, int third) {
    Iterator<Double> numbers = List.of(0.0, 1.0, 0.5, 0.5).iterator();
    SnapshotPolicy tested = policy(0, 1, numbers::next);
    tested.newestHas(snapshotMib * MIB, 0);
    for (int expected : List.of(first, second, third)) {
      int mebibytes = 0;
      for (; !tested.isDue(); mebibytes++) {
        tested.applied(0, 1, MIB);
      }
      assertEquals(expected, mebibytes);
      tested.snapshotStarted();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a small store, 0, 0, 0.5, 10, 400, true",
    "too early, 0, 0, 0.5, 9, 9000, false",
    "a short interval, 0, 0, 0, 8, 400, true",
    "a long interval, 0, 0, 1, 11, 400, false",
    "too early for its size, 0, 2, 0.5, 29, 9000, false",
    "a minute at most, 0, 9, 0.5, 60, 9000, true",
    "few entries, 0, 0, 0.5, 86400, 300, false",
    "a larger snapshot, 0, 5, 0.5, 86400, 3300, false",
    "a log that pays for it, 0, 5, 0.5, 60, 3400, true",
    "a count, 10000, 0, 0.5, 86400, 9000, false"
  })
  void aCheapSnapshotIsDueAfterSeconds(
      String name,
      int every,
      int snapshotMib,
      double random,
      int seconds,
      int entries,
      boolean isDue) {
    SnapshotPolicy tested = policy(every, 1, () -> random);
    tested.newestHas(snapshotMib * MIB, 0);
    tested.applied(entries, entries, entries * 100L);
    nanos += TimeUnit.SECONDS.toNanos(seconds);
    assertEquals(isDue, tested.isDue(), name);

    long counted = Adaptation.EARLY_SNAPSHOT.count();
    tested.snapshotStarted();
    assertEquals(counted + (isDue ? 1 : 0), Adaptation.EARLY_SNAPSHOT.count());
    tested.applied(entries, entries, entries * 100L);
    assertFalse(tested.isDue(), "the interval has begun anew");
  }

  @Test
  void aSnapshotThatALongLogMakesDueIsNotCountedAsEarly() {
    SnapshotPolicy tested = policy(0, 1, () -> 0.5);
    tested.applied(20_000, 20_000, MIB);
    assertTrue(tested.isDue());
    nanos += TimeUnit.MINUTES.toNanos(2);

    long counted = Adaptation.EARLY_SNAPSHOT.count();
    tested.snapshotStarted();
    assertEquals(counted, Adaptation.EARLY_SNAPSHOT.count());
  }

  @Test
  void aBurstLastsWhileLargeValuesComeAndCausesOneSnapshot() {
    write(40, 99);
    write(1, 99);
    assertFalse(policy.isDue());
    write(0, 1);
    assertTrue(policy.isDue());

    policy.snapshotStarted();
    write(1, 1_000);
    assertFalse(policy.isDue());
  }
}
