package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.value.FileExtent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The second block of a snapshot with value files or history, which says what it has of these.
 *
 * @param wholeVersion the least version of the snapshot if it held its values, and had no history
 * @param historyFloor the revision before the oldest one in the history, or {@link #NO_HISTORY}
 */
record Contents(int wholeVersion, long historyFloor, List<FileExtent> files) {
  static final long NO_HISTORY = Long.MAX_VALUE;

  /** The contents of a snapshot that has no such block. */
  static final Contents WHOLE = new Contents(0, NO_HISTORY, List.of());

  boolean hasHistory() {
    return historyFloor != NO_HISTORY;
  }

  /** Returns the version of a snapshot with these contents. */
  int version() {
    return hasHistory() ? SnapshotFormat.VERSION_WITH_HISTORY : SnapshotFormat.VERSION_WITH_FILES;
  }

  /** Returns the header and the first blocks of a snapshot with these contents. */
  ByteBuffer beginning(SnapshotHeader header) {
    if (files.isEmpty() && !hasHistory()) {
      return SnapshotFormat.beginning(header, wholeVersion);
    }
    ByteBuffer first = SnapshotFormat.beginning(header, version());
    ByteBuffer second = block();
    return ByteBuffer.allocate(first.remaining() + second.remaining())
        .put(first)
        .put(second)
        .flip();
  }

  /** Returns the encoded block. */
  ByteBuffer block() {
    int length =
        Short.BYTES + (hasHistory() ? Long.BYTES : 0) + files.size() * SnapshotFormat.EXTENT_BYTES;
    ByteBuffer out = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER_BYTES + length);
    out.position(SnapshotFormat.BLOCK_HEADER_BYTES).putShort((short) wholeVersion);
    if (hasHistory()) {
      out.putLong(historyFloor);
    }
    files.forEach(extent -> out.putLong(extent.number()).putInt(extent.bytes()));
    SnapshotFormat.putBlockHeader(out, 0, SnapshotFormat.CONTENTS, length);
    return out.flip();
  }

  /** Reads the block of a snapshot of this version. */
  static Contents of(SnapshotReader.Block block, int version) throws MalformedSnapshotException {
    ByteBuffer in = block.payload();
    if (block.type() == SnapshotFormat.CONTENTS && in.remaining() >= Short.BYTES + Long.BYTES) {
      int wholeVersion = in.getShort();
      long floor = version == SnapshotFormat.VERSION_WITH_HISTORY ? in.getLong() : NO_HISTORY;
      List<FileExtent> files = new ArrayList<>();
      SnapshotReader.parse(
          in, block.start(), () -> files.add(new FileExtent(in.getLong(), in.getInt())));
      Contents contents = new Contents(wholeVersion, floor, files);
      if (wholeVersion >= SnapshotFormat.VERSION_WITHOUT_STORE
          && wholeVersion <= SnapshotFormat.VERSION
          && !SnapshotFormat.hasContents(wholeVersion)
          && contents.version() == version) {
        return contents;
      }
    }
    throw new MalformedSnapshotException("it does not list its value files", block.start());
  }
}
