package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.access.LeaseOwner;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Snapshots of a state with leases have a format of their own. */
final class LeaseSnapshotTest {
  private static final long STORE = 0x0a1b_2c3d_4e5f_6071L;

  private final StateMachine machine = machine();
  private long index;

  private static StateMachine machine() {
    return new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
  }

  @BeforeEach
  void fill() {
    apply(new Command.GrantLease(7, 5_000));
    apply(new Command.GrantLease(8, 6_000));
    apply(new Command.Put(Key.of("a"), Value.of("x"), 9, Precondition.NONE, 7));
    apply(new Command.Put(Key.of("b"), Value.of("y"), 0, Precondition.NONE));
  }

  private void apply(Command command) {
    index++;
    var _ = machine.apply(new LogEntry(3, index, new CommandBatch(1, List.of(command))));
  }

  private byte[] written(boolean restored) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (StateImage image = machine.image()) {
      SnapshotHeader header = new SnapshotHeader(image.view(), 99);
      SnapshotWriter.write(
          image, restored ? header.asSeed(true) : header, List.of(), List.of(), out);
    }
    return out.toByteArray();
  }

  private static StateMachine read(byte[] bytes) throws IOException, MalformedBytesException {

    StateMachine read = machine();
    StateLoader loader = read.loader();
    SnapshotHeader header = SnapshotReader.load(new ByteArrayInputStream(bytes), loader);
    read.install(loader, header.view());
    return read;
  }

  private void assertSame(AppliedState expected, StateMachine read) {
    assertEquals(expected, read.view());
    assertEquals(machine.leases().all(), read.leases().all());
    assertEquals(List.of(Key.of("a")), List.copyOf(keys(read, 7)));
    assertEquals(machine.bytes(), read.bytes());
  }

  private static List<Key> keys(StateMachine of, long lease) {
    return java.util.stream.StreamSupport.stream(of.leases().keys(lease).spliterator(), false)
        .toList();
  }

  @Test
  void aSnapshotKeepsLeasesStoreAndOrigin() throws Exception {
    assertEquals(17, written(false)[7]);
    assertSame(machine.view(), read(written(false)));
    apply(new Command.SetStoreId(STORE));
    assertSame(machine.view(), read(written(false)));
    assertSame(machine.view().asRestored(), read(written(true)));
  }

  @Test
  void aCheckpointIsHashedAndKeptUntilItsLeaseEnds() throws Exception {
    apply(new Command.GrantLease(9, 7_000, new LeaseOwner(Key.of("root/"), null)));
    var before = machine.view().hash();
    apply(new Command.CheckpointLeases(3, 1, List.of(new Command.LeaseTime(9, index, 2_000))));
    assertNotEquals(before, machine.view().hash());
    assertEquals(17, written(false)[7]);
    assertSame(machine.view(), read(written(false)));
    assertArrayEquals(
        written(true), SeedCopyTest.seed(new ByteArrayInputStream(written(false)), true));
    apply(new Command.RevokeLease(9));
    assertEquals(17, written(false)[7]);
    assertSame(machine.view(), read(written(false)));
  }

  @Test
  void aSeedIsWhatTheWriterWouldHaveWritten() throws Exception {
    apply(new Command.SetStoreId(STORE));
    assertArrayEquals(
        written(true), SeedCopyTest.seed(new ByteArrayInputStream(written(false)), true));
  }

  @Test
  void everyDamageIsNoticed() throws IOException {
    byte[] sound = written(false);
    for (int i = 0; i < sound.length; i++) {
      byte[] bytes = sound.clone();
      bytes[i] ^= 1;
      assertThrows(MalformedBytesException.class, () -> read(bytes), "byte " + i);
    }
  }

  @Test
  void aSnapshotKeepsANegativeId() throws Exception {
    apply(new Command.GrantLease(Long.MIN_VALUE, 7_000));
    apply(new Command.Put(Key.of("c"), Value.EMPTY, 0, Precondition.NONE, Long.MIN_VALUE));
    assertEquals(17, written(false)[7]);
    assertSame(machine.view(), read(written(false)));
  }
}
