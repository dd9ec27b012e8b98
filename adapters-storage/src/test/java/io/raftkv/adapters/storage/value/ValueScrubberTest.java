package io.raftkv.adapters.storage.value;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The scrub of two groups that share a node. {@link ValueRepairerTest} has what follows it. */
final class ValueScrubberTest {
  private static final int VALUE_BYTES = 10_000;
  private static final int KEYS = 25;
  private static final int HISTORY = 5;
  private static final long ALL = 1L << 40;

  private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
  private final ValueEnvironment environment =
      new ValueEnvironment(
          new ValueOptions(1_000, 10 * VALUE_BYTES, 1, 1 << 20, 1 << 20), Runnable::run);
  private final ValueScrubber scrubber = environment.scrubber();
  private long nowNanos = Long.MAX_VALUE - 1; // a monotonic clock may overflow
  private Group group;

  private final class Group {
    final GroupValues values = new GroupValues(environment);
    final StateMachine machine =
        new StateMachine(
            new Retention(HISTORY, 1 << 20), RequestLimits.STANDARD, values, ChangeListener.NONE);

    Group(String folder) throws IOException {
      this(disk.folder(folder));
    }

    Group(Folder folder) throws IOException {
      values.open(folder, List.of());
      values.scrub(ReplicatedState.of(machine));
      fill();
    }

    void fill() throws IOException {
      for (int i = 0; i < KEYS; i++) {
        put("k" + i, VALUE_BYTES);
      }
    }

    void put(String key, int bytes) throws IOException {
      apply(new Command.Put(Key.of(key), Value.wrap(new byte[bytes]), 0, Precondition.NONE));
    }

    void apply(Command command) throws IOException {
      long index = machine.view().appliedIndex() + 1;
      var _ = machine.apply(new LogEntry(index, new CommandBatch(1, List.of(command))));
      var _ = values.sync();
    }

    void endHistory() throws IOException {
      for (int i = 0; i < 10 * HISTORY; i++) {
        put("small", 1);
      }
    }
  }

  @BeforeEach
  void fill() throws IOException {
    group = new Group("first");
  }

  /** Returns the number of values that a tick after this time checks. */
  private long tick(Duration after, long bytes) {
    nowNanos += after.toNanos();
    long before = scrubber.checkedValues();
    scrubber.tick(bytes, nowNanos);
    return scrubber.checkedValues() - before;
  }

  private void damageFirstValue() throws IOException {
    try (DiskFile file = disk.folder("first").open(ValueFormat.name(1))) {
      file.write(ByteBuffer.wrap(new byte[] {1}), 100);
    }
  }

  @Test
  void readsEachValueOfEachGroupOnceADay() throws IOException {
    var _ = new Group("second");
    assertEquals(2 * KEYS, tick(Duration.ZERO, ALL));
    assertEquals(0, tick(Duration.ofHours(23), ALL));
    assertEquals(2 * KEYS, tick(Duration.ofHours(1), ALL));
    assertEquals(0, scrubber.damagedValues());
    assertEquals(0, environment.reads());
  }

  @Test
  void keepsItsRateWithValuesThatAreLargerThanATick() throws IOException {
    var _ = new Group("second");
    long checked = 0;
    for (int i = 0; i < 100; i++) {
      checked += tick(Duration.ofSeconds(1), VALUE_BYTES / 10);
    }
    assertEquals(10, checked);
  }

  @Test
  void aGroupThatIsAlwaysDueKeepsNoOtherWaiting() throws IOException {
    var _ = new Group("second");
    damageFirstValue();
    disk.folder("second").delete(ValueFormat.name(1));
    for (int i = 0; i < 20; i++) {
      assertEquals(1, tick(Duration.ofHours(1), VALUE_BYTES));
    }
    assertEquals(1 + 10, scrubber.damagedValues());
  }

  @Test
  void waitsForFileDescriptors() throws IOException {
    Folder real = disk.folder("second");
    AtomicBoolean lacksDescriptors = new AtomicBoolean(true);
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (method.getName().equals("openToRead") && lacksDescriptors.get()) {
            throw new IOException("Too many open files");
          }
          return method.invoke(real, arguments);
        };
    var _ =
        new Group(
            (Folder)
                Proxy.newProxyInstance(
                    Folder.class.getClassLoader(), new Class<?>[] {Folder.class}, calls));
    assertEquals(KEYS, tick(Duration.ZERO, ALL));
    lacksDescriptors.set(false);
    assertEquals(KEYS, tick(Duration.ZERO, ALL));
    assertEquals(0, scrubber.damagedValues());
  }

  @Test
  void savesNoBytesUpDuringItsPause() {
    assertEquals(KEYS, tick(Duration.ZERO, ALL));
    assertEquals(2, tick(Duration.ofDays(1), 2 * VALUE_BYTES));
  }

  @Test
  void reportsDamageBehindTheCacheUntilNoKeyAndNoHistoryNeedsTheValue() throws IOException {
    damageFirstValue();
    assertEquals(KEYS, tick(Duration.ZERO, ALL));
    assertEquals(1, scrubber.damagedValues());

    group.put("k0", 1);
    assertEquals(KEYS, tick(Duration.ofMinutes(10), ALL));
    assertEquals(1, scrubber.damagedValues());

    group.endHistory();
    assertEquals(1, tick(Duration.ofMinutes(10), 1));
    assertEquals(1, scrubber.damagedValues(), "the pass has not ended");
    assertEquals(KEYS - 2, tick(Duration.ZERO, ALL));
    assertEquals(0, scrubber.damagedValues());
  }

  /** The manual's repair. The change that overwrites a value keeps it as its previous value. */
  @Test
  void aCompactionAfterTheOverwriteEndsTheDamage() throws IOException {
    damageFirstValue();
    group.put("k0", 1);
    group.put("small", 1);
    group.apply(new Command.Compact(group.machine.view().revision()));
    group.apply(Command.Expire.droppingHistory(Long.MAX_VALUE));
    group.put("small", 1);
    assertEquals(KEYS - 1, tick(Duration.ZERO, ALL));
    assertEquals(0, scrubber.damagedValues());
  }

  @Test
  void countsEachValueOfAMissingFile() throws IOException {
    disk.folder("first").delete(ValueFormat.name(2));
    assertEquals(KEYS, tick(Duration.ZERO, ALL));
    assertEquals(10, scrubber.damagedValues());
  }

  @Test
  void takesNoFileThatWasCollectedDuringAPassForDamaged() throws IOException {
    assertEquals(1, tick(Duration.ZERO, 1));
    group.fill();
    group.endHistory();
    group.values.collect(ReplicatedState.of(group.machine));
    group.values.removeUnused(List.of());
    assertFalse(disk.contents("first").containsKey(ValueFormat.name(1)));

    assertTrue(tick(Duration.ZERO, ALL) < KEYS - 1);
    assertEquals(0, scrubber.damagedValues());
  }

  @Test
  void waitsWhileASnapshotIsLoaded() throws IOException {
    var _ = group.machine.loader();
    assertEquals(0, tick(Duration.ZERO, ALL));
    group.put("small", 1);
    assertEquals(KEYS, tick(Duration.ZERO, ALL));
  }

  @Test
  void forgetsAClosedGroup() throws IOException {
    damageFirstValue();
    assertEquals(1, tick(Duration.ZERO, 1));
    assertEquals(1, scrubber.damagedValues());
    group.values.close();
    assertEquals(0, tick(Duration.ZERO, ALL));
    assertEquals(0, scrubber.damagedValues());
  }
}
