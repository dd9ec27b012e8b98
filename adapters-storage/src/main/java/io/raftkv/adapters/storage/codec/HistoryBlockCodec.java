package io.raftkv.adapters.storage.codec;

import static io.raftkv.adapters.storage.codec.PackedRecords.number;
import static io.raftkv.adapters.storage.codec.PackedRecords.numberUpTo;
import static io.raftkv.adapters.storage.codec.PackedRecords.putNumber;

import io.raftkv.domain.history.HistoryCodec;
import io.raftkv.domain.history.HistoryRecord;
import io.raftkv.domain.history.IndexEntry;
import io.raftkv.domain.history.Mark;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.KeyChange;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the blocks and index pages of the history. The package description specifies
 * the format. The bytes have no checksum; the value file or snapshot that stores them adds one.
 */
public final class HistoryBlockCodec implements HistoryCodec {
  private static final byte PLAIN = 1;
  private static final byte ZSTD = 2;
  private static final int HEAD_BYTES = 1 + Integer.BYTES;

  /** Fewer bytes are not worth compressing, so an almost empty store never loads the library. */
  private static final int COMPRESSED_BYTES_MIN = 2 << 10;

  /** More than a full block with the largest change, or with the most events. */
  private static final int PLAIN_BYTES_MAX = 32 << 20;

  private static final int ENTRY_NUMBERS_BYTES = 20;

  private final @Nullable Map<Object, byte[]> cache;

  /** The key of a block's plain bytes in the cache. */
  private record Plain(StoredValue.Location of) {}

  /** The key of the table that says where the changes begin in a block's plain bytes. */
  private record Places(StoredValue.Location of) {}

  /** Creates a codec that keeps decompressed bytes in the cache of the values, if there is one. */
  public HistoryBlockCodec(@Nullable Map<Object, byte[]> cache) {
    this.cache = cache;
  }

  @Override
  public Value encodeRecords(List<HistoryRecord> records) {
    return sealed(HistoryRecords.encode(records), true);
  }

  @Override
  public List<HistoryRecord> records(Value block, Mark from, Mark to) {
    return decode(block, in -> HistoryRecords.decode(in, from, to));
  }

  /**
   * A change can only be found by decoding those before it. So the first call decodes the whole
   * block, and caches where its changes begin. Only a later call caches the plain bytes, too. So a
   * long scan first gets the small tables of all blocks into the cache, and the bytes, which are
   * used no more often, cannot displace them.
   */
  @Override
  public LongFunction<@Nullable KeyChange> changes(Value block, Mark from, Mark to) {
    StoredValue.Location location = locationOf(block);
    byte[] cached = cache == null || location == null ? null : cache.get(new Plain(location));
    ByteBuffer in = ByteBuffer.wrap(cached == null ? checked(() -> unsealed(block)) : cached);
    Places key = location == null ? null : new Places(location);
    byte[] places = cache == null || key == null ? null : cache.get(key);
    if (places == null) {
      places = checked(() -> HistoryRecords.places(in, from, to));
      if (cache != null && key != null) {
        cache.put(key, places);
      }
    } else if (cached == null && cache != null && location != null) {
      cache.put(new Plain(location), in.array());
    }
    ByteBuffer table = ByteBuffer.wrap(places);
    return position -> HistoryRecords.changeAt(position - from.position(), in, table);
  }

  private static StoredValue.@Nullable Location locationOf(Value stored) {
    return stored instanceof StoredValue onDisk ? onDisk.location() : null;
  }

  @Override
  public Value encodeEntries(List<IndexEntry> entries, boolean compresses) {
    int bytes = 0;
    for (IndexEntry entry : entries) {
      bytes += ENTRY_NUMBERS_BYTES + entry.key().size();
    }
    ByteBuffer out = ByteBuffer.allocate(bytes);
    IndexEntry last = null;
    for (IndexEntry entry : entries) {
      int shared = last == null ? 0 : last.key().sharedPrefixLength(entry.key());
      putNumber(shared, out);
      putNumber(entry.key().size() - shared, out);
      out.put(entry.key().asReadOnlyBuffer().position(shared));
      putNumber(
          (entry.position() - (last == null ? 0 : last.position())) * 2 + (entry.existed() ? 1 : 0),
          out);
      last = entry;
    }
    return sealed(out.flip(), compresses);
  }

  @Override
  public List<IndexEntry> entries(Value page) {
    return decode(page, HistoryBlockCodec::readEntries);
  }

  private static List<IndexEntry> readEntries(ByteBuffer in) {
    List<IndexEntry> entries = new ArrayList<>();
    byte[] key = {};
    long position = 0;
    for (long bytes = 0; in.hasRemaining(); bytes += ENTRY_NUMBERS_BYTES + key.length) {
      if (bytes > PLAIN_BYTES_MAX) {
        throw new IllegalArgumentException("a page has too many keys");
      }
      int shared = numberUpTo(key.length, in);
      int own = numberUpTo(in.remaining(), in);
      key = Arrays.copyOf(key, shared + own);
      in.get(key, shared, own);
      long step = number(in);
      position += step >> 1;
      entries.add(new IndexEntry(Key.wrap(key), position, (step & 1) == 1));
    }
    return entries;
  }

  private static Value sealed(ByteBuffer plain, boolean compresses) {
    int size = plain.remaining();
    ByteBuffer out =
        compresses && size >= COMPRESSED_BYTES_MIN
            ? ByteBuffer.wrap(Zstd.compress(plain, HEAD_BYTES)).put(ZSTD).putInt(size)
            : ByteBuffer.allocate(HEAD_BYTES + size).put(PLAIN).putInt(size).put(plain);
    return Value.wrap(out.array());
  }

  private <T> T decode(Value stored, Function<ByteBuffer, T> reader) {
    return checked(() -> reader.apply(ByteBuffer.wrap(plain(stored))));
  }

  private static <T> T checked(Supplier<T> decoding) {
    try {
      return decoding.get();
    } catch (BufferUnderflowException e) {
      throw new UnreadableValueException("the block ends too early", e);
    } catch (IllegalArgumentException e) {
      throw new UnreadableValueException(String.valueOf(e.getMessage()), e);
    }
  }

  private byte[] plain(Value stored) {
    StoredValue.Location location = locationOf(stored);
    if (cache == null || location == null) {
      return unsealed(stored);
    }
    byte[] plain = cache.get(new Plain(location));
    if (plain == null) {
      plain = unsealed(stored);
      cache.put(new Plain(location), plain);
    }
    return plain;
  }

  private static byte[] unsealed(Value stored) {
    ByteBuffer in = ByteBuffer.wrap(stored.unsafeArray());
    byte format = in.get();
    int size = in.getInt();
    if (format == PLAIN && size == in.remaining()) {
      return SequenceCodec.bytes(in, size);
    }
    if (format != ZSTD || size < 0 || size > PLAIN_BYTES_MAX) {
      throw new IllegalArgumentException("the block has an unknown format, or an impossible size");
    }
    return Zstd.decompress(in, size);
  }
}
