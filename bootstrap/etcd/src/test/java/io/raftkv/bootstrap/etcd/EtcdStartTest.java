package io.raftkv.bootstrap.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.raftkv.adapters.raft.swap.Seed;
import io.raftkv.adapters.raft.swap.SwapFolder;
import io.raftkv.adapters.storage.offline.restore.Conversion;
import io.raftkv.bootstrap.config.ConfigException;
import io.raftkv.bootstrap.config.ConfigOutcome;
import io.raftkv.bootstrap.config.Configuration;
import io.raftkv.bootstrap.config.MemberSettings;
import io.raftkv.bootstrap.config.Settings;
import io.raftkv.bootstrap.etcd.flags.EtcdCommandLine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the preparation of data folders for bin/etcd, with the files of {@link ConvertTest}. */
final class EtcdStartTest {
  private static final String LOG = "0000000000000000-0000000000000000.wal";
  private static final String FORCE = "--force-new-cluster";

  @TempDir private Path folder;
  private final List<String> logged = new ArrayList<>();

  private interface SwapStep {
    void accept(SwapFolder files) throws IOException;
  }

  /** Stands for a swap in which the member has the most advanced log. */
  private SwapStep swap =
      files -> {
        if (files.stored() == null) {
          var _ = files.convert(List.of(files.member()));
        }
      };

  @BeforeEach
  void unpack() throws IOException {
    ConvertTest.unpackInto(folder);
  }

  private EtcdStart start(String name, String... flags) {
    List<String> all =
        new ArrayList<>(List.of("--name=" + name, "--data-dir=" + folder.resolve(name)));
    all.addAll(List.of(flags));
    EtcdCommandLine line = EtcdCommandLine.read(all, Map.of(), "3.7.0");
    logged.clear();
    return new EtcdStart(
        assertInstanceOf(ConfigOutcome.Run.class, line.outcome()).configuration(),
        line.data(),
        (_, files) -> swap.accept(files),
        logged::add);
  }

  private EtcdStart prepared(String name, String... flags) {
    EtcdStart start = start(name, flags);
    assertNull(start.prepare(true));
    return start;
  }

  /** Returns the state that a start converts; empty if it converts nothing. */
  private String converted(String name, String... flags) {
    var _ = prepared(name, flags);
    return logged.stream().filter(line -> line.startsWith("state:")).findAny().orElse("");
  }

  private Path data(String name) {
    return folder.resolve(name + "/member/snap/raftkv");
  }

  private List<String> listing() throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.map(file -> file + " " + file.toFile().lastModified()).sorted().toList();
    }
  }

  private void assertRefused(String why, String name, String... flags) throws IOException {
    List<String> before = listing();
    String reason = String.valueOf(start(name, flags).prepare(true));
    assertTrue(reason.contains(why), reason);
    assertEquals(before, listing());
  }

  private Path create(String name) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    return Files.createFile(file);
  }

  /** Stores an identity as a node does, and returns the folder of its log. */
  private Path join(String name) throws IOException {
    UUID id = UUID.randomUUID();
    Files.writeString(
        data(name).resolve("member.properties"),
        "format=1\nnode_id=%s\ncluster_id=%s\nincarnation=%s\n".formatted(name, id, id));
    return Files.createDirectories(folder.resolve(name + "/member/wal/raft/" + id + "/current"));
  }

  private void letEtcdCatchUp() throws IOException {
    Files.write(
        folder.resolve("behind/member/snap/db"),
        Files.readAllBytes(folder.resolve("ahead/member/snap/db")));
    Files.write(
        folder.resolve("behind/member/wal/" + LOG),
        Files.readAllBytes(folder.resolve("ahead/member/wal/" + LOG)));
  }

  @Test
  void membersWithAuthenticationGetOneStateAndTheirStoredAddresses() {
    String state = converted("m1");
    assertTrue(state.startsWith("state: 12-"), state);
    assertEquals(state, converted("m2"));
    assertEquals(
        "127.0.0.1:23202", prepared("m2").configuration().value(Settings.RAFT_ADDR).toString());
    assertEquals(0, Ended.of(new byte[0], "verify", "--data-dir=" + folder.resolve("m2")).code());
  }

  @Test
  void aMemberTakesAnotherOnesStateInPlaceOfItsOwn() {
    var _ = prepared("behind", "--name=m1");
    List<SwapFolder> ahead = new ArrayList<>();
    swap = ahead::add;
    var _ = prepared("ahead", "--name=m2");
    swap =
        files -> {
          assertTrue(ahead.getFirst().position().compareTo(files.position()) > 0);
          Seed seed = ahead.getFirst().convert(List.of());
          try (InputStream snapshot = ahead.getFirst().openSnapshot()) {
            assertTrue(files.adopt(seed, snapshot));
          }
          assertEquals(seed, files.stored());
        };
    var _ = prepared("behind", "--name=m1");
    assertTrue(logged.getLast().startsWith("took another member's state: 4-"), logged::toString);
  }

  @Test
  void aLateMemberAwaitsItsAdmissionAtEachStartUntilItHasServed() {
    swap = files -> files.join(files.convert(List.of()));
    for (int start = 0; start < 2; start++) {
      Configuration late = prepared("m2").configuration();
      assertTrue(late.value(MemberSettings.AWAIT_ADMISSION));
      assertEquals("127.0.0.1:23202", late.value(Settings.RAFT_ADDR).toString());
      assertNull(ConvertTest.startRejectionReason(data("m2")));
      swap = _ -> fail("the member has been removed to be added again");
    }
    prepared("m2").served();
    assertFalse(prepared("m2").configuration().value(MemberSettings.AWAIT_ADMISSION));
  }

  @Test
  void aConvertedFolderKnowsItsAddress() {
    String root = folder.resolve("3.7").toString();
    String[] convert = {
      "convert", "--from-etcd", root, "--data-dir", root, "--initial-cluster=3.7=a:9"
    };
    assertEquals(0, Ended.of(new byte[0], convert).code());
    assertEquals("a:9", prepared("3.7").configuration().value(Settings.RAFT_ADDR).toString());
  }

  @Test
  void aRestoredMemberTakesItsNameAndAddressFromTheFlags() throws IOException {
    var _ = prepared("bumped", "--initial-advertise-peer-urls=http://127.0.0.1:9");
    assertEquals(
        Map.of("bumped", "127.0.0.1:9"),
        new Conversion(data("bumped")).found().seedMark().members());
  }

  @Test
  void aRefusalChangesNothing() throws IOException {
    assertRefused("know it as m1", "m1", "--name=m2");
    Files.delete(folder.resolve("m1/member/snap/db"));
    assertRefused("db is missing", "m1");
    Files.delete(folder.resolve("m2/member/wal/" + LOG));
    assertRefused("--wal-dir", "m2");
    var _ = prepared("3.7");
    create("3.7/member.properties");
    assertRefused("hold data of RaftKV", "3.7");
  }

  @Test
  void filesOfEtcdBesideAnEarlierLayoutGetAWarning() throws IOException {
    create("m1/member.properties");
    var _ = prepared("m1");
    assertTrue(logged.getFirst().contains("is not used"), logged::toString);
  }

  @Test
  void anInterruptedConversionIsRepeated() throws IOException {
    create("m1/member/snap/raftkv/wal/LOCK");
    String state = converted("m1");
    Path mark = data("m1").resolve("etcd-conversion.properties");
    for (String left :
        List.of(
            "etcd-conversion.properties.tmp",
            "snapshots/snapshot-00000000000000000012.rkv.tmp",
            "member.properties.tmp")) {
      Files.writeString(mark, "index=0");
      Path file = Files.createFile(data("m1").resolve(left));
      assertEquals(state, converted("m1"));
      assertFalse(Files.exists(file), left);
    }
    Files.writeString(mark, "index=0");
    Files.delete(join("m1"));
    assertEquals(state, converted("m1"));
    assertNull(ConvertTest.startRejectionReason(data("m1")));
  }

  @Test
  void anInterruptedMoveOfTheOriginalIsFinished() throws IOException {
    Path wal = Files.move(folder.resolve("m1/member/wal"), folder.resolve("wal"));
    Path database = folder.resolve("m1/member/snap/db");
    Path original = Files.copy(database, folder.resolve("copy"));
    var _ = prepared("m1", "--wal-dir=" + wal);
    join("m1");
    create("m1/member/snap/raftkv/snapshots/snapshot-00000000000000000099.rkv");
    Files.move(wal.resolve(LOG), Files.createDirectory(wal.resolve("etcd")).resolve(LOG));
    prepared("m1", "--wal-dir=" + wal).served();
    assertEquals(List.of(), logged);
    assertEquals(-1, Files.mismatch(original, database.resolveSibling("etcd/db")));
    assertTrue(Files.exists(wal.resolve("raftkv.wal")));
    assertNull(prepared("m1", "--wal-dir=" + wal).advice());
    Files.copy(original, database);
    assertRefused("both etcd and RaftKV", "m1", "--wal-dir=" + wal);
  }

  @Test
  void aNodeThatNeverHadALeaderFollowsLaterWritesOfEtcd() throws IOException {
    assertTrue(converted("behind", FORCE).startsWith("state: 2-"));
    Path log = join("behind");
    assertEquals("", converted("behind"));
    letEtcdCatchUp();
    assertTrue(converted("behind", FORCE).startsWith("state: 4-"));
    assertFalse(Files.exists(log));
  }

  @Test
  void writesOfBothProgramsAreRefused() throws IOException {
    var _ = prepared("behind", FORCE);
    Path log = join("behind");
    letEtcdCatchUp();
    Path later = create("behind/member/snap/raftkv/snapshots/snapshot-00000000000000000099.rkv");
    assertRefused("both etcd and RaftKV", "behind");
    Files.delete(later);
    Path flushed = Files.writeString(log.resolveSibling("flushed"), "damaged");
    assertRefused("both etcd and RaftKV", "behind", FORCE);
    Files.delete(flushed);
    Files.delete(log); // it may be on a disk that is not mounted
    assertRefused("both etcd and RaftKV", "behind", FORCE);
  }

  @Test
  void aNewClusterIsForcedOnlyWithData() throws IOException {
    String existing = "--initial-cluster-state=existing";
    assertFalse(prepared("empty", FORCE, existing).configuration().value(Settings.BOOTSTRAP));
    assertTrue(prepared("m1", FORCE, existing).configuration().value(Settings.BOOTSTRAP));
    assertEquals(Map.of(), new Conversion(data("m1")).found().seedMark().members());
  }

  @Test
  void onlyFilesOfRaftKvKeepTheDataOutOfMember() throws IOException {
    for (String foreign :
        List.of(
            "name",
            "config",
            "member_id",
            "member.bak/snap/db",
            "snapshots/daily.db",
            "lost+found/1")) {
      create("new/" + foreign);
    }
    assertEquals(data("new"), prepared("new").configuration().value(Settings.DATA_DIR));
    for (String own :
        List.of(
            "member.properties",
            "wal/wal-00000000000000000001.log",
            "snapshots/snapshot-00000000000000000001.rkv",
            "raft/log")) {
      Path file = create("old/" + own);
      EtcdStart start = prepared("old");
      start.served();
      assertEquals(folder.resolve("old"), start.configuration().value(Settings.DATA_DIR));
      assertFalse(Files.exists(folder.resolve("old/member")));
      Files.delete(file);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restoringTheConvertedFilesBesideAnEarlierLayoutIsRefused(boolean keepsMember)
      throws IOException {
    Path root = folder.resolve("3.7");
    assertEquals(
        0, Ended.of(new byte[0], "convert", "--from-etcd=" + root, "--data-dir=" + root).code());
    create("3.7/member.properties");
    if (keepsMember) {
      prepared("3.7").served();
      assertNull(ConvertTest.startRejectionReason(root));
    }
    Files.move(root.resolve("member"), folder.resolve("away"));
    prepared("3.7").served();
    assertNull(ConvertTest.startRejectionReason(root));

    ConvertTest.unpackInto(folder.resolve("again"));
    Files.move(folder.resolve("again/3.7/member"), root.resolve("member"));
    String reason = String.valueOf(ConvertTest.startRejectionReason(root));
    assertTrue(reason.matches(".* were restored .* move everything else away.*"), reason);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "member.properties",
        "member/snap/raftkv/member.properties",
        "member/snap/db",
        "etcd-conversion.properties"
      })
  void aFolderThatKnowsItsMembersNeedsNoDiscovery(String file) throws Exception {
    List<String> flags =
        List.of("--data-dir=" + folder.resolve("new"), "--discovery=http://localhost:1");
    EtcdCommandLine line = EtcdCommandLine.read(flags, Map.of(), "3.7.0");
    Configuration given = assertInstanceOf(ConfigOutcome.Run.class, line.outcome()).configuration();
    assertThrows(ConfigException.class, () -> EtcdStart.discovered(line, given));
    Path created = create("new/" + file);
    assertEquals(given, EtcdStart.discovered(line, given), "the start reports damage");
    if (file.endsWith("member.properties")) {
      String identity =
          "format=1\nnode_id=n\ncluster_id=%1$s\nincarnation=%1$s\n".formatted(new UUID(1, 1));
      Files.writeString(created, identity);
      assertThrows(ConfigException.class, () -> EtcdStart.discovered(line, given));
      Files.writeString(created, identity + "joined=true");
      assertEquals(given, EtcdStart.discovered(line, given));
    }
  }
}
