package io.raftkv.domain.history;

import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.MemoryEstimate;
import io.raftkv.domain.mvcc.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the records of one block. A change has both its versions there, so a block can be read
 * without any other. Only large values stay outside: the change that replaces one has it as an
 * attachment. For one thread; may wait for values on disk.
 */
final class BlockBuilder {
  private static final int CHANGE_BYTES = 32;

  private final BlockStore store;
  private final Mark from;
  private final long endMax;
  private final List<HistoryRecord> records = new ArrayList<>();
  private final List<HistoryPart.Attachment> attachments = new ArrayList<>();
  private long bytesLeft;
  private long leastPrepared = Long.MAX_VALUE;
  private Mark to;

  /** Begins a block that is full at this size before compression, or with this many positions. */
  BlockBuilder(BlockStore store, Mark from, long bytesMax, long positionsMax) {
    this.store = store;
    this.from = from;
    this.to = from;
    this.bytesLeft = bytesMax;
    this.endMax = from.position() + positionsMax;
  }

  Mark to() {
    return to;
  }

  boolean isFull() {
    return bytesLeft <= 0 || to.position() >= endMax;
  }

  /** Adds as much of the next records as fits. The first may begin before the block's end. */
  BlockBuilder addAll(List<HistoryRecord> next) {
    for (int i = 0; i < next.size() && !isFull(); i++) {
      add(next.get(i));
    }
    return this;
  }

  private void add(HistoryRecord record) {
    List<KeyChange> taken = new ArrayList<>(1);
    long end = record.changes().changes().isEmpty() ? 0 : Math.min(endMax, record.to().position());
    for (long position = to.position(); position < end && bytesLeft > 0; position++) {
      taken.add(packed(record.changeAt(position), position));
    }
    HistoryRecord piece =
        record.slice(to.position(), to.position() + Math.max(1, taken.size())).with(taken);
    records.add(piece);
    ChangeLabel label = piece.changes().label();
    bytesLeft -= piece.eventBytes() + (label == null ? 0 : label.approximateBytes());
    leastPrepared = Math.min(leastPrepared, piece.prepared());
    to = piece.to();
  }

  /** A new key's value on disk is not copied, so filling a store does not write it twice. */
  private KeyChange packed(KeyChange change, long position) {
    VersionedValue now = change.now();
    VersionedValue before = change.before();
    if (before != null && now.sharesValueWith(before)) {
      now = loaded(now);
      before = before.with(now.value());
    } else if (before != null) {
      now = loaded(now);
      before = loaded(before);
      if (before instanceof VersionedValue.Stored) {
        bytesLeft -= MemoryEstimate.inHistory(before.value(), 0);
        attachments.add(
            new HistoryPart.Attachment((int) (position - from.position()), before.value()));
      }
    }
    bytesLeft -= CHANGE_BYTES + change.key().size() + copiedBytes(now) + copiedBytes(before);
    return change.with(now, before);
  }

  private VersionedValue loaded(VersionedValue version) {
    try {
      return version instanceof VersionedValue.Stored
              && version.value().size() < store.attachedBytes()
          ? version.with(version.value().inMemory())
          : version;
    } catch (UnreadableValueException leftForItsRepair) {
      return version;
    }
  }

  private static long copiedBytes(@Nullable VersionedValue version) {
    return version == null || version.isTombstone() || version instanceof VersionedValue.Stored
        ? 0
        : version.value().size();
  }

  /** Returns the block, with its bytes in the heap. */
  HistoryBlock block() {
    // A value that was lost before has no place that a snapshot could name.
    attachments.removeIf(
        one -> one.value() instanceof StoredValue stored && stored.location() instanceof LazyValue);
    return new HistoryBlock(
        from, to, leastPrepared, store.codec().encodeRecords(records), attachments);
  }

  /** Returns the index of the block. */
  IndexSegment segment() {
    List<IndexEntry> entries = new ArrayList<>();
    IndexEntry.collect(records, _ -> true, entries::add);
    return IndexSegment.of(
        from.position(), to.position(), IndexSegment.OF_BLOCK, entries, Integer.MAX_VALUE, store);
  }
}
