package io.raftkv.adapters.storage.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.command.TwoPhaseCommand;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.Mutation;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica with values on disk, and another one from which it repairs them. */
final class ValueRepairerTest {
  private static final int VALUE_BYTES = 2_000;
  private static final Retention RETENTION = new Retention(100, 1 << 20);
  private static final Key KEY = Key.of("k");

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final Folder folder = disk.folder("values");
  private final ValueEnvironment environment =
      new ValueEnvironment(new ValueOptions(1_000, 4 * VALUE_BYTES, 1, 1 << 20, 0), Runnable::run);
  private final ValueRepairer repairer = environment.repairer();
  private final GroupValues values = new GroupValues(environment);
  private final StateMachine machine =
      new StateMachine(RETENTION, RequestLimits.STANDARD, values, ChangeListener.NONE);
  private final StateMachine other = new StateMachine(RETENTION, ChangeListener.NONE);
  private UnaryOperator<Value> onTheWay = value -> value;
  private LongPredicate isSilent = _ -> false;
  private boolean snapshotsFail;
  private int replacements;
  private int fetches;
  private long nowNanos;

  @BeforeEach
  void writeSixVersions() throws IOException {
    values.repairFrom(this::fetch, machine, this::replaceSnapshots);
    values.open(folder, List.of());
    values.scrub(ReplicatedState.of(machine));
    for (int i = 1; i <= 6; i++) {
      Command put = new Command.Put(KEY, value(i), 0, Precondition.NONE);
      LogEntry entry = new LogEntry(i, new CommandBatch(1, List.of(put)));
      assertEquals(other.apply(entry), machine.apply(entry));
    }
    var _ = values.sync();
  }

  private boolean replaceSnapshots() {
    replacements += snapshotsFail ? 0 : 1;
    return !snapshotsFail;
  }

  private @Nullable Value fetch(Key key, long revision, Predicate<Value> fits) throws IOException {
    fetches++;
    if (isSilent.test(revision)) {
      throw new IOException("n2 does not answer");
    }
    Value copy = onTheWay.apply(Objects.requireNonNull(other.valueOf(key, revision)));
    return fits.test(copy) ? copy : null;
  }

  private static Value value(int revision) {
    return Value.of(String.valueOf(revision).repeat(VALUE_BYTES));
  }

  private Value read(int revision) {
    return Objects.requireNonNull(machine.valueOf(KEY, revision)).inMemory();
  }

  private void flipAByteOfTheFirstValue() throws IOException {
    try (DiskFile file = folder.open(ValueFormat.name(1))) {
      ByteBuffer one = ByteBuffer.allocate(1);
      var _ = file.read(one, 100);
      file.write(ByteBuffer.wrap(new byte[] {(byte) ~one.get(0)}), 100);
    }
  }

  private void meetDamage() throws IOException {
    flipAByteOfTheFirstValue();
    assertThrows(UnreadableValueException.class, () -> read(1));
  }

  private void tick(Duration after) {
    nowNanos += after.toNanos();
    repairer.tick(nowNanos);
  }

  @Test
  void aValueThatAReaderFindsDamagedIsReplaced() throws IOException {
    meetDamage();
    tick(Duration.ZERO);
    assertEquals(value(1), read(1));
    tick(Duration.ofHours(1));
    assertEquals(1, fetches);
    assertEquals(1, repairer.repairedValues());
  }

  @Test
  void theScrubGetsALostFileBack() throws IOException {
    folder.delete(ValueFormat.name(1));
    environment.scrubber().tick(1 << 20, 0);
    tick(Duration.ZERO);
    assertEquals(4, repairer.repairedValues());
    values.collect(ReplicatedState.of(machine));
    assertFalse(values.sync().stream().anyMatch(extent -> extent.number() == 1));
    for (int i = 1; i <= 6; i++) {
      assertEquals(value(i), read(i));
    }
  }

  @Test
  void bothSnapshotsAreReplacedAsSoonAsThatWorks() throws IOException {
    snapshotsFail = true;
    meetDamage();
    tick(Duration.ZERO);
    snapshotsFail = false;
    tick(Duration.ofMinutes(1));
    tick(Duration.ofMinutes(1));
    assertEquals(1, replacements);
  }

  @Test
  void aFailedSnapshotDelaysNoRepair() throws IOException {
    snapshotsFail = true;
    meetDamage();
    tick(Duration.ZERO);
    folder.delete(ValueFormat.name(1));
    assertThrows(UnreadableValueException.class, () -> read(2));
    tick(Duration.ZERO);
    assertEquals(value(2), read(2));
  }

  @Test
  void theValuesThatABatchKeepsAreKnownBeforeItIsApplied() {
    var resolve =
        new TwoPhaseCommand.Resolve(new UUID(1, 2), List.of(new Mutation.Put(KEY, null, 0, 0)));
    List<Command> commands =
        List.of(
            new Command.SetDeadline(KEY, 9),
            new Command.TwoPhaseOp(resolve),
            new Command.RevokeLease(7),
            new Command.Delete(KEY, Precondition.NONE));
    assertEquals(List.of(value(6), value(6)), machine.neededValues(new CommandBatch(1, commands)));
  }

  @Test
  void aFileWithOneDamagedValueIsEmptied() throws IOException {
    meetDamage();
    tick(Duration.ZERO);
    values.collect(ReplicatedState.of(machine));
    assertFalse(values.sync().stream().anyMatch(extent -> extent.number() == 1));
  }

  @Test
  void theCopiesOfALostNewestFileGoToAnother() throws IOException {
    folder.delete(ValueFormat.name(2));
    environment.scrubber().tick(1 << 20, 0);
    tick(Duration.ZERO);
    assertEquals(value(5), read(5));
    assertEquals(value(6), read(6));
  }

  @Test
  void aValueThatMustWaitHoldsUpNoOther() throws IOException {
    isSilent = revision -> revision == 4;
    folder.delete(ValueFormat.name(1));
    environment.scrubber().tick(1 << 20, 0);
    tick(Duration.ZERO);
    assertEquals(3, repairer.repairedValues());
  }

  @Test
  void damageThatABackupFindsIsRepaired() throws Exception {
    flipAByteOfTheFirstValue();
    Value listed =
        values.listed(folder, values.sync()).at(1, ValueFormat.HEADER_BYTES, VALUE_BYTES);
    assertThrows(UnreadableValueException.class, listed::inMemory);
    tick(Duration.ZERO);
    assertEquals(value(1), read(1));
  }

  @Test
  void aReplicaServesThePreviousValueOfItsOldestChange() {
    var _ = other.apply(new LogEntry(7, new CommandBatch(1, List.of(new Command.Compact(3)))));
    other.history().dropBefore(3);
    assertNull(other.valueOf(KEY, 1));
    assertEquals(value(2), other.valueOf(KEY, 2));
  }

  @Test
  void aWrongCopyIsNotTakenAndOnlyTheScrubAsksAgain() throws IOException {
    onTheWay = _ -> value(2);
    meetDamage();
    for (int i = 0; i < 3; i++) {
      tick(Duration.ofHours(1));
      assertThrows(UnreadableValueException.class, () -> read(1));
    }
    assertEquals(1, fetches);

    onTheWay = value -> value;
    environment.scrubber().tick(1 << 20, 0);
    tick(Duration.ZERO);
    assertEquals(value(1), read(1));
  }

  @Test
  void aSilentReplicaIsAskedAgainAfterAPause() throws IOException {
    isSilent = _ -> true;
    meetDamage();
    tick(Duration.ZERO);
    isSilent = _ -> false;
    tick(Duration.ofSeconds(29));
    assertEquals(1, fetches);
    tick(Duration.ofSeconds(1));
    assertEquals(value(1), read(1));
  }

  @Test
  void aFailureThatHasPassedNeedsNoCopyAndHidesNoLaterOne() throws IOException {
    meetDamage();
    flipAByteOfTheFirstValue();
    tick(Duration.ZERO);
    assertEquals(0, fetches);
    meetDamage();
    tick(Duration.ZERO);
    assertEquals(value(1), read(1));
  }

  @Test
  void noValueMovesWhileASnapshotIsWritten() throws IOException {
    meetDamage();
    ReentrantLock listing = (ReentrantLock) values.listing();
    CompletableFuture<?> ticked;
    listing.lock();
    try {
      ticked = CompletableFuture.runAsync(() -> tick(Duration.ZERO));
      while (!listing.hasQueuedThreads() && !ticked.isDone()) {
        Thread.onSpinWait();
      }
      assertThrows(UnreadableValueException.class, () -> read(1));
    } finally {
      listing.unlock();
    }
    ticked.join();
    assertEquals(value(1), read(1));
  }
}
