package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.AuthStateCodec;
import io.raftkv.adapters.storage.codec.KeyCodec;
import io.raftkv.adapters.storage.codec.LeaseOwnerCodec;
import io.raftkv.adapters.storage.codec.OutcomeCodec;
import io.raftkv.adapters.storage.codec.ShardEntryCodec;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.adapters.storage.value.ValuePlace;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.KeyEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateSource;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes a snapshot. The package description specifies the format. For one thread. */
public final class SnapshotWriter {
  private final Sink sink;
  private final MessageDigest sha256 = SnapshotFormat.sha256();
  private ByteBuffer block = ByteBuffer.allocate(SnapshotFormat.BLOCK_BYTES + 8 * 1024);
  private long written;

  /** The value files by their numbers; empty if the snapshot holds all values itself. */
  private final Map<Long, FileExtent> files = new HashMap<>();

  // By so many bytes the values are longer than their references: in the block, and in all blocks.
  private long referredInBlock;
  private long referred;

  /** Receives the bytes in order. */
  @FunctionalInterface
  public interface Sink {
    /** Writes the whole buffer, which has an array. */
    void write(ByteBuffer bytes) throws IOException;

    /** Returns a sink that writes to the stream. */
    static Sink of(OutputStream out) {
      return bytes -> {
        out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        bytes.position(bytes.limit());
      };
    }
  }

  private SnapshotWriter(Sink sink) {
    this.sink = sink;
  }

  /**
   * Writes the image, and leaves the image open.
   *
   * @return the number of bytes written
   * @throws IOException if the sink fails, or if the image becomes void before it is written
   */
  public static long write(StateSource image, long nowMillis, Sink sink) throws IOException {
    return write(image, new SnapshotHeader(image.view(), nowMillis), sink);
  }

  /** Works as {@link #write(StateSource, long, Sink)}, with a given header. */
  static long write(StateSource image, SnapshotHeader header, Sink sink) throws IOException {
    return write(image, header, List.of(), sink).bytes();
  }

  /**
   * The size of a snapshot.
   *
   * @param wholeBytes the size with the values in place of their references
   */
  record Size(long bytes, long wholeBytes) {}

  /**
   * Writes a snapshot that refers to the values in these files, instead of holding them.
   *
   * @throws IOException also if a value cannot be read, or lies in none of the files
   */
  static Size write(StateSource image, SnapshotHeader header, List<FileExtent> files, Sink sink)
      throws IOException {
    SnapshotWriter writer = new SnapshotWriter(sink);
    byte keys = image.leases().isEmpty() ? SnapshotFormat.KEYS : SnapshotFormat.LEASED_KEYS;
    writer.begin(header, leastVersion(image), files);
    try {
      if (image.compacted() != Command.Compact.NEVER) {
        writer.beginBlock();
        writer.block.putLong(image.compacted());
        writer.endBlock(SnapshotFormat.FLOOR);
      }
      writer.beginBlock();
      image.shards().forEach(writer::add);
      writer.endBlock(SnapshotFormat.SHARDS);
      writer.beginBlock();
      byte leases = hasOwners(image) ? SnapshotFormat.OWNED_LEASES : SnapshotFormat.LEASES;
      image.leases().forEach(lease -> writer.add(lease, leases));
      writer.endBlock(leases);
      writer.beginBlock();
      image.scan(
          entry -> {
            writer.add(entry, keys);
            return !image.isVoid();
          });
      writer.endBlock(keys);
      checkNotVoid(image);
      writer.beginBlock();
      image.authEntries().forEach(writer::add);
      writer.endBlock(SnapshotFormat.AUTH_STATE);
      writer.beginBlock();
      image.clients().forEach(writer::add);
      writer.endBlock(SnapshotFormat.CLIENTS);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (UnreadableValueException e) {
      checkNotVoid(image);
      throw new IOException(e.getMessage(), e);
    }
    writer.emit(SnapshotFormat.end(writer.sha256));
    return new Size(writer.written, writer.written + writer.referred);
  }

  private static void checkNotVoid(StateSource image) throws IOException {
    if (image.isVoid()) {
      throw new IOException(
          "the snapshot of entry "
              + image.view().appliedIndex()
              + " was given up, because fast writes used up its memory;"
              + " a later snapshot may succeed");
    }
  }

  /** Returns the least version that has everything in the state, apart from its view. */
  private static int leastVersion(StateSource image) {
    if (image.shards().contains(new ShardEntry.RequiresFences())) {
      return SnapshotFormat.VERSION_WITH_FENCES;
    }
    if (hasOwners(image) || image.shards().contains(new ShardEntry.KeepsExpired())) {
      return SnapshotFormat.VERSION_WITH_OWNERS;
    }
    if (!image.shards().isEmpty()) {
      return SnapshotFormat.VERSION_WITH_SHARDS;
    }
    if (image.authEntries().stream().anyMatch(AuthStateCodec::isNewerThanFirstRelease)) {
      return SnapshotFormat.VERSION_WITH_ROLES;
    }
    return needsLeases(image)
        ? SnapshotFormat.VERSION_WITH_LEASES
        : SnapshotFormat.VERSION_WITHOUT_STORE;
  }

  private static boolean hasOwners(StateSource image) {
    return image.leases().stream().anyMatch(lease -> lease.owner() != null);
  }

  /** Returns whether the state has something of the version that brought leases. */
  private static boolean needsLeases(StateSource image) {
    return !image.leases().isEmpty()
        || image.compacted() != Command.Compact.NEVER
        || image.longestKeyBytes() > KeyCodec.SHORT_MAX
        || image.clients().stream()
            .flatMap(client -> client.requests().stream())
            .anyMatch(request -> OutcomeCodec.isNewerThanFirstRelease(request.outcome()));
  }

  private void begin(SnapshotHeader header, int least, List<FileExtent> extents)
      throws IOException {
    ByteBuffer whole = SnapshotFormat.beginning(header, least);
    if (extents.isEmpty()) {
      emitBeginning(whole);
      return;
    }
    emitBeginning(SnapshotFormat.beginning(header, SnapshotFormat.VERSION));
    beginBlock();
    makeRoom(
        SnapshotFormat.VALUE_FILES, Short.BYTES + extents.size() * SnapshotFormat.EXTENT_BYTES);
    block.putShort((short) least);
    for (FileExtent extent : extents) {
      files.put(extent.number(), extent);
      block.putLong(extent.number()).putInt(extent.bytes());
    }
    endBlock(SnapshotFormat.VALUE_FILES);
    referred = whole.remaining() - written;
  }

  /** Passes the header and the first block separately, as all other blocks are. */
  private void emitBeginning(ByteBuffer beginning) throws IOException {
    emit(beginning.slice(0, SnapshotFormat.HEADER_BYTES));
    if (beginning.position(SnapshotFormat.HEADER_BYTES).hasRemaining()) {
      emit(beginning);
    }
  }

  private void beginBlock() {
    block.clear().position(SnapshotFormat.BLOCK_HEADER_BYTES);
    referredInBlock = 0;
  }

  private void add(ShardEntry entry) {
    makeRoom(SnapshotFormat.SHARDS, ShardEntryCodec.size(entry));
    ShardEntryCodec.encode(entry, block);
    endFullBlock(SnapshotFormat.SHARDS);
  }

  /** Adds a lease to a block of this type, with its owner if the type has room for it. */
  private void add(Lease lease, byte type) {
    makeRoom(type, SnapshotFormat.LEASE_BYTES + LeaseOwnerCodec.size(lease.owner()));
    block.putLong(lease.id()).putLong(lease.timeToLiveMillis()).putLong(lease.grantIndex());
    if (type == SnapshotFormat.OWNED_LEASES) {
      LeaseOwnerCodec.encode(lease.owner(), block);
    }
    endFullBlock(type);
  }

  /** Adds a key to a block of this type, with the key's lease if the type has room for it. */
  private void add(KeyEntry entry, byte type) {
    VersionedValue versioned = entry.versioned();
    VersionedValue.Stored stored =
        !files.isEmpty() && versioned instanceof VersionedValue.Stored inFile ? inFile : null;
    makeRoom(
        type,
        SnapshotFormat.ENTRY_FIXED_BYTES
            + Long.BYTES
            + KeyCodec.size(entry.key())
            - Short.BYTES // which the fixed bytes include
            + (stored == null ? versioned.value().size() : SnapshotFormat.REFERENCE_BYTES));
    KeyCodec.encode(entry.key(), block);
    if (stored == null) {
      versioned.value().writeTo(block.putInt(versioned.value().size()));
    } else {
      putReference(stored);
    }
    block
        .putLong(versioned.version())
        .putLong(versioned.createRevision())
        .putLong(versioned.modRevision())
        .putLong(versioned.deadlineMillis());
    if (type == SnapshotFormat.LEASED_KEYS) {
      block.putLong(versioned.lease());
    }
    endFullBlock(type);
  }

  private void putReference(VersionedValue.Stored stored) {
    int size = stored.value().size();
    if (!(stored.value() instanceof StoredValue value
        && value.location() instanceof ValuePlace place
        && isListed(place, size))) {
      throw new UncheckedIOException(
          new IOException(
              "the state was replaced, or has lost its history, while the snapshot began"));
    }
    block.putInt(SnapshotFormat.REFERENCE | size).putLong(place.file()).putInt(place.offset());
    block.putLong(stored.digestHigh()).putLong(stored.digestLow());
    referredInBlock += size - SnapshotFormat.REFERENCE_BYTES;
    referred += size - SnapshotFormat.REFERENCE_BYTES;
  }

  private boolean isListed(ValuePlace place, int size) {
    FileExtent extent = files.get(place.file());
    return extent != null && extent.covers(place.offset(), size);
  }

  private void add(AuthEntry entry) {
    makeRoom(SnapshotFormat.AUTH_STATE, AuthStateCodec.size(entry));
    AuthStateCodec.encode(entry, block);
    endFullBlock(SnapshotFormat.AUTH_STATE);
  }

  private void add(ClientSession client) {
    int bytes = SnapshotFormat.CLIENT_FIXED_BYTES + client.client().length();
    for (ClientSession.Completed request : client.requests()) {
      bytes += Long.BYTES + OutcomeCodec.size(request.outcome());
    }
    makeRoom(SnapshotFormat.CLIENTS, bytes);
    block
        .put((byte) client.client().length())
        .put(client.client().getBytes(StandardCharsets.US_ASCII))
        .putLong(client.lastSeenMillis())
        .putLong(client.forgottenUpTo())
        .putInt(client.requests().size());
    for (ClientSession.Completed request : client.requests()) {
      OutcomeCodec.encode(request.outcome(), block.putLong(request.sequence()));
    }
    endFullBlock(SnapshotFormat.CLIENTS);
  }

  private void makeRoom(byte type, int bytes) {
    if (block.remaining() < bytes) {
      endBlockUnchecked(type);
      if (block.remaining() < bytes) {
        block = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER_BYTES + bytes);
        beginBlock();
      }
    }
  }

  /** Counts the values behind references, so that a block stays small when they are filled in. */
  private void endFullBlock(byte type) {
    if (block.position() + referredInBlock >= SnapshotFormat.BLOCK_BYTES) {
      endBlockUnchecked(type);
    }
  }

  private void endBlockUnchecked(byte type) {
    try {
      endBlock(type);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // passes through the scan, and is caught around it
    }
    beginBlock();
  }

  private void endBlock(byte type) throws IOException {
    int length = block.position() - SnapshotFormat.BLOCK_HEADER_BYTES;
    if (length > 0) {
      SnapshotFormat.putBlockHeader(block, 0, type, length);
      emit(block.flip());
    }
  }

  private void emit(ByteBuffer bytes) throws IOException {
    written += bytes.remaining();
    sha256.update(bytes.duplicate());
    sink.write(bytes);
  }
}
