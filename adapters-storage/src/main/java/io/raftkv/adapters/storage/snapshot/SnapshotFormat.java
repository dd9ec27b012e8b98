package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.segment.RecordFormat;
import io.raftkv.domain.hash.AppliedState;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/** The layout of snapshots; the package description specifies it. */
final class SnapshotFormat {
  static final int HEADER_BYTES = 76;
  static final int BLOCK_HEADER_BYTES = 13;
  static final int SHA256_BYTES = 32;

  static final byte KEYS = 1;
  static final byte CLIENTS = 2;
  static final byte AUTH_STATE = 3;
  static final byte STORE = 4;
  static final byte LEASES = 5;
  static final byte LEASED_KEYS = 6;
  static final byte FLOOR = 8;
  static final byte SHARDS = 9;
  static final byte OWNED_LEASES = 18;
  static final byte CONTENTS = 19;
  static final byte HISTORY = 20;
  static final byte STANDBY = 21;
  static final byte HISTORY_PARTS = 22;
  static final byte STANDBY_PIECE = 23;
  static final byte CHECKPOINTED_LEASES = 24;
  static final byte FINGERPRINTED_CLIENTS = 25;
  static final byte END = (byte) 255;

  /** The size at which a block ends, after the entry that reaches it. */
  static final int BLOCK_BYTES = 256 * 1024;

  /** The largest block that a reader accepts. The longest key and value fit easily. */
  static final int BLOCK_BYTES_MAX = 64 * 1024 * 1024;

  static final int EXTENT_BYTES = Long.BYTES + Integer.BYTES;
  static final int LEASE_BYTES = 3 * Long.BYTES;
  static final int CLIENT_FIXED_BYTES = 1 + 2 * Long.BYTES + 4;

  private static final byte[] MAGIC = {'R', 'K', 'V', 'S', 'N', 'P'};
  static final int MAGIC_BYTES = MAGIC.length;

  private SnapshotFormat() {}

  /** Returns the header, and the block that names the store if the version has one. */
  static ByteBuffer beginning(SnapshotHeader header, SnapshotVersion version) {
    AppliedState view = header.view();
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + BLOCK_HEADER_BYTES + version.storeBytes);
    out.put(MAGIC)
        .putShort((short) version.number)
        .putLong(view.appliedIndex())
        .putLong(view.revision())
        .putLong(view.keys())
        .putLong(view.clockMillis())
        .putLong(view.hash().high())
        .putLong(view.hash().low())
        .putLong(header.createdAtMillis())
        .putLong(view.appliedTerm());
    out.putInt(RecordFormat.crc(out, 0, out.position()));
    if (version.storeBytes > 0) {
      ByteBuffer store = newBlock(version.storeBytes).putLong(view.storeId());
      if (version.hasRestoredFlag()) {
        store.put((byte) (view.restored() ? 1 : 0));
      }
      out.put(finish(STORE, store));
    }
    return out.flip();
  }

  /** Returns the last block, for a snapshot whose earlier bytes went into the digest. */
  static ByteBuffer end(MessageDigest sha256) {
    return finish(END, newBlock(SHA256_BYTES).put(sha256.digest()));
  }

  static boolean hasMagic(ByteBuffer header) {
    return header.slice(0, MAGIC_BYTES).equals(ByteBuffer.wrap(MAGIC));
  }

  /** Returns a buffer for a block, at the position of its payload. */
  static ByteBuffer newBlock(int payloadBytes) {
    return ByteBuffer.allocate(BLOCK_HEADER_BYTES + payloadBytes).position(BLOCK_HEADER_BYTES);
  }

  /** Returns the encoded block, whose payload ends at the position of a {@link #newBlock}. */
  static ByteBuffer finish(byte type, ByteBuffer block) {
    putBlockHeader(block, 0, type, block.position() - BLOCK_HEADER_BYTES);
    return block.flip();
  }

  /** Writes the header of a block whose payload is already in the buffer. */
  static void putBlockHeader(ByteBuffer out, int at, byte type, int length) {
    out.put(at, type).putInt(at + 1, length);
    out.putInt(at + 5, RecordFormat.crc(out, at + BLOCK_HEADER_BYTES, length));
    out.putInt(at + 9, RecordFormat.crc(out, at, 9));
  }
}
