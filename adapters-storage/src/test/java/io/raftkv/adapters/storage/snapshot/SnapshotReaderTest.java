package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.NewerFormatException;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.Sha256;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests each check of the snapshot reader alone: the bytes have a single defect, and everything
 * else is correct. Covers row 5 of the table in docs/storage.md.
 */
final class SnapshotReaderTest {
  private static final int FIRST_BLOCK = SnapshotFormat.HEADER_BYTES;
  private static final String NAME = "snapshot-00000000000000000007.rkv";

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));

  private SnapshotHeader load(byte[] bytes, long index)
      throws IOException, MalformedBytesException {
    disk.replace("snapshots", Map.of(NAME, bytes));
    return new SnapshotFolder(disk.folder("snapshots"))
        .load(new SnapshotFolder.Stored(NAME, index), new StateCheck());
  }

  private void assertMalformed(String what, long offset, byte[] bytes) {
    MalformedSnapshotException thrown =
        assertThrows(
            MalformedSnapshotException.class, () -> load(bytes, SnapshotBytes.INDEX), what);
    assertEquals("at offset " + offset + ": " + what, thrown.getMessage());
    assertEquals(what, thrown.what());
    assertEquals(offset, thrown.offset());
  }

  @Test
  void soundSnapshotIsLoaded() throws IOException, MalformedBytesException {
    AppliedState view = SnapshotBytes.view(SnapshotBytes.KEYS.size(), SnapshotBytes.hash());
    assertEquals(
        new SnapshotHeader(view, 99), load(SnapshotBytes.sound().withEnd(), SnapshotBytes.INDEX));
  }

  @Test
  void wrongMagicIsMalformed() {
    byte[] other = SnapshotBytes.sound().flip(5).fixHeaderChecksum().withEnd();
    assertMalformed("this is not a RaftKV snapshot", 0, other);
  }

  @Test
  void wrongHeaderChecksumIsMalformed() {
    byte[] createdAtAnotherTime = SnapshotBytes.sound().flip(56).withEnd();
    assertMalformed("the checksum of the header does not match", 0, createdAtAnotherTime);
  }

  @Test
  void otherVersionsAreRefused() {
    SnapshotBytes next = SnapshotBytes.sound();
    next.bytes()[7] = 20;
    byte[] later = next.fixHeaderChecksum().withEnd();
    NewerFormatException newer =
        assertThrows(NewerFormatException.class, () -> load(later, SnapshotBytes.INDEX));
    assertEquals(
        "snapshots/"
            + NAME
            + " was written by a newer RaftKV (format 20, and this one knows formats up to 19); it"
            + " is not damaged, and nothing was changed: use that version, or a newer one",
        newer.getMessage());
    SnapshotBytes first = SnapshotBytes.sound();
    first.bytes()[7] = 1;
    assertMalformed(
        "format 1 is older than any that this RaftKV reads",
        0,
        first.fixHeaderChecksum().withEnd());
  }

  @Test
  void storeIdentityMustBeTheFirstBlock() throws IOException, MalformedBytesException {
    AppliedState view =
        SnapshotBytes.view(SnapshotBytes.KEYS.size(), SnapshotBytes.hash()).withStoreId(-9);
    assertEquals(view, load(SnapshotBytes.with(view).withEnd(), SnapshotBytes.INDEX).view());
    assertMalformed(
        "it does not say whose it is",
        FIRST_BLOCK,
        new SnapshotBytes(view).block(SnapshotFormat.KEYS, SnapshotBytes.entry("a")).withEnd());
    assertMalformed(
        "it does not say whose it is",
        FIRST_BLOCK,
        new SnapshotBytes(view).block(SnapshotFormat.STORE, new byte[7]).withEnd());
    SnapshotBytes twice = SnapshotBytes.with(view);
    int at = twice.position();
    assertMalformed("unknown block type 4", at, twice.store(-9).withEnd());
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 16, 24, 64})
  void negativeHeaderNumberIsMalformed(int offset) {
    SnapshotBytes snapshot = SnapshotBytes.sound();
    snapshot.bytes()[offset] |= (byte) 0x80;
    assertMalformed("impossible numbers in the header", 0, snapshot.fixHeaderChecksum().withEnd());
  }

  @Test
  void wrongBlockHeaderChecksumIsMalformed() {
    byte[] wrong = SnapshotBytes.sound().flip(FIRST_BLOCK + 9).withEnd();
    assertMalformed("the checksum of a block header does not match", FIRST_BLOCK, wrong);
  }

  @Test
  void wrongPayloadChecksumIsMalformed() {
    byte[] wrong =
        SnapshotBytes.sound().flip(FIRST_BLOCK + 5).fixBlockHeaderChecksum(FIRST_BLOCK).withEnd();
    assertMalformed("the checksum of a block does not match", FIRST_BLOCK, wrong);
  }

  @Test
  void wrongFinalChecksumIsMalformed() {
    SnapshotBytes snapshot = SnapshotBytes.sound();
    int end = snapshot.position();
    byte[] sha256 = Sha256.create().digest(snapshot.bytes());
    sha256[31] ^= 1;
    byte[] wrong = snapshot.block(SnapshotFormat.END, sha256).bytes();
    assertMalformed("the checksum of the whole does not match", end, wrong);
  }

  @Test
  void shortFinalChecksumIsMalformed() {
    SnapshotBytes snapshot = SnapshotBytes.sound();
    int end = snapshot.position();
    byte[] sha256 = Sha256.create().digest(snapshot.bytes());
    byte[] wrong = snapshot.block(SnapshotFormat.END, Arrays.copyOf(sha256, 31)).bytes();
    assertMalformed("the checksum of the whole does not match", end, wrong);
  }

  @Test
  void bytesAfterTheEndAreMalformed() {
    byte[] whole = SnapshotBytes.sound().withEnd();
    byte[] longer = Arrays.copyOf(whole, whole.length + 1);
    assertMalformed("bytes behind the end", whole.length, longer);
  }

  @Test
  void missingEndBlockIsMalformed() {
    byte[] without = SnapshotBytes.sound().bytes();
    assertMalformed("it ends in the middle of a block header", without.length, without);
  }

  @Test
  void truncatedSnapshotNamesTheFirstMissingByte() {
    byte[] whole = SnapshotBytes.sound().withEnd();
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      MalformedSnapshotException thrown =
          assertThrows(MalformedSnapshotException.class, () -> load(cut, SnapshotBytes.INDEX));
      assertTrue(thrown.what().startsWith("it ends in the middle of "), thrown.what());
      assertEquals(length, thrown.offset());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 4})
  void wrongKeyCountIsMalformed(long keys) {
    byte[] wrong = SnapshotBytes.with(SnapshotBytes.view(keys, SnapshotBytes.hash())).withEnd();
    assertMalformed("3 keys instead of " + keys, wrong.length, wrong);
  }

  @Test
  void wrongStateHashIsMalformed() {
    StateDigest hash = SnapshotBytes.hash();
    StateDigest other = new StateDigest(hash.high(), hash.low() + 1);
    byte[] wrong =
        SnapshotBytes.with(SnapshotBytes.view(SnapshotBytes.KEYS.size(), other)).withEnd();
    assertMalformed("the state in it has another hash than its header says", wrong.length, wrong);
  }

  private static SnapshotBytes header() {
    return new SnapshotBytes(SnapshotBytes.view(SnapshotBytes.KEYS.size(), SnapshotBytes.hash()));
  }

  @Test
  void unorderedKeysInABlockAreMalformed() {
    byte[] wrong =
        header()
            .block(
                SnapshotFormat.KEYS,
                SnapshotBytes.concat(SnapshotBytes.entry("b"), SnapshotBytes.entry("a")))
            .block(SnapshotFormat.KEYS, SnapshotBytes.entry("c"))
            .block(SnapshotFormat.CLIENTS, SnapshotBytes.client())
            .withEnd();
    assertMalformed("an impossible entry: keys out of order", FIRST_BLOCK, wrong);
  }

  @Test
  void keysAfterTheClientsAreMalformed() {
    SnapshotBytes snapshot =
        header()
            .block(
                SnapshotFormat.KEYS,
                SnapshotBytes.concat(SnapshotBytes.entry("a"), SnapshotBytes.entry("b")))
            .block(SnapshotFormat.CLIENTS, SnapshotBytes.client());
    int at = snapshot.position();
    snapshot.block(SnapshotFormat.KEYS, SnapshotBytes.entry("c"));
    assertMalformed("keys behind the directory or the clients", at, snapshot.withEnd());
  }

  @Test
  void unorderedKeysAcrossBlocksAreMalformed() {
    SnapshotBytes snapshot = header().block(SnapshotFormat.KEYS, SnapshotBytes.entry("c"));
    int second = snapshot.position();
    byte[] wrong =
        snapshot
            .block(
                SnapshotFormat.KEYS,
                SnapshotBytes.concat(SnapshotBytes.entry("a"), SnapshotBytes.entry("b")))
            .block(SnapshotFormat.CLIENTS, SnapshotBytes.client())
            .withEnd();
    assertMalformed("an impossible entry: keys out of order", second, wrong);
  }

  @Test
  void duplicateKeyIsMalformed() {
    StateCheck once = new StateCheck();
    once.add(Key.of("a"), Value.of("a"), 1, 2, 3, 0, 0);
    StateDigest hash = once.hash(); // the hash of a key that is there twice counts twice
    StateDigest twice = new StateDigest(2 * hash.high(), 2 * hash.low());
    byte[] wrong =
        new SnapshotBytes(SnapshotBytes.view(2, twice))
            .block(
                SnapshotFormat.KEYS,
                SnapshotBytes.concat(SnapshotBytes.entry("a"), SnapshotBytes.entry("a")))
            .withEnd();
    assertMalformed("an impossible entry: keys out of order", FIRST_BLOCK, wrong);
  }

  @Test
  void keyWithALaterRevisionThanTheHeaderIsMalformed() {
    AppliedState view = new AppliedState(0, SnapshotBytes.INDEX, 2, 3, 1_000, SnapshotBytes.hash());
    assertMalformed(
        "an impossible entry: a key that is newer than the snapshot",
        FIRST_BLOCK,
        SnapshotBytes.with(view).withEnd());
  }

  @Test
  void entryLongerThanItsBlockIsMalformed() {
    byte[] whole = SnapshotBytes.entry("a");
    byte[] wrong = header().block(SnapshotFormat.KEYS, Arrays.copyOf(whole, 40 - 1)).withEnd();
    assertMalformed("an entry goes beyond its block", FIRST_BLOCK, wrong);
  }

  @Test
  void negativeValueLengthIsMalformed() {
    byte[] entry = SnapshotBytes.entry("a");
    entry[3] = (byte) 0x80;
    byte[] wrong = header().block(SnapshotFormat.KEYS, entry).withEnd();
    assertMalformed("an entry goes beyond its block", FIRST_BLOCK, wrong);
  }

  @ParameterizedTest
  @ValueSource(bytes = {2, (byte) 0xFF})
  void requestCountBeyondTheBlockIsMalformed(byte count) {
    byte[] client = SnapshotBytes.client();
    Arrays.fill(client, 19, 22, (byte) (count < 0 ? 0xFF : 0));
    client[22] = count;
    byte[] wrong = header().block(SnapshotFormat.CLIENTS, client).withEnd();
    assertMalformed("an entry goes beyond its block", FIRST_BLOCK, wrong);
  }

  @ParameterizedTest
  @ValueSource(bytes = {0, 4, -2})
  void unknownBlockTypeIsMalformed(byte type) {
    SnapshotBytes snapshot = SnapshotBytes.sound();
    int at = snapshot.position();
    byte[] wrong = snapshot.block(type, new byte[1]).withEnd();
    assertMalformed("unknown block type " + type, at, wrong);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, 64 * 1024 * 1024 + 1, Integer.MIN_VALUE})
  void impossibleBlockLengthIsMalformed(int length) {
    SnapshotBytes snapshot = SnapshotBytes.sound();
    int at = snapshot.position();
    byte[] wrong = snapshot.blockHeader(SnapshotFormat.KEYS, length).withEnd();
    assertMalformed("a block of " + length + " bytes", at, wrong);
  }

  @Test
  void longestBlockLengthIsAccepted() {
    SnapshotBytes snapshot = SnapshotBytes.sound();
    byte[] cut = snapshot.blockHeader(SnapshotFormat.KEYS, 64 * 1024 * 1024).bytes();
    assertMalformed("it ends in the middle of a block", cut.length, cut);
  }

  @Test
  void claimedBlockLengthAllocatesLittleMemory() {
    byte[] cut = SnapshotBytes.sound().blockHeader(SnapshotFormat.KEYS, 64 * 1024 * 1024).bytes();
    int[] most = new int[1];
    InputStream source =
        new FilterInputStream(new ByteArrayInputStream(cut)) {
          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            most[0] = Math.max(most[0], into.length);
            return super.read(into, offset, length);
          }
        };
    assertThrows(
        MalformedSnapshotException.class, () -> SnapshotReader.load(source, new StateCheck()));
    assertEquals(1 << 20, most[0]);
  }

  @Test
  void wrongIndexInTheNameIsMalformed() {
    byte[] sound = SnapshotBytes.sound().withEnd();
    MalformedSnapshotException thrown =
        assertThrows(MalformedSnapshotException.class, () -> load(sound, 8));
    assertEquals("at offset 0: it holds entry 7, and its name says another", thrown.getMessage());
  }
}
