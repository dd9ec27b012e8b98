package io.raftkv.adapters.storage.value;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.domain.key.StoredValue;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The value files of one group: appends to the newest, and removes those that nothing needs.
 * Thread-safe; the methods wait for the disk.
 *
 * <p>A file is <em>in use</em> while the state may have values in it. Then it is <em>retired</em>:
 * new snapshots do not list it. It is removed once no snapshot and no reader needs it.
 */
final class ValueFiles {
  /** The bytes between two syncs. A long sync would delay the log's own. */
  private static final int SYNC_BYTES = 2 << 20;

  /**
   * Held for a turn of appends, by new values and by the collector. It is fair, so that fast writes
   * wait for the collector instead of leaving ever more garbage.
   */
  final ReentrantLock turn = new ReentrantLock(true);

  /**
   * Held by the collector, and while a snapshot is written. No repair may move a value meanwhile.
   */
  final ReentrantLock listing = new ReentrantLock();

  private final Folder folder;
  private final ValueEnvironment environment;
  private final AtomicLong lastNumber; // shared with the files of incoming snapshots

  // Guarded by this.
  private final NavigableMap<Long, Integer> inUse = new TreeMap<>(); // with their lengths
  private final NavigableMap<Long, Integer> retired = new TreeMap<>();
  private final Set<Long> created = new HashSet<>(); // by this process, and listed by no snapshot
  private final Set<Long> damaged = new HashSet<>();
  private final Set<Long> marked = new HashSet<>(); // to be emptied if they have any garbage
  private final Set<Long> unerased = new HashSet<>(); // may have garbage from before the marking
  private final Map<Long, Integer> incomplete = new TreeMap<>(); // with their listed lengths
  private long nextNumber; // drawn for a file that could not be created yet; else 0
  private @Nullable ValueFile newest;
  private @Nullable DiskFile open; // the newest file
  private long unsyncedBytes;
  private boolean hasUnsyncedName;
  private boolean closed;

  private final Map<Long, Integer> readers = new HashMap<>(); // guarded by itself
  private volatile @Nullable IOException failedSync;

  /**
   * Finds the files, and changes nothing.
   *
   * @param listed the extents that any of the snapshots lists
   */
  ValueFiles(Folder folder, List<FileExtent> listed, ValueEnvironment environment)
      throws IOException {
    this(folder, environment, new AtomicLong());
    Map<Long, Integer> needed = new HashMap<>();
    for (FileExtent extent : listed) {
      needed.merge(extent.number(), extent.bytes(), Math::max);
      lastNumber.accumulateAndGet(extent.number(), Math::max);
    }
    for (String name : folder.list()) {
      long number = ValueFormat.number(name);
      if (number >= 0) {
        lastNumber.accumulateAndGet(number, Math::max);
        int bytes =
            (int) Math.min(folder.size(name), needed.getOrDefault(number, Integer.MAX_VALUE));
        (needed.containsKey(number) ? inUse : retired).put(number, bytes);
        environment.fileBytes.addAndGet(bytes);
      }
    }
    incomplete.putAll(needed);
    incomplete.entrySet().removeAll(inUse.entrySet());
  }

  private ValueFiles(Folder folder, ValueEnvironment environment, AtomicLong lastNumber) {
    this.folder = folder;
    this.environment = environment;
    this.lastNumber = lastNumber;
  }

  /**
   * Treats the listed files that were missing or too short at the start as damaged files, and
   * returns their numbers.
   */
  synchronized Set<Long> acceptIncomplete() {
    incomplete.forEach(
        (number, bytes) -> environment.fileBytes.addAndGet(bytes - inUse.getOrDefault(number, 0)));
    inUse.putAll(incomplete);
    damaged.addAll(incomplete.keySet());
    return Set.copyOf(incomplete.keySet());
  }

  /** Returns an empty set of files in the same folder, for {@link #takeOver}. */
  ValueFiles newIncoming() {
    return new ValueFiles(folder, environment, lastNumber);
  }

  /** Moves the synced files of the other set, which gets no more values, into this one. */
  synchronized void takeOver(ValueFiles incoming) {
    synchronized (incoming) {
      inUse.putAll(incoming.inUse);
      incoming.inUse.clear();
      incoming.created.clear();
    }
  }

  /** Returns the error after which written values may be lost, or null if there was none. */
  @Nullable IOException failedSync() {
    return failedSync;
  }

  /**
   * Writes the value's bytes to the newest file, and makes that its location.
   *
   * @throws IOException if the disk fails or is full; the value stays where it is
   */
  synchronized ValuePlace append(StoredValue value, byte[] bytes) throws IOException {
    checkUsable();
    if (newest != null && length(newest) >= environment.options.fileBytes()) {
      seal();
    }
    ValueFile file = newest == null ? create() : newest;
    int offset = length(file);
    ByteBuffer record = ValueFormat.encode(file.number, offset, bytes, folder.keys());
    int recordBytes = record.remaining();
    Objects.requireNonNull(open).write(record, offset); // a retry overwrites what a failure leaves
    grow(file, recordBytes);
    ValuePlace place = file.at(offset, bytes.length);
    value.moveTo(place);
    return place;
  }

  /**
   * Works as {@link #append}, for a value whose place is damaged. That file gets no further values,
   * and the collector empties it: it may be too short for a start. Waits for a snapshot to end.
   */
  void replace(StoredValue value, ValuePlace place, byte[] bytes) throws IOException {
    listing.lock();
    try {
      markDamaged(place.file());
      var _ = append(value, bytes);
      syncIfDue();
    } finally {
      listing.unlock();
    }
  }

  /** Lets the collector empty a file, which gets no further values. */
  synchronized void markDamaged(long number) throws IOException {
    if (inUse.containsKey(number)) {
      damaged.add(number);
    }
    if (newest != null && newest.number == number) {
      seal();
    }
  }

  /** Returns whether a value in the file had to be replaced. */
  synchronized boolean isDamaged(long number) {
    return damaged.contains(number);
  }

  /** Marks all files in use. The newest gets no further values. */
  synchronized void markAll() throws IOException {
    if (newest != null) {
      seal();
    }
    marked.addAll(inUse.keySet());
    unerased.addAll(inUse.keySet());
    unerased.addAll(retired.keySet());
  }

  synchronized Set<Long> marked() {
    return Set.copyOf(marked);
  }

  synchronized void unmark(long number) {
    marked.remove(number);
  }

  /** Notes that a marked file has no garbage. */
  synchronized void keep(long number) {
    marked.remove(number);
    unerased.remove(number);
  }

  synchronized int unerasedFiles() {
    return unerased.size();
  }

  /** Returns whether the value lies in one of these files, and not in those of another group. */
  boolean has(ValuePlace place) {
    return place.isIn(folder);
  }

  long usableBytes() throws IOException {
    return folder.usableBytes();
  }

  /** Syncs the newest file if much of it is unsynced. */
  synchronized void syncIfDue() throws IOException {
    if (unsyncedBytes >= SYNC_BYTES) {
      syncNewest();
    }
  }

  private void checkUsable() throws IOException {
    IOException failed = failedSync;
    if (failed != null) {
      throw new IOException("a value file could not be synced: " + failed.getMessage(), failed);
    }
    if (closed) {
      throw new IOException("the value files are closed");
    }
  }

  private int length(ValueFile file) {
    return Objects.requireNonNull(inUse.get(file.number));
  }

  private void grow(ValueFile file, int bytes) {
    inUse.merge(file.number, bytes, Integer::sum);
    environment.fileBytes.addAndGet(bytes);
    unsyncedBytes += bytes;
  }

  private ValueFile create() throws IOException {
    nextNumber = nextNumber == 0 ? lastNumber.incrementAndGet() : nextNumber;
    ValueFile file = new ValueFile(folder, nextNumber, environment);
    folder.delete(file.name); // an attempt on a full disk may have left it
    DiskFile opened = folder.create(file.name);
    created.add(file.number);
    try {
      opened.write(ValueFormat.header(), 0);
    } catch (IOException e) {
      opened.close();
      throw e;
    }
    nextNumber = 0;
    hasUnsyncedName = true;
    open = opened;
    newest = file;
    grow(file, ValueFormat.HEADER_BYTES);
    return file;
  }

  private void seal() throws IOException {
    syncNewest();
    DiskFile full = Objects.requireNonNull(open);
    newest = null;
    open = null;
    full.close();
  }

  /**
   * A failed sync is final, since a second one could succeed although the disk lacks the values.
   */
  private void syncNewest() throws IOException {
    checkUsable();
    if (open != null && unsyncedBytes > 0) {
      try {
        open.sync();
      } catch (IOException e) {
        failedSync = e;
        throw e;
      }
      unsyncedBytes = 0;
    }
  }

  /** Makes all appended values durable, for a snapshot that will list the files. */
  synchronized List<FileExtent> sync() throws IOException {
    List<FileExtent> extents = flush();
    created.clear();
    return extents;
  }

  /** Works as {@link #sync}, but {@link #close} can still discard the files. */
  synchronized List<FileExtent> flush() throws IOException {
    syncNewest();
    if (hasUnsyncedName) {
      folder.sync();
      hasUnsyncedName = false;
    }
    return inUse();
  }

  /** Returns the files in use that get no further values. */
  synchronized List<FileExtent> sealed() {
    List<FileExtent> all = inUse();
    long growing = newest == null ? 0 : newest.number;
    all.removeIf(extent -> extent.number() == growing);
    return all;
  }

  /** Returns whether the state may have values in the file, and the files are open. */
  synchronized boolean isInUse(long number) {
    return !closed && inUse.containsKey(number);
  }

  /** Returns the files in use, the oldest first. */
  synchronized List<FileExtent> inUse() {
    List<FileExtent> all = new ArrayList<>();
    inUse.forEach((number, bytes) -> all.add(new FileExtent(number, bytes)));
    return all;
  }

  /** Notes that the state has no value in the file any more. */
  synchronized void retire(long number) {
    damaged.remove(number);
    marked.remove(number);
    Integer bytes = inUse.remove(number);
    if (bytes != null) {
      retired.put(number, bytes);
    }
  }

  synchronized boolean hasRetired() {
    return !retired.isEmpty();
  }

  synchronized long retiredBytes() {
    return retired.values().stream().mapToLong(bytes -> bytes).sum();
  }

  /** Keeps the files until the result is closed, which must happen once. */
  Closeable pin(List<FileExtent> extents) {
    synchronized (readers) {
      extents.forEach(extent -> readers.merge(extent.number(), 1, Integer::sum));
    }
    return () -> {
      synchronized (readers) {
        for (FileExtent extent : extents) {
          readers.computeIfPresent(extent.number(), (_, count) -> count == 1 ? null : count - 1);
        }
      }
    };
  }

  /**
   * Removes the retired files that nothing needs. For one thread at a time.
   *
   * @param listed the extents that any of the snapshots lists
   */
  void removeRetired(List<FileExtent> listed) throws IOException {
    Map<Long, Integer> unneeded;
    synchronized (this) {
      unneeded = new TreeMap<>(retired);
    }
    listed.forEach(extent -> unneeded.remove(extent.number()));
    if (!unneeded.isEmpty()) {
      folder.sync(); // else a power cut could bring back a snapshot without its files
    }
    for (Map.Entry<Long, Integer> file : unneeded.entrySet()) {
      synchronized (readers) {
        if (readers.containsKey(file.getKey())) {
          continue;
        }
        folder.delete(ValueFormat.name(file.getKey()));
      }
      synchronized (this) {
        unerased.remove(file.getKey());
        if (retired.remove(file.getKey()) != null) {
          environment.fileBytes.addAndGet(-file.getValue());
        }
      }
    }
  }

  /** Cuts off what earlier processes have written after their last snapshots. */
  synchronized void cutUnlisted() throws IOException {
    for (FileExtent extent : sealed()) {
      if (!created.contains(extent.number()) && !incomplete.containsKey(extent.number())) {
        try (DiskFile file = folder.open(extent.name())) {
          if (file.size() > extent.bytes()) {
            file.truncate(extent.bytes());
            file.sync();
          }
        }
      }
    }
  }

  /**
   * Closes the newest file. Values stay readable, unless {@code discards}: then the files that this
   * process has created since the last snapshot are removed.
   */
  synchronized void close(boolean discards) throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    Stream.concat(inUse.values().stream(), retired.values().stream())
        .forEach(bytes -> environment.fileBytes.addAndGet(-bytes));
    retired.clear();
    if (open != null) {
      open.close();
    }
    for (long number : discards ? created : Set.<Long>of()) {
      folder.delete(ValueFormat.name(number));
    }
  }
}
