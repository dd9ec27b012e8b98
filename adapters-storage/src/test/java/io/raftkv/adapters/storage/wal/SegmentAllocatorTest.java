package io.raftkv.adapters.storage.wal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.disk.SimulatedDisk;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SegmentAllocatorTest {
  private static final int STEPS = 16;
  private static final int BYTES = STEPS * (256 << 10);

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final SegmentAllocator allocator =
      new SegmentAllocator(disk.folder("wal"), BYTES, Runnable::run);

  /** A sync for each step would keep a write waiting for many seconds on a slow disk. */
  @ParameterizedTest
  @ValueSource(ints = {1, BYTES})
  void zerosAreSyncedInStepsOnlyWhileNoWriteWaits(int recordBytes) throws IOException {
    allocator.take(recordBytes).close();
    long awaited = disk.operations();
    assertTrue(awaited < STEPS + 6, awaited + " operations");
    allocator.prepare();
    assertTrue(disk.operations() - awaited >= 2 * STEPS);
  }
}
