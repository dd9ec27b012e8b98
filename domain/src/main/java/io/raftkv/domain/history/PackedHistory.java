package io.raftkv.domain.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The blocks of a history, and the segments of their index, the oldest first. Not thread-safe. */
final class PackedHistory {
  private final Ring<HistoryBlock> blocks = new Ring<>();
  private List<IndexSegment> segments = List.of(); // replaced as a whole, so readers may keep it
  private long bytes;

  List<HistoryBlock> blocks() {
    return blocks;
  }

  List<IndexSegment> segments() {
    return segments;
  }

  /** Returns what blocks and index count as in the {@link Retention}. */
  long bytes() {
    return bytes;
  }

  /** Returns the first block whose end passes the test; null if there is none. */
  @Nullable HistoryBlock find(Predicate<Mark> isReached) {
    int at = Ring.search(blocks, block -> isReached.test(block.to()));
    return at == blocks.size() ? null : blocks.get(at);
  }

  void add(HistoryBlock block) {
    blocks.add(block);
    bytes += block.bytes();
  }

  /** Replaces the block that has the same end, and returns whether there still is one. */
  boolean replace(HistoryBlock block) {
    int at = Ring.search(blocks, known -> known.to().position() >= block.to().position());
    boolean isKept = at < blocks.size() && blocks.get(at).to().equals(block.to());
    if (isKept) {
      bytes += block.bytes() - blocks.set(at, block).bytes();
    }
    return isKept;
  }

  /** Adds a segment in place of those that it overlaps. Returns false if its blocks are gone. */
  boolean put(IndexSegment segment) {
    if (blocks.isEmpty() || segment.to() <= blocks.getFirst().from().position()) {
      return false;
    }
    splice(
        Ring.search(segments, known -> known.to() > segment.from()),
        Ring.search(segments, known -> known.from() >= segment.to()),
        List.of(segment));
    return true;
  }

  /** Replaces the blocks, attachments and pages that lie in files by copies in the heap. */
  void readIntoHeap() {
    List.copyOf(blocks).forEach(block -> replace(block.inHeap()));
    segments.forEach(segment -> put(segment.inHeap()));
  }

  void removeFirst() {
    HistoryBlock oldest = blocks.removeFirst();
    bytes -= oldest.bytes();
    if (!segments.isEmpty() && segments.getFirst().to() <= oldest.to().position()) {
      splice(0, 1, List.of());
    }
  }

  private void splice(int from, int to, List<IndexSegment> others) {
    List<IndexSegment> next = new ArrayList<>(segments);
    next.subList(from, to).forEach(removed -> bytes -= removed.bytes());
    next.subList(from, to).clear();
    others.forEach(added -> bytes += added.bytes());
    next.addAll(from, others);
    segments = next;
  }
}
