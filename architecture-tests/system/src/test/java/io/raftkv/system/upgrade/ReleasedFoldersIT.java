package io.raftkv.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.adapters.storage.cipher.DataKeys;
import io.raftkv.adapters.storage.offline.Progress;
import io.raftkv.adapters.storage.offline.inspect.FileReport;
import io.raftkv.adapters.storage.offline.inspect.FolderReport;
import io.raftkv.adapters.storage.offline.inspect.MemberReport;
import io.raftkv.adapters.storage.offline.inspect.MemberVerifier;
import io.raftkv.adapters.storage.offline.inspect.Verifier;
import io.raftkv.adapters.storage.offline.restore.Restorer;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.hash.AppliedState;
import io.raftkv.system.backup.LocalCluster;
import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.InProcessServer;
import io.raftkv.system.harness.ServerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts this version on the recorded data of every released version. Before a release, this
 * command records the data of the new version:
 *
 * <pre>
 * mvn verify -pl architecture-tests/system -am -Dtest=none -Dit.test=ReleasedFoldersIT -Draftkv.release=1.0.0 \
 *   -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
 * </pre>
 *
 * <p>Recorded data are never replaced. They stand for the disks of users who run that version.
 */
final class ReleasedFoldersIT {
  private static final Pattern CONTENT =
      Pattern.compile("\"key_count\":(\\d+).*\"revision\":(\\d+),.*\"state_hash\":\"([0-9a-f]+)\"");

  private static final Pattern ID = Pattern.compile("\"id\":\"([^\"]+)\"");

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The recorded history is older than the default retention. */
  private static final String[] FLAGS = ReleaseRecorder.withAuth("--storage.history-retention=0");

  @TempDir Path folder;

  @BeforeAll
  static void record(@TempDir Path work) throws Exception {
    String version = System.getProperty("raftkv.release", "");
    if (!version.isEmpty()) {
      ReleasedData release = ReleasedData.of(version);
      assertFalse(Files.exists(release.folder()), () -> release.folder() + " is there already");
      new ReleaseRecorder(release, work).record();
    }
  }

  private static List<ReleasedData> releases() throws IOException {
    List<ReleasedData> all = ReleasedData.all();
    assertFalse(all.isEmpty());
    // A run of CI tries the newest ones, and one slice tries all.
    int count = Integer.getInteger("raftkv.kept.folders", all.size());
    return all.subList(Math.max(0, all.size() - count), all.size());
  }

  /** Reads and writes with the recorded API key. */
  private static void use(ServerClient client, String key) throws IOException {
    String[] as = {"X-API-Key", key};
    assertEquals(401, client.get("/keys/plain").status());
    assertEquals("hello again", client.call("GET", "/keys/plain", "", as).text());
    assertEquals(
        "\0\u0001\u00ff", client.call("GET", "/keys/%01%7F%C2%80%F0%9F%A7%8A%2F..", "", as).text());
    assertEquals("stays", client.call("GET", "/keys/lease", "", as).text());
    assertEquals(404, client.call("GET", "/keys/a", "", as).status());
    assertEquals(201, client.put("after-the-upgrade", "new", as).status());
    awaitExpiry(client, as);
  }

  /**
   * Returns a summary of the content. Revokes the API keys first, since the server would note their
   * use a moment later, which changes the content.
   */
  private static String content(ServerClient client) throws IOException {
    String[] as = ReleaseRecorder.asAdmin(client);
    Matcher ids = ID.matcher(client.call("GET", "/auth/api-keys", "", as).text());
    while (ids.find()) {
      assertEquals(204, client.call("DELETE", "/auth/api-keys/" + ids.group(1), "", as).status());
    }
    String stats = client.call("GET", "/stats", "", as).text();
    Matcher content = CONTENT.matcher(stats);
    assertTrue(content.find(), stats);
    return "revision " + content.group(2) + ", " + content.group(1) + " keys, " + content.group(3);
  }

  /** Reads the value that the key had before the newest snapshot, if the release stored history. */
  private static void assertHistory(ReleasedData release, ServerClient client, String... as)
      throws IOException {
    if (release.hasHistory()) {
      assertEquals("hello", client.call("GET", "/keys/plain?revision=3", "", as).text());
    }
    if (release.hasLabels()) {
      String list = client.call("GET", "/changes?by=change&prefix=change/", "", as).text();
      assertTrue(list.contains("\"steps\":2") && list.contains("behind the snapshot"), list);
    }
  }

  /**
   * Waits until the server has removed the expired key {@code session}. The key lived for ten
   * minutes, which are over unless the data were just recorded. The server may remove the key after
   * the writes of {@link #use}.
   */
  private static void awaitExpiry(ServerClient client, String... as) {
    Await.until(
        TIMEOUT,
        "the expired session is removed",
        () ->
            !client.call("GET", "/keys/session/ttl", "", as).text().contains("\"ttl_seconds\":0"));
  }

  @Test
  void aStandaloneServerStartsOnReleasedData() throws Exception {
    for (ReleasedData release : releases()) {
      Path work = folder.resolve(release.version());
      Properties expected = release.expected();
      Path data = release.unpack(ReleasedData.STANDALONE, work.resolve("replayed"));
      FolderReport report =
          Verifier.of(data, DataKeys.none(), Progress.NONE).orElseThrow(AssertionError::new);
      assertTrue(report.isSound(), report::toString);
      assertEquals(2, report.snapshots().size());
      assertTrue(report.segments().size() > 2, report::toString);
      FileReport.Segment last =
          assertInstanceOf(FileReport.Segment.class, report.segments().getLast());
      assertTrue(last.tornBytes() > 0, last::toString);
      AppliedState state = ReleasedData.replay(data);
      assertEquals(expected.getProperty(ReleasedData.STANDALONE), ReleasedData.summary(state));
      assertNotEquals(Command.NO_STORE_ID, state.storeId());

      data = release.unpack(ReleasedData.STANDALONE, work.resolve("served"));
      String key = expected.getProperty(ReleasedData.API_KEY);
      String content;
      try (InProcessServer server = InProcessServer.start(data, FLAGS);
          ServerClient client = new ServerClient(server.awaitReady())) {
        use(client, key);
        assertHistory(release, client, "X-API-Key", key);
        if (release.hasHistory()) {
          assertEquals(200, client.call("POST", "/admin/snapshot", "", "X-API-Key", key).status());
        }
        content = content(client);
      }
      assertEquals(content, ReleasedData.summary(ReleasedData.replay(data)));
      if (release.hasHistory()) { // which this version's snapshot has now
        try (InProcessServer server = InProcessServer.start(data, FLAGS);
            ServerClient client = new ServerClient(server.awaitReady())) {
          assertHistory(release, client, ReleaseRecorder.asAdmin(client));
        }
      }
    }
  }

  @Test
  void aRestoredServersRevisionsAreReplayed() throws Exception {
    for (ReleasedData release : releases()) {
      Path work = folder.resolve(release.version());
      if (release.has(ReleasedData.RESTORED)) {
        Path data = release.unpack(ReleasedData.RESTORED, work.resolve(ReleasedData.RESTORED));
        AppliedState state = ReleasedData.replay(data);
        assertEquals(
            release.expected().getProperty(ReleasedData.RESTORED), ReleasedData.summary(state));
        assertTrue(state.revision() > 1_000_000, state::toString);
      }
    }
  }

  @Test
  void aClusterNodeStartsOnReleasedData() throws Exception {
    for (ReleasedData release : releases()) {
      Path work = folder.resolve(release.version());
      Properties expected = release.expected();
      Path data = release.unpack(ReleasedData.MEMBER, work.resolve(ReleasedData.MEMBER));
      MemberReport report =
          MemberVerifier.of(data, DataKeys.none(), ReleasedData.member(data), Progress.NONE)
              .orElseThrow(AssertionError::new);
      assertEquals(List.of(), report.damage());
      assertNull(report.refusal());
      AppliedState state = ReleasedData.replayMember(data);
      assertTrue(state.appliedIndex() > report.snapshotIndex(), state::toString);
      assertEquals(expected.getProperty(ReleasedData.MEMBER), ReleasedData.summary(state));
      assertNotEquals(Command.NO_STORE_ID, state.storeId());

      String content;
      try (LocalCluster cluster = LocalCluster.inProcess(work)) {
        LocalCluster.Node node = cluster.start(ReleasedData.MEMBER, FLAGS);
        String key = expected.getProperty(ReleasedData.MEMBER + "." + ReleasedData.API_KEY);
        use(node.client(), key);
        assertHistory(release, node.client(), "X-API-Key", key);
        content = content(node.client());
      }
      assertEquals(content, ReleasedData.summary(ReleasedData.replayMember(data)));
    }
  }

  @Test
  void aClusterNodeKeepsItsShards() throws Exception {
    for (ReleasedData release : releases()) {
      if (!release.has(ReleasedData.SHARDED)) {
        continue;
      }
      Path work = folder.resolve(release.version());
      release.unpack(ReleasedData.SHARDED, work.resolve(ReleasedData.SHARDED));
      try (LocalCluster cluster = LocalCluster.inProcess(work)) {
        LocalCluster.Node node = cluster.start(ReleasedData.SHARDED);
        ServerClient client = node.client();
        assertEquals("before", client.get("/keys/first").text());
        assertEquals("before", client.get("/keys/back%2F1").text());
        assertEquals("before", client.get("/keys/moved%2F1").text());
        assertEquals("after", client.get("/keys/moved%2F2").text());
        assertEquals("behind the snapshot", client.get("/keys/moved%2F3").text());
        String last = release.expected().getProperty(ReleasedData.SHARDED);
        if (last != null) { // the release knew transactions over shards
          assertEquals(last, client.get("/keys/both").text());
          assertEquals(last, client.get("/keys/moved%2Fboth").text());
          assertTrue(client.get("/cluster/shards/together").text().contains(last));
        }
        assertEquals(200, client.call("DELETE", "/leases/a1", "").status());
        assertEquals(404, client.get("/keys/moved%2F1").status());
      }
    }
  }

  @Test
  void aReleasedBackupCanBeRestored() throws Exception {
    for (ReleasedData release : releases()) {
      Path work = folder.resolve(release.version());
      Path data = work.resolve("restored");
      assertInstanceOf(
          Restorer.Result.Restored.class,
          Restorer.of(release.backup(), data, DataKeys.none(), Progress.NONE)
              .orElseThrow(AssertionError::new));
      assertEquals(
          release.expected().getProperty(ReleasedData.BACKUP),
          ReleasedData.summary(ReleasedData.replay(data)));
    }
  }
}
