package io.raftkv.adapters.storage.snapshot;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * A block of a snapshot, whose checksums are correct.
 *
 * @param start the offset of the block in the snapshot
 */
record Block(byte type, ByteBuffer payload, long start) {
  /** Returns whether the block has keys or history, which {@link EntryCodec} reads. */
  boolean hasEntries() {
    return type == SnapshotFormat.KEYS
        || type == SnapshotFormat.LEASED_KEYS
        || type == SnapshotFormat.HISTORY
        || type == SnapshotFormat.HISTORY_PARTS;
  }

  /** Parses one element after another until the payload ends. */
  void parse(Runnable element) throws MalformedSnapshotException {
    try {
      while (payload.hasRemaining()) {
        element.run();
      }
    } catch (BufferUnderflowException e) {
      throw malformed("an entry goes beyond its block");
    } catch (IllegalArgumentException e) {
      throw malformed("an impossible entry: " + e.getMessage());
    }
  }

  /** Returns the encoded block, with its whole payload. */
  ByteBuffer encoded() {
    return SnapshotFormat.finish(
        type, SnapshotFormat.newBlock(payload.limit()).put(payload.rewind()));
  }

  MalformedSnapshotException malformed(String what) {
    return new MalformedSnapshotException(what, start);
  }
}
