package io.raftkv.domain.history;

import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.ownership.TransferJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a history from the parts in a snapshot, and decodes none of its blocks. The snapshot may
 * be of a node with far more room, so blocks beyond the limit go as later ones come. Not
 * thread-safe.
 */
public final class PartLoader {
  private final BlockStore store;
  private final Supplier<Retention> limits;
  private final TransferJournal transfers;
  private final PackedHistory packed = new PackedHistory();
  private final List<HistoryPart.Attachment> attachments = new ArrayList<>();
  private final List<HistoryPart.Page> pages = new ArrayList<>();
  private HistoryPart.@Nullable Beginning beginning;
  private Mark end = Mark.beginning(0, 0, 0);
  private long indexed;
  private boolean hasDropped;

  public PartLoader(BlockStore store, Supplier<Retention> limits, TransferJournal transfers) {
    this.limits = limits;
    this.store = store;
    this.transfers = transfers;
  }

  /**
   * Adds the next part.
   *
   * @throws IllegalArgumentException if the part cannot follow the earlier ones
   */
  public void add(HistoryPart part) {
    require((beginning == null) == (part instanceof HistoryPart.Beginning));
    switch (part) {
      case HistoryPart.Beginning first -> {
        beginning = first;
        end = first.first();
        transfers.forgetUpTo(first.forgotten());
      }
      case HistoryPart.Transfer(TransferJournal.Entry entry) -> transfers.add(entry);
      case HistoryPart.Attachment(int offset, Value value) ->
          attachments.add(new HistoryPart.Attachment(offset, kept(value)));
      case HistoryPart.Block(Mark to, long leastPrepared, Value value) -> {
        require(to.position() > end.position() && to.revision() >= end.revision());
        packed.add(new HistoryBlock(end, to, leastPrepared, kept(value), attachments));
        attachments.clear();
        dropSurplus();
        end = to;
      }
      case HistoryPart.Page page -> pages.add(page);
      case HistoryPart.Segment(long to, long weight, int level) -> {
        require(indexed < to && to <= end.position());
        // The blocks of the segment may have been dropped.
        require(packed.put(new IndexSegment(indexed, to, weight, level, pages)) || hasDropped);
        dropSurplus();
        pages.clear();
        indexed = to;
      }
    }
  }

  /** Bounds the blocks that would lie in the heap. Those in files take little memory. */
  private void dropSurplus() {
    while (store.isInHeap()
        && !packed.blocks().isEmpty()
        && packed.bytes() > limits.get().blockBytes()) {
      packed.removeFirst();
      hasDropped = true;
    }
  }

  private static void require(boolean isInOrder) {
    if (!isInOrder) {
      throw new IllegalArgumentException("the parts of the history are out of order");
    }
  }

  private Value kept(Value value) {
    if (value instanceof StoredValue || value.size() < store.attachedBytes()) {
      return value;
    }
    store.awaitRoom();
    Value kept = store.keepBlock(value);
    store.writeBlock(kept);
    return kept;
  }

  /** Returns the history; null if there was none, or if it does not lead to this revision. */
  public @Nullable ChangeHistory finish(long revision) {
    HistoryPart.Beginning first = beginning;
    if (first == null
        || end.revision() != revision
        || end.left() > 0
        || indexed != end.position()
        || Math.max(first.floor(), first.readFloor()) > revision) {
      return null;
    }
    if (store.isInHeap()) {
      try {
        packed.readIntoHeap(); // the node has had value files, which it will remove
      } catch (UnreadableValueException _) {
        return null; // a start goes on without its history, and logs that
      }
    }
    ChangeHistory history = new ChangeHistory(limits, store, packed, end);
    history.dropUpTo(first.floor());
    history.dropBefore(first.readFloor());
    history.trim();
    return history;
  }
}
