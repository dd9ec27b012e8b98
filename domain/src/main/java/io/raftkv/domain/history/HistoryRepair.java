package io.raftkv.domain.history;

import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeySpace;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces damaged blocks by the records of another replica, and damaged index pages from the
 * blocks. Replicas end their blocks at different places, so a block is requested by a name that
 * says which changes it has. Any thread may call the methods, which wait for the disk.
 */
public final class HistoryRepair {
  /** The revision with which a block's name is requested in place of a key. No key has it. */
  public static final long OF_BLOCK = 0;

  private static final int NAME_BYTES = 3 * Long.BYTES;

  private final ChangeHistory history;
  private final HistoryPacker packer;
  private final KeySpace keys;

  public HistoryRepair(ChangeHistory history, HistoryPacker packer, KeySpace keys) {
    this.history = history;
    this.packer = packer;
    this.keys = keys;
  }

  /** A block that cannot be read. */
  public final class Damage {
    private final HistoryBlock block;

    private Damage(HistoryBlock block) {
      this.block = block;
    }

    public Value value() {
      return block.value();
    }

    public Key name() {
      Mark from = block.from();
      return Key.wrap(
          ByteBuffer.allocate(NAME_BYTES)
              .putLong(from.revision())
              .putLong(from.offset())
              .putLong(block.to().position() - from.position())
              .array());
    }

    /** Returns whether another replica's copy leads from the block's beginning to its end. */
    public boolean fits(Value copy) {
      try {
        return !block.with(copy).read(history.store().codec()).isEmpty();
      } catch (UnreadableValueException e) {
        return false;
      }
    }

    /** Puts a fitting copy into the history, unless an erasure has cut the block meanwhile. */
    public void replace(Value copy) {
      packer.inTurn(
          () -> {
            if (history.first().position() <= block.from().position()) {
              history.put(block.with(history.store().keepBlock(copy)));
            }
          });
    }

    @Override
    public String toString() {
      return "the history between the revisions "
          + block.from().revision()
          + " and "
          + block.to().revision();
    }
  }

  /** Returns the blocks whose bytes pass the test. */
  public List<Damage> blocks(Predicate<Value> isDamaged) {
    return history.blocks().stream()
        .filter(block -> isDamaged.test(block.value()))
        .map(Damage::new)
        .toList();
  }

  /**
   * Writes the segments anew that have a damaged page, and returns the pages that are thus gone.
   */
  public List<Value> repairPages(Predicate<Value> isDamaged) {
    List<Value> replaced = new ArrayList<>();
    for (IndexSegment segment : history.index(0).segments()) {
      List<Value> damaged =
          segment.pages().stream().map(HistoryPart.Page::value).filter(isDamaged).toList();
      if (!damaged.isEmpty()) {
        packer.inTurn(
            () -> {
              if (isKept(segment) && packer.rewrite(segment)) {
                replaced.addAll(damaged);
              }
            });
      }
    }
    return replaced;
  }

  private boolean isKept(IndexSegment segment) {
    return history.index(0).segments().stream()
        .anyMatch(kept -> kept.from() == segment.from() && kept.to() == segment.to());
  }

  /**
   * Passes the versions whose attached values pass the test, as far as their blocks can be read.
   */
  public void forEachAttached(
      Predicate<Value> isWanted, BiConsumer<Key, VersionedValue.Stored> visitor) {
    HistoryReader reader = new HistoryReader(history, keys);
    for (HistoryBlock block : history.blocks()) {
      try {
        for (HistoryPart.Attachment attachment : block.attachments()) {
          long position = block.from().position() + attachment.offset();
          HistoryRecord piece = isWanted.test(attachment.value()) ? reader.at(position) : null;
          if (piece != null
              && piece.changeAt(position).before() instanceof VersionedValue.Stored stored) {
            visitor.accept(piece.changeAt(position).key(), stored);
          }
        }
      } catch (DamagedHistoryException reportedByItsRead) {
        // The next scrub finds the values again.
      }
    }
  }

  /** Returns the block that another replica names; null if this history lacks its beginning. */
  public @Nullable Value copy(Key name) {
    // In the heap, the copy would have to hold all values that the other replica has attached.
    if (history.store().isInHeap() || name.size() != NAME_BYTES) {
      return null;
    }
    ByteBuffer numbers = name.asReadOnlyBuffer();
    long revision = numbers.getLong();
    long offset = numbers.getLong();
    long positions = Math.min(numbers.getLong(), HistoryRecord.PIECE_CHANGES);
    HistoryReader reader = new HistoryReader(history, keys);
    HistoryRecord next =
        reader.first(
            mark ->
                mark.revision() > revision
                    || (mark.revision() == revision && mark.offset() > offset));
    if (next == null) {
      return null;
    }
    Mark to = next.to();
    Mark from =
        to.revision() == revision
            ? next.slice(to.position() - (to.offset() - offset), to.position()).from()
            : next.from();
    return from.revision() == revision ? packer.copy(from, positions).value() : null;
  }
}
