package io.raftkv.adapters.storage.codec;

import io.raftkv.application.port.changelog.ChangeCodec;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangeEvent;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.changelog.KeyWrite;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.label.ChangeLabel;
import io.raftkv.domain.shard.TransferredKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The records of one batch of changes, with short numbers and with differences to the previous
 * record. Most of the continuous backup's work is to encrypt and to hash these bytes. The package
 * description specifies the format. For one thread.
 */
final class PackedRecords {
  private static final byte NO_AUTHOR = 0;
  private static final byte NEW_AUTHOR = 1;
  private static final byte SAME_AUTHOR = 2;
  private static final byte NEW_LABEL = 3;
  private static final byte SAME_LABEL = 4;

  /** More than the size of all numbers of a record, or of a key. */
  private static final int NUMBERS_BYTES = 100;

  private long revision;
  private long index;
  private long millis;
  private @Nullable UUID lastAuthor;
  private @Nullable ChangeLabel lastLabel;

  /** Packs records into a buffer that grows. */
  static final class Encoder implements ChangeCodec.BatchEncoder {
    private final PackedRecords records = new PackedRecords();
    private ByteBuffer out = ByteBuffer.allocate(0);
    private int count;
    private int recordFormat; // the newest BatchFormat of a record

    @Override
    public void add(ChangeRecord record) {
      int bytes = bytesAtMost(record);
      if (out.remaining() < bytes) {
        out = ByteBuffer.allocate(Math.toIntExact(out.position() * 3L / 2 + bytes)).put(out.flip());
      }
      records.write(record, out);
      count++;
      recordFormat = Math.max(recordFormat, record.format());
    }

    @Override
    public int size() {
      return out.position();
    }

    @Override
    public byte[] finish(ChangeBatch header) {
      return ChangeLogCodec.beginPacked(header, recordFormat, Integer.BYTES + size())
          .putInt(count)
          .put(out.array(), 0, size())
          .array();
    }
  }

  private static int bytesAtMost(ChangeRecord record) {
    long bytes = NUMBERS_BYTES + (record.label() == null ? 0L : record.label().approximateBytes());
    for (KeyWrite write : record.keys()) {
      bytes +=
          (long) NUMBERS_BYTES
              + write.key().size()
              + (write.content() == null ? 0 : write.content().value().size());
    }
    for (ChangeEvent event : record.events()) {
      bytes += ChangeLogCodec.size(event);
    }
    return Math.toIntExact(bytes);
  }

  private void write(ChangeRecord record, ByteBuffer out) {
    ChangeCursor end = record.end();
    putNumber(record.group(), out);
    putNumber(end.revision() - revision, out);
    putNumber(end.index() - index, out);
    putNumber(record.atMillis() - millis, out);
    revision = end.revision();
    index = end.index();
    millis = record.atMillis();
    putNumber(millis - end.revisionMillis(), out);
    if (record.isPiece()) {
      putNumber(-end.offset(), out);
    }
    putNumber(end.ordinal(), out);
    writeLabel(record.label(), out);
    writeAuthor(record.author(), out);
    putNumber(record.keys().size(), out);
    for (KeyWrite write : record.keys()) {
      writeKey(write, out);
    }
    putNumber(record.events().size(), out);
    for (ChangeEvent event : record.events()) {
      ChangeLogCodec.put(event, out);
    }
  }

  /** Reads the next record. */
  ChangeRecord read(ByteBuffer in) {
    long group = number(in);
    revision += number(in);
    index += number(in);
    millis += number(in);
    long revisionMillis = millis - number(in);
    int start = in.position();
    int offset = Math.clamp(-number(in), 0, Integer.MAX_VALUE);
    int ordinal = numberUpTo(Integer.MAX_VALUE, offset == 0 ? in.position(start) : in);
    ChangeCursor end = new ChangeCursor(revision, revisionMillis, index, ordinal, 0, offset);
    ChangeLabel label = readLabel(in);
    return new ChangeRecord(
        group,
        end,
        millis,
        readAuthor(in),
        list(in, this::readKey),
        list(in, ChangeLogCodec::event),
        label);
  }

  /** Writes nothing without a label. Its tags differ from those of the author, who follows. */
  void writeLabel(@Nullable ChangeLabel label, ByteBuffer out) {
    if (label != null && label.equals(lastLabel)) {
      out.put(SAME_LABEL);
    } else if (label != null) {
      LabelCodec.encode(label, out.put(NEW_LABEL));
      lastLabel = label;
    }
  }

  @Nullable ChangeLabel readLabel(ByteBuffer in) {
    byte tag = in.get();
    if (tag == NEW_LABEL) {
      lastLabel = LabelCodec.decode(in);
    } else if (tag != SAME_LABEL || lastLabel == null) {
      in.position(in.position() - 1);
      return null;
    }
    return lastLabel;
  }

  void writeAuthor(@Nullable UUID author, ByteBuffer out) {
    if (author == null) {
      out.put(NO_AUTHOR);
    } else if (author.equals(lastAuthor)) {
      out.put(SAME_AUTHOR);
    } else {
      AuthStateCodec.put(author, out.put(NEW_AUTHOR));
      lastAuthor = author;
    }
  }

  @Nullable UUID readAuthor(ByteBuffer in) {
    byte tag = in.get();
    if (tag == NEW_AUTHOR) {
      lastAuthor = AuthStateCodec.id(in);
    } else if (tag != NO_AUTHOR && (tag != SAME_AUTHOR || lastAuthor == null)) {
      throw new IllegalArgumentException("an unknown author");
    }
    return tag == NO_AUTHOR ? null : lastAuthor;
  }

  private void writeKey(KeyWrite write, ByteBuffer out) {
    KeyCodec.encode(write.key(), out.put((byte) ChangeLogCodec.KINDS.indexOf(write.kind())));
    TransferredKey.Content content = write.content();
    if (content != null) {
      putNumber(content.value().size(), out);
      content.value().writeTo(out);
      putNumber(content.version(), out);
      putNumber(revision - content.createRevision(), out);
      putNumber(revision - content.modRevision(), out);
      putNumber(content.deadlineMillis(), out);
      putNumber(content.lease(), out);
    }
  }

  private KeyWrite readKey(ByteBuffer in) {
    KeyWrite.Kind kind = ChangeLogCodec.constant(ChangeLogCodec.KINDS, in);
    Key key = KeyCodec.decode(in);
    if (kind == KeyWrite.Kind.DELETE || kind == KeyWrite.Kind.EXPIRE) {
      return new KeyWrite(kind, key, null);
    }
    byte[] value = new byte[numberUpTo(in.remaining(), in)];
    in.get(value);
    return new KeyWrite(
        kind,
        key,
        new TransferredKey.Content(
            Value.wrap(value),
            number(in),
            revision - number(in),
            revision - number(in),
            number(in),
            number(in)));
  }

  static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> element) {
    List<T> list = new ArrayList<>();
    for (int left = numberUpTo(in.remaining(), in); left > 0; left--) {
      list.add(element.apply(in));
    }
    return list;
  }

  /** Writes a ZigZag varint, as Protobuf does for {@code sint64}. */
  static void putNumber(long number, ByteBuffer out) {
    long rest = (number << 1) ^ (number >> 63);
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    out.put((byte) rest);
  }

  static long number(ByteBuffer in) {
    long bits = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = in.get();
      bits |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return (bits >>> 1) ^ -(bits & 1);
      }
    }
    throw new IllegalArgumentException("a number is too long");
  }

  static int numberUpTo(int most, ByteBuffer in) {
    long number = number(in);
    if (number < 0 || number > most) {
      throw new IllegalArgumentException("an impossible count or length");
    }
    return (int) number;
  }
}
