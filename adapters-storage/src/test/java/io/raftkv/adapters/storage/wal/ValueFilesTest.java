package io.raftkv.adapters.storage.wal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKey;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.disk.DiskFile;
import io.raftkv.adapters.storage.disk.Folder;
import io.raftkv.adapters.storage.disk.SimulatedDisk;
import io.raftkv.adapters.storage.segment.SegmentFile;
import io.raftkv.adapters.storage.snapshot.SnapshotAdoption;
import io.raftkv.adapters.storage.snapshot.SnapshotFolder;
import io.raftkv.adapters.storage.snapshot.SnapshotReader;
import io.raftkv.adapters.storage.snapshot.SnapshotRewrite;
import io.raftkv.adapters.storage.snapshot.SnapshotValues;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.value.KeyText;
import io.raftkv.adapters.storage.value.ValueEnvironment;
import io.raftkv.adapters.storage.value.ValueFormat;
import io.raftkv.adapters.storage.value.ValueOptions;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.Snapshot;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.StoredValue;
import io.raftkv.domain.key.UnreadableValueException;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Changes;
import io.raftkv.domain.mvcc.HistoryEntry;
import io.raftkv.domain.mvcc.KeyChange;
import io.raftkv.domain.snapshot.StateLoader;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose large values lie in value files. {@link PowerLossTest} has the crashes. */
final class ValueFilesTest {
  private static final int FILE_BYTES = 100_000;
  private static final int VALUE_BYTES = 10_000;
  private static final long HISTORY = 10;
  private static final long UNWRITTEN_BYTES = 100_000;
  private static final WalOptions OPTIONS = new WalOptions(1 << 16, true, 50, true, 0);
  private static final String FIRST_FILE = "values-00000000000000000001.val";

  private final SplittableRandom random = new SplittableRandom(1);
  private final SimulatedDisk disk = new SimulatedDisk(random.split());
  private final StateMachine model = Batches.machine();
  private ValueEnvironment environment = ValueEnvironment.off();
  private GroupValues values = GroupValues.off();
  private StateMachine machine = Batches.machine();
  private long history = HISTORY;
  private OpenedLog log;

  @BeforeEach
  void start() throws IOException {
    start(true);
  }

  private void start(boolean hasFiles) throws IOException {
    log = assertInstanceOf(OpenedLog.Result.Opened.class, open(hasFiles)).log();
  }

  private OpenedLog.Result open(boolean hasFiles) throws IOException {
    disk.endProcess();
    environment =
        hasFiles
            ? new ValueEnvironment(
                new ValueOptions(1_000, FILE_BYTES, 1, UNWRITTEN_BYTES, 0), Runnable::run)
            : ValueEnvironment.off();
    values = new GroupValues(environment);
    machine = Batches.machine(values, history);
    return OpenedLog.open(
        new SimulatedWalEnvironment(disk, values),
        OPTIONS,
        WalObserver.NONE,
        ReplicatedState.of(machine),
        () -> {});
  }

  private Command put(String key, int bytes) {
    byte[] value = new byte[bytes];
    random.nextBytes(value);
    return new Command.Put(Key.of(key), Value.wrap(value), 0, Precondition.NONE);
  }

  private void write(Command command) {
    CommandBatch batch = new CommandBatch(1, List.of(command));
    LogWriter.Entry entry = LogWriter.Entry.of(batch, disk.keys());
    log.add(entry);
    log.flush();
    log.snapshotEnded();
    long index = assertInstanceOf(AppendReply.Applied.class, entry.reply().join()).index();
    var _ = model.apply(new LogEntry(index, batch));
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      write(put("k" + i, VALUE_BYTES));
    }
  }

  private Snapshot snapshot() {
    write(put("small", 10));
    CompletableFuture<SnapshotReply> reply = new CompletableFuture<>();
    log.snapshot(reply);
    log.snapshotEnded();
    return assertInstanceOf(SnapshotReply.Taken.class, reply.join()).snapshot();
  }

  private void assertHasAll() {
    assertEquals(model.view().hash(), machine.view().hash());
    for (long at = Math.max(machine.history().readFloor(), machine.compacted());
        at <= machine.view().revision();
        at++) {
      assertEquals(Batches.contents(model, at), past(machine, at));
    }
  }

  private static Map<Key, Value> past(StateMachine of, long revision) {
    Map<Key, Value> keys = new TreeMap<>();
    of.past()
        .scan(
            KeyRange.ALL,
            revision,
            false,
            entry -> keys.put(entry.key(), entry.versioned().value().inMemory()) == null);
    return keys;
  }

  private Map<String, byte[]> valueFiles() {
    Map<String, byte[]> files = new TreeMap<>(disk.contents("snapshots"));
    files.keySet().removeIf(name -> !ValueFormat.isValueFile(name));
    return files;
  }

  private byte[] file(String name) {
    return Objects.requireNonNull(disk.contents("snapshots").get(name));
  }

  private long fileBytes() {
    return valueFiles().values().stream().mapToLong(file -> file.length).sum();
  }

  private void change(String name, UnaryOperator<byte[]> change) {
    Map<String, byte[]> files = new TreeMap<>(disk.contents("snapshots"));
    files.compute(name, (_, bytes) -> change.apply(bytes));
    disk.replace("snapshots", files);
  }

  private Value valueOf(String key) {
    return Objects.requireNonNull(machine.keySpace().newest(Key.of(key))).value();
  }

  private static StateMachine loaded(byte[] backup) throws IOException, MalformedBytesException {
    StateMachine loaded = Batches.machine();
    StateLoader loader = loaded.loader();
    loaded.install(loader, SnapshotReader.load(new ByteArrayInputStream(backup), loader).view());
    return loaded;
  }

  @Test
  void neitherASnapshotNorAStartNorAPutReadsValues() throws IOException {
    fill(40);
    var _ = snapshot();
    String name = snapshot().name();
    assertTrue(file(name).length < 40 * 100);
    assertEquals(0, environment.reads());

    start();
    write(put("k1", VALUE_BYTES));
    write(new Command.Delete(Key.of("k2"), Precondition.NONE));
    assertEquals(0, environment.reads());
    assertEquals(model.bytes(), machine.bytes());
    assertTrue(machine.heapBytes() < 40 * 300, () -> machine.heapBytes() + " bytes in the heap");
    assertHasAll();
  }

  private boolean isInAFile(byte[] bytes) {
    String sought = new String(bytes, StandardCharsets.ISO_8859_1);
    return disk.contents("snapshots").values().stream()
        .anyMatch(file -> new String(file, StandardCharsets.ISO_8859_1).contains(sought));
  }

  private void deleteAndCompact(String key) {
    write(new Command.Delete(Key.of(key), Precondition.NONE));
    write(new Command.Compact(machine.view().revision()));
    write(Command.Expire.droppingHistory(Long.MAX_VALUE));
    assertTrue(ReplicatedState.of(machine).dropCompacted());
  }

  @ParameterizedTest
  @ValueSource(strings = {"k3", "k24"}) // in a full file, and in the newest
  void onlyMarkedFilesAreRewrittenForASingleValue(String key) throws IOException {
    fill(25);
    byte[] secret = valueOf(key).toByteArray();
    deleteAndCompact(key);
    Stream.generate(this::snapshot).limit(3).forEach(_ -> assertTrue(isInAFile(secret)));

    values.markFiles();
    var _ = snapshot();
    assertEquals(0, values.markedFiles());
    var _ = snapshot();
    assertFalse(isInAFile(secret));
    assertEquals(0, values.unerasedFiles());
    assertTrue(environment.movedBytes() <= FILE_BYTES, "files without garbage were rewritten");
    start();
    assertHasAll();
  }

  @Test
  void aFileWithADamagedValueCountsAsUnerased() throws IOException {
    fill(25);
    var _ = List.of(snapshot(), snapshot());
    change(
        FIRST_FILE,
        bytes -> {
          bytes[100] ^= 1;
          return bytes;
        });
    start();
    deleteAndCompact("k3");
    values.markFiles();
    var _ = List.of(snapshot(), snapshot());
    assertEquals(0, values.markedFiles());
    assertEquals(1, values.unerasedFiles());

    deleteAndCompact("k0");
    values.markFiles();
    var _ = List.of(snapshot(), snapshot());
    assertEquals(0, values.unerasedFiles());
  }

  @Test
  void aPinnedValueOutlivesItsHistory() throws IOException {
    fill(25);
    StoredValue value = (StoredValue) valueOf("k3");
    byte[] bytes = value.toByteArray();
    Runnable unpin = environment.pin(List.of(value));
    for (int i = 0; i < 9; i++) {
      deleteAndCompact("k" + i);
    }
    assertThrows(IOException.class, values::markFiles);
    var _ = List.of(snapshot(), snapshot());
    assertFalse(valueFiles().containsKey(FIRST_FILE));
    assertArrayEquals(bytes, value.toByteArray());

    unpin.run();
    values.markFiles();
    var _ = List.of(snapshot(), snapshot());
    assertFalse(isInAFile(bytes));
  }

  @Test
  void garbageAndItsCollectionStayBoundedUnderUpdates() throws IOException {
    int keys = 100;
    int updates = 1_500;
    fill(keys);
    long most = 0;
    for (int i = 0; i < updates; i++) {
      write(put("k" + random.nextInt(keys), VALUE_BYTES));
      most = Math.max(most, environment.fileBytes());
    }
    assertHasAll();
    assertEquals(fileBytes(), environment.fileBytes());
    // Twice the live values, and what two snapshots still list.
    assertTrue(
        most < (2 * (keys + HISTORY) + 4 * OPTIONS.snapshotEvery()) * VALUE_BYTES, "" + most);
    assertTrue(environment.movedBytes() > 0);
    assertTrue(environment.movedBytes() < (long) updates * VALUE_BYTES);
    start();
    assertHasAll();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void updatesWriteLessThanThreeTimesTheirBytes(boolean hasLargeIndex) {
    for (int i = 0; hasLargeIndex && i < 500; i++) {
      write(put("small" + i, 900));
    }
    fill(100);
    long before = disk.writtenBytes();
    int updates = 1_500;
    for (int i = 0; i < updates; i++) {
      write(put("k" + random.nextInt(100), VALUE_BYTES));
    }
    double factor = (disk.writtenBytes() - before) / (double) (updates * VALUE_BYTES);
    assertTrue(factor > 2 && factor < 2.8, "" + factor);
  }

  @Test
  void segmentsAreFilledWithZerosWhileTheDiskHasLittleRoom() {
    disk.capacity(1 << 30);
    fill(100);
    assertTrue(disk.writtenBytes() > 3 * 100 * VALUE_BYTES);
  }

  @Test
  void filesThatAreAThirdFullAreEmptiedUntilHalfOfAllIsLive() {
    fill(200);
    for (int i = 0; i < 200; i++) {
      if (i % 3 > 0) {
        deleteAndCompact("k" + i);
      }
    }
    for (int i = 0; i < 10; i++) {
      var _ = snapshot();
    }
    assertTrue(fileBytes() < 2 * 68 * VALUE_BYTES + FILE_BYTES, "" + fileBytes());
    assertHasAll();
  }

  @Test
  void historyOutlastsSnapshotsRestartsAndTheMovesOfItsValues() throws IOException {
    history = 90;
    start();
    for (int round = 0; round < 6; round++) {
      for (int i = 0; i < 40; i++) {
        write(put("k" + random.nextInt(30), random.nextBoolean() ? VALUE_BYTES : 20));
      }
      var _ = snapshot();
      var _ = snapshot();
      start();
      assertEquals(0, environment.reads());
      assertEquals(Math.max(0, model.view().revision() - history), machine.history().floor());
      assertHasAll();
    }
  }

  @Test
  void anotherNodeGetsTheHistoryWithoutADamagedValue() throws Exception {
    for (int i = 0; i < 5; i++) {
      write(put("k", VALUE_BYTES));
    }
    var _ = snapshot();
    assertEquals(0, fetched().history().floor());

    change(
        FIRST_FILE,
        bytes -> {
          bytes[VALUE_BYTES + 500] ^= 1; // of revision 2
          return bytes;
        });
    StateMachine follower = fetched();
    assertEquals(Batches.contents(model, 1), past(follower, 1));
    assertThrows(UnreadableValueException.class, () -> past(follower, 2));
    assertEquals(Batches.contents(model, 3), past(follower, 3));

    SnapshotFolder folder = new SnapshotFolder(disk.folder("snapshots"));
    List<String> damaged = new ArrayList<>();
    new SnapshotValues(folder)
        .check(folder.newestFirst().getFirst(), (_, _) -> true, (what, _) -> damaged.add(what));
    assertEquals(List.of("an old value of the key " + KeyText.escaped(Key.of("k"))), damaged);
  }

  /** Returns the state of another node that has fetched the newest snapshot with its history. */
  private StateMachine fetched() throws IOException, MalformedBytesException {
    Folder files = new SimulatedDisk(random.split()).folder("snapshots");
    GroupValues theirs = new GroupValues(environment);
    SnapshotFolder to = new SnapshotFolder(files, theirs);
    new SnapshotValues(to).open();
    SnapshotFolder from = new SnapshotFolder(disk.folder("snapshots"));
    SnapshotFolder.Stored stored;
    try (InputStream in = from.open(from.newestFirst().getFirst(), true)) {
      stored = new SnapshotAdoption(to).ofPeer(in).stored();
    }
    try (InputStream backup = to.open(stored)) {
      assertEquals(model.view(), loaded(backup.readAllBytes()).view());
    }
    StateMachine follower = Batches.machine(theirs, history);
    StateLoader loader = follower.loader();
    follower.install(loader, to.load(stored, loader).view());
    return follower;
  }

  @Test
  void aStartWithAFullHistoryRepeatsNoWriteBeforeItsSnapshot() throws IOException {
    fill(20);
    var _ = snapshot();
    fill(20);
    var _ = snapshot();
    start();
    assertEquals(0, values.addedBytes());
    assertEquals(model.view().revision() - HISTORY, machine.history().floor());
    assertHasAll();
  }

  @Test
  void restartsLeaveNoFilesBehind() throws IOException {
    fill(30);
    var _ = snapshot();
    fill(30);
    start();
    long first = fileBytes();
    for (int i = 0; i < 5; i++) {
      start();
    }
    assertEquals(first, fileBytes());
    assertHasAll();
  }

  @Test
  void aBackupHoldsAllValues() throws Exception {
    write(new Command.SetStoreId(7));
    write(new Command.GrantLease(5, 60_000));
    fill(60);
    Snapshot snapshot = snapshot();
    byte[] backup;
    try (InputStream in = snapshot.contents().open()) {
      backup = in.readAllBytes();
    }

    assertEquals(snapshot.bytes(), backup.length);
    assertEquals(17, backup[7]);
    assertEquals(model.view(), loaded(backup).view());
  }

  @Test
  void aBackupUnderWayKeepsItsFiles() throws Exception {
    fill(60);
    Snapshot snapshot = snapshot();
    AppliedState then = model.view();
    try (InputStream in = snapshot.contents().open()) {
      for (int i = 0; i < 5; i++) {
        fill(60);
      }
      assertEquals(then, loaded(in.readAllBytes()).view());
    }
    var _ = snapshot();
    assertFalse(valueFiles().containsKey(FIRST_FILE));
  }

  @Test
  void aSnapshotWithoutItsFolderIsNoBackup() {
    fill(3);
    String name = snapshot().name();
    byte[] file = file(name);
    MalformedBytesException refusal =
        assertThrows(MalformedBytesException.class, () -> loaded(file));
    assertTrue(refusal.toString().contains("only a backup includes"), refusal::toString);
  }

  @Test
  void valuesReturnToTheHeapAndBack() throws IOException {
    fill(30);
    var _ = snapshot();
    start(false);
    var _ = snapshot();
    String name = snapshot().name();
    assertEquals(Set.of(), valueFiles().keySet());
    assertEquals(18, file(name)[7], "the snapshot holds its history");
    assertHasAll();

    start(true);
    assertInstanceOf(StoredValue.class, valueOf("k0"));
    var _ = snapshot();
    start(true);
    assertEquals(0, values.addedBytes(), "the older snapshot's values are not written again");
    assertHasAll();
  }

  @Test
  void noChangedByteOfAValueIsServed() throws IOException {
    write(put("k", 1_000));
    var _ = snapshot();
    var _ = snapshot();
    start();
    byte[] sound = file(FIRST_FILE);
    int length = sound.length;
    for (int i = 8; i < length; i++) {
      try (DiskFile file = disk.folder("snapshots").open(FIRST_FILE)) {
        file.write(ByteBuffer.wrap(new byte[] {(byte) (sound[i] ^ 1)}), i);
        assertThrows(UnreadableValueException.class, () -> valueOf("k").toByteArray());
        file.write(ByteBuffer.wrap(sound, i, 1), i);
      }
    }
    assertEquals(length - 8, environment.failedReads());
    assertHasAll();
  }

  @Test
  void aDamagedValueHarmsNoOtherAndLeavesWithItsKey() throws IOException {
    fill(12);
    var _ = snapshot();
    var _ = snapshot();
    change(
        FIRST_FILE,
        bytes -> {
          bytes[100] ^= 1;
          return bytes;
        });
    start();
    for (int i = 0; i < 100; i++) {
      write(put("k" + (1 + i % 11), VALUE_BYTES));
    }
    try (InputStream backup = snapshot().contents().open()) {
      assertThrows(IOException.class, backup::readAllBytes);
    }
    assertTrue(valueFiles().containsKey(FIRST_FILE));

    for (int i = 0; i < 15; i++) {
      fill(12);
    }
    assertFalse(valueFiles().containsKey(FIRST_FILE));
    assertHasAll();
  }

  @Test
  void aStartWithoutAListedFileRefusesAndChangesNothing() throws IOException {
    fill(130);
    disk.folder("snapshots").delete(FIRST_FILE);
    Set<String> before = disk.contents("snapshots").keySet();

    String reason = assertInstanceOf(OpenedLog.Result.Refused.class, open(true)).reason();
    assertTrue(reason.contains(FIRST_FILE + " is missing"), reason);
    assertEquals(before, disk.contents("snapshots").keySet());
  }

  @Test
  void aRefusedStartOnAFullDiskKeepsUnlistedValues() throws IOException {
    fill(45);
    var _ = snapshot();
    fill(45);
    Folder wal = disk.folder("wal");
    wal.delete(SegmentFile.list(wal).reversed().get(1).name());
    disk.capacity(disk.usedBytes() + 6 * FILE_BYTES);
    long before = fileBytes();
    assertInstanceOf(OpenedLog.Result.Refused.class, open(true));
    assertEquals(before, fileBytes());
  }

  @Test
  void aStartOnAFullDiskUsesTheRoomOfEarlierCopies() throws IOException {
    fill(45);
    var _ = snapshot();
    fill(45);
    start();
    disk.capacity(disk.usedBytes());
    start();
    assertHasAll();
  }

  @Test
  void damageThatOnlyTheHistoryNeedsPreventsNoStart() throws IOException {

    write(put("k", VALUE_BYTES));
    var _ = snapshot();
    write(new Command.SetDeadline(Key.of("k"), 9));
    write(put("k", 10));
    var _ = snapshot();
    for (String name : valueFiles().keySet()) {
      change(name, bytes -> new byte[bytes.length]);
    }
    start(false); // so that the start tries the older snapshot and the log
    assertHasAll();
  }

  @Test
  void aCompactionDropsADamagedValue() throws IOException {
    write(put("k", VALUE_BYTES));
    write(put("k", 10));
    var _ = snapshot();
    try (DiskFile file = disk.folder("snapshots").open(FIRST_FILE)) {
      file.write(ByteBuffer.allocate(100), 100);
    }

    write(new Command.Compact(3));
    write(Command.Expire.droppingHistory(3));
    assertEquals(0, environment.reads());
    start();
    assertHasAll();
  }

  @Test
  void aFullDiskRefusesValuesUntilItHasRoom() {
    long index = 0;
    disk.capacity(disk.usedBytes());
    while (values.unavailableReason() == null) { // as on a follower, whose log is elsewhere
      var _ =
          machine.apply(
              new LogEntry(++index, new CommandBatch(1, List.of(put("k" + index, VALUE_BYTES)))));
    }
    assertEquals(Refusal.DISK_FULL, values.unavailableReason());
    assertEquals(VALUE_BYTES, valueOf("k1").toByteArray().length);

    disk.capacity(Long.MAX_VALUE);
    assertNull(values.unavailableReason());
    assertNull(((StoredValue) valueOf("k1")).peek());
  }

  @Test
  void unwrittenValuesNeverFillTheHeap() {
    disk.capacity(disk.usedBytes());
    assertThrows(
        UncheckedIOException.class,
        () -> {
          for (int i = 1; i <= 5 * UNWRITTEN_BYTES / VALUE_BYTES; i++) {
            var _ =
                machine.apply(
                    new LogEntry(i, new CommandBatch(1, List.of(put("k" + i, VALUE_BYTES)))));
          }
        });
    assertEquals(machine.view().keys(), machine.view().appliedIndex(), "no entry in part");
    assertEquals(Refusal.DISK_FULL, values.unavailableReason());

    disk.capacity(Long.MAX_VALUE);
    values.awaitRoom();
  }

  @Test
  void noEntryIsAppliedAfterOneThatFailed() throws IOException {
    write(put("k", VALUE_BYTES));
    var _ = snapshot();
    disk.folder("snapshots").delete(FIRST_FILE);
    AppliedState before = machine.view();
    LogWriter.Entry next = LogWriter.Entry.of(Batches.put(2, 10), disk.keys());
    log.add(
        LogWriter.Entry.of(
            new CommandBatch(1, List.of(new Command.SetDeadline(Key.of("k"), 9))), disk.keys()));
    log.add(next);
    log.flush();

    assertInstanceOf(AppendReply.Unknown.class, next.reply().join());
    assertEquals(before, machine.view());
  }

  @Test
  void theValuesOfALoadedStateSurviveSnapshotsBeforeItsInstallation() throws Exception {
    fill(40);
    byte[] fetched;
    try (InputStream in = snapshot().contents().open()) {
      fetched = in.readAllBytes();
    }
    StateLoader loader = machine.loader();
    AppliedState view = SnapshotReader.load(new ByteArrayInputStream(fetched), loader).view();
    for (int i = 0; i < 2; i++) {
      values.collect(ReplicatedState.of(machine));
      var _ = values.sync();
    }
    machine.install(loader, view);

    for (int i = 0; i < 3; i++) {
      var _ = snapshot();
    }
    assertHasAll();
  }

  @Test
  void valuesFollowTheKeyOfTheFolder() throws Exception {
    byte[] secret = "secret".repeat(500).getBytes(StandardCharsets.US_ASCII);
    write(new Command.Put(Key.of("s"), Value.wrap(secret), 0, Precondition.NONE));
    fill(30);
    var _ = snapshot();
    var _ = snapshot();
    for (int i = 0; i < 49; i++) { // into files that no snapshot lists
      write(new Command.Put(Key.of("s"), Value.wrap(secret), 0, Precondition.NONE));
    }
    for (int round = 0; round < 2; round++) { // the second is a rotation
      DataKey key = DataKey.random();
      disk.keys().use(key);
      SnapshotFolder folder = new SnapshotFolder(disk.folder("snapshots"));
      assertEquals(List.of(), new SnapshotRewrite(folder).run());
      for (byte[] file : valueFiles().values()) {
        assertFalse(new String(file, StandardCharsets.ISO_8859_1).contains("secret"));
      }
      DataKeys onlyNew = DataKeys.none();
      onlyNew.use(key);
      disk.keys(onlyNew);
      start();
      assertHasAll();
    }
  }

  /** The folder was written by the first version with value files, and never changes. */
  @Test
  void theKeptFolderOfSnapshotFormat11Opens(@TempDir Path copy) throws Exception {
    StateMachine opened = openKept("/snapshot-11", copy);
    assertEquals(
        Map.of(
            Key.of("large"),
            Value.of("new ".repeat(300)),
            Key.of("leased"),
            Value.of("leased ".repeat(200)),
            Key.of("small"),
            Value.of("small")),
        Batches.contents(opened, opened.view().revision()));
  }

  /** The folder was written by the first version with history in snapshots, and never changes. */
  @Test
  void theKeptFolderOfSnapshotFormat12Opens(@TempDir Path copy) throws Exception {
    StateMachine opened = openKept("/snapshot-12", copy);
    Key large = Key.of("large");
    Key small = Key.of("small");
    Value first = Value.of("old ".repeat(300));
    Value second = Value.of("new ".repeat(300));
    assertEquals(Map.of(large, first, small, Value.of("small")), Batches.contents(opened, 2));
    assertEquals(Map.of(large, second, small, Value.of("small")), Batches.contents(opened, 4));
    assertEquals(Map.of(large, second), Batches.contents(opened, 5));
    List<Changes> changes = opened.history().backFrom(5);
    assertEquals(
        List.of(
            KeyChange.Kind.DELETE,
            KeyChange.Kind.TTL,
            KeyChange.Kind.PUT,
            KeyChange.Kind.PUT,
            KeyChange.Kind.PUT),
        changes.stream().map(one -> one.changes().getFirst().kind()).toList());
    assertEquals(
        new HistoryEntry.Revision(3, 3, 0, 3_000, 1, new UUID(1, 2)),
        HistoryEntry.Revision.of(changes.get(2)));
  }

  private StateMachine openKept(String resource, Path copy) throws Exception {
    Path kept = Path.of(Objects.requireNonNull(getClass().getResource(resource)).toURI());
    Files.createDirectory(copy.resolve("snapshots"));
    try (Stream<Path> files = Files.list(kept)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve("snapshots").resolve(file.getFileName().toString()));
      }
    }
    GroupValues ofCopy = new GroupValues(environment);
    StateMachine opened = Batches.machine(ofCopy, HISTORY);
    WriteAheadLog wal = new WriteAheadLog(copy, DataKeys.none(), ofCopy, OPTIONS, WalObserver.NONE);
    assertInstanceOf(LogStart.Ready.class, wal.start(ReplicatedState.of(opened)));
    wal.close();
    return opened;
  }
}
