package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.value.FileExtent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The second block of a snapshot with value files or history, which says what it has of these. Any
 * other snapshot has no files and no history.
 *
 * @param wholeVersion the version of the snapshot if it held its values, and had no history
 * @param historyFloor the revision before the oldest one in the history, or {@link #NO_HISTORY}
 * @param hasBlocks whether the history has blocks, instead of being an undo log
 */
record Contents(
    SnapshotVersion wholeVersion, long historyFloor, boolean hasBlocks, List<FileExtent> files) {
  static final long NO_HISTORY = Long.MAX_VALUE;

  boolean hasHistory() {
    return historyFloor != NO_HISTORY;
  }

  /** Returns the header and the first blocks of a snapshot with these contents. */
  ByteBuffer beginning(SnapshotHeader header) {
    if (files.isEmpty() && !hasHistory()) {
      return SnapshotFormat.beginning(header, wholeVersion.with(header.view()));
    }
    ByteBuffer first = SnapshotFormat.beginning(header, version());
    ByteBuffer block =
        SnapshotFormat.newBlock(
            Short.BYTES + Long.BYTES + files.size() * SnapshotFormat.EXTENT_BYTES);
    block.putShort((short) wholeVersion.number);
    if (hasHistory()) {
      block.putLong(historyFloor);
    }
    files.forEach(extent -> block.putLong(extent.number()).putInt(extent.bytes()));
    return ByteBuffer.allocate(first.remaining() + block.position())
        .put(first)
        .put(SnapshotFormat.finish(SnapshotFormat.CONTENTS, block))
        .flip();
  }

  private SnapshotVersion version() {
    if (!hasHistory()) {
      return SnapshotVersion.FILES;
    }

    return hasBlocks ? SnapshotVersion.LABELED_BLOCKS : SnapshotVersion.HISTORY;
  }

  /** Reads the block of a snapshot of this version. */
  static Contents of(Block block, SnapshotVersion version) throws MalformedSnapshotException {
    ByteBuffer in = block.payload();
    if (block.type() == SnapshotFormat.CONTENTS && in.remaining() >= Short.BYTES + Long.BYTES) {
      SnapshotVersion whole = SnapshotVersion.of(in.getShort());
      long floor = version == SnapshotVersion.FILES ? NO_HISTORY : in.getLong();
      List<FileExtent> files = new ArrayList<>();
      block.parse(() -> files.add(new FileExtent(in.getLong(), in.getInt())));
      if (whole != null && whole != SnapshotVersion.WITHOUT_AUTH && !whole.hasContents) {
        boolean hasBlocks =
            version == SnapshotVersion.BLOCKS || version == SnapshotVersion.LABELED_BLOCKS;
        if (version == SnapshotVersion.FILES || floor != NO_HISTORY) {
          return new Contents(whole, floor, hasBlocks, files);
        }
      }
    }
    throw block.malformed("it does not list its value files");
  }
}
