package io.raftkv.bootstrap.health;

import io.raftkv.application.batching.Adaptation;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;

/**
 * Keeps the heap near the size that its content needs. The serial collector would fill the whole
 * heap with garbage before it collects the old generation for the first time, and a server that
 * holds a few megabytes would grow to gigabytes. G1 gets a {@link G1Sizer} instead.
 *
 * <p>A collection stops the server, and the longer the more content there is. So a busy server
 * collects rarely, and one with much data leaves the decision to the JVM. For one thread.
 */
public final class HeapTrimmer {
  /** The time between two ticks. */
  public static final Duration PERIOD = Duration.ofSeconds(1);

  /** The serial collector's name for its old generation. */
  private static final String OLD_GENERATION = "Tenured Gen";

  private static final long MIB = 1L << 20;

  /** The content from which on a collection would take too long. */
  private static final long CONTENT_MAX = 256 * MIB;

  /** The least garbage for which an idle server collects. */
  private static final long GARBAGE_MIN = 32 * MIB;

  /** The garbage for which a busy server collects, even if it has little content. */
  private static final long GARBAGE_BUSY = 96 * MIB;

  /** The number of ticks without a change after which the server counts as idle. */
  private static final int IDLE_TICKS = 10;

  private final Heap heap;
  private long before;
  private int unchanged;

  /** The old generation of the heap. */
  interface Heap {
    /** Returns the bytes in use, garbage included. */
    long used();

    /** Returns the bytes that were in use after the last full collection; 0 if there was none. */
    long content();

    /** Collects all garbage. */
    void collect();
  }

  HeapTrimmer(Heap heap) {
    this.heap = heap;
  }

  /** The periodic work for one kind of collector. */
  public interface Task {
    void tick();
  }

  public static Task ofThisProcess() {
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (pool.getName().equals(OLD_GENERATION)) {
        return new HeapTrimmer(heap(pool))::tick;
      }
      if (pool.getName().equals(G1Sizer.OLD_GENERATION)) {
        return G1Sizer.of(pool);
      }
    }
    return () -> {};
  }

  private static Heap heap(MemoryPoolMXBean pool) {
    return new Heap() {
      @Override
      public long used() {
        return pool.getUsage().getUsed();
      }

      @Override
      public long content() {
        MemoryUsage afterCollection = pool.getCollectionUsage();
        return afterCollection == null ? 0 : afterCollection.getUsed();
      }

      @Override
      public void collect() {
        System.gc();
      }
    };
  }

  /** Collects the garbage if there is too much of it. */
  public void tick() {
    long used = heap.used();
    long content = heap.content();
    unchanged = used == before ? unchanged + 1 : 0;
    before = used;
    long allowed = unchanged >= IDLE_TICKS ? GARBAGE_MIN : Math.max(GARBAGE_BUSY, 2 * content);
    long known = content == 0 ? used : content; // before the first collection, all may be content
    if (known <= CONTENT_MAX && used - content > allowed) {
      Adaptation.HEAP_COLLECTION.note();
      heap.collect();
      before = heap.used();
      unchanged = 0;
    }
  }
}
