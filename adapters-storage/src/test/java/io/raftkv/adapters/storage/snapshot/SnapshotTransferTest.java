package io.raftkv.adapters.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKey;
import io.raftkv.adapters.storage.disk.NoSpaceException;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ReadAhead;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.Sha256;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A snapshot's way from the value files of one node into those of another. */
final class SnapshotTransferTest {
  private static final int THRESHOLD_BYTES = 100;
  private static final long LEASE = 7;

  private final SplittableRandom random = new SplittableRandom(1);

  /** A group's state and snapshots, on a disk of their own. */
  private final class Member {
    final SimulatedDisk disk = new SimulatedDisk(random.split());
    ValueEnvironment environment;
    StateMachine machine;
    SnapshotFolder folder;

    Member() throws Exception {
      start(ReadAhead.NONE);
    }

    void start(ReadAhead ahead) throws Exception {
      environment =
          new ValueEnvironment(
              new ValueOptions(THRESHOLD_BYTES, 20_000, 1, 1 << 20, 0), Runnable::run, ahead);
      GroupValues values = new GroupValues(environment);
      machine =
          new StateMachine(
              new Retention(20, 1 << 24), RequestLimits.STANDARD, values, ChangeListener.NONE);
      folder = new SnapshotFolder(disk.folder("snapshots"), values);
      new SnapshotValues(folder).open();
      folder.removeUnfinished();
      if (!folder.newestFirst().isEmpty()) {
        install();
      }
    }

    void apply(Command command) {
      long index = machine.view().appliedIndex() + 1;
      var _ = machine.apply(new LogEntry(index, new CommandBatch(1, List.of(command))));
    }

    Member write(int count, int bytesMax) throws IOException {
      for (int i = 0; i < count; i++) {
        Key key = Key.of("k" + random.nextInt(count));
        byte[] value = new byte[random.nextInt(bytesMax)];
        random.nextBytes(value);
        apply(
            switch (random.nextInt(12)) {
              case 0 -> new Command.GrantLease(LEASE, 60_000);
              case 1 -> new Command.SetDeadline(key, 99_999);
              case 2 -> new Command.Delete(key, Precondition.NONE);
              case 3 -> new Command.Put(key, Value.wrap(value), 0, Precondition.NONE, LEASE);
              default -> new Command.Put(key, Value.wrap(value), 0, Precondition.NONE);
            });
      }
      snapshot();
      return this;
    }

    void snapshot() throws IOException {
      folder.values().collect(ReplicatedState.of(machine));
      try (StateImage image = machine.image()) {
        var _ = folder.writeOwn(image, 1);
      }
      folder.keepNewest(SnapshotFolder.KEPT);
      new SnapshotValues(folder).removeUnused();
    }

    InputStream open(boolean withHistory) throws IOException {
      return folder.open(folder.newestFirst().getFirst(), withHistory);
    }

    byte[] send(boolean withHistory) throws IOException {
      try (InputStream in = open(withHistory)) {
        return in.readAllBytes();
      }
    }

    void adopt(byte[] snapshot) throws IOException, MalformedBytesException {
      var _ = new SnapshotAdoption(folder).ofPeer(new ByteArrayInputStream(snapshot));
    }

    void install() throws Exception {
      StateLoader loader = machine.loader();
      machine.install(loader, folder.load(folder.newestFirst().getFirst(), loader).view());
    }
  }

  @Test
  void anAdoptedSnapshotIsPassedOnByteForByte() throws Exception {
    for (int round = 0; round < 200; round++) {
      Member leader =
          new Member().write(random.nextInt(1, 30), random.nextInt(1, 4 * THRESHOLD_BYTES));
      byte[] sent = leader.send(random.nextBoolean());
      Member follower = new Member();
      if (round % 2 == 0) {
        follower.disk.keys().use(DataKey.random());
      }
      follower.adopt(sent);
      follower.install();

      assertEquals(leader.machine.view(), follower.machine.view());
      assertArrayEquals(sent, follower.send(true), "round " + round);
    }
  }

  /** The hash pins what the small golden files cannot: where blocks end, and all references. */
  @Test
  void largeSnapshotsAndTheirCopiesKeepTheirBytes() throws Exception {
    MessageDigest all = Sha256.create();
    for (boolean withHistory : List.of(true, false)) {
      Member leader = new Member();
      for (int i = 0; i < 6_000; i++) {
        Value value = Value.wrap(new byte[random.nextInt(2 * THRESHOLD_BYTES)]);
        leader.apply(new Command.Put(Key.of("p" + i), value, 0, Precondition.NONE));
      }
      leader.snapshot(); // without leases
      all.update(leader.send(withHistory));
      byte[] sent = leader.write(60, 100_000).send(withHistory);
      Member follower = new Member();
      follower.adopt(sent);
      all.update(sent);
      new TreeMap<>(leader.disk.contents("snapshots")).values().forEach(all::update);
      new TreeMap<>(follower.disk.contents("snapshots")).values().forEach(all::update);
    }
    assertEquals(
        "a4c2fc65a8c4b88dfd3354adcfcf2cb0484eb56e643a9876965ad7760d72c700",
        HexFormat.of().formatHex(all.digest()));
  }

  @Test
  void valuesAreWrittenOnceAndNotRead() throws Exception {
    byte[] sent = new Member().write(100, 20_000).send(true);
    Member follower = new Member();
    follower.adopt(sent);
    follower.install();
    assertEquals(0, follower.environment.reads());
    follower.snapshot();
    assertTrue(
        follower.disk.writtenBytes() < 1.1 * sent.length, follower.disk.writtenBytes() + " bytes");
  }

  @Test
  void adoptedValuesSurviveSnapshotsOfTheOldStateAndThenReplaceItsFiles() throws Exception {
    byte[] sent = new Member().write(100, 5_000).send(true);
    Member follower = new Member().write(90, 5_000);
    follower.adopt(sent);
    follower.write(2, 5_000).write(2, 5_000).install();
    follower.snapshot();
    assertArrayEquals(sent, follower.send(true));

    follower.write(1, 1).write(1, 1);
    assertTrue(follower.environment.fileBytes() < 1.3 * sent.length);
  }

  @Test
  void aFailedTransferLeavesNothing() throws Exception {
    byte[] sent = new Member().write(100, 20_000).send(true);
    Member follower = new Member().write(5, 5_000);
    Set<String> names = follower.disk.contents("snapshots").keySet();
    long counted = follower.environment.fileBytes();

    assertThrows(
        MalformedSnapshotException.class,
        () -> follower.adopt(Arrays.copyOf(sent, sent.length - 1)));
    follower.disk.capacity(sent.length / 2);
    assertThrows(NoSpaceException.class, () -> follower.adopt(sent));

    assertEquals(names, follower.disk.contents("snapshots").keySet());
    assertEquals(counted, follower.environment.fileBytes());
  }

  @Test
  void aChangedValueWithRightChecksumsIsRefused() throws Exception {
    Member leader = new Member();
    leader.apply(new Command.Put(Key.of("k"), Value.wrap(new byte[5_000]), 0, Precondition.NONE));
    leader.snapshot();
    byte[] sent = leader.send(false);
    sent[2_000] = 1;
    int end = SnapshotFormat.BLOCK_HEADER_BYTES + SnapshotFormat.SHA256_BYTES;
    byte[] changed = SnapshotBytes.withChecksums(Arrays.copyOf(sent, sent.length - end));
    Member follower = new Member();

    var error = assertThrows(MalformedSnapshotException.class, () -> follower.adopt(changed));
    assertTrue(String.valueOf(error.getMessage()).contains("another hash"), error.getMessage());
    assertEquals(0, follower.disk.usedBytes());
  }

  @Test
  void aPowerCutLeavesTheOldSnapshotOrTheNewOne() throws Exception {
    byte[] sent = new Member().write(30, 5_000).send(true);
    int adopted = 0;
    for (int cut = 0; adopted < 20; cut++) {
      Member follower = new Member().write(5, 500);
      byte[] before = follower.send(true);
      follower.disk.failPowerAfter(cut / 5);
      try {
        follower.adopt(sent);
        adopted++;
        before = sent;
      } catch (IOException e) {
        assertTrue(follower.disk.isOff(), e.getMessage());
      }
      follower.disk.losePowerAndReturn();
      follower.start(ReadAhead.NONE);
      if (!Arrays.equals(sent, follower.send(true))) {
        assertArrayEquals(before, follower.send(true), "cut " + cut);
        follower.adopt(sent);
      }
      assertTrue(follower.disk.usedBytes() < 1.3 * sent.length, "cut " + cut);
    }
  }

  @Test
  void streamsShareTheMemoryForReadingAheadAndReturnIt() throws Exception {
    Member leader = new Member().write(400, 20_000);
    byte[] expected = leader.send(true);
    AtomicInteger begun = new AtomicInteger();
    Executor counting =
        read -> {
          begun.incrementAndGet();
          read.run();
        };
    leader.start(new ReadAhead(counting, 4 * SnapshotFormat.BLOCK_BYTES));

    for (int round = 0; round < 3; round++) {
      begun.set(0);
      try (InputStream stalled = leader.open(true)) {
        stalled.skipNBytes(1_000);
        assertTrue(begun.get() >= 3 && begun.get() <= 4, begun + " blocks");
        assertArrayEquals(expected, leader.send(true));
      }
    }
  }

  @Test
  void closingWaitsForReadsThatStillNeedTheirFiles() throws Exception {
    Member leader = new Member().write(200, 20_000);
    List<Runnable> held = new ArrayList<>();
    AtomicInteger begun = new AtomicInteger();
    Executor holding =
        read -> {
          if (begun.incrementAndGet() <= 2) {
            read.run();
          } else {
            held.add(read);
          }
        };
    leader.start(new ReadAhead(holding, 1 << 24));
    InputStream in = leader.open(true);
    in.skipNBytes(1_000);

    FutureTask<Boolean> closed =
        new FutureTask<>(
            () -> {
              in.close();
              return true;
            });
    Thread closing = Thread.ofPlatform().start(closed);
    while (closing.isAlive() && closing.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    assertFalse(closed.isDone());
    held.forEach(Runnable::run);
    assertTrue(closed.get());
    assertThrows(IOException.class, in::read);
  }
}
