package io.raftkv.bootstrap.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.backup.AgeRecipients;
import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.value.GroupValues;
import io.raftkv.adapters.storage.wal.WalObserver;
import io.raftkv.adapters.storage.wal.WalOptions;
import io.raftkv.adapters.storage.wal.WriteAheadLog;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the tools that read backups from a backup store. */
final class BackupToolsTest {
  private static final String PUBLIC =
      "age1s7n9685dwqnc39e2u9r807rw0tvern8sanxmpxd8njtwvzxag3jsvza7cy";
  private static final String SECRET =
      "AGE-SECRET-KEY-1L60JCA6AT24A8Q4PUQCV49NTTPDJ9TE7YCUDKEK3AAMN9MV4HYSQJ68T09";
  private static final String OLDER = "raftkv-0a1b2c3d-20261216T000000Z-r1.rkv";
  private static final String NEWER = "raftkv-0a1b2c3d-20261217T000000Z-r4.rkv.age";
  private static final long YEAR_3000 = 32_503_680_000_000L;

  @TempDir Path folder;
  private Path location;
  private Path identity;
  private byte[] plain;
  private byte[] encrypted;

  @BeforeEach
  void writeBackups() throws IOException {
    Path data = folder.resolve("data");
    WriteAheadLog log =
        new WriteAheadLog(
            data,
            DataKeys.none(),
            GroupValues.off(),
            new WalOptions(4096, true, 1_000, true, 0),
            WalObserver.NONE);
    StateMachine machine = new StateMachine(new Retention(10, 1 << 20), ChangeListener.NONE);
    assertInstanceOf(LogStart.Ready.class, log.start(ReplicatedState.of(machine)));
    List<Command> commands =
        List.of(
            put("team-a/x", "ä\n".getBytes(StandardCharsets.UTF_8), 0),
            put("team-a/y", new byte[] {(byte) 0x80}, YEAR_3000),
            put("team-a/z", new byte[0], 1),
            put("team-b", new byte[1], 0));
    for (Command command : commands) {
      var _ = log.append(new CommandBatch(1_000, List.of(command))).join();
    }
    assertInstanceOf(SnapshotReply.Taken.class, log.snapshot().join());
    log.close();
    plain = Files.readAllBytes(data.resolve("snapshots/snapshot-00000000000000000004.rkv"));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (OutputStream in = AgeRecipients.parse(PUBLIC).encrypt(out)) {
      in.write(plain);
    }
    encrypted = out.toByteArray();
    location = Files.createDirectory(folder.resolve("place"));
    Files.write(location.resolve(OLDER), plain);
    Files.write(location.resolve(NEWER), encrypted);
    identity = Files.writeString(folder.resolve("key.txt"), SECRET);
  }

  private static Command put(String key, byte[] value, long deadline) {
    return new Command.Put(Key.of(key), Value.wrap(value), deadline, Precondition.NONE);
  }

  private static Ended run(Object... arguments) {
    return Ended.of(
        new byte[0], Arrays.stream(arguments).map(String::valueOf).toArray(String[]::new));
  }

  private static String succeeded(Ended ended) {
    assertEquals("", ended.err());
    assertEquals(0, ended.code());
    return ended.out();
  }

  private static void assertRefused(String why, Ended ended) {
    assertEquals(1, ended.code(), ended::toString);
    assertTrue(ended.err().contains(why), ended::toString);
    assertEquals(1, ended.err().lines().count(), ended::toString);
  }

  @Test
  void theReportOnADamagedMarkerDoesNotEndWithSound() throws IOException {
    Files.writeString(folder.resolve("data/security-settings"), "#crc32c 1\n");
    Ended ended = Ended.of(new byte[0], "verify", "--data-dir=" + folder.resolve("data"));
    assertEquals(1, ended.code(), ended.err());
    assertTrue(
        ended.out().lines().toList().getLast().contains("would refuse to start"), ended.out());
  }

  @Test
  void aBackupWithoutAQuorumIsRestoredOnlyByName() throws IOException {
    Path file =
        Files.write(
            location.resolve("raftkv-0a1b2c3d-20261218T000000Z-r5-7f3a-noquorum.rkv"), plain);
    assertRefused("--from " + file, run("restore", "--from", location, "--dry-run"));
    assertTrue(succeeded(run("restore", "--from", file, "--dry-run")).contains("is sound"));
  }

  @Test
  void theNewestBackupIsVerifiedAndRestored() {
    Path target = folder.resolve("restored");
    String output =
        succeeded(
            run(
                "restore",
                "--from",
                location,
                "--identity",
                identity,
                "--dry-run",
                "--data-dir",
                target));
    assertTrue(
        output.startsWith(location + "/" + NEWER + " is sound: " + plain.length + " bytes\n"));
    assertTrue(output.contains("\n4 keys at revision 4, 2 with a time to live\n"), output);
    assertFalse(Files.exists(target));
    output =
        succeeded(run("restore", "--from", location, "--identity", identity, "--data-dir", target));
    assertTrue(output.startsWith("Restored 4 keys at revision 4 "), output);
    assertTrue(succeeded(run("verify", "--data-dir", target)).endsWith("sound\n"));
    assertRefused(
        "holds a snapshot already", run("restore", "--from", location, "--data-dir", target));
    Path again = folder.resolve("again");
    succeeded(run("restore", "--from", location.resolve(OLDER), "--data-dir", again));
  }

  @Test
  void aDrillWhoseServerDoesNotStartFailsAndLeavesNoData() throws IOException {
    Path work = Files.createDirectory(folder.resolve("work"));
    assertRefused(
        "no server starts with the restored data: unit tests have none",
        run("drill", "--from", location, "--identity", identity, "--work-dir", work));
    try (Stream<Path> left = Files.list(work)) {
      assertEquals(0, left.count());
    }
  }

  @Test
  void backupsAreListed() throws IOException {
    Files.writeString(location.resolve("notes.txt"), "not a backup");
    assertEquals(
        List.of(
            OLDER + ": taken at 2026-12-16T00:00:00Z, revision 1, " + plain.length + " bytes",
            NEWER
                + ": taken at 2026-12-17T00:00:00Z, revision 4, "
                + encrypted.length
                + " bytes, encrypted"),
        succeeded(run("backups", "--at", location)).lines().toList());
    assertRefused("has no backup", run("backups", "--at", folder));
    assertRefused("no such file", run("backups", "--at", folder.resolve("none")));
    assertEquals(2, run("backups", "--at", "gs://bucket").code());
    Files.write(location.resolve("raftkv-ffffffff-20261218T000000Z-r1.rkv"), plain);
    assertRefused(
        "has backups of several stores: 0a1b2c3d, the newest of 2026-12-17T00:00:00Z at revision 4;"
            + " ffffffff, the newest of 2026-12-18T00:00:00Z at revision 1. Choose one by --store",
        run("restore", "--from", location, "--dry-run"));
    succeeded(run("restore", "--from", location, "--dry-run", "--store", "ffffffff"));
    assertEquals(
        2, succeeded(run("backups", "--at", location, "--store", "0a1b2c3d")).lines().count());
    assertFalse(succeeded(run("backups", "--help")).contains("--identity"));
    assertTrue(succeeded(run("export", "--help")).contains("--identity"));
    succeeded(run("backups", "--at", location, "--identity", identity)); // scripts may pass it
    assertRefused("of the store 00000000", run("backups", "--at", location, "--store", "00000000"));
  }

  /** A store that was created again under the same name has later backups with lower revisions. */
  @Test
  void ambiguousBackupsNeedAnExplicitChoice() throws IOException {
    Path both = Files.createDirectory(folder.resolve("both"));
    Path later = both.resolve("raftkv-0a1b2c3d-20200102T000000Z-r3-7f3a.rkv");
    Files.write(later, plain);
    succeeded(run("restore", "--from", both, "--dry-run"));
    Files.write(both.resolve("raftkv-0a1b2c3d-20200101T000000Z-r9.rkv"), plain);
    assertRefused("--from " + later, run("restore", "--from", both, "--dry-run"));
    succeeded(run("restore", "--from", later, "--dry-run"));
  }

  @Test
  void keysAreExportedWithTheirRemainingTimeToLive() {
    List<String> lines =
        succeeded(run("export", "--from", location.resolve(OLDER), "--prefix", "team-a/"))
            .lines()
            .toList();
    assertEquals("{\"key\":\"team-a/x\",\"value\":\"ä\\n\",\"mark\":\"first\"}", lines.getFirst());
    assertTrue(
        lines
            .get(1)
            .matches(
                "\\{\"key\":\"team-a/y\",\"value_base64\":\"gA==\",\"ttl\":\\d+,\"mark\":\"last\"\\}"),
        lines.get(1));
    assertEquals(2, lines.size(), "expired keys are left out");
    assertEquals(3, succeeded(run("export", "--from", location.resolve(OLDER))).lines().count());
  }

  @Test
  void invalidBackupsAreRefusedAndLeaveNoFiles() throws IOException {
    ByteArrayOutputStream zipped = new ByteArrayOutputStream();
    try (GZIPOutputStream in = new GZIPOutputStream(zipped)) {
      in.write(new byte[1 << 20]); // a thousand times the compressed size
    }
    List<byte[]> wrong = new ArrayList<>(List.of(new byte[0], zipped.toByteArray()));
    for (byte[] sound : List.of(plain, encrypted)) {
      wrong.add(Arrays.copyOf(sound, sound.length - 1));
      wrong.add(Arrays.copyOf(sound, sound.length + 1));
      byte[] flipped = sound.clone();
      flipped[sound.length - 40] ^= 1;
      wrong.add(flipped);
    }
    Path target = folder.resolve("restored");
    Path file = folder.resolve("wrong");
    for (byte[] bytes : wrong) {
      Files.write(file, bytes);
      for (Ended ended :
          List.of(
              run("restore", "--from", file, "--identity", identity, "--data-dir", target),
              run("restore", "--from", file, "--identity", identity, "--dry-run"),
              run("export", "--from", file, "--identity", identity, "--prefix", "none"))) {
        assertRefused(file.toString(), ended);
        assertEquals("", ended.out());
      }
      succeeded(
          run("restore", "--from", location.resolve(OLDER), "--dry-run", "--data-dir", target));
    }
  }

  @Test
  void unreadableBackupsAreRefusedAtOnce() throws IOException {
    assertRefused("is encrypted: give", run("restore", "--from", location, "--dry-run"));
    Path other = Files.writeString(folder.resolve("other.txt"), "no key");
    assertRefused(
        "AGE-SECRET-KEY-1...",
        run("restore", "--from", location, "--identity", other, "--dry-run"));
    assertRefused(
        "neither a file nor a folder", run("restore", "--from", "/dev/null", "--dry-run"));
    assertRefused("is a pipe or a device", run("dump", "--from", "/dev/null"));
    Path links = Files.createDirectory(folder.resolve("links"));
    Files.createSymbolicLink(links.resolve(OLDER), location.resolve(OLDER));
    assertRefused("has no backup", run("restore", "--from", links, "--dry-run"));
  }
}
