package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.KeyCodec;
import io.raftkv.adapters.storage.value.IncomingValues;
import io.raftkv.adapters.storage.value.ValuePlace;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The inverse of {@link WholeSnapshot}: moves the large values of an arriving snapshot into value
 * files, so that they are written only once. For one thread.
 *
 * <p>The result begins with the list of its files, which is known only in the end. So the other
 * blocks wait in a temporary file. This class checks only checksums; the reader of the result
 * checks the state.
 */
final class ValueExtraction {
  private final SnapshotReader reader;
  private final SnapshotHeader header;
  private final SnapshotReader.Values noValues;
  private final IncomingValues files;
  private final StateCheck digests = new StateCheck();

  /** Reads the beginning of a snapshot that holds all its values. */
  ValueExtraction(SnapshotReader.Source from, IncomingValues files)
      throws IOException, MalformedSnapshotException, NewerFormatException {
    this.files = files;
    reader = new SnapshotReader(from);
    header = reader.header();
    noValues = reader.open(SnapshotReader::withoutFiles);
  }

  /** Reads the rest of the snapshot, and writes its blocks with references for large values. */
  void writeBlocks(OutputStream out) throws IOException, MalformedSnapshotException {
    try {
      for (SnapshotReader.Block block = reader.next(); block != null; block = reader.next()) {
        out.write(SnapshotFormat.block(block.type(), parts(block)).array());
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Syncs the value files, and returns the snapshot that has the blocks of {@link #writeBlocks}.
   */
  SnapshotReader.Source result(InputStream blocks) throws IOException {
    Contents contents =
        new Contents(reader.wholeVersion(), reader.contents().historyFloor(), files.sync());
    MessageDigest sha256 = SnapshotFormat.sha256();
    InputStream digested =
        new DigestInputStream(
            new SequenceInputStream(stream(contents.beginning(header)), blocks), sha256);
    return new SnapshotReader.Source() {
      private @Nullable InputStream end;

      @Override
      public void read(ByteBuffer into) throws IOException {
        SnapshotReader.Source.of(digested).read(into);
        if (into.hasRemaining()) {
          end = end == null ? stream(SnapshotFormat.end(sha256)) : end;
          SnapshotReader.Source.of(end).read(into);
        }
      }
    };
  }

  private static InputStream stream(ByteBuffer bytes) {
    return new ByteArrayInputStream(bytes.array(), bytes.arrayOffset(), bytes.limit());
  }

  private List<ByteBuffer> parts(SnapshotReader.Block block) throws MalformedSnapshotException {
    ByteBuffer in = block.payload();
    List<ByteBuffer> parts = new ArrayList<>();
    switch (block.type()) {
      case SnapshotFormat.KEYS ->
          SnapshotReader.parse(in, block.start(), () -> parts.add(key(in, false)));
      case SnapshotFormat.LEASED_KEYS ->
          SnapshotReader.parse(in, block.start(), () -> parts.add(key(in, true)));
      case SnapshotFormat.HISTORY ->
          SnapshotReader.parse(in, block.start(), () -> parts.add(historyEntry(in)));
      default -> parts.add(in);
    }
    return parts;
  }

  private ByteBuffer key(ByteBuffer in, boolean hasLease) {
    int start = in.position();
    Key key = KeyCodec.decode(in);
    byte[] value = SnapshotReader.value(key, in, noValues).unsafeArray();
    int numbers = in.position();
    VersionedValue version =
        VersionedValue.copy(
            files.takes(value.length) ? StoredValue.unwritten(value, 0) : Value.EMPTY,
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            hasLease ? in.getLong() : Command.NO_LEASE);
    if (!(version instanceof VersionedValue.Stored stored)) {
      return in.slice(start, in.position() - start);
    }
    digests.setDigest(key, stored);
    ByteBuffer out =
        ByteBuffer.allocate(in.position() - start - value.length + SnapshotFormat.REFERENCE_BYTES);
    KeyCodec.encode(key, out);
    SnapshotFormat.putReference(out, stored, append(value));
    return out.put(in.slice(numbers, in.position() - numbers)).flip();
  }

  private ByteBuffer historyEntry(ByteBuffer in) {
    HistoryEntry entry = HistoryFormat.decode(in, noValues);
    VersionedValue before = entry instanceof HistoryEntry.Change change ? change.before() : null;
    return HistoryFormat.encode(
        entry,
        before != null && files.takes(before.value().size())
            ? append(before.value().unsafeArray())
            : null);
  }

  private ValuePlace append(byte[] value) {
    try {
      return files.append(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // passes through the parser, and is caught around it
    }
  }
}
