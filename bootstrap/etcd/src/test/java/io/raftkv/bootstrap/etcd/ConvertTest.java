package io.raftkv.bootstrap.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.directory.DataDirectory;
import io.raftkv.adapters.storage.directory.Plan;
import io.raftkv.adapters.storage.directory.Purpose;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.User;
import io.raftkv.domain.changelog.ChangeCursor;
import io.raftkv.domain.dedup.RequestLimits;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.lease.Lease;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.mvcc.ValueStore;
import io.raftkv.domain.mvcc.VersionedValue;
import io.raftkv.domain.snapshot.StateImage;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the conversion of files that etcd 3.4.23 and 3.7.4 wrote, without most of their final
 * zeros.
 *
 * <p>The folders have the same writes: 12 revisions, compacted at 5, with leases and users. The
 * killed ones have one more put in their logs. {@code m1} and {@code m2} are two of three members.
 * So are {@code behind} and {@code ahead}, which have one key; {@code behind} missed a put and its
 * deletion.
 */
final class ConvertTest {
  private static final String LOG = "member/wal/0000000000000000-0000000000000000.wal";

  @TempDir private Path folder;

  @BeforeEach
  void unpack() throws IOException {
    unpackInto(folder);
  }

  static void unpackInto(Path folder) throws IOException {
    unzip("folders.zip", folder);
  }

  private static void unzip(String name, Path folder) throws IOException {
    try (var zip =
        new ZipInputStream(Files.newInputStream(Path.of("src/test/resources/etcd", name)))) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.copy(zip, file);
      }
    }
  }

  private Ended run(String from, String to, String... more) {
    Stream<String> first =
        Stream.of(
            "convert", "--from-etcd=" + folder.resolve(from), "--data-dir=" + folder.resolve(to));
    return Ended.of(new byte[0], Stream.concat(first, Stream.of(more)).toArray(String[]::new));
  }

  /** Converts, and returns the state of a server that has started with a copy of the snapshot. */
  private StateMachine convert(String from, String to, String... more) throws IOException {
    Ended ended = run(from, to, more);
    assertEquals(0, ended.code(), ended.err());
    assertNull(startRejectionReason(conversion(to).folder()));
    Path copy = Files.createTempDirectory(folder, "started");
    Files.copy(
        snapshot(to),
        Files.createDirectory(copy.resolve("snapshots")).resolve(snapshot(to).getFileName()));
    return start(copy);
  }

  private Path snapshot(String name) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(name).resolve("snapshots"))) {
      List<Path> all = files.toList();
      assertEquals(1, all.size());
      return all.getFirst();
    }
  }

  private static StateMachine start(Path data) throws IOException {

    StateMachine machine =
        new StateMachine(
            new Retention(100, 1 << 20),
            RequestLimits.STANDARD,
            ValueStore.HEAP,
            ChangeListener.NONE);
    WriteAheadLog log =
        new WriteAheadLog(
            data,
            DataKeys.none(),
            GroupValues.off(),
            new WalOptions(4096, false, 1_000, true, 0),
            WalObserver.NONE);
    assertInstanceOf(LogStart.Ready.class, log.start(ReplicatedState.of(machine)));
    log.close();
    return machine;
  }

  static @Nullable String startRejectionReason(Path data) {
    return Plan.of(DataDirectory.read(data), Purpose.SERVE_IN_CLUSTER).rejectionReason();
  }

  private Conversion conversion(String name) {
    return new Conversion(folder.resolve(name));
  }

  private static void assertRefused(String reason, Ended ended) {
    assertNotEquals(0, ended.code());
    assertTrue(ended.err().contains(reason), ended.err());
  }

  private void assertNoStart(String reason, String name) throws IOException {
    String given = String.valueOf(startRejectionReason(conversion(name).folder()));
    assertTrue(given.contains(reason), given);
  }

  /** Describes a version with the revisions of etcd. */
  private static String text(@Nullable VersionedValue of) {
    return of == null || of.isTombstone()
        ? "none"
        : "%d..%d v%d %dB lease %d"
            .formatted(
                of.createRevision() + 1,
                of.modRevision() + 1,
                of.version(),
                of.value().size(),
                of.lease());
  }

  /** Each node converts at a time of its own, which must not pass for another history. */
  @Test
  void thePositionOfAConvertedStoreHasNoTime() throws IOException {
    StateMachine machine = convert("3.7", "timeless");
    ChangeCursor end =
        ChangeCursor.afterEntry(machine.view().revision(), machine.view().appliedIndex());
    assertEquals(0, machine.withTimeAndHash(end).revisionMillis());
  }

  @Test
  void revisionsHistoryAndLeasesStay() throws IOException {
    for (String from : List.of("3.4", "3.7", "snapshot.db")) {
      try (StateImage image = convert(from, "from-" + from).image()) {
        assertEquals(11, image.revision());
        assertEquals(4, image.compacted());
        assertFalse(image.view().restored());
        assertEquals(2, image.leases().size());
        assertEquals(new Lease(77, 3_600_000, 1), image.leases().getFirst());
        assertEquals(
            List.of(
                "a: 3..4 v2 1B lease 0 > 3..6 v3 1B lease 0",
                "gone: none > 7..7 v1 1B lease 0",
                "gone: 7..7 v1 1B lease 0 > none",
                "gone: none > 9..9 v1 5B lease 0",
                "z: none > 10..10 v1 1B lease 0",
                "app/big: none > 10..10 v1 5000B lease 0",
                "gone: 9..9 v1 5B lease 0 > none",
                "leased: none > 11..11 v1 1B lease 77",
                "app/big: 10..10 v1 5000B lease 0 > 10..12 v2 5B lease 0"),
            image.changes().subList(0, 7).reversed().stream()
                .flatMap(changes -> changes.changes().stream())
                .map(one -> one.key().utf8() + ": " + text(one.before()) + " > " + text(one.now()))
                .toList());
      }
    }
    assertEquals(1_000_000_000_011L, convert("bumped", "bumped").view().revision());
  }

  @Test
  void usersAndRolesStay() throws IOException {
    AuthState auth = convert("3.7", "3.7").authState();
    assertTrue(auth.isAuthEnabled());
    assertEquals(
        List.of("ann [app] 60", "cert [] 0", "root [root] 60"),
        auth.users().stream()
            .map(one -> one.name() + " " + one.roles() + " " + one.passwordHash().length())
            .toList());
    assertTrue(auth.users().stream().allMatch(User::hasNoRole));
    assertEquals(
        List.of(
            new Permission(Permission.Type.READ, KeyRange.of(Key.of("a"))),
            new Permission(
                Permission.Type.READ_WRITE,
                new KeyRange(Key.of("app/"), true, Key.of("app0"), false)),
            new Permission(Permission.Type.WRITE, new KeyRange(Key.of("y"), true, null, false))),
        auth.roles().getFirst().permissions());
  }

  @Test
  void writesThatOnlyTheLogHasAreNotLost() throws IOException {
    assertEquals(12, convert("killed-3.4", "old").view().revision());
    assertEquals(12, convert("killed-3.7", "new").view().revision());
    assertRefused("has revision 13, and the source only 12", run("snapshot.db", "killed-3.7"));
    Files.move(folder.resolve("killed-3.7/member"), folder.resolve("away"));
    assertEquals(4, convert("snapshot.db", "killed-3.7").view().keys());
  }

  @Test
  void aLogElsewhereMustBeNamed() throws IOException {
    Path log = Files.move(folder.resolve("killed-3.7/member/wal"), folder.resolve("log"));
    assertRefused("--wal-dir", run("killed-3.7", "new"));
    assertEquals(12, convert("killed-3.7", "new", "--wal-dir=" + log).view().revision());
  }

  @Test
  void aRunningEtcdIsRefused() throws IOException {
    try (FileChannel log =
            FileChannel.open(folder.resolve("3.7").resolve(LOG), StandardOpenOption.WRITE);
        FileLock _ = log.lock()) {
      assertRefused("etcd is running", run("3.7", "new"));
      assertRefused("etcd is running", run("snapshot.db", "3.7"));
    }
    assertEquals(0, run("3.7", "new").code());
  }

  private void flip(String name, int offset) throws IOException {
    byte[] bytes = Files.readAllBytes(folder.resolve(name));
    bytes[offset] ^= 1;
    Files.write(folder.resolve(name), bytes);
  }

  @Test
  void damageIsRefused() throws IOException {
    assertRefused("no checksum", run("3.7/member/snap/db", "new"));
    flip("snapshot.db", 9_000);
    assertRefused("checksum is wrong", run("snapshot.db", "new"));
    flip("3.7/" + LOG, 4_000);
    assertRefused("damaged or unfinished record", run("3.7", "new"));
    Files.write(folder.resolve("3.4").resolve(LOG), new byte[4096]);
    assertRefused("end of its log is missing", run("3.4", "new"));
  }

  @Test
  void membersGetTheSameStateAndList() throws IOException {
    assertRefused("--token-secret-file", run("m1", "m1"));
    String secret = "--token-secret-file=" + Files.write(folder.resolve("secret"), new byte[32]);
    assertEquals(convert("m1", "m1", secret).view(), convert("m2", "m2", secret).view());
    assertEquals(
        Map.of("m1", "127.0.0.1:23201", "m2", "127.0.0.1:23202", "m3", "127.0.0.1:23203"),
        conversion("m2").found().seedMark().members());
    assertRefused("give --node-id and --initial-cluster", run("m2", "m2", "--node-id=n"));
    assertEquals(0, run("m2", "m2", "--node-id=n", "--initial-cluster=n=localhost:1").code());
    assertRefused("name them with --initial-cluster", run("m2", "m2", "--initial-cluster=n"));
    assertEquals(0, run("m2", "m2", "--initial-cluster=n=localhost:1").code());
    assertEquals(Map.of("n", "localhost:1"), conversion("m2").found().seedMark().members());
    assertEquals(0, run("snapshot.db", "new").code());
    assertEquals(Map.of(), conversion("new").found().seedMark().members());
  }

  /**
   * The clusters grew by two learners that were promoted. The database of 3.5.16 still lists them
   * as learners. Except in {@code 3.5-log}, m3 began with a snapshot from its leader.
   */
  @ParameterizedTest
  @ValueSource(strings = {"grown-3.4", "grown-3.5", "grown-3.5-log", "grown-3.7"})
  void promotedLearnersAreVoters(String cluster) throws IOException {
    unzip("grown.zip", folder);
    assertEquals(
        convert(cluster + "/m1", "first").view(), convert(cluster + "/m3", "third").view());
    Map<String, String> members = conversion("first").found().seedMark().members();
    assertEquals(Set.of("m1", "m2", "m3"), members.keySet());
    assertEquals(members, conversion("third").found().seedMark().members());
    assertEquals(
        conversion("first").found().seedMark().origin(),
        conversion("third").found().seedMark().origin());
    assertEquals(
        Set.copyOf(members.values()), conversion("first").found().seedMark().peers().all());
  }

  private List<Path> snapFiles(String name) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(name + "/member/snap"))) {
      return files.filter(file -> file.toString().endsWith(".snap")).toList();
    }
  }

  @Test
  void unknownMembersAreRefusedUnlessTheOperatorNamesThem() throws IOException {
    unzip("grown.zip", folder);
    String from = "grown-3.5/m3";
    for (Path file : snapFiles(from)) {
      flip(file.toString(), 100);
    }
    assertRefused(".snap is damaged", run(from, "new"));
    for (Path file : snapFiles(from)) {
      Files.delete(file);
    }
    assertRefused("lacks the .snap file", run(from, "new"));
    assertFalse(Files.exists(folder.resolve("new")));
    assertEquals(0, run(from, "new", "--initial-cluster=n=localhost:1").code());
    assertEquals(Set.of(), conversion("new").found().seedMark().peers().members());
    assertEquals(3, conversion("new").found().seedMark().peers().others().size());
  }

  @Test
  void aPurgedLogNeedsItsSnapFile() throws IOException {
    unzip("grown.zip", folder);
    String from = "grown-3.5/m1";
    Path log = folder.resolve(from).resolve(LOG);
    Files.move(log, log.resolveSibling("0000000000000001-0000000000000004.wal"));
    assertEquals(0, run(from, "new").code());
    for (Path file : snapFiles(from)) {
      Files.delete(file);
    }
    assertRefused("lacks the .snap file", run(from, "new"));
  }

  /** The id of a new cluster comes from the hash and the index. */
  @Test
  void theSameKeysAtAnotherRevisionAreAnotherState() throws IOException {
    AppliedState behind = convert("behind", "behind").view();
    AppliedState ahead = convert("ahead", "ahead").view();
    assertEquals(ahead.hash(), behind.hash());
    assertNotEquals(ahead.appliedIndex(), behind.appliedIndex());
    assertRefused("has revision 4, and the source only 2", run("behind", "ahead"));
    assertEquals(ahead, convert("ahead", "behind").view());
  }

  @Test
  void aServerStartsOnlyWithACompleteAndCurrentConversion() throws IOException {
    assertNoStart("raftkv convert --from-etcd", "3.7");
    try (StateImage image = convert("3.7", "3.7").image()) {
      conversion("3.7").write(image, List.of(), null);
    }
    assertNoStart("was interrupted", "3.7");
    assertEquals(0, run("3.7", "3.7").code());
    Files.delete(snapshot("3.7"));
    assertNoStart("holds data of etcd", "3.7");

    assertEquals(0, run("3.7", "3.7").code());
    assertEquals(4, start(folder.resolve("3.7")).view().keys());
    assertRefused("holds data of RaftKV", run("3.7", "3.7"));
    assertEquals(0, run("3.7", "new").code());
    Files.write(
        folder.resolve("3.7/member/snap/db"),
        Files.readAllBytes(folder.resolve("killed-3.7/member/snap/db")));
    assertNoStart("etcd has written to", "3.7");
    Files.move(folder.resolve("3.7/member"), folder.resolve("away"));
    assertNull(startRejectionReason(conversion("3.7").folder()));
  }

  @Test
  void aFolderIsConvertedOnceNothingElseUsesIt() throws IOException {
    Path lock = Files.createDirectories(folder.resolve("new/wal")).resolve("LOCK");
    try (FileChannel file = FileChannel.open(Files.createFile(lock), StandardOpenOption.WRITE);
        FileLock _ = file.lock()) {
      assertRefused("stop that first", run("3.7", "new"));
    }
    assertEquals(0, run("3.7", "new").code());
  }

  @Test
  void aSnapshotWithHistoryIsRestoredByItsPath() throws IOException {
    assertEquals(0, run("3.7", "new").code());
    String to = "--data-dir=" + folder.resolve("restored");
    try (Stream<Path> files = Files.list(folder.resolve("new/snapshots"))) {
      Path file = files.findAny().orElseThrow();
      assertRefused("by its path", Ended.of(Files.readAllBytes(file), "restore", "--from=-", to));
      assertEquals(0, Ended.of(new byte[0], "restore", "--from=" + file, to).code());
    }
  }
}
