package io.raftkv.application.watch;

import io.raftkv.application.watch.ChangeFilter.Step;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The reads from disk for all watches of a node that are behind, and the memory for their results.
 * Watches take turns. If the memory is full, the oldest results go and are read again later, so a
 * stalled client delays nobody. Only the thread of the watches uses this class.
 */
public final class WatchReads {
  /** The most memory for results that watchers have not taken. */
  static final long BYTES_MAX = 8 << 20;

  /** The most reads at a time. The disk's other threads stay free for requests. */
  static final int READS_MAX = 2;

  private static final long READ_BYTES_MIN = 32 << 10;
  private static final long READ_BYTES_MAX = 1 << 20;

  private final Executor disk;
  private final long bytesMax;
  private final SequencedMap<Buffer, LongFunction<List<Step>>> waiting = new LinkedHashMap<>();
  private final SequencedSet<Buffer> filled = new LinkedHashSet<>();
  private long bytes;
  private int running;

  public WatchReads(Executor disk) {
    this(disk, BYTES_MAX);
  }

  /** Creates the reads of a node whose heap may allow less than the usual memory. */
  public WatchReads(Executor disk, long bytesMax) {
    this.disk = disk;
    this.bytesMax = Math.min(bytesMax, BYTES_MAX);
  }

  long bytes() {
    return bytes;
  }

  /** Returns the size of a read, of which each watch can hold two. */
  private long share() {
    return Math.clamp(
        bytesMax / 2 / (1 + filled.size() + waiting.size()), READ_BYTES_MIN, READ_BYTES_MAX);
  }

  private void startReads() {
    while (running < READS_MAX && !waiting.isEmpty()) {
      var next = waiting.pollFirstEntry();
      next.getKey().start(next.getValue(), share());
    }
  }

  /** The steps that were read for one watch. */
  final class Buffer {
    private final Executor loop;
    private final Runnable resume;
    private Deque<Step> steps = new ArrayDeque<>(0);
    private @Nullable Throwable failure;
    private long ownBytes;
    private long generation;
    private boolean isReading;
    private boolean hasEnded;

    /**
     * Creates an empty buffer.
     *
     * @param loop runs a task on the thread of the watches, later
     * @param resume runs after each read
     */
    Buffer(Executor loop, Runnable resume) {
      this.loop = loop;
      this.resume = resume;
    }

    boolean isReading() {
      return isReading;
    }

    /** Returns whether the last read has found nothing, or has failed. */
    boolean hasEnded() {
      return hasEnded;
    }

    @Nullable Throwable failure() {
      return failure;
    }

    /** Returns the step after which to read ahead; null if no such read is due. */
    @Nullable Step lastIfLow() {
      return isReading || hasEnded || !waiting.isEmpty() || ownBytes > share()
          ? null
          : steps.peekLast();
    }

    /** Queues a read, which gets the size that its result should have. */
    void read(LongFunction<List<Step>> read) {
      isReading = true;
      waiting.put(this, read);
      startReads();
    }

    private void start(LongFunction<List<Step>> read, long size) {
      long started = generation;
      var _ =
          CompletableFuture.supplyAsync(() -> read.apply(size), disk)
              .whenComplete((found, error) -> loop.execute(() -> finish(started, found, error)));
      running++;
    }

    private void finish(long started, @Nullable List<Step> found, @Nullable Throwable error) {
      running--;
      isReading = false;
      if (started == generation) {
        failure = error == null ? null : error.getCause();
        add(found == null ? List.of() : found);
      }
      startReads();
      resume.run();
      while (bytes > bytesMax && filled.size() > 1) {
        filled.getFirst().clear();
      }
    }

    private void add(List<Step> found) {
      hasEnded = found.isEmpty();
      steps.addAll(found);
      filled.addLast(this);
      count(found.stream().mapToLong(Step::bytes).sum());
    }

    private void count(long more) {
      ownBytes += more;
      bytes += more;
      if (steps.isEmpty()) {
        filled.remove(this);
        steps = new ArrayDeque<>(0); // the old one would keep its capacity
      }
    }

    @Nullable Step peek() {
      return steps.peek();
    }

    void remove() {
      count(-steps.remove().bytes());
    }

    /**
     * Drops the steps, and the result of a read under way. The watch still resumes after that read.
     */
    void clear() {
      generation++;
      steps.clear();
      count(-ownBytes);
      hasEnded = false;
      if (waiting.remove(this) != null) {
        isReading = false;
        loop.execute(resume);
      }
    }
  }
}
