package io.raftkv.domain.history;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds records in a history, by their places or by their keys. The caller checks the history's
 * floor after it has read, since dropped records are simply not found.
 *
 * <p>For one thread at a time. The methods may wait for the disk, and throw a {@link
 * DamagedHistoryException} if they need a block that cannot be read.
 */
public final class HistoryReader {
  private static final int RECORDS_AHEAD = 256;

  /** The number of index pages from which it may be cheaper to read the blocks themselves. */
  private static final int MANY_PAGES = 8;

  /** A walk through blocks goes on while one of so many changes is wanted. */
  private static final int SPARSE_CHANGES = 16;

  private final ChangeHistory history;
  private final KeySpace keys;
  private @Nullable Mark decodedEnd;
  private List<HistoryRecord> decoded = List.of();
  private @Nullable Mark openedEnd;
  private LongFunction<@Nullable KeyChange> opened = _ -> null;

  public HistoryReader(ChangeHistory history, KeySpace keys) {
    this.history = history;
    this.keys = keys;
  }

  /** Returns the history that is read. A snapshot may give the state another one. */
  public ChangeHistory history() {
    return history;
  }

  /** Returns a cursor at the first record whose end passes a test that all later places pass. */
  public HistoryCursor cursor(Predicate<Mark> isReached) {
    return new HistoryCursor(this, isReached, 0);
  }

  /** Returns a cursor at the first record with a later revision. */
  public HistoryCursor cursorAfter(long revision) {
    return cursor(mark -> mark.revision() > revision);
  }

  /** Returns a cursor at a position, which may lie within a revision. */
  public HistoryCursor cursorAt(long position) {
    return new HistoryCursor(this, mark -> mark.position() > position, position);
  }

  /** Returns the first record or piece whose end passes the test; null if there is none. */
  public @Nullable HistoryRecord first(Predicate<Mark> isReached) {
    List<HistoryRecord> found = read(isReached, 1);
    return found.isEmpty() ? null : found.getFirst();
  }

  /** Returns the last place that does not pass the test, or the oldest one if all do. */
  public Mark before(Predicate<Mark> isReached) {
    Mark end = history.end();
    HistoryRecord next = isReached.test(end) ? first(isReached) : null;
    return next == null ? end : next.from();
  }

  /** Returns the position of the first record with a later revision. */
  long positionAfter(long revision) {
    try {
      return before(mark -> mark.revision() > revision).position();
    } catch (DamagedHistoryException e) {
      HistoryBlock damaged = history.find(mark -> mark.revision() > revision, 0).block();
      if (damaged == null || damaged.from().revision() != revision || damaged.from().left() > 0) {
        throw e;
      }
      return damaged.from().position(); // only moved keys can lie between the two
    }
  }

  List<HistoryRecord> read(Predicate<Mark> isReached) {
    return read(isReached, RECORDS_AHEAD);
  }

  private List<HistoryRecord> read(Predicate<Mark> isReached, int atMost) {
    ChangeHistory.Found found = history.find(isReached, atMost);
    HistoryBlock block = found.block();
    if (block == null) {
      return found.records();
    }
    List<HistoryRecord> records = decode(block);
    int from = Ring.search(records, record -> isReached.test(record.to()));
    return records.subList(from, Math.min(records.size(), from + atMost)).stream()
        .map(record -> withValues(record, block))
        .toList();
  }

  private List<HistoryRecord> decode(HistoryBlock block) {
    if (!block.to().equals(decodedEnd)) {
      decoded = block.read(history.store().codec());
      decodedEnd = block.to();
    }
    return decoded;
  }

  private LongFunction<@Nullable KeyChange> open(HistoryBlock block) {
    if (!block.to().equals(openedEnd)) {
      opened = block.open(history.store().codec());
      openedEnd = block.to();
    }
    return opened;
  }

  /** Returns the change at a position, as a piece of its record; null if it was dropped. */
  @Nullable HistoryRecord at(long position) {
    ChangeHistory.Found found = history.find(mark -> mark.position() > position, 1);
    HistoryBlock block = found.block();
    List<HistoryRecord> records = block == null ? found.records() : decode(block);
    int at = Ring.search(records, record -> record.to().position() > position);
    if (at == records.size() || records.get(at).from().position() > position) {
      return null;
    }
    HistoryRecord piece = records.get(at).slice(position, position + 1);
    if (piece.changes().changes().isEmpty()) {
      long revision = piece.to().revision();
      throw new DamagedHistoryException(
          revision,
          revision,
          new UnreadableValueException(
              "the index names a change that the block lacks", new NoSuchElementException()));
    }
    return block == null ? piece : withValues(piece, block);
  }

  /**
   * Returns the version that the change at a position has replaced; null if it was dropped.
   *
   * <p>Neighbouring keys may have been written at any times. Each page of a scan may then need a
   * few changes of every block, so only those are decoded.
   */
  @Nullable VersionedValue replacedAt(long position) {
    HistoryBlock block = history.find(mark -> mark.position() > position, 0).block();
    if (block != null && !block.to().equals(decodedEnd)) {
      KeyChange change = open(block).apply(position);
      if (change != null) {
        return withValues(change, position, block, history, keys).before();
      }
    }
    HistoryRecord piece = at(position);
    return piece == null ? null : piece.changeAt(position).before();
  }

  /** Links the values that the block does not hold. */
  private HistoryRecord withValues(HistoryRecord record, HistoryBlock block) {
    List<KeyChange> changes = record.changes().changes();
    List<KeyChange> linked = null;
    for (int i = 0; i < changes.size(); i++) {
      KeyChange change = changes.get(i);
      if (change.now() instanceof VersionedValue.Stored
          || change.before() instanceof VersionedValue.Stored) {
        linked = linked == null ? new ArrayList<>(changes) : linked;
        linked.set(i, withValues(change, record.from().position() + i, block, history, keys));
      }
    }
    return linked == null ? record : record.with(linked);
  }

  /** This method is static, so that no value keeps a decoded block in memory. */
  private static KeyChange withValues(
      KeyChange change, long position, HistoryBlock block, ChangeHistory history, KeySpace keys) {
    VersionedValue now = change.now();
    VersionedValue before = change.before();
    if (now instanceof VersionedValue.Stored) {
      now =
          now.with(
              LazyValue.of(
                  now.value().size(),
                  () -> new HistoryReader(history, keys).writtenBy(change, position)));
    }
    if (before instanceof VersionedValue.Stored) {
      Value value =
          change.now().sharesValueWith(before) ? now.value() : block.attachmentAt(position);
      before = value != null && value.size() == before.value().size() ? before.with(value) : before;
    }
    return change.with(now, before);
  }

  /**
   * Finds the value that a change has written: at its key, or at the change that has replaced it.
   */
  private @Nullable Value writtenBy(KeyChange change, long position) {
    VersionedValue current = current(change.key());
    if (current != null && hasSameValue(current, change.now())) {
      return current.value();
    }
    long at = position;
    while (true) {
      IndexEntry entry = nextChange(change.key(), at + 1);
      if (entry == null) {
        return current == null || current.isTombstone() || position < history.first().position()
            ? null
            : current.value();
      }
      at = entry.position();
      HistoryRecord piece = at(at);
      VersionedValue before = piece == null ? null : piece.changeAt(at).before();
      if (piece == null || before == null || position < history.first().position()) {
        return null;
      }
      if (!piece.changeAt(at).now().sharesValueWith(before)) {
        return before.value();
      }
    }
  }

  private static boolean hasSameValue(VersionedValue one, VersionedValue other) {
    return one.createRevision() == other.createRevision()
        && one.version() == other.version()
        && one.value().size() == other.value().size();
  }

  /**
   * Returns a key's version after the newest record. It may be missing if a later record has
   * replaced it.
   */
  @Nullable VersionedValue current(Key key) {
    long revision = history.end().revision();
    VersionedValue newest = keys.newest(key);
    return newest == null ? null : newest.at(revision);
  }

  /** Returns the key's first change from a position on; null if there is none. */
  @Nullable IndexEntry nextChange(Key key, long position) {
    ChangeHistory.Index index = history.index(Integer.MAX_VALUE);
    List<IndexEntry> found = new ArrayList<>();
    for (IndexSegment segment : index.segments()) {
      visit(segment, KeyRange.of(key), position, false, entry -> !found.add(entry));
      if (!found.isEmpty()) {
        return found.getFirst();
      }
    }
    IndexEntry.collect(index.pending(), key::equals, found::add);
    return found.stream().filter(entry -> entry.position() >= position).findFirst().orElse(null);
  }

  /**
   * Passes a segment's entries in the range and from the position on, until the visitor returns
   * false.
   */
  void visit(
      IndexSegment segment,
      KeyRange range,
      long position,
      boolean reverse,
      Predicate<IndexEntry> visitor) {
    List<HistoryPart.Page> pages =
        segment.to() <= position ? List.of() : segment.pagesOf(range, position);
    for (HistoryPart.Page page : reverse ? pages.reversed() : pages) {
      List<IndexEntry> all = entries(segment, page);
      int end = Ring.search(all, entry -> !range.reachesUpTo(entry.key()));
      List<IndexEntry> inRange =
          all.subList(
              Math.min(end, Ring.search(all, entry -> range.reachesDownTo(entry.key()))), end);
      for (IndexEntry entry : reverse ? inRange.reversed() : inRange) {
        if (entry.position() >= position && !visitor.test(entry)) {
          return;
        }
      }
    }
  }

  /** Reads a page. A damaged one only costs time, since the blocks have the same keys. */
  private List<IndexEntry> entries(IndexSegment segment, HistoryPart.Page page) {
    try {
      return history.store().codec().entries(page.value());
    } catch (UnreadableValueException e) {
      List<HistoryPart.Page> pages = segment.pages();
      int next = Ring.search(pages, other -> other.first().compareTo(page.first()) > 0);
      return entriesInBlocks(segment).stream()
          .filter(entry -> entry.compareTo(page.first()) >= 0)
          .filter(entry -> next == pages.size() || entry.compareTo(pages.get(next).first()) < 0)
          .sorted()
          .toList();
    }
  }

  /** Returns the entries of a segment, in any order. */
  List<IndexEntry> allEntries(IndexSegment segment) {
    try {
      List<IndexEntry> all = new ArrayList<>();
      segment.pages().forEach(page -> all.addAll(history.store().codec().entries(page.value())));
      return all;
    } catch (UnreadableValueException e) {
      return entriesInBlocks(segment);
    }
  }

  private List<IndexEntry> entriesInBlocks(IndexSegment segment) {
    List<IndexEntry> all = new ArrayList<>();
    for (HistoryBlock block = history.blockAt(segment.from());
        block != null && block.to().position() <= segment.to();
        block = history.blockAt(block.to().position())) {
      IndexEntry.collect(decode(block), _ -> true, all::add);
    }
    return all;
  }

  /**
   * Passes the changes of some keys to the visitor, the newest first, until it returns false. Each
   * piece has one change.
   *
   * @param after the revision before the oldest one to visit
   * @param upTo the newest revision to visit
   */
  public void visitBack(
      List<KeyRange> ranges, long after, long upTo, Predicate<HistoryRecord> visitor) {
    long end = positionAfter(upTo);
    HistoryBlock oldest = history.find(mark -> mark.revision() > after, 0).block();
    long first =
        (oldest == null ? before(mark -> mark.revision() > after) : oldest.from()).position();
    ChangeHistory.Index index = history.index(Integer.MAX_VALUE);
    Predicate<HistoryRecord> shown =
        piece -> piece.to().revision() > after && (!piece.hasKeys() || visitor.test(piece));
    KeyRanges wanted = KeyRanges.of(ranges);
    for (HistoryRecord record : index.pending().reversed()) {
      long least = Math.max(first, Math.max(record.from().position(), index.boundary().position()));
      for (long at = Math.min(end, record.to().position()) - 1;
          record.hasKeys() && at >= least;
          at--) {
        if (wanted.contains(record.changeAt(at).key()) && !shown.test(record.slice(at, at + 1))) {
          return;
        }
      }
    }
    for (IndexSegment segment : index.segments().reversed()) {
      long from = Math.max(first, segment.from());
      long to = Math.min(end, segment.to());
      if (from < to && !visitBack(segment, wanted, from, to, shown)) {
        return;
      }
    }
  }

  /**
   * Visits the wanted changes between two positions of a segment. Returns false to end the visit.
   *
   * <p>The index is ordered by keys, so it lists all changes of a large folder even if the visitor
   * takes only a few. Page by page, that would take quadratic time. So the walk reads the blocks
   * themselves for as long as they have many wanted keys.
   */
  private boolean visitBack(
      IndexSegment segment,
      KeyRanges wanted,
      long from,
      long to,
      Predicate<HistoryRecord> visitor) {
    // Many ranges may lie in one page, which is decoded only once.
    List<HistoryPart.Page> pages =
        wanted.parts().stream()
            .flatMap(range -> segment.pagesOf(range, from).stream())
            .filter(Collections.newSetFromMap(new IdentityHashMap<>())::add)
            .toList();
    for (long end = to; end > from; ) {
      long start = from;
      List<IndexEntry> dense = null;
      HistoryBlock block = pages.size() < MANY_PAGES ? null : history.blockAt(end - 1);
      if (block != null) {
        dense = denseEntries(block, wanted);
        start = dense == null ? from : Math.max(from, block.from().position());
      }
      Stream<IndexEntry> entries =
          dense != null
              ? dense.stream()
              : pages.stream()
                  .flatMap(page -> entries(segment, page).stream())
                  .filter(entry -> wanted.contains(entry.key()));
      if (!visitBack(entries, start, end, visitor)) {
        return false;
      }
      end = start;
    }
    return true;
  }

  private boolean visitBack(
      Stream<IndexEntry> entries, long from, long to, Predicate<HistoryRecord> visitor) {
    long[] positions =
        entries
            .mapToLong(IndexEntry::position)
            .filter(at -> at >= from && at < to)
            .sorted()
            .toArray();
    for (int i = positions.length - 1; i >= 0; i--) {
      HistoryRecord piece = at(positions[i]);
      if (piece == null || !visitor.test(piece)) {
        return false;
      }
    }
    return true;
  }

  /** Returns the wanted changes of a block; null if they are few, or the block is damaged. */
  private @Nullable List<IndexEntry> denseEntries(HistoryBlock block, KeyRanges wanted) {
    List<IndexEntry> found = new ArrayList<>();
    try {
      IndexEntry.collect(decode(block), wanted::contains, found::add);
    } catch (DamagedHistoryException _) {
      return null; // the index tells whether the block is needed
    }
    long changes = block.to().position() - block.from().position();
    return (long) found.size() * SPARSE_CHANGES < changes ? null : found;
  }

  /**
   * Returns the ends of the records after a position that resolve a transaction prepared by this
   * revision.
   */
  public List<Mark> resolving(long position, long prepared) {
    List<HistoryRecord> records = new ArrayList<>();
    ChangeHistory.Found found;
    long at = position;
    do {
      long from = at;
      found = history.find(mark -> mark.position() > from, Integer.MAX_VALUE);
      HistoryBlock block = found.block();
      List<HistoryRecord> next =
          block != null && block.leastPrepared() <= prepared ? decode(block) : found.records();
      next.stream()
          .filter(record -> record.to().position() > from && record.prepared() <= prepared)
          .forEach(records::add);
      at = block == null ? at : block.to().position();
    } while (found.block() != null);
    return records.stream().map(HistoryRecord::to).toList();
  }
}
