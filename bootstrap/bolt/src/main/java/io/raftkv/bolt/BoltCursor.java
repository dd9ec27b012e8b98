package io.raftkv.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** A cursor over the elements of a bbolt bucket, from the last to the first. */
public final class BoltCursor {
  /** More levels than any tree has, so that a damaged file cannot lead in circles. */
  private static final int LEVELS_MAX = 64;

  private final BoltReader file;
  private final Deque<Level> levels = new ArrayDeque<>();
  private long pageBytes; // of all pages so far

  /**
   * An element of a bucket.
   *
   * @param isBucket whether the value describes another bucket
   * @param key the bytes of the key, from position to limit, big-endian
   * @param value the bytes of the value, from position to limit, big-endian
   * @param valueOffset the position of the value in the file, for {@link BoltReader#bytes}
   */
  public record Element(boolean isBucket, ByteBuffer key, ByteBuffer value, long valueOffset) {}

  /** A page on the way to the current element, with the number of elements that are left. */
  private static final class Level {
    private final Page page;
    private int left;
    private long elementBytes; // of all elements so far

    Level(Page page) {
      this.page = page;
      this.left = page.count();
    }

    Element nextElement() throws DamagedFileException {
      Element element = page.element(--left);
      elementBytes += element.key().remaining() + element.value().remaining();
      if (elementBytes > page.size()) {
        throw new DamagedFileException("the elements of page " + page.id() + " overlap");
      }
      return element;
    }
  }

  BoltCursor(BoltReader file, Page root) {
    this.file = file;
    levels.push(new Level(root));
  }

  /**
   * Returns the next element, or null after the first one of the bucket.
   *
   * @throws DamagedFileException if the file contradicts itself
   */
  public @Nullable Element next() throws IOException {
    for (Level level = levels.peek(); level != null; level = levels.peek()) {
      if (level.left == 0) {
        levels.pop();
      } else if (level.page.isLeaf()) {
        return level.nextElement();
      } else {
        descend(file.page(level.page.child(--level.left)));
      }
    }
    return null;
  }

  /** A tree names each page once, so its pages together are no larger than the file. */
  private void descend(Page child) throws DamagedFileException {
    pageBytes += child.size();
    if (levels.size() == LEVELS_MAX || pageBytes > file.size()) {
      throw new DamagedFileException("its pages lead in circles");
    }
    levels.push(new Level(child));
  }
}
