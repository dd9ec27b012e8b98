package io.raftkv.adapters.storage.snapshot;

import io.raftkv.domain.command.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Copies a snapshot as a seed, the snapshot that a new log starts from. The copy has neither the
 * term of the old log nor the identity of the old store, and has checksums of its own. The copy
 * says whether the state was restored, so that its revisions are bumped. The caller verifies the
 * source snapshot while it is copied. Not thread-safe.
 */
final class SeedCopy implements SnapshotWriter.Sink {
  private static final int VERSION_AT = 6;
  private static final int TERM_AT = 64;

  private final SnapshotWriter.Sink sink;
  private final boolean restored;
  private final MessageDigest sha256 = SnapshotFormat.sha256();

  /**
   * The next header, which is collected here before it is passed on. The snapshot's own header
   * comes first, then the headers of the blocks.
   */
  private ByteBuffer header = ByteBuffer.allocate(SnapshotFormat.HEADER_BYTES);

  private boolean inBlocks;
  private boolean skipsBlock; // whether the current block is left out
  private int payloadLeft;

  SeedCopy(SnapshotWriter.Sink sink, boolean restored) {
    this.sink = sink;
    this.restored = restored;
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      if (payloadLeft > 0) {
        int count = Math.min(payloadLeft, bytes.remaining());
        copyPayload(take(bytes, count));
        payloadLeft -= count;
        continue;
      }
      header.put(take(bytes, Math.min(header.remaining(), bytes.remaining())));
      if (!header.hasRemaining()) {
        if (inBlocks) {
          startBlock();
        } else {
          copyHeader();
        }
      }
    }
  }

  private static ByteBuffer take(ByteBuffer bytes, int count) {
    ByteBuffer taken = bytes.slice(bytes.position(), count);
    bytes.position(bytes.position() + count);
    return taken;
  }

  private void copyHeader() throws IOException {
    int checked = SnapshotFormat.HEADER_BYTES - Integer.BYTES;
    boolean inFirstBlock =
        header.getShort(VERSION_AT) >= SnapshotFormat.VERSION_WITH_LEASES; // whether restored
    if (!inFirstBlock) {
      int version =
          restored ? SnapshotFormat.VERSION_RESTORED : SnapshotFormat.VERSION_WITHOUT_STORE;
      header.putShort(VERSION_AT, (short) version);
    }
    header.putLong(TERM_AT, 0);
    header.putInt(checked, SnapshotFormat.crc(header, 0, checked));
    copy(header.flip());
    if (inFirstBlock) {
      copy(storeBlock());
    }
    header = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER_BYTES);
    inBlocks = true;
  }

  /** Returns the first block of a seed in the newest version. The source's own is left out. */
  private ByteBuffer storeBlock() {
    int length = Long.BYTES + 1;
    ByteBuffer block = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER_BYTES + length);
    block.position(SnapshotFormat.BLOCK_HEADER_BYTES);
    SnapshotFormat.putStore(block, Command.NO_STORE_ID, restored);
    SnapshotFormat.putBlockHeader(block, 0, SnapshotFormat.STORE, length);
    return block.clear();
  }

  private void startBlock() throws IOException {
    byte type = header.get(0);
    skipsBlock = type == SnapshotFormat.END || type == SnapshotFormat.STORE;
    payloadLeft = Math.max(0, header.getInt(1));
    if (type == SnapshotFormat.END) {
      sink.write(SnapshotFormat.end(sha256));
    } else if (!skipsBlock) {
      copy(header.flip());
    }
    header.clear();
  }

  private void copyPayload(ByteBuffer bytes) throws IOException {
    if (!skipsBlock) { // the end block has been replaced already
      copy(bytes);
    }
  }

  private void copy(ByteBuffer bytes) throws IOException {
    sha256.update(bytes.duplicate());
    sink.write(bytes);
  }
}
