package io.raftkv.adapters.storage.value;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.domain.key.StoredValue;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.jspecify.annotations.Nullable;

/** The memory, the thread and the counters that all value files of a node share. Thread-safe. */
public final class ValueEnvironment {
  private static final Logger LOG = LogManager.getLogger(ValueEnvironment.class);

  /** The memory for an entry of the cache besides its bytes. */
  private static final int ENTRY_BYTES = 100;

  final ValueOptions options;
  final Executor writer;
  final ReadAhead readAhead;

  /** Null if nothing is cached. Places are equal only to themselves. */
  final @Nullable Cache<Object, byte[]> cache;

  final AtomicLong unwrittenBytes = new AtomicLong();
  final AtomicLong fileBytes = new AtomicLong();
  final LongAdder reads = new LongAdder();
  private final LongAdder failedReads = new LongAdder();
  final LongAdder movedBytes = new LongAdder();

  /** The values that readers need, although a state may have dropped them. By their readers. */
  final Map<Object, List<StoredValue>> pinned = new ConcurrentHashMap<>();

  volatile boolean isDiskLow;
  volatile long diskShortage;
  private final ValueScrubber scrubber = new ValueScrubber();
  private final ValueRepairer repairer = new ValueRepairer();

  /** Creates an environment that reads nothing ahead. */
  public ValueEnvironment(ValueOptions options, Executor writer) {
    this(options, writer, ReadAhead.NONE);
  }

  /**
   * Creates the environment of a node.
   *
   * @param writer writes the files; it must outlive them
   */
  public ValueEnvironment(ValueOptions options, Executor writer, ReadAhead readAhead) {
    this.readAhead = readAhead;
    this.options = options;
    this.writer = writer;
    this.cache =
        options.cacheBytes() == 0
            ? null
            : Caffeine.newBuilder()
                .maximumWeight(options.cacheBytes())
                .<Object, byte[]>weigher((_, bytes) -> ENTRY_BYTES + bytes.length)
                .executor(Runnable::run)
                .build();
  }

  /** Returns an environment in which files are read, but no value goes to a file. */
  public static ValueEnvironment off() {
    return new ValueEnvironment(ValueOptions.OFF, Runnable::run);
  }

  /** Returns the scrubber of all open value files. It reads nothing until it is called. */
  public ValueScrubber scrubber() {
    return scrubber;
  }

  /** Returns the repairer of all open value files. It does nothing until it is called. */
  public ValueRepairer repairer() {
    return repairer;
  }

  /** Keeps the values in the files until the result runs. */
  public Runnable pin(List<StoredValue> values) {
    Object reader = new Object();
    pinned.put(reader, values);
    return () -> pinned.remove(reader);
  }

  /** Sets whether the rest of the disk is reserved for deletions. */
  public void setDiskLow(boolean isLow) {
    isDiskLow = isLow;
  }

  /** Sets how many bytes should be freed, so that writes go on or resume. */
  public void setDiskShortage(long bytes) {
    diskShortage = bytes;
  }

  /** Returns the length of all value files, with history and garbage. */
  public long fileBytes() {
    return fileBytes.get();
  }

  /** Returns the number of values that were read from files. */
  public long reads() {
    return reads.sum();
  }

  /** Returns the number of those reads that found damage or an error of the disk. */
  public long failedReads() {
    return failedReads.sum();
  }

  /** Returns the bytes of the values that were written again to empty their files. */
  public long movedBytes() {
    return movedBytes.sum();
  }

  /** Counts a failed read. The offline tools report it themselves. */
  void readFailed(String message) {
    failedReads.increment();
    if (!options.equals(ValueOptions.OFF)) {
      LOG.error("{}; {}", message, ValueFile.ADVICE);
    }
  }

  int historyBytes(int size) {
    return (int) Math.ceil(size / options.historyDivisor());
  }
}
