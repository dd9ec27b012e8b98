package io.raftkv.adapters.storage.codec;

import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.history.IndexEntry;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.ownership.TransferJournal;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Encodes and decodes the parts of the history in a snapshot. A part's value follows it. */
public final class HistoryPartCodec {
  private static final byte BEGINNING = 1;
  private static final byte TRANSFER = 2;
  private static final byte ATTACHMENT = 3;
  private static final byte BLOCK = 4;
  private static final byte PAGE = 5;
  private static final byte SEGMENT = 6;
  private static final byte LABELED_BLOCK = 7;

  private static final int MARK_BYTES = 6 * Long.BYTES + 2 * Integer.BYTES;

  private HistoryPartCodec() {}

  /** Returns the size of the encoded part without its value, in bytes. */
  public static int size(HistoryPart part) {
    return 1
        + switch (part) {
          case HistoryPart.Beginning _ -> MARK_BYTES + 3 * Long.BYTES;
          case HistoryPart.Transfer(var entry) ->
              2 * (Long.BYTES + 1) + RangeCodec.size(entry.range());
          case HistoryPart.Attachment _ -> Integer.BYTES;
          case HistoryPart.Block _ -> MARK_BYTES + Long.BYTES;
          case HistoryPart.Page page -> KeyCodec.size(page.first().key()) + Long.BYTES + 1;
          case HistoryPart.Segment _ -> 2 * Long.BYTES + 1;
        };
  }

  /** Writes the part without its value. */
  public static void encode(HistoryPart part, ByteBuffer out) {
    switch (part) {
      case HistoryPart.Beginning(Mark first, long floor, long readFloor, long forgotten) ->
          put(first, out.put(BEGINNING)).putLong(floor).putLong(readFloor).putLong(forgotten);
      case HistoryPart.Transfer(TransferJournal.Entry entry) -> {
        ShardCodec.encode(entry.transfer(), out.put(TRANSFER));
        RangeCodec.encode(entry.range(), out);
        out.put((byte) (entry.incoming() ? 1 : 0)).putLong(entry.revision());
      }
      case HistoryPart.Attachment(int offset, _) -> out.put(ATTACHMENT).putInt(offset);
      case HistoryPart.Block(Mark to, long leastPrepared, _) ->
          put(to, out.put(LABELED_BLOCK)).putLong(leastPrepared);
      case HistoryPart.Page(IndexEntry first, _) -> {
        KeyCodec.encode(first.key(), out.put(PAGE));
        out.putLong(first.position()).put((byte) (first.existed() ? 1 : 0));
      }
      case HistoryPart.Segment(long to, long weight, int level) ->
          out.put(SEGMENT).putLong(to).putLong(weight).put((byte) level);
    }
  }

  /**
   * Reads a part.
   *
   * @param value reads the value that follows
   * @throws IllegalArgumentException if the bytes are not a part
   * @throws java.nio.BufferUnderflowException if the buffer ends too early
   */
  public static HistoryPart decode(ByteBuffer in, Supplier<Value> value) {
    return switch (in.get()) {
      case BEGINNING ->
          new HistoryPart.Beginning(mark(in), in.getLong(), in.getLong(), in.getLong());
      case TRANSFER ->
          new HistoryPart.Transfer(
              new TransferJournal.Entry(
                  ShardCodec.transfer(in), RangeCodec.decode(in), in.get() != 0, in.getLong()));
      case ATTACHMENT -> new HistoryPart.Attachment(in.getInt(), value.get());

      case BLOCK, LABELED_BLOCK -> new HistoryPart.Block(mark(in), in.getLong(), value.get());
      case PAGE ->
          new HistoryPart.Page(
              new IndexEntry(KeyCodec.decode(in), in.getLong(), in.get() != 0), value.get());
      case SEGMENT -> new HistoryPart.Segment(in.getLong(), in.getLong(), in.get());
      default -> throw new IllegalArgumentException("an unknown part of the history");
    };
  }

  private static ByteBuffer put(Mark mark, ByteBuffer out) {
    return out.putLong(mark.position())
        .putLong(mark.revision())
        .putLong(mark.revisions())
        .putLong(mark.millis())
        .putLong(mark.offset())
        .putInt(mark.left())
        .putLong(mark.index())
        .putInt(mark.ordinal());
  }

  private static Mark mark(ByteBuffer in) {
    return new Mark(
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getLong(),
        in.getInt(),
        in.getLong(),
        in.getInt());
  }
}
