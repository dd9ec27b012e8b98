package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.cipher.DamagedFileException;
import io.raftkv.adapters.storage.codec.AuthStateCodec;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.adapters.storage.codec.LeaseOwnerCodec;
import io.raftkv.adapters.storage.codec.OutcomeCodec;
import io.raftkv.adapters.storage.codec.SequenceCodec;
import io.raftkv.adapters.storage.codec.ShardEntryCodec;
import io.raftkv.adapters.storage.codec.StandbyCodec;
import io.raftkv.adapters.storage.segment.RecordFormat;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.RequestId;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.Sha256;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.history.HistoryPart;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateSink;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot from untrusted bytes. The package description specifies the format. For one
 * thread.
 */
public final class SnapshotReader {
  /**
   * The largest buffer that is allocated before any byte has arrived. The buffer of a longer block
   * grows with the bytes, since the block's length may be false.
   */
  private static final int TRUSTED_BYTES = 4 * SnapshotFormat.BLOCK_BYTES;

  /** The bytes up to the end of the header of the block of shards, if a snapshot has that block. */
  private static final int START_BYTES =
      SnapshotFormat.HEADER_BYTES + 3 * SnapshotFormat.BLOCK_HEADER_BYTES + 2 * Long.BYTES + 1;

  private static final EntryCodec.Values NO_VALUES =
      (_, _, _, _) -> {
        throw new BufferUnderflowException();
      };

  /** The value files of a snapshot that must have the form of a backup. */
  public static final ValueSource OF_BACKUP = SnapshotReader::refuse;

  /** The value files of a snapshot that may have history, but must hold all its values. */
  public static final ValueSource WITHOUT_FILES =
      files -> files.isEmpty() ? NO_VALUES : refuse(files);

  private final InputStream in;
  private final MessageDigest sha256 = Sha256.create();
  private final SnapshotVersion version;
  private final SnapshotHeader header;
  private final Contents contents;
  private EntryCodec.Values values = NO_VALUES;
  private long offset;
  private byte last = SnapshotFormat.KEYS; // the type of the previous block

  /** The value files beside a snapshot. */
  public interface ValueSource {
    /** Returns the values in these files. */
    EntryCodec.Values open(List<FileExtent> files) throws IOException, MalformedBytesException;
  }

  private static EntryCodec.Values refuse(List<FileExtent> files) throws MalformedBytesException {
    throw new MalformedBytesException(
        files.isEmpty()
            ? "it has history, which no backup has; name it by its path instead"
            : "its large values lie in the value files of its data folder, which only a backup includes");
  }

  /**
   * Reads the header and the first blocks of a stream, which must end with the snapshot.
   *
   * @throws NewerFormatException if a later version wrote the snapshot
   */
  public SnapshotReader(InputStream in)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    this.in = in;
    ByteBuffer bytes = read(SnapshotFormat.HEADER_BYTES, "the header");
    version = checkedVersion(bytes);
    ByteBuffer store = version.storeBytes == 0 ? null : storeBlock(version.storeBytes);
    long storeId = store == null ? Command.NO_STORE_ID : store.getLong();
    boolean restored =
        (store != null && version.hasRestoredFlag())
            ? store.get() != 0
            : version == SnapshotVersion.RESTORED;
    if (restored && storeId != Command.NO_STORE_ID) {
      throw malformed("a restored state that belongs to a store");
    }
    SnapshotVersion least = version.hasRestoredFlag() ? version : SnapshotVersion.WITHOUT_STORE;
    contents =
        version.hasContents
            ? Contents.of(nextBlock(), version)
            : new Contents(least, Contents.NO_HISTORY, false, List.of());
    header =
        new SnapshotHeader(
            new AppliedState(
                bytes.getLong(64),
                bytes.getLong(8),
                bytes.getLong(16),
                bytes.getLong(24),
                bytes.getLong(32),
                new StateDigest(bytes.getLong(40), bytes.getLong(48)),
                storeId,
                restored),
            bytes.getLong(56));
  }

  private static SnapshotVersion checkedVersion(ByteBuffer header)
      throws MalformedSnapshotException, NewerFormatException {
    if (!SnapshotFormat.hasMagic(header)) {
      throw new MalformedSnapshotException("this is not a RaftKV snapshot", 0);
    }
    int checked = SnapshotFormat.HEADER_BYTES - 4;
    if (header.getInt(checked) != RecordFormat.crc(header, 0, checked)) {
      throw new MalformedSnapshotException("the checksum of the header does not match", 0);
    }
    int number = header.getShort(SnapshotFormat.MAGIC_BYTES) & 0xFFFF;
    if (number > SnapshotVersion.NEWEST.number) {
      throw new NewerFormatException("the snapshot", number, SnapshotVersion.NEWEST.number);
    }
    SnapshotVersion version = SnapshotVersion.of(number);
    if (version == null) {
      throw new MalformedSnapshotException(
          "format " + number + " is older than any that this RaftKV reads", 0);
    }
    if (header.getLong(8) < 0
        || header.getLong(16) < 0
        || header.getLong(24) < 0
        || header.getLong(64) < 0) {
      throw new MalformedSnapshotException("impossible numbers in the header", 0);
    }
    return version;
  }

  /** Reads the first block, which holds the store's identity. */
  private ByteBuffer storeBlock(int bytes) throws IOException, MalformedSnapshotException {
    Block first = nextBlock();
    if (first.type() != SnapshotFormat.STORE || first.payload().remaining() != bytes) {
      throw first.malformed("it does not say whose it is");
    }
    return first.payload();
  }

  public SnapshotHeader header() {
    return header;
  }

  /** Returns the snapshot's value files and the extent of its history. */
  Contents contents() {
    return contents;
  }

  /** Returns the header and the first blocks, in the snapshot's own version. */
  ByteBuffer beginning() {
    return version.hasContents
        ? contents.beginning(header)
        : SnapshotFormat.beginning(header, version);
  }

  /** Returns the number of bytes that were read so far. */
  public long offset() {
    return offset;
  }

  /** Opens the value files, unless the snapshot has the form of a backup. Returns this reader. */
  public SnapshotReader open(ValueSource source) throws IOException, MalformedSnapshotException {
    try {
      return version.hasContents ? with(source.open(contents.files())) : this;
    } catch (MalformedBytesException e) {
      throw malformed(String.valueOf(e.getMessage()));
    }
  }

  /** Sets the values to which the entries refer, and returns this reader. */
  SnapshotReader with(EntryCodec.Values referred) {
    values = referred;
    return this;
  }

  /** Works as {@link #load(StateSink)}, for a whole stream with a backup. */
  public static SnapshotHeader load(InputStream in, StateSink into)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    return new SnapshotReader(in).open(OF_BACKUP).load(into);
  }

  /**
   * Loads the rest of the snapshot, and returns its header.
   *
   * @throws MalformedSnapshotException if the stream is not a whole snapshot; the caller must
   *     discard what was loaded
   * @throws IOException if the stream fails
   */
  public SnapshotHeader load(StateSink into) throws IOException, MalformedSnapshotException {
    return loadWhile(into, () -> true);
  }

  /** Works as {@link #load(StateSink)}, but ends before a block if no more is wanted. */
  public SnapshotHeader loadWhile(StateSink into, BooleanSupplier wantsMore)
      throws IOException, MalformedSnapshotException {
    while (wantsMore.getAsBoolean() && loadBlock(into) != null) {
      // Read on until the end block.
    }
    return header;
  }

  /** Checks all checksums of the rest of the snapshot, and returns its header. */
  SnapshotHeader verify() throws IOException, MalformedSnapshotException {
    while (next() != null) {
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
    if (!block.payload().equals(ByteBuffer.wrap(before))) {
      throw block.malformed("the checksum of the whole does not match");
    }
    if (fill(new byte[1], 0) != 0) {
      throw malformed("bytes behind the end");
    }
    return null;
  }

  /** Returns the entries of a block of keys or history. */
  List<EntryCodec.Entry> entries(Block block) throws MalformedSnapshotException {
    List<EntryCodec.Entry> entries = new ArrayList<>();
    block.parse(() -> entries.add(EntryCodec.decode(block.type(), block.payload(), values)));
    return entries;
  }

  /** Reads only the entries about shards, which come before all keys. */
  public static List<ShardEntry> shards(InputStream in)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    SnapshotReader reader = new SnapshotReader(in);
    List<ShardEntry> entries = new ArrayList<>();
    while (true) {
      Block block = reader.nextBlock();
      if (block.type() == SnapshotFormat.SHARDS) {
        block.parse(() -> entries.add(ShardEntryCodec.entry(block.payload())));
      } else if (block.type() != SnapshotFormat.FLOOR) {
        return entries;
      }
    }
  }

  /** Returns whether a backup has entries about shards. The stream stays where it is. */
  public static boolean hasShards(BufferedInputStream in) throws IOException {
    try {
      SnapshotReader reader = new SnapshotReader(new ByteArrayInputStream(peek(in, START_BYTES)));
      ByteBuffer next = reader.blockHeader();
      if (next.get(0) == SnapshotFormat.FLOOR) {
        var _ = reader.read(Long.BYTES, "a block");
        next = reader.blockHeader();
      }
      return reader.version.allowsShards && next.get(0) == SnapshotFormat.SHARDS;
    } catch (MalformedBytesException reportedByItsLoad) {
      return false;
    }
  }

  /** Returns whether the snapshot has value files or history. The stream stays where it is. */
  public static boolean isIndex(BufferedInputStream in) throws IOException {
    ByteBuffer start = ByteBuffer.wrap(peek(in, SnapshotFormat.HEADER_BYTES));
    SnapshotVersion version =
        isBeginning(start) && start.limit() == SnapshotFormat.HEADER_BYTES
            ? SnapshotVersion.of(start.getShort(SnapshotFormat.MAGIC_BYTES))
            : null;
    return version != null && version.hasContents;
  }

  private static byte[] peek(BufferedInputStream in, int bytes) throws IOException {
    in.mark(bytes);
    byte[] start = in.readNBytes(bytes);
    in.reset();
    return start;
  }

  /** Returns whether a file that begins like this may be a snapshot, of any format version. */
  public static boolean isBeginning(ByteBuffer bytes) {
    return bytes.remaining() >= SnapshotFormat.MAGIC_BYTES && SnapshotFormat.hasMagic(bytes);
  }

  private ByteBuffer blockHeader() throws IOException, MalformedSnapshotException {
    long start = offset;
    ByteBuffer bytes = read(SnapshotFormat.BLOCK_HEADER_BYTES, "a block header");
    if (bytes.getInt(9) != RecordFormat.crc(bytes, 0, 9)) {
      throw new MalformedSnapshotException("the checksum of a block header does not match", start);
    }
    return bytes;
  }

  private Block nextBlock() throws IOException, MalformedSnapshotException {
    long start = offset;
    ByteBuffer blockHeader = blockHeader();
    int length = blockHeader.getInt(1);
    if (length <= 0 || length > SnapshotFormat.BLOCK_BYTES_MAX) {
      throw new MalformedSnapshotException("a block of " + length + " bytes", start);
    }
    ByteBuffer payload = read(length, "a block");
    if (blockHeader.getInt(5) != RecordFormat.crc(payload, 0, length)) {
      throw new MalformedSnapshotException("the checksum of a block does not match", start);
    }
    return new Block(blockHeader.get(0), payload, start);
  }

  /** Loads and returns the next block. Returns null at the end, if the state is the header's. */
  @Nullable Block loadBlock(StateSink into) throws IOException, MalformedSnapshotException {
    Block block = next();
    if (block == null) {
      if (into.keys() != header.view().keys()) {
        throw malformed(into.keys() + " keys instead of " + header.view().keys());
      }
      if (!into.hash().equals(header.view().hash())) {
        throw malformed("the state in it has another hash than its header says");
      }
      return null;
    }
    ByteBuffer payload = block.payload();
    switch (block.type()) {
      case SnapshotFormat.KEYS, SnapshotFormat.LEASED_KEYS -> {
        checkOrder(SnapshotFormat.KEYS, "keys behind the directory or the clients", block);
        block.parse(() -> loadEntry(block, into));
      }
      case SnapshotFormat.LEASES -> block.parse(() -> into.add(lease(payload, false)));
      case SnapshotFormat.OWNED_LEASES -> block.parse(() -> into.add(lease(payload, true)));
      case SnapshotFormat.CHECKPOINTED_LEASES -> block.parse(() -> into.add(checkpointed(payload)));
      case SnapshotFormat.AUTH_STATE -> {
        checkOrder(SnapshotFormat.AUTH_STATE, "the directory behind the clients", block);
        block.parse(() -> into.add(AuthStateCodec.decode(payload)));
      }
      case SnapshotFormat.CLIENTS, SnapshotFormat.FINGERPRINTED_CLIENTS -> {
        last = SnapshotFormat.CLIENTS;
        block.parse(() -> into.add(client(payload, block.type() != SnapshotFormat.CLIENTS)));
      }
      case SnapshotFormat.SHARDS -> block.parse(() -> into.add(ShardEntryCodec.entry(payload)));
      case SnapshotFormat.FLOOR -> block.parse(() -> into.compactedTo(payload.getLong()));
      case SnapshotFormat.STANDBY ->
          block.parse(() -> into.setStandby(StandbyCodec.state(payload)));
      case SnapshotFormat.STANDBY_PIECE ->
          block.parse(() -> into.addStandbyPiece(ChangeLogCodec.record(payload)));
      case SnapshotFormat.HISTORY, SnapshotFormat.HISTORY_PARTS -> {
        if (!contents.hasHistory()
            || contents.hasBlocks() != (block.type() == SnapshotFormat.HISTORY_PARTS)) {
          throw block.malformed("history in a format without it");
        }
        last = SnapshotFormat.HISTORY;
        block.parse(() -> loadEntry(block, into));
      }
      default -> throw block.malformed("unknown block type " + block.type());
    }
    return block;
  }

  /** Checks the order of the blocks: keys first, then the auth state, then the rest. */
  private void checkOrder(byte type, String otherwise, Block block)
      throws MalformedSnapshotException {
    if (last != SnapshotFormat.KEYS && last != type) {
      throw block.malformed(otherwise);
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

  private static Lease checkpointed(ByteBuffer in) {
    return lease(in, true).withCheckpoint(in.getLong(), in.getLong());
  }

  private void loadEntry(Block block, StateSink into) {
    long revision = header.view().revision();
    switch (EntryCodec.decode(block.type(), block.payload(), values)) {
      // No read would see such a key, and the next snapshot would lack it.
      case EntryCodec.Current(_, VersionedValue held, _) when held.modRevision() > revision ->
          throw new IllegalArgumentException("a key that is newer than the snapshot");
      case EntryCodec.Current(Key key, VersionedValue.Stored stored, _) -> into.add(key, stored);
      case EntryCodec.Current(Key key, VersionedValue held, _) ->
          into.add(
              key,
              held.value(),
              held.version(),
              held.createRevision(),
              held.modRevision(),
              held.deadlineMillis(),
              held.lease());
      case EntryCodec.Past(HistoryEntry.Revision begun) when begun.revision() > revision ->
          throw new IllegalArgumentException("history that is newer than the snapshot");
      case EntryCodec.Past(HistoryEntry entry) -> into.add(entry);
      case EntryCodec.Part(HistoryPart part) -> into.add(part);
    }
  }

  private static ClientSession client(ByteBuffer payload, boolean hasFingerprints) {
    String name =
        new String(SequenceCodec.bytes(payload, payload.get() & 0xFF), StandardCharsets.US_ASCII);
    long lastSeen = payload.getLong();
    long forgotten = payload.getLong();
    List<ClientSession.Completed> requests =
        SequenceCodec.list(
            payload,
            Long.BYTES + 1,
            in ->
                new ClientSession.Completed(
                    in.getLong(),
                    hasFingerprints ? in.getLong() : RequestId.NO_FINGERPRINT,
                    OutcomeCodec.decode(in)));
    return new ClientSession(name, lastSeen, forgotten, requests);
  }

  private ByteBuffer read(int length, String what) throws IOException, MalformedSnapshotException {
    byte[] bytes = new byte[Math.min(length, TRUSTED_BYTES)];
    int count = fill(bytes, 0);
    while (count == bytes.length && count < length) {
      bytes = Arrays.copyOf(bytes, Math.min(length, 2 * count));
      count += fill(bytes, count);
    }
    if (count < length) {
      throw new MalformedSnapshotException("it ends in the middle of " + what, offset + count);
    }
    offset += length;
    sha256.update(bytes);
    return ByteBuffer.wrap(bytes);
  }

  /** Reads until the array is full or the stream ends, and returns the number of bytes read. */
  private int fill(byte[] into, int from) throws IOException, MalformedSnapshotException {
    try {
      return in.readNBytes(into, from, into.length - from);
    } catch (DamagedFileException e) {
      throw new MalformedSnapshotException(e.what(), e.offset());
    }
  }

  private MalformedSnapshotException malformed(String what) {
    return new MalformedSnapshotException(what, offset);
  }
}
