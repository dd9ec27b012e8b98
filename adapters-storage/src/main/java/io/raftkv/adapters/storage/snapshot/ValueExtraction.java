package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.value.IncomingValues;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The inverse of {@link WholeSnapshot}: moves the large values of an arriving snapshot into value
 * files, so that they are written only once. For one thread.
 *
 * <p>This class checks only checksums; the reader of the result checks the state.
 */
final class ValueExtraction implements BlockTransformer.Blocks {
  private final SnapshotReader reader;
  private final IncomingValues files;
  private final StateCheck digests = new StateCheck();

  /** Continues the reader of a snapshot that holds all its values. */
  ValueExtraction(SnapshotReader reader, IncomingValues files) {
    this.reader = reader;
    this.files = files;
  }

  @Override
  public @Nullable ByteBuffer next() throws IOException, MalformedSnapshotException {
    Block block = reader.next();
    if (block == null || !block.hasEntries()) {
      return block == null ? null : block.encoded();
    }
    List<EntryCodec.Entry> entries = reader.entries(block);
    ByteBuffer out =
        SnapshotFormat.newBlock(
            entries.stream()
                .mapToInt(entry -> EntryCodec.size(entry, largeValue(entry) != null))
                .sum());
    for (EntryCodec.Entry entry : entries) {
      byte[] value = largeValue(entry);
      if (value == null) {
        EntryCodec.encode(entry, null, out);
      } else {
        EntryCodec.encode(withDigest(entry, value), files.append(value), out);
      }
    }
    return SnapshotFormat.finish(block.type(), out);
  }

  /** Returns the entry's value if it belongs into a file, and otherwise null. */
  private byte @Nullable [] largeValue(EntryCodec.Entry entry) {
    Value value = entry.value();
    return value != null
            && (files.takes(value.size()) || (entry instanceof EntryCodec.Part && value.size() > 0))
        ? value.unsafeArray()
        : null;
  }

  /** Gives a current key the digest that its reference needs. */
  private EntryCodec.Entry withDigest(EntryCodec.Entry entry, byte[] value) {
    if (!(entry instanceof EntryCodec.Current(Key key, VersionedValue held, boolean hasLease))) {
      return entry;
    }
    VersionedValue stored =
        VersionedValue.copy(
            StoredValue.unwritten(value, 0),
            held.version(),
            held.createRevision(),
            held.modRevision(),
            held.deadlineMillis(),
            held.lease());
    digests.setDigest(key, (VersionedValue.Stored) stored);
    return new EntryCodec.Current(key, stored, hasLease);
  }
}
