package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.KeyCodec;
import io.raftkv.adapters.storage.value.ValuePlace;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The layout of the entries of a snapshot's history; the package description specifies it. */
final class HistoryFormat {
  private static final int REVISION = 0;
  private static final int REVISION_BYTES = 1 + 4 * Long.BYTES + Integer.BYTES + 1;
  private static final int VERSION_BYTES = Integer.BYTES + 5 * Long.BYTES;
  private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES;

  /** The kinds of changes, in the order of their tags from 1. */
  private static final List<KeyChange.Kind> KINDS =
      List.of(KeyChange.Kind.PUT, KeyChange.Kind.DELETE, KeyChange.Kind.EXPIRE, KeyChange.Kind.TTL);

  private static final int CONDITIONAL = 1;
  private static final int HAS_BEFORE = 2;
  private static final int KEEPS_VALUE = 4;

  private HistoryFormat() {}

  /**
   * Returns the size of the encoded entry.
   *
   * @param place the place of the entry's value; null if the entry holds the value itself
   */
  static int size(HistoryEntry entry, @Nullable ValuePlace place) {
    return switch (entry) {
      case HistoryEntry.Revision revision ->
          REVISION_BYTES + (revision.author() == null ? 0 : 2 * Long.BYTES);
      case HistoryEntry.Change(_, Key key, _, VersionedValue before, _) ->
          2
              + KeyCodec.size(key)
              + (before == null
                  ? 0
                  : VERSION_BYTES + (place == null ? before.value().size() : PLACE_BYTES));
    };
  }

  /** Writes the entry. {@code place} is as in {@link #size}. */
  static void encode(HistoryEntry entry, @Nullable ValuePlace place, ByteBuffer out) {
    switch (entry) {
      case HistoryEntry.Revision revision -> encodeRevision(revision, out);
      case HistoryEntry.Change change -> encodeChange(change, place, out);
    }
  }

  /** Returns the encoded entry. {@code place} is as in {@link #size}. */
  static ByteBuffer encode(HistoryEntry entry, @Nullable ValuePlace place) {
    ByteBuffer out = ByteBuffer.allocate(size(entry, place));
    encode(entry, place, out);
    return out.flip();
  }

  private static void encodeRevision(HistoryEntry.Revision revision, ByteBuffer out) {
    UUID author = revision.author();
    out.put((byte) REVISION)
        .putLong(revision.revision())
        .putLong(revision.index())
        .putLong(revision.term())
        .putLong(revision.atMillis())
        .putInt(revision.changes())
        .put((byte) (author == null ? 0 : 1));
    if (author != null) {
      out.putLong(author.getMostSignificantBits()).putLong(author.getLeastSignificantBits());
    }
  }

  private static void encodeChange(
      HistoryEntry.Change change, @Nullable ValuePlace place, ByteBuffer out) {
    VersionedValue before = change.before();
    int flags =
        (change.conditional() ? CONDITIONAL : 0)
            | (before == null ? 0 : HAS_BEFORE)
            | (change.keepsValue() ? KEEPS_VALUE : 0);
    out.put((byte) (KINDS.indexOf(change.kind()) + 1)).put((byte) flags);
    KeyCodec.encode(change.key(), out);
    if (before == null) {
      return;
    }
    int size = before.value().size();
    if (place == null) {
      before.value().writeTo(out.putInt(size));
    } else {
      out.putInt(SnapshotFormat.REFERENCE | size).putLong(place.file()).putInt(place.offset());
    }
    out.putLong(before.version())
        .putLong(before.createRevision())
        .putLong(before.modRevision())
        .putLong(before.deadlineMillis())
        .putLong(before.lease());
  }

  /**
   * Reads an entry, but no value in a file.
   *
   * @throws IllegalArgumentException if the bytes are not an entry
   * @throws java.nio.BufferUnderflowException if the buffer ends too early
   */
  static HistoryEntry decode(ByteBuffer in, SnapshotReader.Values values) {
    int tag = in.get() & 0xFF;
    if (tag == REVISION) {
      return new HistoryEntry.Revision(
          in.getLong(),
          in.getLong(),
          in.getLong(),
          in.getLong(),
          in.getInt(),
          in.get() == 0 ? null : new UUID(in.getLong(), in.getLong()));
    }
    int flags = in.get() & 0xFF;
    if (tag > KINDS.size() || flags > (CONDITIONAL | HAS_BEFORE | KEEPS_VALUE)) {
      throw new IllegalArgumentException("an unknown change in the history");
    }
    Key key = KeyCodec.decode(in);
    return new HistoryEntry.Change(
        KINDS.get(tag - 1),
        key,
        (flags & CONDITIONAL) != 0,
        (flags & HAS_BEFORE) == 0 ? null : decodeVersion(key, in, values),
        (flags & KEEPS_VALUE) != 0);
  }

  private static VersionedValue decodeVersion(
      Key key, ByteBuffer in, SnapshotReader.Values values) {
    Value value = SnapshotReader.value(key, in, values);
    return VersionedValue.copy(
        value, in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
  }
}
