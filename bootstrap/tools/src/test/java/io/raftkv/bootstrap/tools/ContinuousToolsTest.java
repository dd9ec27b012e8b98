package io.raftkv.bootstrap.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.backup.BackupLocation;
import io.raftkv.adapters.backup.S3Access;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the tools with a continuous backup that a server has written, and that all later versions
 * must read. The server has changed from a master key to age, and has then split a shard.
 */
final class ContinuousToolsTest {
  private static final Path KEPT = Path.of("src/test/resources/continuous/1.0.0");
  private static final String NEWER = "raftkv-40f71531-20261229T182609Z-r3-fc00.rkv.age";
  private static final String SECRET =
      "AGE-SECRET-KEY-1L60JCA6AT24A8Q4PUQCV49NTTPDJ9TE7YCUDKEK3AAMN9MV4HYSQJ68T09";

  @TempDir Path folder;
  private Path place;
  private List<String> options;

  @BeforeEach
  void copyArchive() throws IOException {
    place = folder.resolve("place");
    try (Stream<Path> files = Files.walk(KEPT)) {
      for (Path file : files.toList()) {
        Files.copy(file, place.resolve(KEPT.relativize(file)));
      }
    }
    Path master =
        Files.writeString(
            Files.createTempFile(folder, "master", ""),
            Base64.getEncoder().encodeToString(new byte[32]));
    options =
        List.of(
            "--from=" + place,
            "--encryption.key=file:" + master,
            "--identity=" + Files.writeString(folder.resolve("key.txt"), SECRET));
  }

  private Ended run(String... arguments) {
    return Ended.of(
        new byte[0], Stream.concat(Stream.of(arguments), options.stream()).toArray(String[]::new));
  }

  private void assertEnds(int code, String text, String... arguments) {
    Ended ended = run(arguments);
    assertEquals(code, ended.code(), ended::toString);
    assertTrue((code == 0 ? ended.out() : ended.err()).contains(text), ended::toString);
  }

  private String keys(String moment) {
    Ended ended = run("export", moment);
    assertEquals(0, ended.code(), ended::toString);
    return ended
        .out()
        .replaceAll("\\{\"key\":\"(.*)\",\"value\":\"([^\"]*)\".*}\n", "$1=$2 ")
        .strip();
  }

  @Test
  void eachMomentHasItsKeys() {
    assertEquals("", keys("--to-revision=0"));
    assertEquals("a=2", keys("--to-revision=2"));
    assertEquals("a=1", keys("--to-revision=etcd:2"));
    assertTrue(run("export", "--to-revision=2").err().contains("give --to-revision etcd:2"));
    assertEquals("a=1", keys("--to=2026-12-29T18:26:02.701Z"));
    assertEquals("a=2 s/b=1", keys("--to=2026-12-29 19:26:09+01:00"));
    assertEquals("a=3 s/b=3", keys("--to=2026-12-29T18:26:11Z"));
    assertEquals("s/b=3", keys("--to=latest"));
  }

  @Test
  void aRestoreNamesItsMomentOrTheLaterOnes() {
    String data = "--data-dir=" + folder.resolve("data");
    assertEnds(
        0,
        "Restored 2 of 2 keys for node n1: the first group, and 1 of 1 shard",
        "restore",
        data,
        "--to=2026-12-29T18:26:11Z",
        "--node-id=n1",
        "--initial-cluster=n1=127.0.0.1:1");
    assertEnds(
        0, "This is the state of 2026-12-29T18:26:13.211Z", "restore", data + 2, "--to=latest");
    assertEnds(1, "add --to latest", "restore", data + 3);
    assertEnds(1, "add --to latest", "restore", data + 3, "--dry-run");
    assertEnds(
        0,
        "--to reaches 2026-12-29T18:26:01.554Z to 2026-12-29T18:26:13.210Z",
        "restore",
        "--dry-run");
  }

  @Test
  void aMomentThatCannotBeReachedIsRefused() {
    assertEnds(1, "does not reach", "export", "--to=2026-12-29T18:26:01Z");
    assertEnds(1, "does not reach", "export", "--to=2026-12-29T18:26:14Z");
    assertEnds(1, "the store has shards", "export", "--to-revision=99");
    assertEnds(2, "--to must be latest, a local time", "export", "--to=noon");
    assertEnds(2, "give either", "export", "--to=latest", "--to-revision=1");
    options = options.subList(0, 2);
    assertEnds(1, "--identity", "export", "--to=2026-12-29T18:26:09Z");
  }

  @Test
  void aMissingFileIsAGapUntilTheNextBackup() throws IOException {
    Files.delete(
        place.resolve(
            "changes-40f71531/00000001/000000000000/000000000001-60b6309d-5b43ebc6-1798568762912-762.chg"));
    assertEnds(0, "gap after 2026-12-29T18:26:02.509Z: the file before", "restore", "--dry-run");
    String data = "--data-dir=" + folder.resolve("data");
    assertEnds(1, "is missing", "restore", data, "--to=2026-12-29T18:26:05Z");
    assertEnds(0, "Restored 1 key", "restore", data, "--to=latest");
  }

  @Test
  void twoHistoriesNeedAChoice() throws IOException {
    Files.createFile(place.resolve("fork-40f71531.txt"));
    assertEnds(1, "Name the backup that you want", "export");
    assertEnds(1, "there is no branch 0", "export", "--to=latest", "--branch=0");
    String branch = run("export", "--to=latest").err().replaceAll("(?s).*--branch (\\w+).*", "$1");
    assertEnds(0, "s/b", "export", "--to=latest", "--branch=" + branch);
    options = List.of("--from=" + place.resolve(NEWER), options.getLast());
    assertEnds(0, "\"a\"", "export");
  }

  @Test
  void anUnreadableBackupIsMovedAway() throws IOException {
    Files.write(place.resolve(NEWER), new byte[(int) Files.size(place.resolve(NEWER))]);
    assertEnds(1, "move it away", "export", "--to=latest");
    Files.move(place.resolve(NEWER), folder.resolve("away"));
    assertEquals("s/b=3", keys("--to=latest"));
  }

  @Test
  void aClusterIsRestoredToATimeAtWhichTheBackupNoLongerGrows() throws IOException {
    Path growing = Files.createDirectory(folder.resolve("growing"));
    ArchivedStore store =
        new ArchivedStore(
            new BackupLocation.Folder(growing).open(S3Access.of("", "", Optional.empty())), folder);
    Instant earlier = Instant.ofEpochMilli(store.put("k", "v"));
    store.pass(2);
    store.now = System.currentTimeMillis();
    store.put("later", "v");
    store.archiver.flush();
    options =
        List.of(
            "--from=" + growing,
            "--data-dir=" + folder.resolve("data"),
            "--node-id=n1",
            "--initial-cluster=n1=127.0.0.1:1,n2=127.0.0.1:2");

    assertEnds(1, "choose an earlier time", "restore", "--to=latest");
    assertEnds(0, "Restored 1 key", "restore", "--to=" + earlier);
  }
}
