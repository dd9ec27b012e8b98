package io.raftkv.adapters.storage.codec;

import static io.raftkv.adapters.storage.codec.PackedRecords.list;
import static io.raftkv.adapters.storage.codec.PackedRecords.number;
import static io.raftkv.adapters.storage.codec.PackedRecords.numberUpTo;
import static io.raftkv.adapters.storage.codec.PackedRecords.putNumber;

import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.LazyValue;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The records in a block of the history, before compression. The package description specifies the
 * format.
 */
final class HistoryRecords {
  private static final List<HistoryRecord.Kind> RECORDS = List.of(HistoryRecord.Kind.values());
  private static final List<KeyChange.Kind> CHANGES =
      List.of(KeyChange.Kind.PUT, KeyChange.Kind.DELETE, KeyChange.Kind.EXPIRE, KeyChange.Kind.TTL);

  private static final int CONDITIONAL = 1;
  private static final int HAS_BEFORE = 2;
  private static final int KEEPS_VALUE = 4;

  /** More than the size of all numbers of a record, or of a version. */
  private static final int NUMBERS_BYTES = 80;

  /** The size of an entry in the table of places: a change's first byte, and its revision. */
  private static final int PLACE_BYTES = Integer.BYTES + Long.BYTES;

  private final PackedRecords authors = new PackedRecords();
  private Changes last = new Changes(0, 0, 0, 0, List.of());

  private HistoryRecords() {}

  static ByteBuffer encode(List<HistoryRecord> records) {
    int bytes = 0;
    for (HistoryRecord record : records) {
      bytes += NUMBERS_BYTES + SequenceCodec.size(record.events(), ChangeLogCodec::size);
      ChangeLabel label = record.changes().label();
      bytes += label == null ? 0 : label.approximateBytes();
      for (KeyChange change : record.changes().changes()) {
        bytes += change.key().size() + bytesAtMost(change.now()) + bytesAtMost(change.before());
      }
    }
    ByteBuffer out = ByteBuffer.allocate(bytes);
    HistoryRecords codec = new HistoryRecords();
    for (HistoryRecord record : records) {
      codec.write(record, out);
    }
    return out.flip();
  }

  private static int bytesAtMost(@Nullable VersionedValue version) {
    return version == null || version.isTombstone() || version instanceof VersionedValue.Stored
        ? NUMBERS_BYTES
        : NUMBERS_BYTES + version.value().size();
  }

  /**
   * Reads the records between two places.
   *
   * @throws IllegalArgumentException if the bytes are not those records
   * @throws java.nio.BufferUnderflowException if the buffer ends too early
   */
  static List<HistoryRecord> decode(ByteBuffer in, Mark from, Mark to) {
    return decode(in, from, to, ByteBuffer.allocate(0));
  }

  /** Reads the records as {@link #decode} does, but returns the table for {@link #changeAt}. */
  static byte[] places(ByteBuffer in, Mark from, Mark to) {
    int positions = Math.clamp(to.position() - from.position(), 0, HistoryRecord.PIECE_CHANGES);
    ByteBuffer places = ByteBuffer.allocate(positions * PLACE_BYTES);
    var _ = decode(in, from, to, places);
    return places.array();
  }

  private static List<HistoryRecord> decode(ByteBuffer in, Mark from, Mark to, ByteBuffer places) {
    HistoryRecords codec = new HistoryRecords();
    List<HistoryRecord> records = new ArrayList<>();
    Mark at = from;
    while (at.position() < to.position()) {
      long start = (at.position() - from.position()) * PLACE_BYTES;
      records.add(codec.read(at, in, places.position(Math.clamp(start, 0, places.limit()))));
      at = records.getLast().to();
    }
    if (in.hasRemaining() || !at.equals(to)) {
      throw new IllegalArgumentException("the block has other records than its snapshot lists");
    }
    return records;
  }

  /**
   * Reads one change of a block, by its table of {@link #places}. Returns null if the table has no
   * change at that offset from the block's first position.
   */
  static @Nullable KeyChange changeAt(long offset, ByteBuffer in, ByteBuffer places) {
    if (offset < 0 || offset >= places.limit() / PLACE_BYTES) {
      return null;
    }
    int start = places.position((int) offset * PLACE_BYTES).getInt();
    return start == 0 ? null : readChange(places.getLong(), in.position(start));
  }

  private void write(HistoryRecord record, ByteBuffer out) {
    Changes changes = record.changes();
    out.put((byte) RECORDS.indexOf(record.kind()));
    putNumber(changes.revision() - last.revision(), out);
    putNumber(changes.index() - last.index(), out);
    putNumber(changes.term() - last.term(), out);
    putNumber(changes.atMillis() - last.atMillis(), out);
    authors.writeLabel(changes.label(), out);
    authors.writeAuthor(changes.author(), out);
    putNumber(record.to().left(), out);
    putNumber(record.events().size(), out);
    for (ChangeEvent event : record.events()) {
      ChangeLogCodec.put(event, out);
    }
    putNumber(changes.changes().size(), out);
    for (KeyChange change : changes.changes()) {
      writeChange(change, changes.revision(), out);
    }
    last = changes;
  }

  private HistoryRecord read(Mark from, ByteBuffer in, ByteBuffer places) {
    HistoryRecord.Kind kind = ChangeLogCodec.constant(RECORDS, in);
    long revision = last.revision() + number(in);
    long index = last.index() + number(in);
    long term = last.term() + number(in);
    long millis = last.atMillis() + number(in);
    ChangeLabel label = authors.readLabel(in);
    UUID author = authors.readAuthor(in);
    int left = numberUpTo(Integer.MAX_VALUE, in);
    List<ChangeEvent> events = list(in, ChangeLogCodec::event);
    List<KeyChange> changes =
        list(
            in,
            _ -> {
              if (places.hasRemaining()) {
                places.putInt(in.position()).putLong(revision);
              }
              return readChange(revision, in);
            });
    last = new Changes(revision, index, term, millis, changes, author, label);
    return HistoryRecord.after(from, kind, last, events, left);
  }

  private static void writeChange(KeyChange change, long revision, ByteBuffer out) {
    VersionedValue now = change.now();
    VersionedValue before = change.before();
    boolean keepsValue = before != null && now.sharesValueWith(before);
    out.put((byte) CHANGES.indexOf(change.kind()));
    out.put(
        (byte)
            ((change.conditional() ? CONDITIONAL : 0)
                | (before == null ? 0 : HAS_BEFORE)
                | (keepsValue ? KEEPS_VALUE : 0)));
    KeyCodec.encode(change.key(), out);
    VersionedValue none = VersionedValue.copy(null, 0, 0, revision, 0, 0);
    if (!now.isTombstone()) {
      writeValue(now.value(), out);
      writeNumbers(now, none, out);
    }
    if (before != null) {
      if (!keepsValue) {
        writeValue(before.value(), out);
      }
      writeNumbers(before, now.isTombstone() ? none : now, out);
    }
  }

  private static KeyChange readChange(long revision, ByteBuffer in) {
    KeyChange.Kind kind = ChangeLogCodec.constant(CHANGES, in);
    int flags = in.get() & 0xFF;
    boolean removes = kind == KeyChange.Kind.DELETE || kind == KeyChange.Kind.EXPIRE;
    if (flags > (CONDITIONAL | HAS_BEFORE | (removes ? 0 : KEEPS_VALUE))) {
      throw new IllegalArgumentException("an unknown change");
    }
    Key key = KeyCodec.decode(in);
    VersionedValue none = VersionedValue.copy(null, 0, 0, revision, 0, 0);
    VersionedValue now = removes ? none : readNumbers(readValue(in), none, in);
    VersionedValue before =
        (flags & HAS_BEFORE) == 0
            ? null
            : readNumbers((flags & KEEPS_VALUE) == 0 ? readValue(in) : now.value(), now, in);
    return new KeyChange(kind, key, now, (flags & CONDITIONAL) != 0, before);
  }

  private static void writeValue(Value value, ByteBuffer out) {
    if (value instanceof StoredValue) {
      putNumber(~value.size(), out);
    } else {
      putNumber(value.size(), out);
      value.writeTo(out);
    }
  }

  private static Value readValue(ByteBuffer in) {
    int size = Math.clamp(number(in), Integer.MIN_VALUE, Integer.MAX_VALUE);
    return size < 0 ? LazyValue.missing(~size) : Value.wrap(SequenceCodec.bytes(in, size));
  }

  private static void writeNumbers(VersionedValue version, VersionedValue base, ByteBuffer out) {
    putNumber(version.version() - base.version(), out);
    putNumber(version.createRevision() - base.createRevision(), out);
    putNumber(version.modRevision() - base.modRevision(), out);
    putNumber(version.deadlineMillis() - base.deadlineMillis(), out);
    putNumber(version.lease() - base.lease(), out);
  }

  private static VersionedValue readNumbers(Value value, VersionedValue base, ByteBuffer in) {
    return VersionedValue.copy(
        value,
        base.version() + number(in),
        base.createRevision() + number(in),
        base.modRevision() + number(in),
        base.deadlineMillis() + number(in),
        base.lease() + number(in));
  }
}
