package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.cipher.DamagedFileException;
import io.raftkv.adapters.storage.codec.AuthStateCodec;
import io.raftkv.adapters.storage.codec.KeyCodec;
import io.raftkv.adapters.storage.codec.LeaseOwnerCodec;
import io.raftkv.adapters.storage.codec.OutcomeCodec;
import io.raftkv.adapters.storage.codec.ShardEntryCodec;
import io.raftkv.adapters.storage.codec.StandbyCodec;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateSink;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a snapshot from untrusted bytes. The package description specifies the format. */
public final class SnapshotReader {
  /**
   * The largest buffer that is allocated before any byte has arrived. The buffer of a longer block
   * grows with the bytes, since the block's length may be false.
   */
  private static final int TRUSTED_BYTES = 4 * SnapshotFormat.BLOCK_BYTES;

  private static final Values NO_VALUES =
      (_, _, _, _) -> {
        throw new BufferUnderflowException();
      };

  /** The value files of a snapshot that must have the form of a backup. */
  static final ValueSource OF_BACKUP = SnapshotReader::refuse;

  private final Source source;
  private final MessageDigest sha256 = SnapshotFormat.sha256();
  private long offset;
  private int wholeVersion = SnapshotFormat.VERSION_WITHOUT_STORE;
  private Contents contents = Contents.WHOLE;
  private byte last = SnapshotFormat.KEYS; // the type of the previous block

  /** Supplies the bytes in order. */
  @FunctionalInterface
  public interface Source {
    /** Fills the buffer, which has an array. Leaves room only if the source has ended. */
    void read(ByteBuffer into) throws IOException;

    /** Returns a source that reads the stream. */
    static Source of(InputStream in) {
      return into -> {
        int at = into.position();
        into.position(at + in.readNBytes(into.array(), into.arrayOffset() + at, into.remaining()));
      };
    }
  }

  /** Receives the header of a snapshot before its keys. */
  @FunctionalInterface
  public interface Opening {
    /** Returns the sink for the keys of the snapshot with this header. */
    StateSink begin(SnapshotHeader header);
  }

  /** The value files beside a snapshot. */
  interface ValueSource {
    /** Returns the values in these files. */
    Values open(List<FileExtent> files) throws IOException, MalformedBytesException;
  }

  /** The values to which a snapshot refers. */
  interface Values {
    /** Works as {@link ListedValues#at}, for the value of this key. */
    StoredValue at(Key key, long file, int offset, int size);
  }

  SnapshotReader(Source source) {
    this.source = source;
  }

  /**
   * Loads the whole source, which must end with the snapshot.
   *
   * @throws NewerFormatException if a later version wrote the snapshot; nothing was loaded
   * @throws MalformedSnapshotException if the source is not a whole snapshot; the caller must
   *     discard what was loaded
   * @throws IOException if the source fails
   */
  public static SnapshotHeader load(Source source, StateSink into)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    return load(source, _ -> into);
  }

  /**
   * Works as {@link #load(Source, StateSink)}, for callers that need the header before the keys.
   */
  public static SnapshotHeader load(Source source, Opening opening)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    return load(source, opening, OF_BACKUP);
  }

  /** Works as {@link #load(Source, StateSink)}, for a snapshot that may have history. */
  public static SnapshotHeader loadWithHistory(Source source, StateSink into)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    return load(source, _ -> into, SnapshotReader::withoutFiles);
  }

  /** The {@link ValueSource} of a snapshot that may have history, but must hold all its values. */
  static Values withoutFiles(List<FileExtent> files) throws MalformedBytesException {
    return files.isEmpty() ? NO_VALUES : refuse(files);
  }

  private static Values refuse(List<FileExtent> files) throws MalformedBytesException {
    throw new MalformedBytesException(
        files.isEmpty()
            ? "it has history, which no backup has; name it by its path instead"
            : "its large values lie in the value files of its data folder, which only a backup includes");
  }

  /** Works as {@link #load(Source, Opening)}, for a snapshot that may refer to value files. */
  static SnapshotHeader load(Source source, Opening opening, ValueSource valueSource)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    SnapshotReader reader = new SnapshotReader(source);
    SnapshotHeader header = reader.header();
    Values values = reader.open(valueSource);
    StateSink into = opening.begin(header);
    while (reader.readBlock(into, values, header.view().revision())) {
      // Read on until the end block.
    }
    AppliedState view = header.view();
    if (into.keys() != view.keys()) {
      throw reader.malformed(into.keys() + " keys instead of " + view.keys());
    }
    if (!into.hash().equals(view.hash())) {
      throw reader.malformed("the state in it has another hash than its header says");
    }
    return header;
  }

  /** Checks all checksums of the source, and reads only the header. */
  static SnapshotHeader verify(Source source)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    SnapshotReader reader = new SnapshotReader(source);
    SnapshotHeader header = reader.header();
    while (reader.next() != null) {
      // Read on until the end block.
    }
    return header;
  }

  /** Returns the next block; null if that was the end block, and the snapshot is whole. */
  @Nullable Block next() throws IOException, MalformedSnapshotException {
    byte[] before = digestSoFar();
    Block block = nextBlock();
    if (block.type() != SnapshotFormat.END) {
      return block;
    }
    checkEnd(block.payload(), before, block.start());
    return null;
  }

  /** Returns the snapshot's value files and the extent of its history, once the header is read. */
  Contents contents() {
    return contents;
  }

  /** Returns the {@link Contents#wholeVersion} of any snapshot, once the header is read. */
  int wholeVersion() {
    return wholeVersion;
  }

  /** Opens the value files. A snapshot that has the form of a backup refers to no value. */
  Values open(ValueSource valueSource) throws IOException, MalformedSnapshotException {
    try {
      return contents.equals(Contents.WHOLE) ? NO_VALUES : valueSource.open(contents.files());
    } catch (MalformedBytesException e) {
      throw malformed(String.valueOf(e.getMessage()));
    }
  }

  /** Reads only the entries about shards, which come before all keys. */
  public static List<ShardEntry> shards(Source source)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    SnapshotReader reader = new SnapshotReader(source);
    var _ = reader.header();
    List<ShardEntry> entries = new ArrayList<>();
    while (true) {
      Block block = reader.nextBlock();
      if (block.type() == SnapshotFormat.SHARDS) {
        parse(
            block.payload(),
            block.start(),
            () -> entries.add(ShardEntryCodec.entry(block.payload())));
      } else if (block.type() != SnapshotFormat.FLOOR) {
        return entries;
      }
    }
  }

  /** Returns whether the snapshot has entries about shards. The stream stays where it is. */
  public static boolean hasShards(BufferedInputStream in) throws IOException {
    in.mark(SnapshotFormat.START_BYTES);
    ByteBuffer start = ByteBuffer.wrap(in.readNBytes(SnapshotFormat.START_BYTES));
    in.reset();
    return SnapshotFormat.hasShards(start);
  }

  /** Returns whether the snapshot has value files or history. The stream stays where it is. */
  public static boolean isIndex(BufferedInputStream in) throws IOException {
    in.mark(SnapshotFormat.HEADER_BYTES);
    ByteBuffer start = ByteBuffer.wrap(in.readNBytes(SnapshotFormat.HEADER_BYTES));
    in.reset();
    int version =
        isBeginning(start) && start.limit() == SnapshotFormat.HEADER_BYTES
            ? start.getShort(SnapshotFormat.MAGIC_BYTES)
            : 0;
    return SnapshotFormat.hasContents(version);
  }

  /** Returns whether a file that begins like this may be a snapshot, of any format version. */
  public static boolean isBeginning(ByteBuffer bytes) {
    return bytes.remaining() >= SnapshotFormat.MAGIC_BYTES && SnapshotFormat.hasMagic(bytes);
  }

  SnapshotHeader header() throws IOException, MalformedSnapshotException, NewerFormatException {
    ByteBuffer bytes = read(SnapshotFormat.HEADER_BYTES, "the header");
    if (!SnapshotFormat.hasMagic(bytes)) {
      throw new MalformedSnapshotException("this is not a RaftKV snapshot", 0);
    }
    int checked = SnapshotFormat.HEADER_BYTES - 4;
    if (bytes.getInt(checked) != SnapshotFormat.crc(bytes, 0, checked)) {
      throw new MalformedSnapshotException("the checksum of the header does not match", 0);
    }
    int version = bytes.getShort(6) & 0xFFFF;
    if (version > SnapshotFormat.VERSION) {
      throw new NewerFormatException("the snapshot", version, SnapshotFormat.VERSION);
    }
    if (version < SnapshotFormat.VERSION_OLDEST) {
      throw new MalformedSnapshotException(
          "format " + version + " is older than any that this RaftKV reads", 0);
    }
    if (bytes.getLong(8) < 0
        || bytes.getLong(16) < 0
        || bytes.getLong(24) < 0
        || bytes.getLong(64) < 0) {
      throw new MalformedSnapshotException("impossible numbers in the header", 0);
    }
    Store store = store(version);
    if (SnapshotFormat.hasContents(version)) {
      contents = Contents.of(nextBlock(), version);
      wholeVersion = contents.wholeVersion();
    } else if (version >= SnapshotFormat.VERSION_WITH_LEASES) {
      wholeVersion = version;
    }
    return new SnapshotHeader(
        new AppliedState(
            bytes.getLong(64),
            bytes.getLong(8),
            bytes.getLong(16),
            bytes.getLong(24),
            bytes.getLong(32),
            new StateDigest(bytes.getLong(40), bytes.getLong(48)),
            store.id(),
            store.restored()),
        bytes.getLong(56));
  }

  /** The store that wrote the snapshot, and whether its state was just restored. */
  private record Store(long id, boolean restored) {}

  private Store store(int version) throws IOException, MalformedSnapshotException {
    return switch (version) {
      case SnapshotFormat.VERSION,
          SnapshotFormat.VERSION_WITH_HISTORY,
          SnapshotFormat.VERSION_WITH_FILES,
          SnapshotFormat.VERSION_WITH_FENCES,
          SnapshotFormat.VERSION_WITH_OWNERS,
          SnapshotFormat.VERSION_WITH_SHARDS,
          SnapshotFormat.VERSION_WITH_ROLES,
          SnapshotFormat.VERSION_WITH_LEASES -> {
        ByteBuffer first = storeBlock(Long.BYTES + 1);
        Store store = new Store(first.getLong(), first.get() != 0);
        if (store.restored() && store.id() != Command.NO_STORE_ID) {
          throw malformed("a restored state that belongs to a store");
        }
        yield store;
      }
      case SnapshotFormat.VERSION_WITH_STORE -> new Store(storeBlock(Long.BYTES).getLong(), false);
      default -> new Store(Command.NO_STORE_ID, version == SnapshotFormat.VERSION_RESTORED);
    };
  }

  /** Reads the first block, which holds the store's identity. */
  private ByteBuffer storeBlock(int bytes) throws IOException, MalformedSnapshotException {
    Block first = nextBlock();
    if (first.type() != SnapshotFormat.STORE || first.payload().remaining() != bytes) {
      throw new MalformedSnapshotException("it does not say whose it is", first.start());
    }
    return first.payload();
  }

  record Block(byte type, ByteBuffer payload, long start) {}

  private Block nextBlock() throws IOException, MalformedSnapshotException {
    long start = offset;
    ByteBuffer header = read(SnapshotFormat.BLOCK_HEADER_BYTES, "a block header");
    if (header.getInt(9) != SnapshotFormat.crc(header, 0, 9)) {
      throw new MalformedSnapshotException("the checksum of a block header does not match", start);
    }
    byte type = header.get(0);
    int length = header.getInt(1);
    if (length <= 0 || length > SnapshotFormat.BLOCK_BYTES_MAX) {
      throw new MalformedSnapshotException("a block of " + length + " bytes", start);
    }
    ByteBuffer payload = read(length, "a block");
    if (header.getInt(5) != SnapshotFormat.crc(payload, 0, length)) {
      throw new MalformedSnapshotException("the checksum of a block does not match", start);
    }
    return new Block(type, payload, start);
  }

  /** Reads a block, and returns whether more blocks follow. */
  private boolean readBlock(StateSink into, Values values, long revision)
      throws IOException, MalformedSnapshotException {
    Block block = next();
    if (block == null) {
      return false;
    }
    ByteBuffer payload = block.payload();
    long start = block.start();
    switch (block.type()) {
      case SnapshotFormat.KEYS -> {
        checkOrder(SnapshotFormat.KEYS, "keys behind the directory or the clients", start);
        parse(payload, start, () -> entry(payload, into, values, false, revision));
      }
      case SnapshotFormat.LEASES -> parse(payload, start, () -> into.add(lease(payload, false)));
      case SnapshotFormat.OWNED_LEASES ->
          parse(payload, start, () -> into.add(lease(payload, true)));
      case SnapshotFormat.LEASED_KEYS -> {
        checkOrder(SnapshotFormat.KEYS, "keys behind the directory or the clients", start);
        parse(payload, start, () -> entry(payload, into, values, true, revision));
      }
      case SnapshotFormat.AUTH_STATE -> {
        checkOrder(SnapshotFormat.AUTH_STATE, "the directory behind the clients", start);
        parse(payload, start, () -> into.add(AuthStateCodec.decode(payload)));
      }
      case SnapshotFormat.CLIENTS -> {
        last = SnapshotFormat.CLIENTS;
        parse(payload, start, () -> into.add(client(payload)));
      }
      case SnapshotFormat.SHARDS ->
          parse(payload, start, () -> into.add(ShardEntryCodec.entry(payload)));
      case SnapshotFormat.FLOOR -> parse(payload, start, () -> into.compactedTo(payload.getLong()));
      case SnapshotFormat.STANDBY ->
          parse(payload, start, () -> into.setStandby(StandbyCodec.state(payload)));
      case SnapshotFormat.HISTORY -> {
        if (!contents.hasHistory()) {
          throw new MalformedSnapshotException("history in a format without it", start);
        }
        last = SnapshotFormat.HISTORY;
        parse(payload, start, () -> into.add(historyEntry(payload, values, revision)));
      }
      default -> throw new MalformedSnapshotException("unknown block type " + block.type(), start);
    }
    return true;
  }

  /** Checks the order of the blocks: keys first, then the auth state, then the rest. */
  private void checkOrder(byte type, String otherwise, long start)
      throws MalformedSnapshotException {
    if (last != SnapshotFormat.KEYS && last != type) {
      throw new MalformedSnapshotException(otherwise, start);
    }
    last = type;
  }

  private byte[] digestSoFar() {
    try {
      return ((MessageDigest) sha256.clone()).digest();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK's SHA-256 can be cloned", e);
    }
  }

  private static Lease lease(ByteBuffer in, boolean hasOwner) {
    return new Lease(
        in.getLong(), in.getLong(), in.getLong(), hasOwner ? LeaseOwnerCodec.decode(in) : null);
  }

  private static void entry(
      ByteBuffer payload, StateSink into, Values values, boolean hasLease, long revision) {
    Key key = KeyCodec.decode(payload);
    Value value = value(key, payload, values);
    boolean isReference = value instanceof StoredValue;
    long digestHigh = isReference ? payload.getLong() : 0;
    long digestLow = isReference ? payload.getLong() : 0;
    long version = payload.getLong();
    long createRevision = payload.getLong();
    long modRevision = payload.getLong();
    long deadlineMillis = payload.getLong();
    long lease = hasLease ? payload.getLong() : Command.NO_LEASE;
    if (modRevision > revision) { // no read would see the key, and the next snapshot would lack it
      throw new IllegalArgumentException("a key that is newer than the snapshot");
    }
    if (isReference
        && VersionedValue.copy(value, version, createRevision, modRevision, deadlineMillis, lease)
            instanceof VersionedValue.Stored stored) {
      stored.digest(digestHigh, digestLow);
      into.add(key, stored);
    } else {
      into.add(key, value, version, createRevision, modRevision, deadlineMillis, lease);
    }
  }

  /** Reads a value of the key, or its place in a file. */
  static Value value(Key key, ByteBuffer payload, Values values) {
    int length = payload.getInt();
    return (length & SnapshotFormat.REFERENCE) != 0
        ? values.at(key, payload.getLong(), payload.getInt(), length ^ SnapshotFormat.REFERENCE)
        : Value.wrap(bytes(payload, length));
  }

  private static HistoryEntry historyEntry(ByteBuffer payload, Values values, long revision) {
    HistoryEntry entry = HistoryFormat.decode(payload, values);
    if (entry instanceof HistoryEntry.Revision begun && begun.revision() > revision) {
      throw new IllegalArgumentException("history that is newer than the snapshot");
    }
    return entry;
  }

  private static ClientSession client(ByteBuffer payload) {
    String name = new String(bytes(payload, payload.get() & 0xFF), StandardCharsets.US_ASCII);
    long lastSeen = payload.getLong();
    long forgotten = payload.getLong();
    int count = payload.getInt();
    if (count < 0 || count > payload.remaining() / (Long.BYTES + 1)) {
      throw new BufferUnderflowException();
    }
    List<ClientSession.Completed> requests = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      requests.add(new ClientSession.Completed(payload.getLong(), OutcomeCodec.decode(payload)));
    }
    return new ClientSession(name, lastSeen, forgotten, requests);
  }

  /** Parses one element after another until the payload ends. */
  static void parse(ByteBuffer payload, long start, Runnable element)
      throws MalformedSnapshotException {
    try {
      while (payload.hasRemaining()) {
        element.run();
      }
    } catch (BufferUnderflowException e) {
      throw new MalformedSnapshotException("an entry goes beyond its block", start);
    } catch (IllegalArgumentException e) {
      throw new MalformedSnapshotException("an impossible entry: " + e.getMessage(), start);
    }
  }

  private static byte[] bytes(ByteBuffer payload, int length) {
    if (length < 0 || length > payload.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    payload.get(bytes);
    return bytes;
  }

  private void checkEnd(ByteBuffer payload, byte[] before, long start)
      throws IOException, MalformedSnapshotException {
    if (!payload.equals(ByteBuffer.wrap(before))) {
      throw new MalformedSnapshotException("the checksum of the whole does not match", start);
    }
    ByteBuffer more = ByteBuffer.allocate(1);
    fill(more);
    if (more.position() != 0) {
      throw malformed("bytes behind the end");
    }
  }

  private ByteBuffer read(int length, String what) throws IOException, MalformedSnapshotException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(length, TRUSTED_BYTES));
    fill(bytes);
    while (!bytes.hasRemaining() && bytes.capacity() < length) {
      int more = Math.min(length, 2 * bytes.capacity());
      bytes = ByteBuffer.allocate(more).put(bytes.flip());
      fill(bytes);
    }
    if (bytes.hasRemaining()) {
      throw new MalformedSnapshotException(
          "it ends in the middle of " + what, offset + bytes.position());
    }
    offset += length;
    sha256.update(bytes.array(), 0, length);
    return bytes.flip();
  }

  private void fill(ByteBuffer into) throws IOException, MalformedSnapshotException {
    try {
      source.read(into);
    } catch (DamagedFileException e) {
      throw new MalformedSnapshotException(e.what(), e.offset());
    }
  }

  private MalformedSnapshotException malformed(String what) {
    return new MalformedSnapshotException(what, offset);
  }
}
