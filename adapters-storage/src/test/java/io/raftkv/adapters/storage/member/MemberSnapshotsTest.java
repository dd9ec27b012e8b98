package io.raftkv.adapters.storage.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.LogPrefix;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.application.port.log.SnapshotObserver;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MemberSnapshotsTest {
  private static final SnapshotObserver NO_OBSERVER =
      new SnapshotObserver() {
        @Override
        public void snapshots(int count, long newestBytes) {}

        @Override
        public void snapshotTaken(long nanos) {}
      };

  @TempDir private Path folder;
  private final List<Long> oldest = Collections.synchronizedList(new ArrayList<>());
  private StateMachine machine = machine();
  private MemberSnapshots snapshots =
      new MemberSnapshots(Path.of(""), DataKeys.none(), GroupValues.off(), 1, () -> 1, NO_OBSERVER);

  private static StateMachine machine() {
    return new StateMachine(new Retention(10, 1 << 20), ChangeListener.NONE);
  }

  @BeforeEach
  void createSnapshots() {
    snapshots =
        new MemberSnapshots(
            folder, DataKeys.none(), GroupValues.off(), 1_000, () -> 1, NO_OBSERVER);
  }

  @AfterEach
  void closeSnapshots() throws IOException {
    snapshots.close();
  }

  private SnapshotStore.Opened open() throws IOException {
    return snapshots.open(ReplicatedState.of(machine), LogPrefix.NONE, oldest::add);
  }

  private SnapshotStore.Opened reopen() throws IOException {
    snapshots.close();
    machine = machine();
    createSnapshots();
    return open();
  }

  private void put(long term, long index) {
    Command put =
        new Command.Put(Key.of("k" + index), Value.of("v"), Command.NO_DEADLINE, Precondition.NONE);
    machine.apply(new LogEntry(term, index, new CommandBatch(1, List.of(put))));
  }

  private SnapshotReply request() {
    CompletableFuture<SnapshotReply> reply = new CompletableFuture<>();
    snapshots.request(reply);
    return reply.join();
  }

  private AppliedState putAndTakeSnapshot(long term, long index) {
    put(term, index);
    assertInstanceOf(SnapshotReply.Taken.class, request());
    return machine.view();
  }

  private Path newestFile() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("snapshots"))) {
      return files.filter(file -> file.toString().endsWith(".rkv")).sorted().toList().getLast();
    }
  }

  private static void damage(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void newestSnapshotIsLoadedAndTheOlderOneLimitsTheLog() throws IOException {
    assertEquals(new SnapshotStore.Opened.Loaded(null), open());
    assertNull(snapshots.newest());
    AppliedState first = putAndTakeSnapshot(3, 7);
    assertEquals(first, snapshots.newest());
    assertEquals(-1, snapshots.oldest());
    AppliedState second = putAndTakeSnapshot(4, 9);
    assertEquals(second, snapshots.newest());
    assertEquals(7, snapshots.oldest());
    assertEquals(List.of(7L), oldest);
    assertEquals(new SnapshotStore.Opened.Loaded(second), reopen());
    assertEquals(second, machine.view());
    assertEquals(4, machine.view().appliedTerm());
  }

  @Test
  void snapshotIsTakenAfterEnoughWrites() throws IOException {
    open();
    put(1, 1);
    snapshots.applied(999, 10);
    snapshots.applied(1, 10);
    assertInstanceOf(SnapshotReply.Taken.class, request()); // taken after the due one
    AppliedState newest = snapshots.newest();
    assertEquals(1, newest == null ? 0 : newest.appliedIndex());
  }

  @Test
  void adoptedSnapshotIsVerifiedAndBecomesTheNewest() throws Exception {
    open();
    AppliedState theirs = putAndTakeSnapshot(5, 50);
    byte[] bytes;
    try (InputStream in = snapshots.read()) {
      bytes = in.readAllBytes();
    }
    Path other = folder.resolve("other");
    try (OtherNode node = new OtherNode(other)) {
      byte[] wrong = bytes.clone();
      wrong[wrong.length / 2] ^= 1;
      assertThrows(
          MalformedBytesException.class,
          () -> node.snapshots.adopt(new ByteArrayInputStream(wrong)));
      assertNull(node.snapshots.newest());
      assertEquals(theirs, node.snapshots.adopt(new ByteArrayInputStream(bytes)));
      assertEquals(theirs, node.snapshots.newest());
      StateMachine follower = machine();
      StateLoader loader = follower.loader();
      follower.install(loader, checked(node.snapshots.load(loader), theirs));
      assertEquals(theirs, follower.view());
    }
  }

  private static AppliedState checked(AppliedState loaded, AppliedState expected) {
    assertEquals(expected, loaded);
    return loaded;
  }

  /** The snapshots of another node. */
  private static final class OtherNode implements AutoCloseable {
    private final MemberSnapshots snapshots;

    OtherNode(Path folder) throws IOException {
      snapshots =
          new MemberSnapshots(
              folder, DataKeys.none(), GroupValues.off(), 1_000, () -> 1, NO_OBSERVER);
      snapshots.open(ReplicatedState.of(machine()), LogPrefix.NONE, index -> {});
    }

    @Override
    public void close() throws IOException {
      snapshots.close();
    }
  }

  @Test
  void damagedSnapshotIsSkippedIfALogCanReplaceIt() throws IOException {
    open();
    AppliedState first = putAndTakeSnapshot(1, 1);
    putAndTakeSnapshot(1, 2);
    Files.writeString(MemberSnapshots.memberFile(folder), "of a member");
    damage(newestFile());
    Path damaged = newestFile();
    assertEquals(new SnapshotStore.Opened.Loaded(first), reopen());
    assertEquals(2, snapshots.skipped().getFirst().index());
    assertTrue(Files.exists(damaged), "the start may still be refused");
    snapshots.confirmStart();
    assertTrue(Files.exists(Path.of(damaged + ".bad")));
  }

  @Test
  void damagedSnapshotWithoutALogRefusesTheStart() throws IOException {
    open();
    putAndTakeSnapshot(1, 1);
    putAndTakeSnapshot(1, 2);
    damage(newestFile());
    for (int i = 0; i < 2; i++) {
      String reason = assertInstanceOf(SnapshotStore.Opened.Refused.class, reopen()).reason();
      assertTrue(
          reason.contains("is corrupt")
              && reason.contains("restore another backup into a new folder"),
          reason);
    }
    assertEquals(0, machine.view().keys());
  }

  @Test
  void folderInUseOrOfAStandaloneServerIsRefused() throws IOException {
    open();
    MemberSnapshots second =
        new MemberSnapshots(
            folder, DataKeys.none(), GroupValues.off(), 1_000, () -> 1, NO_OBSERVER);
    String reason =
        assertInstanceOf(
                SnapshotStore.Opened.Refused.class,
                second.open(ReplicatedState.of(machine()), LogPrefix.NONE, index -> {}))
            .reason();
    assertTrue(reason.contains("is in use"), reason);
    snapshots.close();
    Files.writeString(folder.resolve("wal").resolve("wal-00000000000000000001.log"), "x");
    reason = assertInstanceOf(SnapshotStore.Opened.Refused.class, reopen()).reason();
    assertTrue(reason.contains("raftkv migrate"), reason);
  }

  @Test
  void requestAfterCloseIsRefused() throws IOException {
    open();
    put(1, 1);
    snapshots.close();
    assertEquals(new SnapshotReply.Refused(Refusal.SHUTTING_DOWN), request());
  }

  private SnapshotStore.Opened reopenWithValues(ValueEnvironment environment, boolean hasPeers)
      throws IOException {
    snapshots.close();
    GroupValues values = new GroupValues(environment);
    machine =
        new StateMachine(
            new Retention(10, 1 << 20), RequestLimits.STANDARD, values, ChangeListener.NONE);
    values.repairFrom((_, _, _) -> Value.of("v"), machine, () -> true);
    snapshots = new MemberSnapshots(folder, DataKeys.none(), values, 1_000, () -> 1, NO_OBSERVER);
    if (hasPeers) {
      snapshots.allowMissingValues();
    }
    return open();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMissingOrShortValueFileIsReplacedFromOtherMembers(boolean isMissing) throws IOException {
    var environment =
        new ValueEnvironment(new ValueOptions(1, 1_000, 1, 1 << 20, 0), Runnable::run);
    reopenWithValues(environment, false);
    putAndTakeSnapshot(1, 1);
    AppliedState second = putAndTakeSnapshot(1, 2);
    Files.writeString(MemberSnapshots.memberFile(folder), "of a member");
    Path file =
        Files.write(folder.resolve("snapshots/values-00000000000000000001.val"), new byte[9]);
    if (isMissing) {
      Files.delete(file);
    }

    assertEquals(new SnapshotStore.Opened.Loaded(null), reopenWithValues(environment, false));
    assertEquals(new SnapshotStore.Opened.Loaded(second), reopenWithValues(environment, true));
    snapshots.confirmStart();
    putAndTakeSnapshot(1, 3); // still lists the file
    environment.repairer().tick(0);
    AppliedState repaired = putAndTakeSnapshot(1, 4);
    assertEquals(new SnapshotStore.Opened.Loaded(repaired), reopenWithValues(environment, false));
    assertEquals(Value.of("v"), machine.valueOf(Key.of("k1"), 1));
  }
}
