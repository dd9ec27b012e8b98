package io.raftkv.adapters.grpc.etcd.admin;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A writer of files for bbolt, the database in which etcd keeps its data. A file is laid out first
 * and then written from its beginning to its end, so it need not fit into memory.
 *
 * <p>Format: https://github.com/etcd-io/bbolt, version 2, little-endian. The file consists of
 * pages. A page has its number, its kind, the number of its elements, and the number of pages that
 * it covers beyond one. Pages 0 and 1 describe the file, page 2 lists free pages, and page 3 names
 * the buckets. Each bucket is a B+tree.
 */
final class BoltWriter {
  private static final int PAGE = 4096;
  private static final int HEADER = 16;
  private static final int ELEMENT = 16;
  private static final short BRANCH = 1;
  private static final short LEAF = 2;
  private static final short META = 4;
  private static final short FREE_LIST = 16;
  private static final int IS_BUCKET = 1;
  private static final int MAGIC = 0xED0CDAED;
  private static final int VERSION = 2;
  private static final int META_BYTES = 56;
  private static final long FNV_START = 0xCBF29CE484222325L;
  private static final long FNV_PRIME = 0x100000001B3L;

  private final List<Page> pages = new ArrayList<>();
  private final long count;

  /** An element of a bucket. */
  interface Element {
    ByteString key();

    /** Returns the size of the value in bytes. */
    int size();

    ByteString value();
  }

  /** An element that is in memory. */
  record Known(ByteString key, ByteString value) implements Element {
    @Override
    public int size() {
      return value.size();
    }
  }

  /** A page, which is written when its turn comes. */
  private record Page(long id, int covered, ByteString firstKey, Writer writer) {}

  /** Writes a page. The buffer has the size of all pages that it covers. */
  private interface Writer {
    void write(ByteBuffer out);
  }

  /** Lays out a file with these buckets, whose elements are in the order of their keys. */
  BoltWriter(Map<String, List<? extends Element>> buckets) {
    List<Element> roots = new ArrayList<>();
    List<Page> trees = new ArrayList<>();
    long next = 4;
    for (var bucket : new TreeMap<>(buckets).entrySet()) {
      long root = 0;
      if (!bucket.getValue().isEmpty()) {
        next = layOut(bucket.getValue(), next, trees);
        root = trees.getLast().id();
      }
      roots.add(new Known(ByteString.copyFromUtf8(bucket.getKey()), bucketHeader(root)));
    }
    count = next;
    pages.add(new Page(0, 1, ByteString.EMPTY, out -> writeMeta(out, 0)));
    pages.add(new Page(1, 1, ByteString.EMPTY, out -> writeMeta(out, 1)));
    pages.add(new Page(2, 1, ByteString.EMPTY, out -> writeHeader(out, 2, FREE_LIST, 0, 1)));
    pages.add(leaf(3, 1, roots, IS_BUCKET));
    pages.addAll(trees);
  }

  /** Returns the value of a bucket in page 3. An empty bucket has its only page there. */
  private static ByteString bucketHeader(long root) {
    ByteBuffer header = littleEndian(root == 0 ? HEADER + HEADER : HEADER);
    header.putLong(root).putLong(0);
    if (root == 0) {
      header.putLong(0).putShort(LEAF);
    }
    return ByteString.copyFrom(header.rewind());
  }

  private static ByteBuffer littleEndian(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Adds the pages of a bucket, the root last, and returns the number of the next page. */
  private static long layOut(List<? extends Element> elements, long first, List<Page> to) {
    long next = first;
    List<Page> level = new ArrayList<>();
    int from = 0;
    while (from < elements.size()) {
      int end = from;
      int bytes = HEADER;
      do {
        Element element = elements.get(end++);
        bytes = Math.addExact(bytes, ELEMENT + element.key().size() + element.size());
      } while (end < elements.size() && bytes + room(elements.get(end)) <= PAGE);
      int covered = pages(bytes);
      level.add(leaf(next, covered, elements.subList(from, end), 0));
      next += covered;
      from = end;
    }
    to.addAll(level);
    while (level.size() > 1) {
      List<Page> above = new ArrayList<>();
      for (from = 0; from < level.size(); ) {
        int end = from;
        int bytes = HEADER;
        do {
          bytes += ELEMENT + level.get(end++).firstKey().size();
        } while (end < level.size() && bytes + ELEMENT + level.get(end).firstKey().size() <= PAGE);
        above.add(branch(next, pages(bytes), level.subList(from, end)));
        next += pages(bytes);
        from = end;
      }
      to.addAll(above);
      level = above;
    }
    return next;
  }

  private static int room(Element element) {
    return ELEMENT + element.key().size() + Math.min(element.size(), PAGE);
  }

  private static int pages(int bytes) {
    return (bytes + PAGE - 1) / PAGE;
  }

  private static Page leaf(long id, int covered, List<? extends Element> elements, int flags) {
    return new Page(
        id,
        covered,
        elements.getFirst().key(),
        out -> {
          writeHeader(out, id, LEAF, elements.size(), covered);
          int at = HEADER + ELEMENT * elements.size();
          for (int i = 0; i < elements.size(); i++) {
            int offset = HEADER + ELEMENT * i;
            Element element = elements.get(i);
            ByteString key = element.key();
            ByteString value = element.value();
            out.position(offset);
            out.putInt(flags).putInt(at - offset).putInt(key.size()).putInt(value.size());
            out.position(at);
            key.copyTo(out);
            value.copyTo(out);
            at = out.position();
          }
        });
  }

  private static Page branch(long id, int covered, List<Page> children) {
    return new Page(
        id,
        covered,
        children.getFirst().firstKey(),
        out -> {
          writeHeader(out, id, BRANCH, children.size(), covered);
          int at = HEADER + ELEMENT * children.size();
          for (int i = 0; i < children.size(); i++) {
            int offset = HEADER + ELEMENT * i;
            ByteString key = children.get(i).firstKey();
            out.position(offset);
            out.putInt(at - offset).putInt(key.size()).putLong(children.get(i).id());
            out.position(at);
            key.copyTo(out);
            at = out.position();
          }
        });
  }

  private static void writeHeader(ByteBuffer out, long id, short kind, int elements, int covered) {
    out.position(0);
    out.putLong(id).putShort(kind).putShort((short) elements).putInt(covered - 1);
  }

  private void writeMeta(ByteBuffer out, long id) {
    writeHeader(out, id, META, 0, 1);
    out.putInt(MAGIC).putInt(VERSION).putInt(PAGE).putInt(0);
    out.putLong(3).putLong(0); // the root bucket
    out.putLong(2).putLong(count).putLong(id); // the free list, the end, and the transaction
    long hash = FNV_START; // FNV-1a, the checksum that the format prescribes
    for (int i = HEADER; i < HEADER + META_BYTES; i++) {
      hash = (hash ^ (out.get(i) & 0xFF)) * FNV_PRIME;
    }
    out.putLong(hash);
  }

  /** Returns the size of the file in bytes. */
  long bytes() {
    return count * PAGE;
  }

  /** Writes the file part by part. */
  Iterator<ByteString> parts() {
    Iterator<Page> each = pages.iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return each.hasNext();
      }

      @Override
      public ByteString next() {
        Page page = each.next();
        ByteBuffer out = littleEndian(page.covered() * PAGE);
        page.writer().write(out);
        return ByteString.copyFrom(out.rewind());
      }
    };
  }
}
