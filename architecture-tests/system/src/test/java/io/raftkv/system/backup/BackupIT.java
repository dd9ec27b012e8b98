package io.raftkv.system.backup;

import static io.raftkv.system.backup.LocalCluster.awaitContent;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.robothy.s3.rest.LocalS3;
import com.robothy.s3.rest.bootstrap.LocalS3Mode;
import io.raftkv.system.backup.LocalCluster.Content;
import io.raftkv.system.backup.LocalCluster.Node;
import io.raftkv.system.harness.Distribution;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Tests a cluster's scheduled backups to S3-compatible storage, and restores one as a new cluster.
 */
@ResourceLock("LocalS3") // its servers in one JVM share a static table of services
final class BackupIT {
  static final String PUBLIC = "age1s7n9685dwqnc39e2u9r807rw0tvern8sanxmpxd8njtwvzxag3jsvza7cy";
  static final String SECRET =
      "AGE-SECRET-KEY-1L60JCA6AT24A8Q4PUQCV49NTTPDJ9TE7YCUDKEK3AAMN9MV4HYSQJ68T09";
  private static final String BACKUP_LOCATION = "s3://backups/prod";
  private static final Map<String, String> CREDENTIALS =
      Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret");
  private static final Map<String, String> OWN_CREDENTIALS =
      Map.of(
          "RAFTKV_BACKUP__S3_ACCESS_KEY_ID", "id",
          "RAFTKV_BACKUP__S3_SECRET_ACCESS_KEY", "secret",
          "AWS_EC2_METADATA_DISABLED", "true");
  private static final Pattern NAME =
      Pattern.compile("raftkv-([0-9a-f]{8})-[0-9TZ]+-r([0-9]+)-[0-9a-f]{4}\\.rkv\\.age");
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final LocalS3 storage = LocalS3.builder().port(-1).mode(LocalS3Mode.IN_MEMORY).build();
  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir Path folder;

  @BeforeEach
  void startStorage() throws IOException {
    storage.start();
    var _ = send("PUT", "/backups");
  }

  @AfterEach
  void stopStorage() {
    http.shutdownNow();
    storage.shutdown();
  }

  private String endpoint() {
    return "http://127.0.0.1:" + storage.getPort();
  }

  private String send(String method, String path) throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(endpoint() + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    try {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      assertEquals(200, response.statusCode(), response::body);
      return response.body();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /** Returns the matches of {@link #NAME}, one for each stored backup. */
  private Stream<MatchResult> backupNames() throws IOException {
    return NAME.matcher(send("GET", "/backups?list-type=2&prefix=prod/")).results();
  }

  private Set<Long> revisions() throws IOException {
    return backupNames().map(name -> Long.valueOf(name.group(2))).collect(Collectors.toSet());
  }

  private Set<String> storeIds() throws IOException {
    return backupNames().map(name -> name.group(1)).collect(Collectors.toSet());
  }

  private String runTool(String... arguments) throws Exception {
    List<String> command = Distribution.server();
    command.addAll(Arrays.asList(arguments));
    command.addAll(
        List.of(
            "--from=" + BACKUP_LOCATION,
            "--s3-endpoint=" + endpoint(),
            "--identity=" + Files.writeString(folder.resolve("key.txt"), SECRET)));
    try (ServerProcess tool = ServerProcess.run(command, OWN_CREDENTIALS)) {
      assertEquals(0, tool.exitCode(), tool::err);
      return tool.out();
    }
  }

  /**
   * Writes until two backups were taken, and then waits until the only kept backup has all writes.
   */
  private Content awaitBackups(Node... nodes) throws IOException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    TreeSet<Long> seen = new TreeSet<>();
    for (int i = 0; seen.tailSet(1L).size() < 2; i++) {
      String key = "k" + i % 100 + (i % 10 == 0 ? "?ttl=1h" : "");
      int status = nodes[i % nodes.length].client().put(key, "v" + i).status();
      assertTrue(status == 200 || status == 201, "status " + status);
      if (i % 50 == 0) {
        seen.addAll(revisions());
        assertTrue(
            System.nanoTime() < deadline, () -> "only these revisions were backed up: " + seen);
      }
    }
    Content content = Content.of(nodes[0].client());
    while (!revisions().equals(Set.of(content.revision()))) {
      assertTrue(
          System.nanoTime() < deadline,
          () -> "the storage does not hold revision " + content.revision() + " alone");
      nodes[0].process().runFor(Duration.ofMillis(100));
    }
    return content;
  }

  @Test
  void aScheduledBackupCanStartAnotherCluster() throws Exception {
    String[] backups = {
      "--backup.to=" + BACKUP_LOCATION,
      "--backup.s3-endpoint=" + endpoint(),
      "--backup.every=2s",
      "--backup.keep=1",
      "--backup.keep-days=0",
      "--backup.recipients=" + PUBLIC
    };
    Content content;
    try (LocalCluster cluster = LocalCluster.ofProcesses(folder.resolve("old"), CREDENTIALS)) {
      content = awaitBackups(cluster.startTogether(NODES, backups));
    }
    Set<String> old = storeIds();
    String drilled = runTool("drill");
    assertTrue(drilled.contains(" is good\n"), drilled);
    assertTrue(
        drilled.contains(", state hash " + content.hash() + ", as the backup says"), drilled);
    try (LocalCluster cluster = LocalCluster.ofProcesses(folder.resolve("new"), OWN_CREDENTIALS)) {
      Path first = cluster.dataFolder(NODES.getFirst());
      var _ = runTool("restore", "--data-dir=" + first);
      for (String other : NODES.subList(1, NODES.size())) {
        copy(first, cluster.dataFolder(other));
      }
      Node[] nodes = cluster.startTogether(NODES, backups);
      Content restored = content.restored(nodes[0].client());
      awaitContent(restored, nodes);
      ServerClient.Reply after = nodes[2].client().put("after", "x");
      assertEquals(201, after.status(), after::text);
      assertEquals("x", nodes[0].client().get("/keys/after").text());
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (!revisions().equals(Set.of(content.revision(), restored.revision() + 1))) {
        assertTrue(System.nanoTime() < deadline, "the newest backup of each store was not kept");
        nodes[0].process().runFor(Duration.ofMillis(100));
      }
      assertEquals(2, storeIds().size());
      assertTrue(storeIds().containsAll(old));
    }
  }

  /** Copies the restored folder for another node. A second restore would write the same data. */
  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }
}
