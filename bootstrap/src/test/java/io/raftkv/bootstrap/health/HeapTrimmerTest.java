package io.raftkv.bootstrap.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class HeapTrimmerTest {
  private static final long MIB = 1L << 20;

  /** A heap in which a collection leaves the content. */
  private static final class FakeHeap implements HeapTrimmer.Heap {
    private final long alive;
    private long used;
    private long content;
    private int collections;

    FakeHeap(long alive) {
      this.alive = alive;
      this.used = alive;
    }

    @Override
    public long used() {
      return used;
    }

    @Override
    public long content() {
      return content;
    }

    @Override
    public void collect() {
      collections++;
      used = alive;
      content = alive;
    }
  }

  @Test
  void aBusyServerCollectsOnceGarbageIsTwiceTheContent() {
    FakeHeap heap = new FakeHeap(80 * MIB);
    HeapTrimmer unused = new HeapTrimmer(heap);
    for (int second = 0; second < 200; second++) {
      heap.used += 5 * MIB;
      unused.tick();
    }
    assertEquals(6, heap.collections); // the first one comes early, because it finds the content
  }

  @Test
  void anIdleServerGivesBackWhatItDoesNotNeed() {
    FakeHeap heap = new FakeHeap(80 * MIB);
    HeapTrimmer unused = new HeapTrimmer(heap);
    heap.collect();
    heap.used += 40 * MIB;
    for (int second = 0; second < 100; second++) {
      unused.tick();
    }
    assertEquals(2, heap.collections);
    assertEquals(80 * MIB, heap.used);
  }

  @Test
  void aServerWithMuchDataIsNotStopped() {
    FakeHeap heap = new FakeHeap(2_000 * MIB);
    heap.collect();
    HeapTrimmer unused = new HeapTrimmer(heap);
    for (int second = 0; second < 1_000; second++) {
      heap.used += 10 * MIB;
      unused.tick();
    }
    assertEquals(1, heap.collections);
  }

  @Test
  void aServerThatHasLoadedMuchDataIsNotStopped() {
    FakeHeap heap = new FakeHeap(2_000 * MIB);
    new HeapTrimmer(heap).tick();
    assertEquals(0, heap.collections);
  }

  @Test
  void thisProcessHasAHeap() {
    HeapTrimmer.ofThisProcess().tick();
  }
}
