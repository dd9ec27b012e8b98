package io.raftkv.domain.history;

import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.mvcc.KeySpace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Moves the pending records of a history into blocks, and merges their index. Any thread may call
 * the methods, which take turns, and may wait for the disk.
 */
public final class HistoryPacker {
  private static final int BLOCK_BYTES_MIN = 256;
  private static final int BLOCK_BYTES_MAX = 128 << 10;
  private static final long SEGMENT_WEIGHT_MAX = 12 << 20;

  /** A small history has at least this many blocks, and segments. */
  private static final int BLOCKS_MIN = 32;

  private static final int SEGMENTS_MIN = 5;

  /** The number of blocks whose segments are merged in the heap. */
  private static final int MERGED_BLOCKS = 32;

  /** The bytes of a bulk removal to pack for each byte that is written behind it. */
  private static final int PACKED_PER_WRITTEN = 8;

  /** The number of blocks that may wait behind a bulk removal while its packing pauses. */
  private static final int WAITING_BLOCKS_MAX = 8;

  /** Fair, so that the apply thread waits for one block, not for all. */
  private final ReentrantLock turn = new ReentrantLock(true);

  private final ChangeHistory history;
  private final KeySpace keys;
  private long owedBytes; // negative if the apply thread has packed ahead

  public HistoryPacker(ChangeHistory history, KeySpace keys) {
    this.history = history;
    this.keys = keys;
  }

  static int blockBytes(ChangeHistory history) {
    return Math.clamp(history.scaleBytes() / BLOCKS_MIN, BLOCK_BYTES_MIN, BLOCK_BYTES_MAX);
  }

  /** Returns whether enough records are pending for a block. Does not wait. */
  public boolean isDue() {
    return history.hasBlocks() && history.pendingBytes() >= blockBytes(history);
  }

  /** Returns whether the next block is of a bulk removal that few records follow. Does not wait. */
  public boolean mayPause() {
    return history.isPackingBulkRemoval()
        && history.backlogBytes() < (long) WAITING_BLOCKS_MAX * blockBytes(history);
  }

  /**
   * Packs records while too many are pending. That slows the writes down to the packer's speed. Of
   * a bulk removal, the next batch packs only a share by its own size. Apply thread only.
   */
  public void limitBacklog(CommandBatch next) {
    boolean isCharged = false;
    while (isDue() && history.hasBacklog()) {
      if (history.isPackingBulkRemoval()) {
        if (!isCharged) {
          isCharged = true;
          owedBytes =
              Math.min(0, owedBytes)
                  + PACKED_PER_WRITTEN
                      * next.commands().stream().mapToLong(Command::approximateBytes).sum();
        }
        if (owedBytes <= 0) {
          return;
        }
        owedBytes -= blockBytes(history);
      }
      packBlock();
    }
  }

  /** Packs one block, if one is due. */
  public void packBlock() {
    inTurn(
        () -> {
          ChangeHistory.Index index = history.index(HistoryRecord.PIECE_CHANGES);
          if (isDue() && !index.pending().isEmpty()) {
            history.store().awaitRoom();
            BlockBuilder builder =
                new BlockBuilder(
                        history.store(),
                        index.boundary(),
                        blockBytes(history),
                        HistoryRecord.PIECE_CHANGES)
                    .addAll(index.pending());
            history.addPacked(kept(builder.block()), builder.segment());
            mergeIfDue();
          }
        });
  }

  void inTurn(Runnable work) {
    turn.lock();
    try {
      work.run();
    } finally {
      turn.unlock();
    }
  }

  private HistoryBlock kept(HistoryBlock block) {
    return block.with(history.store().keepBlock(block.value()));
  }

  private void mergeIfDue() {
    List<IndexSegment> all = history.index(0).segments();
    List<IndexSegment> open = newestBelow(IndexSegment.CLOSED, all);
    List<IndexSegment> ofBlocks = newestBelow(IndexSegment.MERGED, open);
    long weight = open.stream().mapToLong(IndexSegment::weight).sum();
    if (weight > Math.min(SEGMENT_WEIGHT_MAX, history.scaleBytes() / SEGMENTS_MIN)) {
      merge(open, IndexSegment.CLOSED);
    } else if (ofBlocks.size() >= MERGED_BLOCKS) {
      merge(ofBlocks, IndexSegment.MERGED);
    }
  }

  private static List<IndexSegment> newestBelow(int level, List<IndexSegment> segments) {
    int from = segments.size();
    while (from > 0 && segments.get(from - 1).level() < level) {
      from--;
    }
    return segments.subList(from, segments.size());
  }

  /**
   * Replaces neighbours by one segment, without the keys of dropped blocks. Returns false at
   * damage.
   */
  private boolean tryMerge(List<IndexSegment> segments, int level) {
    List<IndexEntry> entries = new ArrayList<>();
    HistoryReader reader = new HistoryReader(history, keys);
    long from = Math.max(segments.getFirst().from(), history.first().position());
    try {
      segments.forEach(segment -> entries.addAll(reader.allEntries(segment)));
    } catch (UnreadableValueException e) {
      return false;
    }
    entries.removeIf(entry -> entry.position() < from);
    history.put(
        IndexSegment.of(
            from, segments.getLast().to(), level, entries, blockBytes(history), history.store()));
    return true;
  }

  /** Closing the newest segment keeps a damaged one out of all later merges. */
  private void merge(List<IndexSegment> segments, int level) {
    if (!tryMerge(segments, level)) {
      var _ = tryMerge(List.of(segments.getLast()), IndexSegment.CLOSED);
    }
  }

  /**
   * Writes a segment anew, if need be from its blocks. Returns false if one of them is damaged,
   * too.
   */
  boolean rewrite(IndexSegment segment) {
    return tryMerge(List.of(segment), segment.level());
  }

  /**
   * Drops the history before a revision, so that no block keeps a value that was replaced by then.
   *
   * @param owned the keys that the group served at that revision. Later records go too if they have
   *     earlier values of other keys, which their new group may have replaced
   */
  public void erase(long revision, KeyRanges owned) {
    inTurn(
        () -> {
          history.dropBefore(revision);
          Mark cut = lastErased(revision, owned);
          history.dropUpTo(cut);
          HistoryBlock first = history.blockAt(cut.position());
          if (first != null && first.from().position() < cut.position()) {
            history.put(kept(copy(cut, first.to().position() - cut.position())));
          }
          List<IndexSegment> segments = history.index(0).segments();
          if (!segments.isEmpty() && segments.getFirst().from() < history.first().position()) {
            var _ = rewrite(segments.getFirst());
          }
        });
  }

  private Mark lastErased(long revision, KeyRanges owned) {
    Mark cut = history.first();
    long floor = history.floor();
    long upTo = Math.max(revision, floor);
    long end = history.end().position();
    HistoryCursor cursor = new HistoryReader(history, keys).cursorAt(cut.position());
    for (Mark at = cut; at.position() < end && (at.revision() <= upTo || !owned.isAll()); ) {
      try {
        HistoryRecord next = cursor.next();
        if (next == null) {
          break;
        }
        at = next.to();
        boolean isErased =
            at.revision() <= upTo
                ? at.revision() < floor
                    || next.replaces()
                    || (next.hasKeys() && at.revision() <= Math.max(floor, cut.revision()))
                : hasMovedValue(next, upTo, owned);
        cut = isErased ? at : cut;
      } catch (DamagedHistoryException e) {
        HistoryBlock damaged = history.blockAt(at.position());
        if (e.isPassing() || damaged == null) {
          throw e;
        }
        cut = at.revision() <= upTo ? damaged.to() : cut;
        at = damaged.to();
        cursor = new HistoryReader(history, keys).cursorAt(at.position());
      }
    }
    return cut;
  }

  private static boolean hasMovedValue(HistoryRecord record, long upTo, KeyRanges owned) {
    return record.kind() == HistoryRecord.Kind.MOVED
        && record.changes().changes().stream()
            .anyMatch(
                change ->
                    change.before() != null
                        && change.before().modRevision() <= upTo
                        && !owned.contains(change.key()));
  }

  /**
   * Returns a block in the heap with so many positions, or with fewer if the history lacks some.
   */
  HistoryBlock copy(Mark from, long positions) {
    BlockBuilder builder = new BlockBuilder(history.store(), from, Long.MAX_VALUE, positions);
    HistoryCursor cursor = new HistoryReader(history, keys).cursorAt(from.position());
    while (!builder.isFull()) {
      HistoryRecord next = cursor.next();
      if (next == null || !next.from().equals(builder.to())) {
        break;
      }
      builder.addAll(List.of(next));
    }
    return builder.block();
  }
}
