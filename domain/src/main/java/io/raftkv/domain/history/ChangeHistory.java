package io.raftkv.domain.history;

import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.JoinedChanges;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.ownership.TransferJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The records of one group, within its {@link Retention}. A {@link HistoryPacker} moves them into
 * blocks.
 *
 * <p>Thread-safe. No method waits for the disk; a {@link HistoryReader} does. Readers must ignore
 * revisions above the published view's.
 */
public final class ChangeHistory {
  /** The part of the limit for packed records in the heap. */
  private static final int CACHE_SHARE = 8;

  /** The most cache beside blocks that lie in the heap too. More would hold the history twice. */
  private static final long HEAP_CACHE_BYTES_MAX = 2 << 20;

  /** The part of the limit for records that wait for a block. */
  private static final int BACKLOG_SHARE = 4;

  /**
   * The part of the limit by which events may exceed it, and so may dropped records for a moment.
   */
  private static final int GRACE_SHARE = 8;

  private final Supplier<Retention> limits;
  private final @Nullable BlockStore store;

  // Changed only with the lock of this object.
  private PackedHistory packed;
  private RecentRecords recent;
  private volatile Mark end;
  private volatile long floor;
  private volatile long readFloor;
  private long evicted;
  private long evictedAtMillis;
  private boolean evictedByCount;
  private @Nullable EarlyEnd earlyEnd; // until it is polled

  /**
   * Creates an empty history.
   *
   * @param store null for a state that no node serves, as in a dry run. Its records are never
   *     packed
   */
  public ChangeHistory(Supplier<Retention> limits, @Nullable BlockStore store, Mark beginning) {
    this(limits, store, new PackedHistory(), beginning);
  }

  ChangeHistory(
      Supplier<Retention> limits, @Nullable BlockStore store, PackedHistory packed, Mark end) {
    this.limits = limits;
    this.store = store;
    this.packed = packed;
    this.recent = new RecentRecords(end);
    this.end = end;
    floor = first().revision();
    readFloor = floor;
  }

  /** Returns whether records go into blocks. */
  public boolean hasBlocks() {
    return store != null;
  }

  BlockStore store() {
    return Objects.requireNonNull(store);
  }

  /** Returns the newest revision whose changes, like all earlier ones, have been dropped. */
  public long floor() {
    return floor;
  }

  /**
   * Returns the oldest revision at which keys can be read: the floor, or after a compaction the
   * next.
   */
  public long readFloor() {
    return readFloor;
  }

  /** Returns the place after the newest record. */
  public Mark end() {
    return end;
  }

  /** Returns the beginning of the first block or pending record, which may lie before the floor. */
  public synchronized Mark first() {
    return packed.blocks().isEmpty() ? recent.boundary() : packed.blocks().getFirst().from();
  }

  /** Adds the effects of the next command, if it had any. Apply thread only. */
  public synchronized void add(Changes changes, List<ChangeEvent> events) {
    boolean hasKeys = !changes.changes().isEmpty();
    boolean isPlain = events.isEmpty() && changes.revision() == end.revision() + (hasKeys ? 1 : 0);
    if (hasKeys || !isPlain) {
      append(isPlain ? HistoryRecord.Kind.KEYS : HistoryRecord.Kind.EVENTS, changes, events);
    }
  }

  /**
   * Keeps the version that a transfer is about to replace. Apply thread only.
   *
   * @param replaced null if the key is absent
   */
  public synchronized void addMoved(Key key, @Nullable VersionedValue replaced) {

    VersionedValue none = VersionedValue.tombstone(end.revision(), null);
    KeyChange change = new KeyChange(KeyChange.Kind.DELETE, key, none, false, replaced);
    append(
        HistoryRecord.Kind.MOVED,
        new Changes(end.revision(), end.index(), 0, end.millis(), List.of(change)),
        List.of());
  }

  private void append(HistoryRecord.Kind kind, Changes changes, List<ChangeEvent> events) {
    HistoryRecord record = HistoryRecord.after(end, kind, changes, events, 0);
    recent.add(record);
    end = record.to();
    trim();
  }

  /**
   * Drops everything, since this entry has changed the state without records. Apply thread only.
   */
  public synchronized void restart(long revision, long millis, long index) {
    raiseFloor(revision);
    long reachedMillis = revision == end.revision() ? end.millis() : millis;
    end =
        new Mark(end.position() + 1, revision, end.revisions(), reachedMillis, 0, 0, index + 1, 0);
    packed = new PackedHistory();
    recent = new RecentRecords(end);
  }

  /** Drops all that neither a read at this revision needs, nor a watch that begins with it. */
  public synchronized void dropBefore(long revision) {
    readFloor = Math.max(readFloor, revision);
    dropUpTo(revision - 1);
  }

  /** Works as {@link #dropBefore(long)}, and notes the reason if that drops anything. */
  public synchronized void dropBefore(long revision, EarlyEnd why) {
    earlyEnd = Math.min(revision, end.revision()) > readFloor ? why : earlyEnd;
    dropBefore(revision);
  }

  /** Drops everything, since the next revision is this far one. Apply thread only. */
  public synchronized void skipTo(long revision) {
    earlyEnd = end.revision() > readFloor ? EarlyEnd.REVISION_JUMP : earlyEnd;
    dropUpTo(revision);
  }

  /** Drops what is compacted from a loaded history, and notes if it begins later than that. */
  public synchronized void loaded(long compacted) {
    earlyEnd = readFloor > compacted ? EarlyEnd.SNAPSHOT : null;
    dropBefore(compacted);
  }

  /** Returns why history has last ended early since the previous call; null if it has not. */
  public synchronized @Nullable EarlyEnd pollEarlyEnd() {
    EarlyEnd why = earlyEnd;
    earlyEnd = null;
    return why;
  }

  /** Returns the size of the values that only the blocks keep on disk. Visits all blocks. */
  public long diskBytes() {
    return blocks().stream().mapToLong(HistoryBlock::diskBytes).sum();
  }

  /** Drops the oldest block for a disk that is short of room. Returns its size; 0 without one. */
  public synchronized long dropOldestBlock() {
    if (packed.blocks().isEmpty()) {
      return 0;
    }
    HistoryBlock oldest = packed.blocks().getFirst();
    earlyEnd = EarlyEnd.DISK;
    dropUpTo(oldest.to());
    return oldest.diskBytes();
  }

  /** Drops the oldest blocks beyond a limit that is lower than that of the {@link Retention}. */
  public synchronized void trimBlocks(long bytesMax) {
    trimBlocks(bytesMax, 0);
  }

  /** Drops the changes up to this revision. A block stays until all its revisions are dropped. */
  public synchronized void dropUpTo(long revision) {
    raiseFloor(revision);
    dropWhile(mark -> mark.revision() < floor || (mark.revision() == floor && mark.left() > 0));
    HistoryRecord oldest = recent.oldestPending();
    if (oldest != null && oldest.from().revision() < floor && oldest.to().revision() == floor) {
      dropUpTo(oldest.to());
    }
  }

  /** Drops the blocks and records that end at this place, or before it. */
  synchronized void dropUpTo(Mark place) {
    raiseFloor(place.revision());
    dropWhile(mark -> mark.position() <= place.position());
  }

  private void dropWhile(Predicate<Mark> isDropped) {
    while (!packed.blocks().isEmpty() && isDropped.test(packed.blocks().getFirst().to())) {
      packed.removeFirst();
    }
    for (HistoryRecord oldest = recent.oldestPending();
        oldest != null && isDropped.test(oldest.to());
        oldest = recent.oldestPending()) {
      recent.advance(oldest.to());
    }
  }

  private void raiseFloor(long revision) {
    readFloor = Math.max(readFloor, revision);
    floor = Math.max(floor, revision);
  }

  /** Drops the records that exceed the limits. */
  public synchronized void trim() {
    Retention retention = limits.get();
    long surplus = end.revisions() - Math.max(1, retention.revisions());
    trimBlocks(retention.blockBytes(), surplus);
    long bytesMax = hasBlocks() ? Long.MAX_VALUE : retention.bytes();
    for (HistoryRecord oldest = recent.oldestPending();
        oldest != null;
        oldest = recent.oldestPending()) {
      boolean byCount = oldest.from().revisions() < surplus;
      boolean isNewest = oldest.to().revision() == end.revision(); // stays, whatever its size
      long bytes = (isNewest ? recent.backlogBytes() : recent.pendingBytes()) - uncountedBytes();
      if (!byCount && bytes <= bytesMax) {
        break;
      }
      countEviction(oldest.from(), oldest.to(), oldest.to().revision(), byCount);

      dropUpTo(oldest.to());
    }
    recent.trim(
        hasBlocks()
            ? cacheBytes(retention)
            : Math.max(bytesMax / GRACE_SHARE, bytesMax - recent.pendingBytes()),
        floor);
  }

  private long cacheBytes(Retention retention) {
    long share = retention.bytes() / CACHE_SHARE;
    return store().isInHeap() ? Math.min(share, HEAP_CACHE_BYTES_MAX) : share;
  }

  /** Drops blocks beyond a size, and as many revisions as the count has a surplus. */
  private void trimBlocks(long bytesMax, long surplus) {
    while (!packed.blocks().isEmpty()) {
      Mark from = packed.blocks().getFirst().from();
      Mark to = packed.blocks().getFirst().to();
      boolean byCount = to.revisions() < surplus;
      if (!byCount && packed.bytes() <= bytesMax) {
        if (from.revisions() < surplus) {
          long revision = from.revision() + surplus - from.revisions();
          countEviction(from, to, revision, true);
          raiseFloor(revision);
        }
        return;
      }
      countEviction(from, to, to.revision(), byCount);
      dropUpTo(to);
    }
  }

  private void countEviction(Mark from, Mark to, long nextFloor, boolean byCount) {
    long revisions = Math.min(nextFloor - floor, to.revisions() - from.revisions());
    if (revisions > 0) {
      evicted += revisions;
      evictedAtMillis = to.millis();
      evictedByCount = byCount;
    }
  }

  /** Returns the number of revisions that were dropped because they exceeded the limits. */
  public synchronized long evicted() {
    return evicted;
  }

  /** Returns the time of the last of these revisions, in milliseconds since the epoch. */
  public synchronized long evictedAtMillis() {
    return evictedAtMillis;
  }

  /** Returns whether the limit in revisions, not that in bytes, caused the last eviction. */
  public synchronized boolean evictedByCount() {
    return evictedByCount;
  }

  /** Returns what the blocks and the pending records count as in the {@link Retention}. */
  public synchronized long bytes() {
    return packed.bytes() + recent.pendingBytes() - uncountedBytes();
  }

  /**
   * Events have some room of their own. Otherwise the compaction after an eviction would cause the
   * next.
   */
  private long uncountedBytes() {
    return Math.min(recent.eventBytes(), limitBytes() / GRACE_SHARE);
  }

  /** Returns the part of {@link #bytes} that the blocks and their index have. */
  public synchronized long blockBytes() {
    return packed.bytes();
  }

  /**
   * Returns the time of the last revision in the oldest block, or else that of the newest revision.
   */
  public synchronized long oldestBlockMillis() {
    return (packed.blocks().isEmpty() ? end : packed.blocks().getFirst().to()).millis();
  }

  /** Returns the most memory that the changes may take now, in bytes. */
  public long limitBytes() {
    return limits.get().bytes();
  }

  /** Returns the limits for old versions in the key space, which are only a cache of the blocks. */
  public Retention versionLimits() {
    Retention all = limits.get();
    return hasBlocks() ? new Retention(all.revisions(), cacheBytes(all), all.imageBytes()) : all;
  }

  /** Returns the changes of a kept revision if the heap has them, and otherwise null. */
  public @Nullable Changes at(long revision) {
    return revision > floor ? cached(revision) : null;
  }

  /** Works as {@link #at}, also for a revision that was dropped a moment ago. */
  public synchronized @Nullable Changes cached(long revision) {
    HistoryRecord record = recent.reaching(revision);
    return record != null && record.hasKeys() && record.to().revision() == revision
        ? record.changes()
        : null;
  }

  /** Returns the revision after which the records in the heap begin. */
  public synchronized long cachedAfter() {
    return recent.first().revision();
  }

  /** Returns the revision itself, or the first one after it if the records in the heap skip it. */
  public synchronized long afterBump(long revision) {
    long found = revision;
    HistoryRecord record = revision > floor ? recent.reaching(found) : null;
    while (record != null && !record.hasKeys()) {
      found = record.to().revision() + 1;
      record = recent.reaching(found);
    }
    return record == null ? found : record.to().revision();
  }

  /** Returns the changes in the heap from this revision back to a skipped one, the newest first. */
  public List<Changes> backFrom(long revision) {
    List<Changes> found = new ArrayList<>();
    for (Changes next = at(revision); next != null; next = at(next.revision() - 1)) {
      found.add(next);
    }
    return found;
  }

  /** Passes the versions before and after each kept change in the heap to the visitor. */
  public void forEachVersion(BiConsumer<Key, VersionedValue> visitor) {
    List<HistoryRecord> records;
    synchronized (this) {
      long pending = recent.boundary().position();
      records =
          recent.from(
              mark -> mark.revision() > floor || mark.position() > pending, Integer.MAX_VALUE);
    }
    for (HistoryRecord record : records) {
      for (KeyChange change : record.changes().changes()) {
        visitor.accept(change.key(), change.now());
        if (change.before() != null) {
          visitor.accept(change.key(), change.before());
        }
      }
    }
  }

  /** Returns the history as it is now. */
  public synchronized HistoryImage image(TransferJournal transfers) {
    Mark first = first();
    return new HistoryImage(
        this,
        new HistoryPart.Beginning(first, floor, readFloor, transfers.forgotten()),
        transfers.after(first.revision() - 1, KeyRange.ALL),
        blocks(),
        index(hasBlocks() ? Integer.MAX_VALUE : 0));
  }

  /** The segments, and the records after them. The first record may begin before the boundary. */
  record Index(List<IndexSegment> segments, Mark boundary, List<HistoryRecord> pending) {}

  synchronized Index index(int pendingMax) {
    return new Index(packed.segments(), recent.boundary(), recent.pending(pendingMax));
  }

  synchronized List<HistoryBlock> blocks() {
    return List.copyOf(packed.blocks());
  }

  /** Records in the heap, or else the block that has the first of them. */
  record Found(List<HistoryRecord> records, @Nullable HistoryBlock block) {}

  /** Finds the first record whose end passes a test that all later places pass. */
  synchronized Found find(Predicate<Mark> isReached, int atMost) {
    Mark cached = recent.first();
    HistoryBlock block =
        isReached.test(cached) && first().position() < cached.position()
            ? packed.find(isReached)
            : null;
    return new Found(block == null ? recent.from(isReached, atMost) : List.of(), block);
  }

  synchronized @Nullable HistoryBlock blockAt(long position) {
    return packed.find(mark -> mark.position() > position);
  }

  /**
   * Returns the size by which blocks and segments are planned. It grows with a busy group's share.
   */
  synchronized long scaleBytes() {
    return Math.max(limitBytes(), packed.bytes());
  }

  synchronized long pendingBytes() {
    return recent.pendingBytes();
  }

  synchronized long backlogBytes() {
    return recent.backlogBytes();
  }

  /** Returns whether so many records wait for their blocks that no more should come. */
  synchronized boolean hasBacklog() {
    return recent.backlogBytes() > scaleBytes() / BACKLOG_SHARE;
  }

  /** Returns whether the next block is a piece of a bulk removal, which may need very many. */
  synchronized boolean isPackingBulkRemoval() {
    HistoryRecord oldest = recent.oldestPending();
    return oldest != null && oldest.changes().changes() instanceof JoinedChanges;
  }

  /** Adds the block of the oldest pending records, unless they were dropped meanwhile. */
  synchronized void addPacked(HistoryBlock block, IndexSegment segment) {
    if (block.from().equals(recent.boundary())) {
      packed.add(block);
      recent.advance(block.to());
      store().writeBlock(block.value());
      put(segment);
      trim();
    }
  }

  /** Replaces the block that has the same end. */
  synchronized void put(HistoryBlock block) {
    if (packed.replace(block)) {
      store().writeBlock(block.value());
    }
  }

  /** Replaces the segments that this one overlaps. */
  synchronized void put(IndexSegment segment) {
    if (packed.put(segment) && segment.level() == IndexSegment.CLOSED) {
      segment.pages().forEach(page -> store().writeBlock(page.value()));
    }
  }
}
