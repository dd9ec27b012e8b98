package io.raftkv.adapters.storage.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.raftkv.adapters.storage.cipher.DataKey;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random histories of appends, snapshots, restarts, full disks, failed syncs and power losses
 * between any two disk operations. Each history is checked against a model.
 *
 * <p>All acknowledged writes must be there, and no refused write. Of the writes without a reply, a
 * prefix may be there. Without syncs, a power loss leaves a prefix of the writes, which includes at
 * least the ones made durable in another way.
 *
 * <p>In histories with an odd seed, most processes keep their values and history in value files.
 *
 * <p>To repeat a history, use {@code -Draftkv.seed=N}. To run more, use {@code
 * -Draftkv.histories=N}.
 */
@ParameterizedClass(name = "encrypted: {0}")
@ValueSource(booleans = {false, true})
final class PowerLossTest {
  private static final int HISTORIES = Integer.getInteger("raftkv.histories", 2_000);
  private static final int UNSYNCED_HISTORIES = Integer.getInteger("raftkv.histories", 500);
  private static final Set<Refusal> EXPECTED_REFUSALS =
      EnumSet.of(Refusal.DISK_FULL, Refusal.LOG_STALLED, Refusal.LOG_FAILED);

  /** Encrypted histories take longer, so there are this many times fewer. */
  private static final int ENCRYPTED_SHARE = 4;

  /** A budget so small that the applying thread packs a block every few writes. */
  private static final Retention WITH_BLOCKS = new Retention(20, 4_000, 1 << 30, 1 << 30);

  private static final int LIVES = 4;
  private static final int STEPS = 25;

  private final boolean encrypted;

  PowerLossTest(boolean encrypted) {
    this.encrypted = encrypted;
  }

  @Test
  void acknowledgedWritesSurviveAllFaults() {
    run(encrypted ? HISTORIES / ENCRYPTED_SHARE : HISTORIES, true);
  }

  @Test
  void withoutSyncsAPrefixOfTheWritesSurvives() {
    run(encrypted ? UNSYNCED_HISTORIES / ENCRYPTED_SHARE : UNSYNCED_HISTORIES, false);
  }

  @Test
  void writesInDoubtMayFollowErasedOnes() throws IOException {
    new History(14_078_449_009_606L, true, encrypted).run();
  }

  private void run(int histories, boolean syncOnWrite) {
    Long only = Long.getLong("raftkv.seed");
    long first = only == null ? System.nanoTime() : only;
    int losses = 0;
    boolean hasReadBlocks = false;
    for (int i = 0; i < (only == null ? histories : 1); i++) {
      long seed = first + i;
      History history = new History(seed, syncOnWrite, encrypted);
      try {
        history.run();
      } catch (IOException | RuntimeException | AssertionError e) {
        fail("with -Draftkv.seed=" + seed, e);
      }
      losses += history.losses;
      hasReadBlocks |= history.hasReadBlocks;
    }
    if (only == null && histories >= UNSYNCED_HISTORIES) {
      assertTrue(hasReadBlocks);
      assertEquals(syncOnWrite, losses == 0, losses + " losses of what was acknowledged");
    }
  }

  /** A data folder that is used by several processes, one after another. */
  private static final class History {
    private final SplittableRandom random;
    private final SimulatedDisk disk;
    private final WalOptions options;
    private final boolean encrypted;
    private final boolean hasValueFiles;
    private final List<CommandBatch> acknowledged = new ArrayList<>();
    private final List<CommandBatch> inDoubt = new ArrayList<>();

    /** The number of acknowledged batches that must survive a power loss. */
    private int durable;

    private boolean lostPower;

    private boolean hasReadBlocks;

    /** The number of starts after which acknowledged batches were missing. */
    private int losses;

    private @Nullable OpenedLog log;
    private int number;

    History(long seed, boolean syncOnWrite, boolean encrypted) {
      this.encrypted = encrypted;
      hasValueFiles = seed % 2 != 0;
      random = new SplittableRandom(seed);
      disk = new SimulatedDisk(random.split());
      options =
          new WalOptions(
              WalOptions.MIN_SEGMENT_BYTES,
              syncOnWrite,
              random.nextInt(3, 40),
              random.nextInt(5) > 0,
              random.nextInt(3));
    }

    void run() throws IOException {
      for (int life = 0; life < LIVES; life++) {
        if (encrypted) {
          disk.keys().use(DataKey.random()); // as after a rotation
        }
        if (!start(true)) {
          continue; // the power failed during the start
        }
        int fault = random.nextInt(5);
        switch (fault) {
          case 0, 1 -> disk.failPowerAfter(random.nextInt(120));
          case 2 -> disk.failSyncAfter(random.nextInt(60));
          case 3 -> {
            disk.copyOnWrite(random.nextBoolean());
            disk.capacity(disk.usedBytes() + random.nextInt(12_000));
          }
          default -> {}
        }
        runSteps();
        stop();
        disk.capacity(Long.MAX_VALUE);
        disk.copyOnWrite(false);
      }
      assertTrue(start(false), "no fault, no start");
    }

    private boolean start(boolean mayLosePower) throws IOException {
      if (mayLosePower && random.nextInt(8) == 0) {
        disk.failPowerAfter(random.nextInt(40));
      }
      GroupValues values =
          hasValueFiles && random.nextInt(5) > 0
              ? new GroupValues(
                  new ValueEnvironment(
                      new ValueOptions(100, random.nextInt(500, 5_000), 1, 1 << 20, 0),
                      Runnable::run))
              : GroupValues.off();
      StateMachine machine =
          hasValueFiles
              ? new StateMachine(WITH_BLOCKS, RequestLimits.STANDARD, values, ChangeListener.NONE)
              : Batches.machine(values, 100);

      OpenedLog.Result result;
      try {
        result =
            OpenedLog.open(
                new SimulatedWalEnvironment(disk, values),
                options,
                WalObserver.NONE,
                ReplicatedState.of(machine),
                () -> {});
      } catch (IOException e) {
        assertTrue(disk.isOff(), e::toString);
        losePower();
        return false;
      }
      switch (result) {
        case OpenedLog.Result.Refused(String reason) -> fail("refused to start: " + reason);
        case OpenedLog.Result.Opened opened -> log = opened.log();
      }
      check(machine);
      return true;
    }

    private void losePower() {
      disk.losePowerAndReturn();
      lostPower = true;
    }

    /**
     * The state must hold the acknowledged batches and then some of those in doubt, or a prefix.
     */
    private void check(StateMachine machine) {
      int applied = (int) machine.view().appliedIndex();
      int least = lostPower ? durable : acknowledged.size();
      int most = acknowledged.size() + inDoubt.size();
      assertTrue(
          applied >= least && applied <= most,
          () -> "recovered " + applied + ", not " + least + " to " + most);
      losses += applied < acknowledged.size() ? 1 : 0;
      acknowledged.addAll(inDoubt);
      acknowledged.subList(applied, most).clear();
      inDoubt.clear();
      StateMachine model = modelOf(acknowledged);
      assertEquals(model.view().hash(), machine.view().hash());
      if (hasValueFiles) { // the hash of a snapshot does not depend on the files
        checkValues(model, machine);
      }
      durable = applied; // a start syncs what it has read
      lostPower = false;
    }

    private void checkValues(StateMachine model, StateMachine machine) {
      try {
        for (long revision : List.of(machine.keySpace().floor(), machine.view().revision())) {
          assertEquals(Batches.contents(model, revision), Batches.contents(machine, revision));
        }
        if (hasValueFiles) {
          checkHistory(model, machine);
        }
      } catch (UnreadableValueException e) {
        assertTrue(disk.isOff(), e::toString);
      }
    }

    private void checkHistory(StateMachine model, StateMachine machine) {
      long newest = machine.view().revision();
      long floor = machine.past().floor(List.of(KeyRange.ALL));
      assertEquals(Math.max(0, newest - WITH_BLOCKS.revisions()), floor);
      for (long revision : List.of(floor, (floor + newest) / 2)) {
        Map<Key, Value> found = new TreeMap<>();
        machine
            .past()
            .scan(
                KeyRange.ALL,
                revision,
                false,
                entry -> found.put(entry.key(), entry.versioned().value().inMemory()) == null);
        assertEquals(Batches.contents(model, revision), found);
      }
      hasReadBlocks |= floor < machine.history().cachedAfter();
    }

    private static StateMachine modelOf(List<CommandBatch> batches) {
      StateMachine model = Batches.machine(ValueStore.HEAP, 10_000);
      long index = 0;
      for (CommandBatch batch : batches) {
        var _ = model.apply(new LogEntry(++index, batch));
      }
      return model;
    }

    private void runSteps() {
      for (int step = 0; step < STEPS && !disk.isOff(); step++) {
        switch (random.nextInt(12)) {
          case 0 -> snapshot();
          case 1 -> maintain();
          case 2 -> disk.capacity(Long.MAX_VALUE);
          default -> append();
        }
      }
    }

    private OpenedLog open() {
      if (log == null) {
        throw new IllegalStateException("no log is open");
      }
      return log;
    }

    private void snapshot() {
      CompletableFuture<SnapshotReply> reply = new CompletableFuture<>();
      open().snapshot(reply);
      open().snapshotEnded();
      assertTrue(reply.isDone());
      if (reply.join() instanceof SnapshotReply.Taken(Snapshot snapshot)) {
        durable = Math.max(durable, (int) snapshot.index());
      }
    }

    private void maintain() {
      open().maintain();
      if (open().unavailableReason() == null && !open().needsMaintenance()) {
        durable = acknowledged.size(); // the log is synced, and the mark says so
      }
    }

    private void append() {
      List<LogWriter.Entry> entries = new ArrayList<>();
      for (int i = random.nextInt(1, 5); i > 0; i--) {
        int bytes = random.nextInt(10) == 0 ? random.nextInt(9_000) : random.nextInt(700);
        entries.add(LogWriter.Entry.of(batch(bytes), disk.keys()));
      }
      entries.forEach(open()::add);
      open().flush();
      open().snapshotEnded();
      if (entries.stream()
          .anyMatch(e -> !(e.reply().getNow(null) instanceof AppendReply.Refused))) {
        // A write that a full disk interrupted is erased before the next write.
        assertTrue(
            inDoubt.isEmpty() || disk.copiesOnWrite(),
            "nothing is written behind what is in doubt");
        inDoubt.clear();
      }
      entries.forEach(this::recordReply);
    }

    /** Returns a batch of one to three commands, of which all or none must survive. */
    private CommandBatch batch(int bytes) {
      int first = number;
      List<Command> commands = new ArrayList<>();
      int count = random.nextInt(1, 4);
      while (commands.size() < count) {
        commands.addAll(Batches.put(number++, bytes / count).commands());
      }
      return new CommandBatch(first, commands);
    }

    private void recordReply(LogWriter.Entry entry) {
      assertTrue(entry.reply().isDone(), "every append is answered");

      switch (entry.reply().join()) {
        case AppendReply.Applied(long index, var _) -> {
          assertTrue(inDoubt.isEmpty(), "nothing is acknowledged behind what is in doubt");
          acknowledged.add(entry.batch());
          assertEquals(acknowledged.size(), index);
          if (options.syncOnWrite()) {
            durable = acknowledged.size();
          }
        }
        case AppendReply.Unknown _ -> inDoubt.add(entry.batch());
        case AppendReply.Refused(Refusal why) ->
            assertTrue(EXPECTED_REFUSALS.contains(why), why::toString);
      }
    }

    private void stop() {
      boolean close = random.nextBoolean() && !disk.isOff();
      if (close) {
        try {
          open().close();
          if (open().unavailableReason() != Refusal.LOG_FAILED) {
            durable = acknowledged.size();
          }
        } catch (IOException e) {
          assertTrue(disk.isOff() || open().unavailableReason() != null, e::toString);
        }
      }
      if (disk.isOff() || random.nextBoolean()) {
        losePower();
      } else {
        disk.endProcess();
      }
    }
  }
}
