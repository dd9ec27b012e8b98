package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.value.ValuePlace;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.mvcc.VersionedValue;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.zip.CRC32C;

/** The layout of snapshots; the package description specifies it. */
final class SnapshotFormat {
  static final int HEADER_BYTES = 76;
  static final int BLOCK_HEADER_BYTES = 13;
  static final int SHA256_BYTES = 32;

  /** The newest version, for groups that are no plain primary. */
  static final int VERSION = 13;

  /** The version for snapshots with history. Only nodes with values on disk have them. */
  static final int VERSION_WITH_HISTORY = 12;

  /** The version for a node's own snapshots whose large values lie in value files. */
  static final int VERSION_WITH_FILES = 11;

  /** The version for groups that require fences. */
  static final int VERSION_WITH_FENCES = 10;

  /** The version for states with owners of leases, and for groups that keep expired keys. */
  static final int VERSION_WITH_OWNERS = 9;

  /** The version for states with shards. */
  static final int VERSION_WITH_SHARDS = 8;

  /** The version for states with named roles, users with a root, or authentication enabled. */
  static final int VERSION_WITH_ROLES = 7;

  /**
   * The version for states that use other things that 0.1.0 does not know. Its first block, and
   * that of later versions, says what versions 3 to 5 tell apart.
   */
  static final int VERSION_WITH_LEASES = 6;

  /** The version of a restored state to which nothing has been applied yet. */
  static final int VERSION_RESTORED = 5;

  /** The version whose first block holds the identity of the store. */
  static final int VERSION_WITH_STORE = 4;

  /** The version of a state without a store identity. */
  static final int VERSION_WITHOUT_STORE = 3;

  /** The oldest version that is read; it has no auth state. */
  static final int VERSION_OLDEST = 2;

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
  static final byte END = (byte) 255;

  /** The size at which a block ends, after the entry that reaches it. */
  static final int BLOCK_BYTES = 256 * 1024;

  /** The largest block that a reader accepts. The longest key and value fit easily. */
  static final int BLOCK_BYTES_MAX = 64 * 1024 * 1024;

  static final int ENTRY_FIXED_BYTES = 2 + 4 + 4 * Long.BYTES;

  /** The bit in the length of a value that says that a reference stands in place of the bytes. */
  static final int REFERENCE = Integer.MIN_VALUE;

  static final int REFERENCE_BYTES = 3 * Long.BYTES + Integer.BYTES;
  static final int EXTENT_BYTES = Long.BYTES + Integer.BYTES;
  static final int LEASE_BYTES = 3 * Long.BYTES;
  static final int CLIENT_FIXED_BYTES = 1 + 2 * Long.BYTES + 4;

  private static final byte[] MAGIC = {'R', 'K', 'V', 'S', 'N', 'P'};
  static final int MAGIC_BYTES = MAGIC.length;

  private SnapshotFormat() {}

  /**
   * Returns the encoded header.
   *
   * @param least the least version that has everything in the state; the view may need a later one
   */
  static ByteBuffer header(SnapshotHeader header, int least) {
    AppliedState view = header.view();
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES);
    out.put(MAGIC)
        .putShort((short) Math.max(least, version(view)))
        .putLong(view.appliedIndex())
        .putLong(view.revision())
        .putLong(view.keys())
        .putLong(view.clockMillis())
        .putLong(view.hash().high())
        .putLong(view.hash().low())
        .putLong(header.createdAtMillis())
        .putLong(view.appliedTerm());
    out.putInt(HEADER_BYTES - 4, crc(out, 0, HEADER_BYTES - 4));
    return out.clear();
  }

  /** Returns the oldest version that can express the whole view of a state of 0.1.0. */
  private static int version(AppliedState view) {
    if (view.restored()) {
      return VERSION_RESTORED;
    }
    return view.storeId() == Command.NO_STORE_ID ? VERSION_WITHOUT_STORE : VERSION_WITH_STORE;
  }

  /**
   * Returns the header, and the block that names the store if the version has one.
   *
   * @param least as in {@link #header}
   */
  static ByteBuffer beginning(SnapshotHeader header, int least) {
    AppliedState view = header.view();
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + BLOCK_HEADER_BYTES + Long.BYTES + 1);
    out.put(header(header, least)).position(HEADER_BYTES + BLOCK_HEADER_BYTES);
    if (least >= VERSION_WITH_LEASES) {
      putStore(out, view.storeId(), view.restored());
    } else if (view.storeId() != Command.NO_STORE_ID) {
      out.putLong(view.storeId());
    } else {
      return out.position(0).limit(HEADER_BYTES);
    }
    putBlockHeader(out, HEADER_BYTES, STORE, out.position() - HEADER_BYTES - BLOCK_HEADER_BYTES);
    return out.flip();
  }

  /** Returns the last block, for a snapshot whose earlier bytes went into the digest. */
  static ByteBuffer end(MessageDigest sha256) {
    ByteBuffer end = ByteBuffer.allocate(BLOCK_HEADER_BYTES + SHA256_BYTES);
    end.put(BLOCK_HEADER_BYTES, sha256.digest());
    putBlockHeader(end, 0, END, SHA256_BYTES);
    return end;
  }

  /** Writes the first payload of a version from {@link #VERSION_WITH_LEASES} on. */
  static void putStore(ByteBuffer out, long storeId, boolean restored) {
    out.putLong(storeId).put((byte) (restored ? 1 : 0));
  }

  /** The number of bytes that {@link #hasShards} needs at most. */
  static final int START_BYTES = HEADER_BYTES + 2 * (BLOCK_HEADER_BYTES + Long.BYTES + 1);

  /** Returns whether a snapshot that begins with these bytes has entries about shards. */
  static boolean hasShards(ByteBuffer start) {
    int version = start.limit() < MAGIC_BYTES + Short.BYTES ? 0 : start.getShort(MAGIC_BYTES);
    if (version != VERSION && version != VERSION_WITH_FENCES && version != VERSION_WITH_OWNERS) {
      return version == VERSION_WITH_SHARDS;
    }
    int at = HEADER_BYTES + BLOCK_HEADER_BYTES + Long.BYTES + 1; // behind the store's identity
    if (at < start.limit() && start.get(at) == FLOOR) {
      at += BLOCK_HEADER_BYTES + Long.BYTES;
    }
    return at < start.limit() && start.get(at) == SHARDS;
  }

  /** Returns whether a snapshot of this version has value files or history. */
  static boolean hasContents(int version) {
    return version == VERSION_WITH_FILES || version == VERSION_WITH_HISTORY;
  }

  static boolean hasMagic(ByteBuffer header) {
    return header.slice(0, MAGIC.length).equals(ByteBuffer.wrap(MAGIC));
  }

  /** Returns the block whose payload has these parts. */
  static ByteBuffer block(byte type, List<ByteBuffer> parts) {
    int length = parts.stream().mapToInt(ByteBuffer::remaining).sum();
    ByteBuffer out = ByteBuffer.allocate(BLOCK_HEADER_BYTES + length).position(BLOCK_HEADER_BYTES);
    parts.forEach(out::put);
    putBlockHeader(out, 0, type, length);
    return out.flip();
  }

  /** Writes the reference to a key's value. */
  static void putReference(ByteBuffer out, VersionedValue.Stored stored, ValuePlace place) {
    out.putInt(REFERENCE | stored.value().size()).putLong(place.file()).putInt(place.offset());
    out.putLong(stored.digestHigh()).putLong(stored.digestLow());
  }

  /** Writes the header of a block whose payload is already in the buffer. */
  static void putBlockHeader(ByteBuffer out, int at, byte type, int length) {
    out.put(at, type).putInt(at + 1, length);
    out.putInt(at + 5, crc(out, at + BLOCK_HEADER_BYTES, length));
    out.putInt(at + 9, crc(out, at, 9));
  }

  static int crc(ByteBuffer buffer, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(buffer.slice(from, length));
    return (int) crc.getValue();
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must have SHA-256", e);
    }
  }
}
