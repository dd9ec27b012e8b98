package io.raftkv.domain.history;

import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.ownership.TransferJournal;
import java.util.List;
import java.util.function.Consumer;

/** The blocks and pending records of a history at one moment, for a snapshot. Immutable. */
public final class HistoryImage {
  private final ChangeHistory history;
  private final HistoryPart.Beginning beginning;
  private final List<TransferJournal.Entry> transfers;
  private final List<HistoryBlock> blocks;
  private final ChangeHistory.Index index;

  HistoryImage(
      ChangeHistory history,
      HistoryPart.Beginning beginning,
      List<TransferJournal.Entry> transfers,
      List<HistoryBlock> blocks,
      ChangeHistory.Index index) {
    this.history = history;
    this.beginning = beginning;
    this.transfers = transfers;
    this.blocks = blocks;
    this.index = index;
  }

  /** Returns whether there is nothing to store. */
  public boolean isEmpty() {
    return blocks.isEmpty() && index.pending().isEmpty();
  }

  /** Works as {@link ChangeHistory#floor}. */
  public long floor() {
    return beginning.floor();
  }

  /**
   * Passes the parts to the visitor. The pending records become blocks that only the snapshot has.
   */
  public void forEach(Consumer<HistoryPart> visitor) {
    visitor.accept(beginning);
    transfers.forEach(entry -> visitor.accept(new HistoryPart.Transfer(entry)));
    blocks.forEach(block -> visit(block, visitor));
    index.segments().forEach(segment -> visit(segment, visitor));
    Mark at = index.boundary();
    for (List<HistoryRecord> rest = index.pending(); !rest.isEmpty(); ) {
      BlockBuilder builder =
          new BlockBuilder(
                  history.store(),
                  at,
                  HistoryPacker.blockBytes(history),
                  HistoryRecord.PIECE_CHANGES)
              .addAll(rest);
      visit(builder.block(), visitor);
      visit(builder.segment(), visitor);
      at = builder.to();
      int next =
          Ring.search(index.pending(), record -> record.to().position() > builder.to().position());
      rest = index.pending().subList(next, index.pending().size());
    }
  }

  /** Passes the blocks, attachments and index pages that lie outside the heap to the visitor. */
  public void forEachStored(Consumer<StoredValue> visitor) {
    Consumer<HistoryPart> stored =
        part -> {
          if (part.value() instanceof StoredValue value) {
            visitor.accept(value);
          }
        };
    blocks.forEach(block -> visit(block, stored));
    index.segments().forEach(segment -> visit(segment, stored));
  }

  private static void visit(HistoryBlock block, Consumer<HistoryPart> visitor) {
    block.attachments().forEach(visitor);
    visitor.accept(new HistoryPart.Block(block.to(), block.leastPrepared(), block.value()));
  }

  private static void visit(IndexSegment segment, Consumer<HistoryPart> visitor) {
    segment.pages().forEach(visitor);
    visitor.accept(new HistoryPart.Segment(segment.to(), segment.weight(), segment.level()));
  }
}
