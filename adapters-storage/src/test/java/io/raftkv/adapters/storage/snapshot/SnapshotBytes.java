package io.raftkv.adapters.storage.snapshot;

import io.raftkv.adapters.storage.codec.OutcomeCodec;
import io.raftkv.adapters.storage.segment.RecordFormat;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.dedup.ClientSession;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.Sha256;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.StateCheck;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Builds a snapshot block by block, with correct checksums, so that a test can make a single thing
 * wrong. The real writer is not used, because it writes nothing wrong.
 */
final class SnapshotBytes {
  /** The index of the last entry in the snapshot. */
  static final long INDEX = 7;

  /** The keys in the snapshot. Each key is its own value. */
  static final List<String> KEYS = List.of("a", "b", "c");

  private static final ClientSession CLIENT =
      new ClientSession(
          "me", 1_000, 0, List.of(new ClientSession.Completed(5, 0, new Outcome.Written(3, 1))));

  private byte[] bytes;

  /** Continues a snapshot that begins with these bytes. */
  SnapshotBytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Creates a snapshot with a header and no blocks. */
  SnapshotBytes(AppliedState view) {
    SnapshotVersion version = SnapshotVersion.WITHOUT_STORE.with(view);
    byte[] beginning = SnapshotFormat.beginning(new SnapshotHeader(view, 99), version).array();
    bytes = Arrays.copyOf(beginning, SnapshotFormat.HEADER_BYTES);
  }

  /**
   * Returns a snapshot with two keys in one block, a third key in another block, and a client. It
   * has no end block yet.
   */
  static SnapshotBytes sound() {
    return with(view(KEYS.size(), hash()));
  }

  /** Returns the same snapshot with this view in the header. */
  static SnapshotBytes with(AppliedState view) {
    SnapshotBytes snapshot = new SnapshotBytes(view);
    return (view.storeId() == Command.NO_STORE_ID ? snapshot : snapshot.store(view.storeId()))
        .block(SnapshotFormat.KEYS, concat(entry("a"), entry("b")))
        .block(SnapshotFormat.KEYS, entry("c"))
        .block(SnapshotFormat.CLIENTS, client());
  }

  /** Adds a block with the identity of the store. */
  SnapshotBytes store(long id) {
    return block(SnapshotFormat.STORE, ByteBuffer.allocate(8).putLong(id).array());
  }

  static AppliedState view(long keys, StateDigest hash) {
    return new AppliedState(0, INDEX, 3, keys, 1_000, hash);
  }

  /** Returns the state hash of the sound snapshot. */
  static StateDigest hash() {
    StateCheck state = new StateCheck();
    for (String key : KEYS) {
      state.add(Key.of(key), Value.of(key), 1, 2, 3, 0, 0);
    }
    state.add(CLIENT);
    return state.hash();
  }

  static byte[] entry(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    ByteBuffer out = ByteBuffer.allocate(2 + 4 + 4 * Long.BYTES + 2 * bytes.length);
    out.putShort((short) bytes.length).put(bytes).putInt(bytes.length).put(bytes);
    return out.putLong(1).putLong(2).putLong(3).putLong(0).array();
  }

  static byte[] client() {
    ClientSession.Completed request = CLIENT.requests().getFirst();
    ByteBuffer out =
        ByteBuffer.allocate(
            SnapshotFormat.CLIENT_FIXED_BYTES + 2 + 8 + OutcomeCodec.size(request.outcome()));
    out.put((byte) 2).put("me".getBytes(StandardCharsets.US_ASCII)).putLong(1_000).putLong(0);
    OutcomeCodec.encode(request.outcome(), out.putInt(1).putLong(request.sequence()));
    return out.array();
  }

  static byte[] concat(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  /** Corrects all checksums of a header and its blocks, and adds an end block. */
  static byte[] withChecksums(byte[] input) {
    if (input.length < SnapshotFormat.HEADER_BYTES) {
      return input;
    }
    ByteBuffer bytes = ByteBuffer.wrap(input);
    int at = SnapshotFormat.HEADER_BYTES;
    while (at + SnapshotFormat.BLOCK_HEADER_BYTES <= input.length) {
      int payload = at + SnapshotFormat.BLOCK_HEADER_BYTES;
      int length = Math.clamp(bytes.getInt(at + 1), 0, input.length - payload);
      SnapshotFormat.putBlockHeader(bytes, at, input[at], length);
      at = payload + length;
    }
    return new SnapshotBytes(Arrays.copyOf(input, at)).fixHeaderChecksum().withEnd();
  }

  /** Returns the offset of the next block. */
  int position() {
    return bytes.length;
  }

  /** Adds a block with correct checksums. */
  SnapshotBytes block(byte type, byte[] payload) {
    ByteBuffer block = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER_BYTES + payload.length);
    block.put(SnapshotFormat.BLOCK_HEADER_BYTES, payload);
    SnapshotFormat.putBlockHeader(block, 0, type, payload.length);
    bytes = concat(bytes, block.array());
    return this;
  }

  /** Adds the header of a block with this length, but no payload. */
  SnapshotBytes blockHeader(byte type, int length) {
    ByteBuffer header = ByteBuffer.allocate(SnapshotFormat.BLOCK_HEADER_BYTES);
    header.put(0, type).putInt(1, length);
    bytes = concat(bytes, header.putInt(9, RecordFormat.crc(header, 0, 9)).array());
    return this;
  }

  /** Changes one bit of the byte at the offset. */
  SnapshotBytes flip(int offset) {
    bytes[offset] ^= 0x10;
    return this;
  }

  /** Corrects the checksum of the block's header, but not the payload's checksum. */
  SnapshotBytes fixBlockHeaderChecksum(int at) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    buffer.putInt(at + 9, RecordFormat.crc(buffer, at, 9));
    return this;
  }

  /** Corrects the checksum of the header. */
  SnapshotBytes fixHeaderChecksum() {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    buffer.putInt(72, RecordFormat.crc(buffer, 0, 72));
    return this;
  }

  /** Returns the whole snapshot with an end block, whose SHA-256 is correct. */
  byte[] withEnd() {
    return block(SnapshotFormat.END, Sha256.create().digest(bytes)).bytes;
  }

  /** Returns the bytes without an end block. */
  byte[] bytes() {
    return bytes;
  }
}
