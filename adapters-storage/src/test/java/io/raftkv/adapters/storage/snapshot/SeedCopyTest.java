package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.snapshot.StateCheck;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A seed copy of a cluster's snapshot can start any new log, and keeps everything else unchanged.
 */
final class SeedCopyTest {
  private static final long TERM = 5;
  private static final long STORE = 0x0a1b_2c3d_4e5f_6071L;

  private static byte[] snapshot(long term, long storeId) {
    AppliedState view = SnapshotBytes.view(SnapshotBytes.KEYS.size(), SnapshotBytes.hash());
    return SnapshotBytes.with(
            new AppliedState(
                term,
                view.appliedIndex(),
                view.revision(),
                view.keys(),
                view.clockMillis(),
                view.hash(),
                storeId,
                false))
        .withEnd();
  }

  /** Returns a seed copy of the sample snapshot, marked as restored or not. */
  private static byte[] copied(boolean restored) {
    AppliedState view = SnapshotBytes.view(SnapshotBytes.KEYS.size(), SnapshotBytes.hash());
    return restored ? SnapshotBytes.with(view.asRestored()).withEnd() : snapshot(0, 0);
  }

  private static SnapshotReader.Source source(byte[] bytes) {
    ByteBuffer left = ByteBuffer.wrap(bytes);
    return into -> {
      int count = Math.min(left.remaining(), into.remaining());
      into.put(left.slice(left.position(), count));
      left.position(left.position() + count);
    };
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void copyChangesOnlyTermStoreAndChecksums(boolean restored) throws IOException {
    for (int piece : new int[] {1, 7, 76, 100, 1 << 20}) {
      for (byte[] original :
          List.of(
              copied(true),
              snapshot(0, 0),
              snapshot(TERM, 0),
              snapshot(0, STORE),
              snapshot(TERM, STORE))) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SeedCopy copy =
            new SeedCopy(
                bytes -> {
                  byte[] taken = new byte[bytes.remaining()];
                  bytes.get(taken);
                  out.writeBytes(taken);
                },
                restored);
        ByteBuffer whole = ByteBuffer.wrap(original);
        while (whole.hasRemaining()) {
          int count = Math.min(piece, whole.remaining());
          copy.write(whole.slice(whole.position(), count));
          whole.position(whole.position() + count);
        }
        assertArrayEquals(copied(restored), out.toByteArray(), "in pieces of " + piece);
      }
    }
  }

  @Test
  void adoptedSeedIsValidAndHasNoStoreIdentity() throws Exception {
    SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    SnapshotFolder folder = new SnapshotFolder(disk.folder("snapshots"));
    SnapshotFolder.Adopted seed = folder.adoptSeed(source(snapshot(TERM, STORE)), true);
    AppliedState view = folder.load(seed.stored(), new StateCheck()).view();
    assertEquals(0, view.appliedTerm());
    assertEquals(Command.NO_STORE_ID, view.storeId());
    assertTrue(view.restored());
    assertArrayEquals(copied(true), disk.contents("snapshots").get(seed.stored().name()));
    SnapshotFolder.Adopted same = folder.adopt(source(snapshot(TERM, STORE)));
    view = folder.load(same.stored(), new StateCheck()).view();
    assertEquals(TERM, view.appliedTerm());
    assertEquals(STORE, view.storeId());
    assertFalse(view.restored());
  }

  @Test
  void damagedSnapshotIsNotAdopted() throws IOException {
    byte[] whole = snapshot(TERM, STORE);
    for (int i = 0; i < whole.length; i++) {
      byte[] bytes = whole.clone();
      bytes[i] ^= 1;
      SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
      SnapshotFolder folder = new SnapshotFolder(disk.folder("snapshots"));
      assertThrows(
          MalformedSnapshotException.class,
          () -> folder.adoptSeed(source(bytes), true),
          "byte " + i);
      assertEquals(Map.of(), disk.contents("snapshots"));
    }
  }
}
