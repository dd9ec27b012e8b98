package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.HistoryPartCodec;
import io.raftkv.adapters.storage.codec.KeyCodec;
import io.raftkv.adapters.storage.codec.SequenceCodec;
import io.raftkv.adapters.storage.value.ValuePlace;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The codec of a snapshot's keys and history; the package description specifies their layout. An
 * entry holds its value, or refers to the value's place in a file.
 */
final class EntryCodec {
  /** The bit in the length of a value that says that a reference stands in place of the bytes. */
  private static final int REFERENCE = Integer.MIN_VALUE;

  private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES;

  /** The size of the reference of a current key, which has the key's digest. */
  static final int REFERENCE_BYTES = PLACE_BYTES + 2 * Long.BYTES;

  private static final int REVISION = 0;
  private static final int REVISION_BYTES = 1 + 4 * Long.BYTES + Integer.BYTES + 1;

  /** The kinds of changes, in the order of their tags from 1. */
  private static final List<KeyChange.Kind> KINDS =
      List.of(KeyChange.Kind.PUT, KeyChange.Kind.DELETE, KeyChange.Kind.EXPIRE, KeyChange.Kind.TTL);

  private static final int CONDITIONAL = 1;
  private static final int HAS_BEFORE = 2;
  private static final int KEEPS_VALUE = 4;

  private EntryCodec() {}

  /** An entry of a block of keys, or of history. */
  sealed interface Entry {
    /** Returns the version of a key in the entry; null if the entry has none. */
    @Nullable VersionedValue version();

    /** Returns the value in the entry; null if the entry has none. */
    default @Nullable Value value() {
      VersionedValue version = version();
      return version == null ? null : version.value();
    }
  }

  /** A key of the state. {@code hasLease} says whether its block has room for leases. */
  record Current(Key key, VersionedValue version, boolean hasLease) implements Entry {}

  /** An entry of the history. */
  record Past(HistoryEntry entry) implements Entry {
    @Override
    public @Nullable VersionedValue version() {
      return entry instanceof HistoryEntry.Change change ? change.before() : null;
    }
  }

  /** A part of a history with blocks. */
  record Part(HistoryPart part) implements Entry {
    @Override
    public @Nullable VersionedValue version() {
      return null;
    }

    @Override
    public @Nullable Value value() {
      return part.value();
    }
  }

  /** The values to which a snapshot refers. */
  interface Values {
    /** Works as {@code ListedValues.at}, for the value of this key; null for a {@link Part}. */
    StoredValue at(@Nullable Key key, long file, int offset, int size);
  }

  /** Returns the size of the encoded entry, with a reference or with its value. */
  static int size(Entry entry, boolean isReference) {
    Value value = entry.value();
    int valueBytes = value == null ? 0 : Integer.BYTES + (isReference ? PLACE_BYTES : value.size());
    int bytes = valueBytes + 4 * Long.BYTES;
    return switch (entry) {
      case Part(HistoryPart part) -> HistoryPartCodec.size(part) + valueBytes;
      case Current(Key key, _, boolean hasLease) ->
          KeyCodec.size(key)
              + bytes
              + (isReference ? 2 * Long.BYTES : 0)
              + (hasLease ? Long.BYTES : 0);
      case Past(HistoryEntry.Revision revision) ->
          REVISION_BYTES + (revision.author() == null ? 0 : 2 * Long.BYTES);
      case Past(HistoryEntry.Change change) ->
          2 + KeyCodec.size(change.key()) + (value == null ? 0 : bytes + Long.BYTES);
    };
  }

  /**
   * Writes the entry.
   *
   * @param place the place of the entry's value; null if the entry holds the value itself
   */
  static void encode(Entry entry, @Nullable ValuePlace place, ByteBuffer out) {
    switch (entry) {
      case Part(HistoryPart part) -> HistoryPartCodec.encode(part, out);
      case Current(Key key, _, _) -> KeyCodec.encode(key, out);
      case Past(HistoryEntry.Revision revision) -> encodeRevision(revision, out);
      case Past(HistoryEntry.Change change) -> {
        int flags =
            (change.conditional() ? CONDITIONAL : 0)
                | (change.before() == null ? 0 : HAS_BEFORE)
                | (change.keepsValue() ? KEEPS_VALUE : 0);
        out.put((byte) (KINDS.indexOf(change.kind()) + 1)).put((byte) flags);
        KeyCodec.encode(change.key(), out);
      }
    }
    Value value = entry.value();
    if (value == null) {
      return;
    }
    if (place == null) {
      value.writeTo(out.putInt(value.size()));
    } else {
      out.putInt(REFERENCE | value.size()).putLong(place.file()).putInt(place.offset());
      if (entry instanceof Current current) {
        VersionedValue.Stored stored = (VersionedValue.Stored) current.version();
        out.putLong(stored.digestHigh()).putLong(stored.digestLow());
      }
    }
    VersionedValue version = entry.version();
    if (version == null) {
      return;
    }
    out.putLong(version.version())
        .putLong(version.createRevision())
        .putLong(version.modRevision())
        .putLong(version.deadlineMillis());
    if (!(entry instanceof Current current) || current.hasLease()) {
      out.putLong(version.lease());
    }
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

  /**
   * Reads an entry of a block of this type, but no value in a file.
   *
   * @throws IllegalArgumentException if the bytes are not an entry
   * @throws BufferUnderflowException if the buffer ends too early
   */
  static Entry decode(byte type, ByteBuffer in, Values values) {
    if (type == SnapshotFormat.HISTORY_PARTS) {
      return new Part(HistoryPartCodec.decode(in, () -> decodeValue(null, in, values)));
    }
    if (type == SnapshotFormat.HISTORY) {
      return new Past(decodeHistory(in, values));
    }
    Key key = KeyCodec.decode(in);
    return new Current(key, decodeVersion(type, key, in, values), type != SnapshotFormat.KEYS);
  }

  private static HistoryEntry decodeHistory(ByteBuffer in, Values values) {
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
        (flags & HAS_BEFORE) == 0 ? null : decodeVersion(SnapshotFormat.HISTORY, key, in, values),
        (flags & KEEPS_VALUE) != 0);
  }

  private static VersionedValue decodeVersion(byte type, Key key, ByteBuffer in, Values values) {
    Value value = decodeValue(key, in, values);
    boolean hasDigest = value instanceof StoredValue && type != SnapshotFormat.HISTORY;
    long digestHigh = hasDigest ? in.getLong() : 0;
    long digestLow = hasDigest ? in.getLong() : 0;
    VersionedValue version =
        VersionedValue.copy(
            value,
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            type == SnapshotFormat.KEYS ? Command.NO_LEASE : in.getLong());
    if (version instanceof VersionedValue.Stored stored) {
      stored.digest(digestHigh, digestLow);
    }
    return version;
  }

  private static Value decodeValue(@Nullable Key key, ByteBuffer in, Values values) {
    int length = in.getInt();
    return (length & REFERENCE) != 0
        ? values.at(key, in.getLong(), in.getInt(), length ^ REFERENCE)
        : Value.wrap(SequenceCodec.bytes(in, length));
  }
}
