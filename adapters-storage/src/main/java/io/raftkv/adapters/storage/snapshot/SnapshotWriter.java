package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.AuthStateCodec;
import io.raftkv.adapters.storage.codec.ChangeLogCodec;
import io.raftkv.adapters.storage.codec.LeaseOwnerCodec;
import io.raftkv.adapters.storage.codec.OutcomeCodec;
import io.raftkv.adapters.storage.codec.ShardEntryCodec;
import io.raftkv.adapters.storage.codec.StandbyCodec;
import io.raftkv.adapters.storage.value.FileExtent;
import io.raftkv.adapters.storage.value.ValuePlace;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.changelog.ChangeRecord;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.Sha256;
import io.raftkv.domain.history.HistoryImage;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateSource;
import io.raftkv.domain.standby.StandbyState;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a snapshot. The package description specifies the format. For one thread. */
public final class SnapshotWriter {
  private final OutputStream out;
  private final MessageDigest sha256 = Sha256.create();
  private ByteBuffer block = ByteBuffer.allocate(SnapshotFormat.BLOCK_BYTES + 8 * 1024);
  private long written;

  /** The value files by their numbers; empty if the snapshot holds all values itself. */
  private final Map<Long, FileExtent> files = new LinkedHashMap<>();

  // By so many bytes the values are longer than their references: in the block, and in all
  // blocks of keys.
  private long referredInBlock;
  private long referred;

  private SnapshotWriter(OutputStream out) {
    this.out = out;
  }

  /**
   * Writes the image, and leaves the image open.
   *
   * @return the number of bytes written
   * @throws IOException if the stream fails, or if the image becomes void before it is written
   */
  public static long write(StateSource image, long nowMillis, OutputStream out) throws IOException {
    return write(image, new SnapshotHeader(image.view(), nowMillis), List.of(), List.of(), out)
        .bytes();
  }

  /**
   * The size of a snapshot.
   *
   * @param wholeBytes the size with the values in place of their references, and without history
   * @param historyBytes the part of {@code bytes} that the history takes
   */
  public record Size(long bytes, long wholeBytes, long historyBytes) {}

  /**
   * Writes a snapshot that refers to the values in these files, instead of holding them.
   *
   * @param changes the history as an undo log, the newest revision first
   * @throws IOException also if a value cannot be read, or lies in none of the files
   */
  public static Size write(
      StateSource image,
      SnapshotHeader header,
      List<FileExtent> files,
      List<Changes> changes,
      OutputStream out)
      throws IOException {
    long floor = changes.isEmpty() ? Contents.NO_HISTORY : changes.getLast().revision() - 1;
    Contents contents = new Contents(SnapshotVersion.toWrite(image), floor, false, files);
    return write(image, header, contents, writer -> writer.addAll(changes), out);
  }

  /** Works as the method above, for the image of a running group with the blocks of its history. */
  public static Size write(
      StateImage image, SnapshotHeader header, List<FileExtent> files, OutputStream out)
      throws IOException {
    HistoryImage history = image.history();
    if (history.isEmpty()) {
      return write(image, header, files, List.of(), out);
    }
    Contents contents = new Contents(SnapshotVersion.toWrite(image), history.floor(), true, files);
    return write(
        image,
        header,
        contents,
        writer ->
            history.forEach(
                part -> writer.add(new EntryCodec.Part(part), SnapshotFormat.HISTORY_PARTS)),
        out);
  }

  private static Size write(
      StateSource image,
      SnapshotHeader header,
      Contents contents,
      Consumer<SnapshotWriter> history,
      OutputStream out)
      throws IOException {
    SnapshotWriter writer = new SnapshotWriter(out);
    contents.files().forEach(extent -> writer.files.put(extent.number(), extent));
    writer.begin(header, contents);
    try {
      writer.writeState(image);
      long stateBytes = writer.written;
      writer.beginBlock();
      history.accept(writer);
      writer.endBlock(contents.hasBlocks() ? SnapshotFormat.HISTORY_PARTS : SnapshotFormat.HISTORY);
      long historyBytes = writer.written - stateBytes;
      writer.emit(SnapshotFormat.end(writer.sha256));
      return new Size(
          writer.written, writer.written - historyBytes + writer.referred, historyBytes);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    } catch (UnreadableValueException e) {
      checkNotVoid(image);
      throw new IOException(e.getMessage(), e);
    }
  }

  private void writeState(StateSource image) throws IOException {
    byte keys = image.leases().isEmpty() ? SnapshotFormat.KEYS : SnapshotFormat.LEASED_KEYS;
    if (image.compacted() != Command.Compact.NEVER) {
      beginBlock();
      block.putLong(image.compacted());
      endBlock(SnapshotFormat.FLOOR);
    }
    beginBlock();
    image.shards().forEach(this::add);
    endBlock(SnapshotFormat.SHARDS);
    StandbyState standby = image.standby();
    if (standby != null) {
      beginBlock();
      makeRoom(SnapshotFormat.STANDBY, StandbyCodec.size(standby));
      StandbyCodec.encode(standby, block);
      endBlock(SnapshotFormat.STANDBY);
      for (ChangeRecord piece : standby.pieces()) {
        beginBlock();
        makeRoom(SnapshotFormat.STANDBY_PIECE, ChangeLogCodec.size(piece));
        ChangeLogCodec.put(piece, block);
        endBlock(SnapshotFormat.STANDBY_PIECE);
      }
    }
    beginBlock();
    image.leases().forEach(this::add);
    endBlock(SnapshotFormat.CHECKPOINTED_LEASES);
    beginBlock();
    image.scan(
        entry -> {
          add(
              new EntryCodec.Current(entry.key(), entry.versioned(), keys != SnapshotFormat.KEYS),
              keys);
          return !image.isVoid();
        });
    endBlock(keys);
    checkNotVoid(image);
    beginBlock();
    image.authEntries().forEach(this::add);
    endBlock(SnapshotFormat.AUTH_STATE);
    beginBlock();
    byte clientBlock = SnapshotVersion.clientBlockFor(image);
    image.clients().forEach(client -> add(client, clientBlock));
    endBlock(clientBlock);
  }

  private void addAll(List<Changes> history) {
    for (Changes changes : history) {
      add(new EntryCodec.Past(HistoryEntry.Revision.of(changes)), SnapshotFormat.HISTORY);
      for (KeyChange change : changes.changes()) {
        add(new EntryCodec.Past(HistoryEntry.Change.of(change)), SnapshotFormat.HISTORY);
      }
    }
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

  private void begin(SnapshotHeader header, Contents contents) throws IOException {
    emit(contents.beginning(header));
    referred =
        SnapshotFormat.beginning(header, contents.wholeVersion().with(header.view())).remaining()
            - written;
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

  private void add(Lease lease) {
    makeRoom(
        SnapshotFormat.CHECKPOINTED_LEASES,
        SnapshotFormat.LEASE_BYTES + LeaseOwnerCodec.size(lease.owner()) + 2 * Long.BYTES);
    block.putLong(lease.id()).putLong(lease.timeToLiveMillis()).putLong(lease.grantIndex());
    LeaseOwnerCodec.encode(lease.owner(), block);
    block.putLong(lease.checkpoint()).putLong(lease.remainingMillis());
    endFullBlock(SnapshotFormat.CHECKPOINTED_LEASES);
  }

  private void add(EntryCodec.Entry entry, byte type) {
    Value value = entry.value();
    ValuePlace place = value == null ? null : placeOf(value);
    // Keys always count the room for a lease. That decides where their blocks end.
    makeRoom(
        type,
        EntryCodec.size(entry, place != null) + (type == SnapshotFormat.KEYS ? Long.BYTES : 0));
    EntryCodec.encode(entry, place, block);
    if (value != null && place != null) {
      boolean isKey = entry instanceof EntryCodec.Current;
      int bytes = value.size() - (isKey ? EntryCodec.REFERENCE_BYTES : 0);
      referredInBlock += bytes;
      referred += isKey ? bytes : 0;
    }
    endFullBlock(type);
  }

  /** Returns where the value lies, or null if the snapshot must hold the value. */
  private @Nullable ValuePlace placeOf(Value any) {
    if (files.isEmpty() || !(any instanceof StoredValue value)) {
      return null;
    }
    if (value.location() instanceof ValuePlace place && isListed(place, value.size())) {
      return place;
    }
    throw new UncheckedIOException(
        new IOException(
            "the state was replaced, or has lost its history, while the snapshot began"));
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

  private void add(ClientSession client, byte type) {
    boolean hasFingerprints = type == SnapshotFormat.FINGERPRINTED_CLIENTS;
    int bytes = SnapshotFormat.CLIENT_FIXED_BYTES + client.client().length();
    for (ClientSession.Completed request : client.requests()) {
      bytes += (hasFingerprints ? 2 : 1) * Long.BYTES + OutcomeCodec.size(request.outcome());
    }
    makeRoom(type, bytes);
    block
        .put((byte) client.client().length())
        .put(client.client().getBytes(StandardCharsets.US_ASCII))
        .putLong(client.lastSeenMillis())
        .putLong(client.forgottenUpTo())
        .putInt(client.requests().size());
    for (ClientSession.Completed request : client.requests()) {
      block.putLong(request.sequence());
      if (hasFingerprints) {
        block.putLong(request.fingerprint());
      }
      OutcomeCodec.encode(request.outcome(), block);
    }
    endFullBlock(type);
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
    if (block.position() > SnapshotFormat.BLOCK_HEADER_BYTES) {
      emit(SnapshotFormat.finish(type, block));
    }
  }

  private void emit(ByteBuffer bytes) throws IOException {
    written += bytes.remaining();
    sha256.update(bytes.duplicate());
    out.write(bytes.array(), bytes.arrayOffset(), bytes.limit());
  }
}
