package io.raftkv.domain.history;

import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The encoded records between two places.
 *
 * @param leastPrepared the least {@link HistoryRecord#prepared} of the records
 */
record HistoryBlock(
    Mark from, Mark to, long leastPrepared, Value value, List<HistoryPart.Attachment> attachments) {
  private static final int OVERHEAD_BYTES = 100;
  private static final int ATTACHMENT_BYTES = 20;

  HistoryBlock {
    attachments = List.copyOf(attachments);
  }

  HistoryBlock with(Value other) {
    return new HistoryBlock(from, to, leastPrepared, other, attachments);
  }

  /** Returns the block with its bytes and its attachments in the heap. May wait for the disk. */
  HistoryBlock inHeap() {
    List<HistoryPart.Attachment> read =
        attachments.stream()
            .map(one -> new HistoryPart.Attachment(one.offset(), one.value().inMemory()))
            .toList();
    return new HistoryBlock(from, to, leastPrepared, value.inMemory(), read);
  }

  /** Returns what the block counts as in the {@link Retention}. */
  long bytes() {
    long bytes = MemoryEstimate.inHistory(value, OVERHEAD_BYTES);
    for (HistoryPart.Attachment attachment : attachments) {
      bytes += MemoryEstimate.inHistory(attachment.value(), ATTACHMENT_BYTES);
    }
    return bytes;
  }

  long diskBytes() {
    return value.size() + attachments.stream().mapToLong(one -> one.value().size()).sum();
  }

  /**
   * Returns the large value that the change at the position has replaced; null if there is none.
   */
  @Nullable Value attachmentAt(long position) {
    long offset = position - from.position();
    int at = Ring.search(attachments, attachment -> attachment.offset() >= offset);
    return at < attachments.size() && attachments.get(at).offset() == offset
        ? attachments.get(at).value()
        : null;
  }

  /** Reads the records, as {@link HistoryCodec#records} returns them. */
  List<HistoryRecord> read(HistoryCodec codec) {
    return decoded(() -> codec.records(value, from, to));
  }

  /** Opens the block for reads of single changes, as {@link HistoryCodec#changes} does. */
  LongFunction<@Nullable KeyChange> open(HistoryCodec codec) {
    return decoded(() -> codec.changes(value, from, to));
  }

  private <T> T decoded(Supplier<T> decoding) {
    try {
      return decoding.get();
    } catch (UnreadableValueException e) {
      long first = Math.min(to.revision(), from.revision() + (from.left() == 0 ? 1 : 0));
      throw new DamagedHistoryException(first, to.revision(), e);
    }
  }
}
