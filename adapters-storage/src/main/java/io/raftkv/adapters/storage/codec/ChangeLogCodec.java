package io.raftkv.adapters.storage.codec;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.domain.BatchFormat;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.shard.RangeTransfer;
import io.raftkv.domain.shard.TransferredKey;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * Encodes and decodes positions and batches of the change log. The package description specifies
 * the format. The bytes have no checksum; whoever stores or sends them adds one.
 */
public final class ChangeLogCodec implements ChangeCodec {
  private static final byte FIRST_FORMAT = 1;

  /** The first format of batches with {@link PackedRecords}. */
  private static final byte PACKED_FORMAT = 2;

  /** The format of positions in which some cursor has an offset. */
  private static final byte PIECES_FORMAT = 3;

  /** The format of packed batches in 1.3.0. */
  private static final byte LABELS_FORMAT = 5;

  /** The format of packed batches that have a lease's holder, a tenancy or an update of a user. */
  private static final byte HOLDERS_FORMAT = 6;

  /** The tag of a label in a record that is not packed, before that of the author. */
  private static final byte LABEL = 3;

  private static final int CURSOR_BYTES = 28;
  private static final byte LEASE_GRANTED = 1;
  private static final byte LEASE_ENDED = 2;
  private static final byte ACCESS_CHANGED = 3;
  private static final byte TOKENS_ENDED = 4;
  private static final byte COMPACTED = 5;
  private static final byte RELEASED = 6;
  private static final byte ACQUIRED = 7;
  private static final byte COMMITTED = 8;
  private static final byte RESOLVED = 9;
  private static final byte KEPT_TOGETHER = 10;
  private static final byte SPLIT_ALLOWED = 11;
  static final List<KeyWrite.Kind> KINDS = List.of(KeyWrite.Kind.values());
  private static final List<ChangeBatch.End> ENDS = List.of(ChangeBatch.End.values());

  public ChangeLogCodec() {}

  @Override
  public byte[] encode(ChangePosition position) {
    ByteBuffer out =
        ByteBuffer.allocate(1 + size(position))
            .put(position.isWithinRecord() ? PIECES_FORMAT : FIRST_FORMAT);
    put(position, out);
    return out.array();
  }

  @Override
  public ChangeCodec.BatchEncoder newEncoder() {
    return new PackedRecords.Encoder();
  }

  /** Returns a buffer with the beginning of a packed batch, and with room for the rest. */
  static ByteBuffer beginPacked(ChangeBatch batch, int recordFormat, int restBytes) {
    ByteBuffer out = ByteBuffer.allocate(18 + size(batch.from()) + size(batch.to()) + restBytes);
    byte format = recordFormat == BatchFormat.THIRTEENTH ? HOLDERS_FORMAT : LABELS_FORMAT;
    put(batch.from(), out.put(format).putLong(batch.storeId()));
    put(batch.to(), out);
    return out.putLong(batch.completeMillis()).put((byte) ENDS.indexOf(batch.end()));
  }

  @Override
  public ChangePosition decodePosition(ByteBuffer bytes) throws MalformedBytesException {
    return decode(bytes, "the position", ChangeLogCodec::position);
  }

  @Override
  public ChangeBatch decodeBatch(ByteBuffer bytes) throws MalformedBytesException {
    return decode(
        bytes,
        "the batch of changes",
        in ->
            new ChangeBatch(
                in.getLong(),
                position(in),
                position(in),
                in.getLong(),
                constant(ENDS, in),
                SequenceCodec.list(
                    in,
                    in.get(0) >= PACKED_FORMAT
                        ? new PackedRecords()::read
                        : ChangeLogCodec::record)));
  }

  private static <T> T decode(ByteBuffer bytes, String what, Function<ByteBuffer, T> reader)
      throws MalformedBytesException {
    ByteBuffer in = bytes.slice();
    try {
      int format = in.get() & 0xFF;
      if (format > HOLDERS_FORMAT) {
        throw new NewerFormatException(what, format, HOLDERS_FORMAT);
      }
      T decoded = reader.apply(in);
      if (format < FIRST_FORMAT || in.hasRemaining()) {
        throw new MalformedBytesException(what + " has no format, or bytes behind its end");
      }
      return decoded;
    } catch (BufferUnderflowException e) {
      throw new MalformedBytesException(what + " ends too early");
    } catch (IllegalArgumentException e) {
      throw new MalformedBytesException(what + " is damaged: " + e.getMessage());
    }
  }

  static int size(ChangePosition position) {
    return 12
        + position.cursors().values().stream().mapToInt(cursor -> 8 + size(cursor)).sum()
        + 9 * position.moving().size()
        + 24 * partsAndHashes(position).size();
  }

  private static int size(ChangeCursor cursor) {
    return CURSOR_BYTES + (cursor.offset() == 0 ? 0 : Integer.BYTES);
  }

  /** Returns the size of a record that is not packed, in bytes. */
  public static int size(ChangeRecord record) {
    return 17
        + size(record.end())
        + (record.label() == null ? 0 : 1 + LabelCodec.size(record.label()))
        + (record.author() == null ? 0 : 16)
        + SequenceCodec.size(
            record.keys(),
            write -> 1 + ShardCodec.size(new TransferredKey(write.key(), write.content())))
        + SequenceCodec.size(record.events(), ChangeLogCodec::size);
  }

  static int size(ChangeEvent event) {
    return 1
        + switch (event) {
          case ChangeEvent.LeaseGranted granted -> 16 + LeaseOwnerCodec.size(granted.owner());
          case ChangeEvent.LeaseEnded _, ChangeEvent.TokensEnded _, ChangeEvent.Compacted _ -> 8;
          case ChangeEvent.AccessChanged changed -> AccessCodec.size(changed.change());
          case ChangeEvent.Released _, ChangeEvent.Acquired _ -> 9;
          case ChangeEvent.Committed committed -> 20 + 8 * committed.secondaries().size();
          case ChangeEvent.Resolved _ -> 24;
          case ChangeEvent.KeptTogether kept -> RangeCodec.size(kept.keys().range()) + 8;
          case ChangeEvent.SplitAllowed allowed -> RangeCodec.size(allowed.range());
        };
  }

  static void put(ChangePosition position, ByteBuffer out) {
    out.putInt(position.cursors().size());
    position.cursors().forEach((group, cursor) -> put(cursor, out.putLong(group)));
    SequenceCodec.put(position.moving(), ShardCodec::encode, out);
    List<ChangePosition.Part> parts = partsAndHashes(position);
    out.putInt(parts.size());
    parts.forEach(part -> AuthStateCodec.put(part.transaction(), out.putLong(part.group())));
  }

  /**
   * Writes each hash as a part of a negative group. A hash names its entry, since the cursor of a
   * stored position may have moved on without it.
   */
  private static List<ChangePosition.Part> partsAndHashes(ChangePosition position) {
    List<ChangePosition.Part> parts = new ArrayList<>(position.unresolved());
    position
        .cursors()
        .forEach(
            (group, cursor) -> {
              if (cursor.hash() != 0) {
                parts.add(
                    new ChangePosition.Part(~group, new UUID(cursor.lastEntry(), cursor.hash())));
              }
            });
    return parts;
  }

  private static void put(ChangeCursor cursor, ByteBuffer out) {
    out.putLong(cursor.revision()).putLong(cursor.revisionMillis()).putLong(cursor.index());
    if (cursor.offset() > 0) {
      out.putInt(-cursor.offset());
    }
    out.putInt(cursor.ordinal());
  }

  /** Writes a record at the buffer's position. */
  public static void put(ChangeRecord record, ByteBuffer out) {
    put(record.end(), out.putLong(record.group()));
    out.putLong(record.atMillis());
    if (record.label() != null) {
      LabelCodec.encode(record.label(), out.put(LABEL));
    }
    out.put((byte) (record.author() == null ? 0 : 1));
    if (record.author() != null) {
      AuthStateCodec.put(record.author(), out);
    }
    out.putInt(record.keys().size());
    for (KeyWrite write : record.keys()) {
      ShardCodec.encode(
          new TransferredKey(write.key(), write.content()),
          out.put((byte) KINDS.indexOf(write.kind())));
    }
    SequenceCodec.put(record.events(), ChangeLogCodec::put, out);
  }

  static void put(ChangeEvent event, ByteBuffer out) {
    switch (event) {
      case ChangeEvent.LeaseGranted(long id, long timeToLive, var owner) ->
          LeaseOwnerCodec.encode(owner, out.put(LEASE_GRANTED).putLong(id).putLong(timeToLive));
      case ChangeEvent.LeaseEnded(long id) -> out.put(LEASE_ENDED).putLong(id);
      case ChangeEvent.AccessChanged(var change) ->
          AccessCodec.encode(change, out.put(ACCESS_CHANGED));
      case ChangeEvent.TokensEnded(long leastEpoch) -> out.put(TOKENS_ENDED).putLong(leastEpoch);
      case ChangeEvent.Compacted(long revision) -> out.put(COMPACTED).putLong(revision);
      case ChangeEvent.KeptTogether(var keys) ->
          ShardEntryCodec.noSplitRange(keys, out.put(KEPT_TOGETHER));
      case ChangeEvent.SplitAllowed(var range) -> RangeCodec.encode(range, out.put(SPLIT_ALLOWED));
      case ChangeEvent.Released(var transfer) -> ShardCodec.encode(transfer, out.put(RELEASED));
      case ChangeEvent.Acquired(var transfer) -> ShardCodec.encode(transfer, out.put(ACQUIRED));
      case ChangeEvent.Committed(UUID id, List<Long> secondaries) -> {
        AuthStateCodec.put(id, out.put(COMMITTED));
        out.putInt(secondaries.size());
        secondaries.forEach(out::putLong);
      }
      case ChangeEvent.Resolved(UUID id, long prepared) -> {
        AuthStateCodec.put(id, out.put(RESOLVED));
        out.putLong(prepared);
      }
    }
  }

  static <T> T constant(List<T> constants, ByteBuffer in) {
    int number = in.get() & 0xFF;
    if (number >= constants.size()) {
      throw new IllegalArgumentException("unknown constant " + number);
    }
    return constants.get(number);
  }

  static ChangePosition position(ByteBuffer in) {
    Map<Long, ChangeCursor> cursors = new HashMap<>();
    SequenceCodec.list(in, _ -> Map.entry(in.getLong(), cursor(in)))
        .forEach(group -> cursors.put(group.getKey(), group.getValue()));
    List<RangeTransfer> moving = SequenceCodec.list(in, ShardCodec::transfer);
    List<ChangePosition.Part> unresolved = new ArrayList<>();
    for (ChangePosition.Part part :
        SequenceCodec.list(in, _ -> new ChangePosition.Part(in.getLong(), AuthStateCodec.id(in)))) {
      ChangeCursor hashed = cursors.get(~part.group());
      if (part.group() >= 0) {
        unresolved.add(part);
      } else if (hashed != null
          && hashed.lastEntry() == part.transaction().getMostSignificantBits()) {
        cursors.put(~part.group(), hashed.withHash(part.transaction().getLeastSignificantBits()));
      }
    }
    return new ChangePosition(cursors, moving, unresolved);
  }

  private static ChangeCursor cursor(ByteBuffer in) {
    long revision = in.getLong();
    long millis = in.getLong();
    long index = in.getLong();
    int next = in.getInt();
    return next < 0
        ? new ChangeCursor(revision, millis, index, in.getInt(), 0, -next)
        : new ChangeCursor(revision, millis, index, next);
  }

  /** Reads the record at the buffer's position. */
  public static ChangeRecord record(ByteBuffer in) {
    long group = in.getLong();
    ChangeCursor end = cursor(in);
    long atMillis = in.getLong();
    byte tag = in.get();
    ChangeLabel label = tag == LABEL ? LabelCodec.decode(in) : null;
    return new ChangeRecord(
        group,
        end,
        atMillis,
        (label == null ? tag : in.get()) == 0 ? null : AuthStateCodec.id(in),
        SequenceCodec.list(in, ChangeLogCodec::write),
        SequenceCodec.list(in, ChangeLogCodec::event),
        label);
  }

  private static KeyWrite write(ByteBuffer in) {
    KeyWrite.Kind kind = constant(KINDS, in);
    TransferredKey key = ShardCodec.transferredKey(in);
    return new KeyWrite(kind, key.key(), key.content());
  }

  static ChangeEvent event(ByteBuffer in) {
    byte tag = in.get();
    return switch (tag) {
      case LEASE_GRANTED ->
          new ChangeEvent.LeaseGranted(in.getLong(), in.getLong(), LeaseOwnerCodec.decode(in));
      case LEASE_ENDED -> new ChangeEvent.LeaseEnded(in.getLong());
      case ACCESS_CHANGED -> new ChangeEvent.AccessChanged(AccessCodec.change(in));
      case TOKENS_ENDED -> new ChangeEvent.TokensEnded(in.getLong());
      case COMPACTED -> new ChangeEvent.Compacted(in.getLong());
      case KEPT_TOGETHER -> new ChangeEvent.KeptTogether(ShardEntryCodec.noSplitRange(in));
      case SPLIT_ALLOWED -> new ChangeEvent.SplitAllowed(RangeCodec.decode(in));
      case RELEASED -> new ChangeEvent.Released(ShardCodec.transfer(in));
      case ACQUIRED -> new ChangeEvent.Acquired(ShardCodec.transfer(in));
      case COMMITTED ->
          new ChangeEvent.Committed(
              AuthStateCodec.id(in), SequenceCodec.list(in, ByteBuffer::getLong));
      case RESOLVED -> new ChangeEvent.Resolved(AuthStateCodec.id(in), in.getLong());
      default -> throw new IllegalArgumentException("unknown event " + tag);
    };
  }
}
