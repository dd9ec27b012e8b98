package io.raftkv.adapters.raft.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftkv.adapters.raft.message.PeerMessage;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.hash.StateDigest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests of both ends of a resumable transfer. */
final class SnapshotTransfersTest {
  private static final int MIB = 1 << 20;
  private static final PeerMessage.FetchSnapshot FETCH =
      new PeerMessage.FetchSnapshot(new UUID(1, 2), 3, true);

  private final byte[] bytes = new byte[OutgoingSnapshot.RECENT_BYTES_MAX + 3 * MIB];
  private final SnapshotStore store = mock();
  private final Semaphore memory = new Semaphore(2 * OutgoingSnapshot.RECENT_BYTES_MAX);
  private long now;
  private int closes;
  private final SnapshotTransfers transfers = new SnapshotTransfers(store, memory, () -> now);

  @BeforeEach
  void createSnapshot() throws IOException {
    new Random(1).nextBytes(bytes);
    when(store.newest())
        .thenReturn(new AppliedState(1, 50, 1, 1, 1, new StateDigest(1, 1), 0, false));
    when(store.read(true))
        .thenReturn(
            new ByteArrayInputStream(bytes) {
              @Override
              public void close() {
                closes++;
              }
            });
  }

  private static PeerMessage.TransferSnapshot request(long offset) {
    return new PeerMessage.TransferSnapshot(FETCH, new UUID(4, 5), offset);
  }

  private InputStream open(long offset) throws IOException {
    return transfers.open(request(offset));
  }

  /** Delivers some bytes, loses further ones in its buffers, and breaks. */
  private InputStream breaking(long offset) throws IOException {
    InputStream sent = open(offset);
    byte[] arrived = sent.readNBytes(2 * MIB + 7);
    var _ = sent.readNBytes(5 * MIB);
    InputStream end = InputStream.nullInputStream();
    if (arrived.length > 0) {
      end.close(); // so a read fails
    }
    return new SequenceInputStream(new ByteArrayInputStream(arrived), end);
  }

  @Test
  void brokenTransferContinuesWithTheSameSnapshot() throws IOException {
    try (InputStream in =
        new ResumingStream(this::breaking, () -> true, Duration.ZERO, Duration.ZERO)) {
      assertArrayEquals(bytes, in.readAllBytes());
    }
  }

  @Test
  void attemptsToResumeEndWithTheTermOfTheSender() throws IOException {
    AtomicInteger attempts = new AtomicInteger();
    ResumingStream.Opener dying =
        offset -> {
          if (attempts.getAndIncrement() > 0) {
            throw new IOException("the connection was refused");
          }
          return breaking(offset);
        };
    try (InputStream in =
        new ResumingStream(dying, () -> attempts.get() < 4, Duration.ofSeconds(5), Duration.ZERO)) {
      assertThrows(IOException.class, in::readAllBytes);
    }
    assertEquals(4, attempts.get());
  }

  @Test
  void transferTakesMemoryAsItGrowsAndGivesItBack() throws IOException {
    int all = memory.availablePermits();
    InputStream in = open(0);
    var _ = in.readNBytes(1_000);
    assertEquals(all, memory.availablePermits());
    var _ = in.readNBytes(MIB);
    assertEquals(all - 2 * MIB + (64 << 10), memory.availablePermits());
    transfers.close();
    assertEquals(all, memory.availablePermits());
  }

  @Test
  void transferWithoutMemoryIsStillWhole() throws IOException {
    var _ = memory.drainPermits();
    assertArrayEquals(bytes, open(0).readAllBytes());
    assertThrows(IOException.class, () -> open(bytes.length - MIB));
  }

  @Test
  void transferRemembersMoreOnceOthersHaveFreedMemory() throws IOException {
    int all = memory.drainPermits();
    InputStream in = open(0);
    var _ = in.readNBytes(MIB + 12_345);
    memory.release(all);
    var _ = in.readNBytes(4 * MIB);
    int first = MIB + 12_345 - (64 << 10);
    assertThrows(IOException.class, () -> open(first - 1));
    assertArrayEquals(Arrays.copyOfRange(bytes, first, bytes.length), open(first).readAllBytes());
  }

  @Test
  void abandonedTransfersGiveWayToNewOnes() throws IOException {
    for (int id = 0; id < SnapshotTransfers.TRANSFERS_MAX + 2; id++, now++) {
      var _ = transfers.open(new PeerMessage.TransferSnapshot(FETCH, new UUID(4, id), 0)).read();
    }
    assertEquals(2, closes);
    assertThrows(
        IOException.class,
        () -> transfers.open(new PeerMessage.TransferSnapshot(FETCH, new UUID(4, 1), 1)));
  }

  @Test
  void logIsKeptOnlyUntilTheFollowersHaveIt() throws IOException {
    var _ = open(0).readAllBytes();
    assertEquals(70, transfers.purgeLimit(90, 70, 0));
    assertEquals(90, transfers.purgeLimit(90, 95, 0));
  }

  @Test
  void offsetsOutsideTheRememberedBytesAreRefused() throws IOException {
    assertThrows(IOException.class, () -> open(1));
    InputStream first = open(0);
    var _ = first.readAllBytes();
    for (long offset : new long[] {-1, 0, 3 * MIB - 1, bytes.length + 1}) {
      assertThrows(IOException.class, () -> open(offset));
    }
    assertEquals(bytes[3 * MIB], (byte) open(3 * MIB).read());
    assertThrows(IOException.class, first::read);
  }

  @Test
  void snapshotAndLogAreKeptWithinBounds() throws IOException {
    var _ = open(0).readNBytes(10);
    assertEquals(40, transfers.purgeLimit(40, -1, 0));
    assertEquals(49, transfers.purgeLimit(90, -1, SnapshotTransfers.LOG_EXTRA_BYTES + 10));
    assertEquals(90, transfers.purgeLimit(90, -1, SnapshotTransfers.LOG_EXTRA_BYTES + 11));
    now = SnapshotTransfers.RESUMABLE.toNanos();
    transfers.tick();
    assertEquals(0, closes);
    now++;
    transfers.tick();
    assertThrows(IOException.class, () -> open(10));
    assertEquals(49, transfers.purgeLimit(90, -1, 0));
    now = SnapshotTransfers.LOG_KEPT.toNanos() + 1;
    transfers.tick();
    assertEquals(90, transfers.purgeLimit(90, -1, 0));
    assertEquals(1, closes);
  }

  @Test
  void aNodeThatCannotReadBlocksGetsNoHistory() throws Exception {
    when(store.read(false)).thenReturn(new ByteArrayInputStream(new byte[] {7}));
    String earlier = "011c" + "%016x%016x%016x01%016x%016x%016x".formatted(1, 2, 3, 4, 5, 0);
    var request = (PeerMessage.TransferSnapshot) PeerMessage.of(HexFormat.of().parseHex(earlier));
    assertArrayEquals(new byte[] {7}, transfers.open(request).readAllBytes());
  }

  @Test
  void requestKeepsItsBytes() {
    assertEquals(
        "011c" + "%016x%016x%016x02%016x%016x%016x".formatted(1, 2, 3, 4, 5, 6),
        HexFormat.of().formatHex(request(6).toBytes()));
  }
}
