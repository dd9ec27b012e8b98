package io.raftkv.bootstrap.tools;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.inspect.SnapshotContents;
import io.raftkv.adapters.storage.offline.restore.ReplayedBackup;
import io.raftkv.application.api.admin.Backups;
import io.raftkv.application.api.admin.ChangeLog;
import io.raftkv.application.archive.Archive;
import io.raftkv.application.archive.ArchiveSource;
import io.raftkv.application.archive.Archiver;
import io.raftkv.application.archive.BaseBackup;
import io.raftkv.application.archive.Replay;
import io.raftkv.application.archive.RestorePoints;
import io.raftkv.application.backup.port.Decryptor;
import io.raftkv.application.port.MalformedBytesException;
import io.raftkv.domain.access.AccessChange;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.changelog.ChangeBatch;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.changelog.ChangePosition;
import io.raftkv.domain.changelog.PositionTracker;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.StateDigest;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.domain.shard.ShardEntry;
import io.raftkv.domain.snapshot.StateCheck;
import io.raftkv.testkit.backup.MemoryBackupStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the writer and the readers of the continuous backup together, with the real formats. */
final class ContinuousBackupTest {
  private static final Decryptor PLAIN = (in, _) -> in;

  private final MemoryBackupStore place = new MemoryBackupStore();
  private final ArchivedStore store;
  private final ArchiveSource source;
  private final Path folder;

  ContinuousBackupTest(@TempDir Path folder) {
    this.folder = folder;
    store = new ArchivedStore(place, folder);
    source =
        new ArchiveSource(
            place,
            ArchivedStore.CODEC,
            PLAIN,
            SnapshotContents::load,
            store::nanoTime,
            () -> false);
  }

  private RestorePoints points() throws IOException {
    return new RestorePoints(Archive.of(place, ArchivedStore.CODEC, ArchivedStore.ID), PLAIN);
  }

  private byte[] bytes(Replay replay) throws IOException, MalformedBytesException {
    try (InputStream base = place.read(replay.base().name().text());
        InputStream in =
            ReplayedBackup.of(
                    base,
                    consumer -> replay.run(PLAIN, consumer, Runnable::run),
                    replay.millis(),
                    folder,
                    Progress.NONE)
                .contents()) {
      return in.readAllBytes();
    }
  }

  private StateDigest hash(Replay replay) throws IOException, MalformedBytesException {
    StateCheck check = new StateCheck();
    SnapshotContents.load(new ByteArrayInputStream(bytes(replay)), check);
    return check.hash();
  }

  private static long revision(Replay replay) throws IOException {
    long[] revision = {replay.base().position().revision()};
    replay.run(
        PLAIN, record -> assertEquals(++revision[0], record.end().revision()), Runnable::run);
    return revision[0];
  }

  private List<String> files() {
    return place.names().stream().filter(name -> name.endsWith(".chg")).sorted().toList();
  }

  private long putAndStore() {
    long time = store.put("k", "v");
    store.pass(2);
    return time;
  }

  private ChangeBatch read(ChangePosition position) throws IOException {
    return assertInstanceOf(ChangeLog.Reply.Read.class, source.read(ArchivedStore.ID, position))
        .batch();
  }

  /** Reads as a standby does, and checks that no revision is left out. */
  private ChangePosition follow(ChangePosition from) throws IOException {
    ChangeBatch batch = read(from);
    assertTrue(from.covers(batch.from()));
    PositionTracker tracker = new PositionTracker(from);
    long count = batch.records().stream().filter(tracker::advance).count();
    tracker.finish(batch);
    assertEquals(from.revision() + count, tracker.position().revision());
    return tracker.position().equals(from) ? from : follow(tracker.position());
  }

  private static void assertFails(String why, Executable call) {
    String message = String.valueOf(assertThrows(IOException.class, call).getMessage());
    assertTrue(message.contains(why), message);
  }

  private Command command(Random random) {
    Key key = Key.of("k" + random.nextInt(8));
    long lease = 1L + random.nextInt(3);
    return switch (random.nextInt(12)) {
      case 0 -> new Command.Delete(key, Precondition.NONE);
      case 1, 2 -> new Command.GrantLease(lease, 5_000);
      case 3 -> new Command.RevokeLease(lease);
      case 4 -> new Command.SetDeadline(key, store.now + 9_000_000);
      case 5 -> new Command.Compact(store.machine.view().revision());
      case 6 ->
          new Command.ChangeAccess(new AccessChange.AddRole(new NamedRole("r" + lease, List.of())));
      case 7 ->
          new Command.ShardOp(
              new ShardCommand.KeepTogether(
                  new ShardEntry.NoSplitRange(
                      KeyRange.of(Key.of("k" + lease)), random.nextInt(2))));
      case 8 -> new Command.ShardOp(new ShardCommand.AllowSplit(KeyRange.of(Key.of("k" + lease))));
      default ->
          new Command.Put(
              key, Value.wrap(new byte[random.nextInt(9)]), 0, Precondition.NONE, lease - 1);
    };
  }

  @Test
  void everyMomentHasTheStateHashOfItsTime() throws Exception {
    Random random = new Random(43);
    Map<Long, StateDigest> states = new TreeMap<>();
    for (int i = 1; i <= 100; i++) {
      states.put(store.apply(command(random)), store.machine.view().hash());
      store.pass(random.nextInt(2));
      if (i % 17 == 0) {
        store.elect();
      }
      if (i % 40 == 0) {
        var _ = store.takeNow();
      }
    }
    store.pass(11);
    RestorePoints points = points();
    assertEquals(1, points.spans().size());
    for (Map.Entry<Long, StateDigest> state : states.entrySet()) {
      assertEquals(state.getValue(), hash(points.toTime(state.getKey())));
    }
    assertEquals(store.machine.view().hash(), hash(points.toLatest()));
    BaseBackup last = points.bases().getLast();
    assertEquals(
        hash(points.toTime(last.storedMillis())),
        hash(Objects.requireNonNull(points.toBackup(last))));
  }

  @Test
  void aMomentStaysTheSameWhileTheArchiveGrows() throws Exception {
    long time = putAndStore() + 500;
    byte[] first = bytes(points().toTime(time));
    byte[] byRevision = bytes(points().toRevision(1));
    var _ = store.takeNow();
    long now = store.now;
    store.now = time - 100; // a write that was stamped early, and is committed late
    store.put("late", "v");
    store.now = now;
    store.pass(2);
    assertArrayEquals(first, bytes(points().toTime(time)));
    assertArrayEquals(byRevision, bytes(points().toRevision(1)));
    assertFails("does not reach", () -> points().toTime(store.now));
    assertFails("does not have revision 3", () -> points().toRevision(3));
  }

  @Test
  void aBackupWithALaterWriteIsNotUsedWhateverItsClockSays() throws IOException {
    long time = putAndStore();
    store.put("later", "v");
    store.now = time;
    var _ = store.takeNow();
    store.pass(5);
    assertEquals(1, revision(points().toTime(time + 1)));
  }

  @Test
  void aTimeThatTheClockHasPassedTwiceIsRefused() throws IOException {
    store.now += 3_600_000;
    store.pass(10);
    store.now -= 3_600_000;
    store.pass(60);
    long time = putAndStore();
    assertFails("clock was set back", () -> points().toTime(time));
    assertEquals(1, revision(points().toRevision(1)));
  }

  @Test
  void aFailingDestinationIsReportedAndFillsOnlyTheBuffer() throws IOException {
    place.unresponsive(true);
    for (int i = 0; i < 20; i++) {
      store.put("k", "v".repeat(1 << 20));
      store.pass(1);
    }
    assertTrue(store.readRevision < 10);
    assertTrue(store.archiver.progress().lagMillis() >= 19_000);
    assertNotNull(store.archiver.progress().failure());
    place.unresponsive(false);
    place.broken(false);
    store.pass(5);
    assertEquals(new Backups.Continuous(true, store.now, 0, null), store.archiver.progress());
    assertEquals(20, revision(points().toLatest()));
  }

  @Test
  void theFilesOfADeposedLeaderAreHarmless() throws IOException {
    ChangePosition position = source.base(0).position();
    for (int i = 1; i <= 8; i++) {
      Archiver deposed = store.archiver;
      store.elect();
      store.put("k", "v");
      store.archiver.flush();
      store.pass(1);
      position = follow(position);
      store.put("k", "v");
      deposed.flush();
      store.elect(); // it continues one of the two files
      putAndStore();
      position = follow(position);
      assertEquals(3L * i, position.revision());
      assertEquals(3L * i, revision(points().toLatest()));
    }
    assertNull(points().spans().getFirst().gap());
  }

  @Test
  void aGapIsNamedAndANewChainBegins() throws IOException {
    long before = putAndStore();
    ChangePosition position = follow(source.base(0).position());
    long lost = store.put("k", "lost");
    store.lostBelow = 2;
    store.pass(10);
    long after = putAndStore();
    assertEquals(
        Arrays.asList("the history is gone", null),
        points().spans().stream().map(RestorePoints.Span::gap).toList());
    assertEquals(1, revision(points().toTime(before)));
    assertFails("does not reach", () -> points().toTime(lost));
    assertEquals(3, revision(points().toTime(after)));
    assertEquals(position, follow(position));
    store.pass(1);
    assertInstanceOf(ChangeLog.Reply.Gap.class, source.read(ArchivedStore.ID, position));
    assertEquals(3, follow(source.base(0).position()).revision());

    store.pass(4_000);
    assertEquals(
        List.of(), place.names().stream().filter(name -> name.contains("/00000001/")).toList());
  }

  @Test
  void endlessGapsCauseFewBackups() {
    store.lostBelow = Long.MAX_VALUE;
    store.pass(3_600);
    assertEquals(10, store.backupsTaken);
  }

  @Test
  void damagedAndMissingFilesAreNamed() throws IOException {
    ChangePosition start = source.base(0).position();
    putAndStore();
    String name = files().getLast();
    putAndStore();
    byte[] sound = place.read(name).readAllBytes();
    for (int i = 0; i < 2 * sound.length; i++) {
      byte[] bytes = Arrays.copyOf(sound, Math.min(i, sound.length));
      if (i >= sound.length) {
        bytes[i - sound.length] ^= (byte) 0x81;
      }
      place.write(name, out -> out.write(bytes));
      assertFails(name + " is damaged", () -> revision(points().toLatest()));
    }
    place.remove(name);
    String missing = "the file before memory/" + files().getLast() + " is missing";
    assertFails(missing, () -> revision(points().toLatest()));
    assertEquals(missing, points().spans().getFirst().gap());
    assertEquals(missing, points().brokenEnd());
    assertEquals(new ChangeLog.Reply.Gap(missing), source.read(ArchivedStore.ID, start));
  }

  @Test
  void theWindowStaysReachableWithBoundedFilesAndRequests() throws IOException {
    NavigableMap<Long, Long> revisions = new TreeMap<>();
    for (long i = 1; i <= 4_500; i++) {
      revisions.put(putAndStore(), i);
      if (i % 100 == 0) {
        var _ = store.takeNow();
      }
      Map.Entry<Long, Long> oldest =
          revisions.ceilingEntry(store.now - ArchivedStore.WINDOW.toMillis());
      if (i % 450 == 0) {
        assertEquals(
            Objects.requireNonNull(oldest).getValue(), revision(points().toTime(oldest.getKey())));
      }
    }
    assertTrue(place.names().size() < 2_300, () -> place.names().size() + " files");
    assertTrue(place.list().size() <= 11, place.list()::toString);
    ChangePosition position = follow(source.base(0).position());
    store.pass(4_000); // until no file is left to remove
    position = follow(position);
    long before = place.requests();
    for (int i = 0; i < 1_200; i++) {
      store.pass(i % 10 == 0 ? 1 : 0);
      position = follow(position);
    }
    assertTrue(
        place.requests() - before < 5 * 120, () -> (place.requests() - before) + " requests");
  }

  @Test
  void aDemotionAndItsEndAreStoredAtOnce() throws IOException {
    ChangePosition position = source.base(0).position();
    store.isDemoted = true;
    store.pass(1);
    assertEquals(ChangeBatch.End.FINAL, read(position).end());
    store.isDemoted = false;
    store.pass(1);
    assertEquals(ChangeBatch.End.CURRENT, read(position).end());
  }

  @Test
  void aTimeAtWhichTheClockWasAheadIsRefused() {
    long before = putAndStore();
    store.now += 3_600_000;
    putAndStore();
    putAndStore();
    store.now -= 3_600_000;
    putAndStore();
    assertFails("clock was set back", () -> points().toTime(before + 5_000));
  }

  private void backUpWithClockError(long millis) {
    putAndStore();
    store.now += millis;
    var _ = store.takeNow();
    store.now -= millis;
    putAndStore();
  }

  @Test
  void aBackupThatIsDatedAheadBlocksNeitherTheLatestStateNorRetention() throws IOException {
    backUpWithClockError(Duration.ofDays(30).toMillis());
    assertEquals(2, revision(points().toLatest()));
    String early = files().getLast();
    for (int i = 0; i < 4; i++) {
      store.pass(2_000);
      backUpWithClockError(0);
    }
    assertFalse(files().contains(early));
  }

  @Test
  void aBackupThatIsDatedBehindRemovesNoMomentOfTheWindow() throws IOException {
    long time = putAndStore();
    backUpWithClockError(-Duration.ofDays(1).toMillis());
    backUpWithClockError(0);
    store.pass(240);
    assertEquals(1, revision(points().toTime(time)));
  }

  @Test
  void aJumpOfTheTimeRemovesNoMomentUntilItsAgeIsCertain() throws IOException {
    long time = putAndStore();
    store.isTimeInDoubt = true;
    for (int i = 0; i < 5; i++) {
      store.now += Duration.ofDays(1).toMillis();
      backUpWithClockError(0);
      store.pass(240);
    }
    assertEquals(1, revision(points().toTime(time)));

    store.isTimeInDoubt = false;
    backUpWithClockError(0);
    store.pass(2_000);
    assertFails("", () -> points().toTime(time));
  }

  @Test
  void anOldChainStaysUntilTheNextOneHasABackup() throws IOException {
    putAndStore();
    store.put("k", "lost");
    store.lostBelow = 2;
    store.failsBackups = true;
    store.pass(4_000);
    assertEquals(1, revision(points().toLatest()));
  }

  @Test
  void aChainWithoutItsFirstFilesHasABrokenEnd() throws IOException {
    putAndStore();
    List<String> first = files();
    putAndStore();
    assertNull(points().brokenEnd());
    for (String name : first) {
      place.remove(name);
    }
    assertNotNull(points().brokenEnd());
    var _ = store.takeNow();
    assertNull(points().brokenEnd());
    assertEquals(2, revision(points().toLatest()));
  }

  @Test
  void aCutDownloadIsRepeatedAndThenNamed() throws IOException {
    putAndStore();
    Replay replay = points().toLatest();
    place.cutDownloads(2);
    assertEquals(1, revision(replay));
    place.cutDownloads(3);
    assertFails(".chg cannot be read", () -> revision(replay));
  }

  @Test
  void theBackupResumesAtOnceAfterTheCopyOfAFailback() throws IOException {
    for (int i = 1; i <= 3; i++) {
      store.put("k", "copied");
      store.lostBelow = i;
      store.failsBackups = true;
      store.pass(100);
      store.failsBackups = false;
      store.copyIndex = store.machine.view().appliedIndex();
      store.pass(2);
      assertEquals(new Backups.Continuous(true, store.now, 0, null), store.archiver.progress());
      assertEquals(i, revision(points().toLatest()));
    }
  }

  private void assertHealthyAndRestorable() throws Exception {
    putAndStore();
    assertEquals(new Backups.Continuous(true, store.now, 0, null), store.archiver.progress());
    assertNull(points().brokenEnd());
    assertEquals(store.machine.view().hash(), hash(points().toLatest()));
  }

  private String nameWith(String part) {
    return place.names().stream().filter(name -> name.matches(".*" + part)).findAny().orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "rkv, false, false",
    "rkv, true, true",
    "position, false, true",
    "position, true, false",
    "/0+1-.*chg, true, false",
    "/0+99-.*chg, false, false",
    "/0+999-.*chg, true, true"
  })
  void aLostOrCutFileIsReportedAndRepaired(String file, boolean isCut, boolean hasNewLeader)
      throws Exception {
    for (int i = 0; i < (file.contains("99") ? 2_050 : 1); i++) {
      store.isDemoted = i % 2 == 0; // makes a file due, while no time passes
      store.put("k", "v");
      store.archiver.run();
    }
    store.isDemoted = false;
    assertEquals(1, store.backupsTaken);
    String name = nameWith(file);
    byte[] bytes = place.read(name).readAllBytes();
    place.remove(name);
    if (isCut) {
      place.write(name, out -> out.write(bytes, 0, bytes.length - 1));
    }
    store.failsBackups = true;
    if (hasNewLeader) {
      store.elect();
    } else {
      store.pass(40);
    }
    for (int i = 0; i < 5; i++) {
      store.pass(1);
      assertEquals(0, store.archiver.progress().completeMillis());
    }
    assertNotNull(store.archiver.progress().failure());
    store.failsBackups = false;
    store.pass(60);
    assertHealthyAndRestorable();
    assertEquals(2, store.backupsTaken);
  }

  private Map<String, byte[]> removeAll() throws IOException {
    Map<String, byte[]> removed = new TreeMap<>();
    for (String name : place.names()) {
      removed.put(name, place.read(name).readAllBytes());
      place.remove(name);
    }
    return removed;
  }

  @ParameterizedTest
  @CsvSource({"0, false", "30, false", "5, true"})
  void theBackupRecoversFromAMountThatWasAway(int seconds, boolean restarts) throws Exception {
    store.pass(300);
    Map<String, byte[]> mounted = removeAll();
    if (restarts) {
      store.elect();
    }
    putAndStore();
    store.pass(seconds);
    var _ = removeAll();
    for (Map.Entry<String, byte[]> file : mounted.entrySet()) {
      place.write(file.getKey(), out -> out.write(file.getValue()));
    }
    store.pass(25);
    assertHealthyAndRestorable();
  }

  @Test
  void aPositionOfAnOlderVersionHasNoSize() throws Exception {
    String name = nameWith("position");
    byte[] bytes = place.read(name).readAllBytes();
    byte[] withEmptyBody = Arrays.copyOf(Arrays.copyOf(bytes, bytes.length - 16), bytes.length - 8);
    place.write(name, out -> out.write(withEmptyBody));
    store.pass(30);
    assertHealthyAndRestorable();
    assertEquals(1, store.backupsTaken);
  }

  /** The kept file stands for the buckets of users, and never changes. */
  @Test
  void aKeptPositionHasItsSizeAndItsHash() throws IOException {
    String name = nameWith("position");
    Path kept = Path.of("src/test/resources/continuous/with-size-and-hash.position");
    place.write(name, out -> Files.copy(kept, out));
    assertEquals(store.machine.view().hash().shortForm(), source.base(0).position().first().hash());

    String backup = nameWith("rkv");
    byte[] bytes = Files.readAllBytes(kept);
    int size = Math.toIntExact(ByteBuffer.wrap(bytes).getLong(bytes.length - Long.BYTES));
    store.failsBackups = true;
    for (int lost : List.of(0, 1)) {
      place.write(backup, out -> out.write(new byte[size - lost]));
      store.pass(30);
      assertEquals(lost == 0, store.archiver.progress().failure() == null);
    }
  }

  /** Returns the last state of each branch that the refusal of a restore offers. */
  private Set<StateDigest> branches() throws Exception {
    return branches(this::points);
  }

  private Set<StateDigest> branches(Executable restore) throws Exception {
    String refusal = String.valueOf(assertThrows(IOException.class, restore).getMessage());
    Archive archive = Archive.of(place, ArchivedStore.CODEC, ArchivedStore.ID);
    Set<StateDigest> states = new HashSet<>();
    for (MatchResult offer :
        Pattern.compile("--branch (\\w+)").matcher(refusal).results().toList()) {
      states.add(hash(new RestorePoints(archive, PLAIN, offer.group(1)).toLatest()));
    }
    return states;
  }

  private static void assertReportsFork(ArchivedStore one) {
    assertTrue(String.valueOf(one.archiver.progress().failure()).contains("two histories"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aRolledBackStoreKeepsBothHistories(int writesAtStart) throws Exception {
    putAndStore();
    ArchivedStore rolledBack = store.copy(folder);
    putAndStore();
    putAndStore();
    ChangePosition followed = source.base(0).position();
    rolledBack.now = store.now;
    for (int i = 0; i < writesAtStart; i++) {
      rolledBack.put("other", "v");
    }
    var _ = rolledBack.takeNow(); // its position lands in the other history's chain
    for (int i = 0; i < 5; i++) {
      rolledBack.put("other", "v");
      rolledBack.pass(60);
      rolledBack.now += ArchivedStore.WINDOW.toMillis();
      var _ = rolledBack.takeNow();
    }
    assertReportsFork(rolledBack);
    assertFails("two histories", () -> source.base(0));
    assertFails("two histories", () -> read(followed));
    assertEquals(Set.of(store.machine.view().hash(), rolledBack.machine.view().hash()), branches());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aRollbackThatLosesOnlyARoleKeepsBothHistories(int leasesAtStart) throws Exception {
    putAndStore();
    ArchivedStore rolledBack = store.copy(folder);
    store.apply(new Command.ChangeAccess(new AccessChange.AddRole(new NamedRole("r", List.of()))));
    store.pass(2);
    rolledBack.now = store.now;
    for (int i = 1; i <= leasesAtStart; i++) {
      rolledBack.apply(new Command.GrantLease(i, 5_000));
    }
    rolledBack.pass(10);
    rolledBack.put("other", "v");
    rolledBack.pass(2);

    assertReportsFork(rolledBack);
    assertEquals(Set.of(store.machine.view().hash(), rolledBack.machine.view().hash()), branches());
  }

  @Test
  void aRollbackIsNotedAfterItsHistoryIsCompacted() throws Exception {
    ArchivedStore rolledBack = store.copy(folder);
    putAndStore();
    rolledBack.now = store.now;
    for (int i = 0; i < 3; i++) {
      rolledBack.put("other", "v");
    }
    rolledBack.now += 60_000;
    rolledBack.apply(new Command.Compact(3));
    rolledBack.pass(10);

    assertReportsFork(rolledBack);
    assertEquals(Set.of(store.machine.view().hash(), rolledBack.machine.view().hash()), branches());
  }

  @Test
  void theBackupOfACopyIsNoBaseForTheChangesOfItsOriginal() throws Exception {
    ArchivedStore copy = store.copy(folder);
    putAndStore();
    copy.now = store.now;
    copy.put("other", "v");
    var _ = copy.takeNow(); // the copy stores no changes
    putAndStore();
    assertFails("two histories", () -> hash(points().toLatest()));

    store.pass(30);
    assertReportsFork(store);
    assertEquals(Set.of(store.machine.view().hash()), branches());
  }

  @Test
  void twoCopiesThatWriteToOneChainAreNotMixed() throws Exception {
    putAndStore();
    String common = files().getLast().replaceAll(".*/\\d+-(\\w+)-.*", "$1");
    ArchivedStore copy = store.copy(folder);
    copy.pass(1);
    for (int i = 0; i < 30; i++) {
      putAndStore();
      copy.put("other", "v");
      copy.pass(2);
      if (i % 9 == 0) {
        var _ = copy.takeNow();
      }
    }
    assertReportsFork(store);
    assertReportsFork(copy);
    assertEquals(Set.of(store.machine.view().hash(), copy.machine.view().hash()), branches());
    store.elect();
    store.pass(3);
    putAndStore();
    assertTrue(branches().contains(store.machine.view().hash()));

    Executable outdated =
        () ->
            new RestorePoints(
                Archive.of(place, ArchivedStore.CODEC, ArchivedStore.ID), PLAIN, common);
    assertFails("has split; choose again", outdated);
    assertEquals(branches(), branches(outdated));

    for (ArchivedStore one : List.of(store, copy)) {
      assertTrue(String.valueOf(one.archiver.progress().failure()).endsWith("a new backup.to"));
      ArchivedStore moved = one.copy(new MemoryBackupStore(), folder);
      moved.pass(3);
      moved.put("k", "v");
      moved.pass(2);
      assertEquals(new Backups.Continuous(true, moved.now, 0, null), moved.archiver.progress());
    }
  }

  @Test
  void aRevisionInSeveralFilesIsRestoredWholeOrNotAtAll() throws Exception {
    for (int i = 0; i < 200; i++) {
      store.put("k" + i, "v");
    }
    store.pass(4);
    StateDigest before = store.machine.view().hash();
    long time = store.apply(new Command.DeleteRange(List.of(KeyRange.ALL), 199, 999, false, 0));
    store.readBytes = 1_000;
    store.archiver.flush(); // stores only the first eight pieces

    assertEquals(200, store.readRevision);
    assertTrue(
        read(ChangePosition.of(Map.of(0L, ChangeCursor.afterEntry(200, 201))))
            .to()
            .isWithinRecord());
    assertEquals(before, hash(points().toLatest()));

    store.elect();
    store.pass(4);
    assertEquals(before, hash(points().toTime(time - 1)));
    assertEquals(before, hash(points().toRevision(200)));
    assertEquals(store.machine.view().hash(), hash(points().toTime(time)));
    assertEquals(store.machine.view().hash(), hash(points().toRevision(201)));
    assertEquals(1, store.backupsTaken);
  }

  @Test
  void anOutageBeyondTheWindowNeedsNoFullBackup() throws IOException {
    ChangePosition position = follow(source.base(0).position());
    place.unresponsive(true);
    for (int hour = 0; hour < 3; hour++) {
      store.put("k", "v");
      store.pass(3_600);
      store.elect();
    }
    place.unresponsive(false);
    place.broken(false);
    store.pass(30);

    assertEquals(1, store.backupsTaken);
    assertEquals(3, revision(points().toLatest()));
    assertEquals(3, follow(position).revision());
  }

  @Test
  void theBackupOfACopyIsMovedAway() throws Exception {
    ArchivedStore copy = store.copy(folder);
    putAndStore();
    copy.now = store.now;
    copy.put("other", "v");
    var _ = copy.takeNow();
    putAndStore();
    assertFails("or move it away", () -> hash(points().toLatest()));
    place.remove(nameWith("-r1-.*rkv"));
    assertEquals(store.machine.view().hash(), hash(points().toLatest()));
  }

  @Test
  void theChangesOfAFormerStoreAreMovedAway() throws IOException {
    String former = files().getLast().replaceFirst("changes-\\w+", "changes-11111111");
    place.plant(former);
    assertFails("of former stores away", () -> source.base(0));
    place.remove(former);
    assertEquals(ArchivedStore.ID, source.base(0).storeId());
  }

  /** Takes a backup as a server without backup.continuous does. */
  private void backUpWithoutPosition() throws IOException {
    Set<String> before = place.names();
    var _ = store.takeNow();
    for (String name : place.names()) {
      if (name.endsWith("position") && !before.contains(name)) {
        place.remove(name);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_000})
  void theLatestStateIsRefusedIfAFullBackupIsNewer(int millisLater) throws IOException {
    long time = putAndStore();
    store.put("k", "archived");
    store.archiver.flush();
    backUpWithoutPosition();
    assertEquals(2, revision(points().toLatest()));

    store.now += millisLater;
    store.put("k", "only in the full backup");
    backUpWithoutPosition();
    assertFails(nameWith("-r3-.*rkv") + " is newer", () -> points().toLatest());
    assertEquals(1, revision(points().toTime(time)));
  }
}
