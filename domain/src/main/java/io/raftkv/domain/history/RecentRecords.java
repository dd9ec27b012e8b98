package io.raftkv.domain.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The newest records, in the heap. Those after the {@link #boundary} are <em>pending</em>: no block
 * has them. Those before it are a cache, of packed records or of dropped ones. Not thread-safe.
 */
final class RecentRecords {
  /** The time for which readers under way still find a dropped record. */
  private static final long GRACE_MILLIS = 10_000;

  private final Ring<Slot> slots = new Ring<>();
  private int cached;
  private long cachedBytes;
  private long pendingBytes;
  private long eventBytes; // the part of those that events take
  private Mark boundary;

  /** A record with its memory. */
  private record Slot(HistoryRecord record, long bytes) {
    long eventBytes() {
      return record.changes().changes().isEmpty() ? bytes : record.eventBytes();
    }
  }

  RecentRecords(Mark beginning) {
    boundary = beginning;
  }

  Mark boundary() {
    return boundary;
  }

  /** Returns the place before the oldest record. */
  Mark first() {
    return slots.isEmpty() ? boundary : slots.getFirst().record.from();
  }

  long pendingBytes() {
    return pendingBytes;
  }

  long eventBytes() {
    return eventBytes;
  }

  /** Returns the memory of the pending records after the oldest, which may be of any size. */
  long backlogBytes() {
    return cached == slots.size() ? 0 : pendingBytes - slots.get(cached).bytes;
  }

  void add(HistoryRecord record) {
    long bytes = record.changes().approximateBytes() + record.eventBytes();
    slots.add(new Slot(record, bytes));
    pendingBytes += bytes;
    eventBytes += slots.getLast().eventBytes();
  }

  @Nullable HistoryRecord oldestPending() {
    return cached == slots.size() ? null : slots.get(cached).record;
  }

  /** Returns pending records, the oldest first. That one may begin before the boundary. */
  List<HistoryRecord> pending(int atMost) {
    return copy(cached, atMost);
  }

  /** Returns records from the first one whose end passes the test. */
  List<HistoryRecord> from(Predicate<Mark> isReached, int atMost) {
    return copy(Ring.search(slots, slot -> isReached.test(slot.record.to())), atMost);
  }

  private List<HistoryRecord> copy(int from, int atMost) {
    int count = Math.min(atMost, slots.size() - from);
    List<HistoryRecord> records = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      records.add(slots.get(from + i).record);
    }
    return records;
  }

  /** Returns the record that has reached or skipped the revision; null if there is none. */
  @Nullable HistoryRecord reaching(long revision) {
    if (slots.isEmpty()) {
      return null;
    }
    int last = slots.size() - 1;
    int at =
        Math.clamp(
            last
                - (slots.get(last).record.to().revision()
                    - Math.min(revision, Long.MAX_VALUE - last)),
            0,
            last);
    if (!reaches(at, revision)) { // the guess holds if each later record has the next revision
      at = Math.min(last, Ring.search(slots, slot -> slot.record.to().revision() >= revision));
    }
    return reaches(at, revision) ? slots.get(at).record : null;
  }

  private boolean reaches(int at, long revision) {
    HistoryRecord record = slots.get(at).record;
    return record.from().revision() < revision && revision <= record.to().revision();
  }

  /** Moves the boundary on, since the records before this place are packed or dropped. */
  void advance(Mark to) {
    boundary = to;
    while (cached < slots.size() && slots.get(cached).record.to().position() <= to.position()) {
      Slot passed = slots.get(cached++);
      pendingBytes -= passed.bytes;
      eventBytes -= passed.eventBytes();
      cachedBytes += passed.bytes;
    }
  }

  /** Shrinks the cache to a size, and ends the grace of the records up to the floor. */
  void trim(long bytesMax, long floor) {
    while (cached > 0 && (cachedBytes > bytesMax || isOverdue(slots.getFirst().record, floor))) {
      cachedBytes -= slots.removeFirst().bytes;
      cached--;
    }
  }

  private boolean isOverdue(HistoryRecord record, long floor) {
    return record.to().revision() <= floor
        && Math.abs(slots.getLast().record.changes().atMillis() - record.changes().atMillis())
            > GRACE_MILLIS;
  }
}
