package io.raftkv.domain.history;

import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.MemoryEstimate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The sorted index of the changes between two positions. Each block gets a segment in the heap.
 * Neighbours are merged until a segment is large enough to be closed, and goes to the disk.
 *
 * @param weight the memory of the entries if all are decoded, in bytes
 */
record IndexSegment(long from, long to, long weight, int level, List<HistoryPart.Page> pages) {
  static final int OF_BLOCK = 0;
  static final int MERGED = 1;
  static final int CLOSED = 2;

  private static final int OVERHEAD_BYTES = 64;

  IndexSegment {
    pages = List.copyOf(pages);
  }

  /** Sorts the entries, and encodes them into pages of about this weight. */
  static IndexSegment of(
      long from, long to, int level, List<IndexEntry> entries, long pageWeight, BlockStore store) {
    Collections.sort(entries);
    List<HistoryPart.Page> pages = new ArrayList<>();
    long weight = 0;
    for (int first = 0; first < entries.size(); ) {
      int end = first;
      for (long full = weight + pageWeight; end < entries.size() && weight < full; end++) {
        weight += entries.get(end).weight();
      }
      Value page = store.codec().encodeEntries(entries.subList(first, end), level == CLOSED);
      pages.add(
          new HistoryPart.Page(entries.get(first), level == CLOSED ? store.keepBlock(page) : page));
      first = end;
    }
    return new IndexSegment(from, to, weight, level, pages);
  }

  /** Returns the segment with its pages in the heap. May wait for the disk. */
  IndexSegment inHeap() {
    List<HistoryPart.Page> read =
        pages.stream()
            .map(one -> new HistoryPart.Page(one.first(), one.value().inMemory()))
            .toList();
    return new IndexSegment(from, to, weight, level, read);
  }

  /** Returns what the segment counts as in the {@link Retention}. */
  long bytes() {
    long bytes = OVERHEAD_BYTES;
    for (HistoryPart.Page page : pages) {
      bytes += MemoryEstimate.inHistory(page.value(), page.first().weight());
    }
    return bytes;
  }

  /** Returns the pages that may have keys of the range, the first of them from this position on. */
  List<HistoryPart.Page> pagesOf(KeyRange range, long position) {
    int above =
        Ring.search(
            pages,
            page ->
                range.reachesDownTo(page.first().key())
                    && (page.first().position() > position
                        || !page.first().key().equals(range.from())));
    int end = Ring.search(pages, page -> !range.reachesUpTo(page.first().key()));
    return pages.subList(Math.min(Math.max(0, above - 1), end), end);
  }
}
