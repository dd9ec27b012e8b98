package io.raftkv.system.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.system.harness.Await;
import io.raftkv.system.harness.ClusterNode;
import io.raftkv.system.harness.ClusterProcesses;
import io.raftkv.system.harness.Clusters;
import io.raftkv.system.harness.KvCliProcess;
import io.raftkv.system.harness.ServerClient;
import io.raftkv.system.harness.ServerProcess;
import io.raftkv.testkit.LoopbackPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kvcli debug}: what its archive must not hold, and a cluster without a quorum. */
final class DebugArchiveIT {
  /** The start of every secret, key and value. */
  private static final String MARK = "pl4nted";

  private static final String ADMIN_KEY = "rftkv_" + MARK + "-key-of-the-admin-4711";
  private static final String JWT_SECRET = MARK + "Zr8mS1xkTq3vWb6yNc0dLfHgPj5uAe2o";
  private static final String TEXTS = "threads.txt, status.json, settings.yaml, metrics.txt";

  @RegisterExtension final Clusters clusters = Clusters.inProcess();
  @TempDir Path folder;

  /** Runs the command, and returns its output. */
  private String debug(String servers, int seconds) throws Exception {
    var ended =
        KvCliProcess.run(
            folder,
            Map.of("RAFTKV_SERVER", servers, "RAFTKV_API_KEY", ADMIN_KEY),
            "",
            "debug",
            "--force",
            "--seconds=" + seconds,
            folder.resolve("a.zip").toString());
    assertEquals(0, ended.code(), ended.err());
    return ended.out();
  }

  /** Returns all files of the archive, each after its name. None may have the mark. */
  private String unpacked() throws IOException {
    StringBuilder all = new StringBuilder();
    try (ZipFile zip = new ZipFile(folder.resolve("a.zip").toFile())) {
      for (var entry : zip.stream().toList()) {
        String content = new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1);
        assertFalse(content.contains(MARK), entry.getName());
        all.append(entry.getName()).append('\n').append(content);
      }
    }
    return all.toString();
  }

  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), () -> "%s is not in %.2000s".formatted(part, text));
    }
  }

  @Test
  void holdsNoSecretAndNoValueEvenBesideAnotherRecording() throws Exception {
    Path other = folder.resolve("other.jfr");
    Path audit = folder.resolve("audit.log");
    Path settings =
        Files.writeString(
            folder.resolve("kvstore.yaml"),
            "auth: {enabled: true, admin_password: " + MARK + "-in-a-file}");
    String jvm = "-Dsome=" + MARK + " -XX:StartFlightRecording:exceptions=all,filename=" + other;
    try (var server =
            ServerProcess.launch(
                folder.resolve("data"),
                Map.of(
                    "RAFTKV_AUTH__JWT_SECRET", JWT_SECRET, "SOME", MARK, "JAVA_TOOL_OPTIONS", jvm),
                "--config=" + settings,
                "--auth.admin-key=" + ADMIN_KEY,
                "--observability.audit-file=" + audit,
                "--backup.s3-endpoint=http://ann:" + MARK + "@127.0.0.1:" + LoopbackPort.next(),
                "--backup.to=" + Files.createDirectory(folder.resolve("to?token=" + MARK)));
        var client = new ServerClient(server.awaitReady())) {
      assertEquals(201, client.put(MARK, MARK, "X-API-Key", ADMIN_KEY).status());
      assertHas(debug(server.awaitReady().getAuthority(), 1), TEXTS + ", recording.jfr");
      server.terminate();
    }
    assertHas(
        unpacked(),
        "recording.jfr\nFLR",
        "\"key_count\" : 1",
        "jwt_secret: \"REDACTED\"",
        "# TYPE raftkv_",
        "\"raftkv-debug\" RUNNABLE");
    assertHas(Files.readString(other, ISO_8859_1), ADMIN_KEY, JWT_SECRET); // so the search works
    assertHas(Files.readString(audit), "POST /admin/debug");
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("a.zip"))));
  }

  @Test
  void worksWithoutAQuorum() throws Exception {
    ClusterProcesses cluster =
        clusters.form(
            3,
            "--auth.enabled",
            "--auth.jwt-secret=" + JWT_SECRET,
            "--auth.admin-key=" + ADMIN_KEY,
            "--raft.cluster-token=" + MARK + "q7VdK2sXb9RwE4nGy6TzHc1MfJ8uLa3P",
            "--raft.cluster-name=" + MARK);
    ClusterNode last = cluster.node("n3");
    String address = last.addresses().httpAddress();
    assertHas(debug(address, 0), "n1: " + TEXTS, "n2: " + TEXTS, "n3: " + TEXTS);
    assertHas(unpacked(), "node_id: \"n1\"", "node_id: \"n2\"", "node_id: \"n3\"");

    cluster.node("n1").kill();
    cluster.node("n2").kill();
    assertHas(
        debug(cluster.node("n1").addresses().httpAddress() + "," + address, 0),
        "n1: missing",
        "n2: missing",
        "n3: " + TEXTS);
    assertHas(unpacked(), cluster.node("n2").addresses().raftAddress() + " gave no answer");
    assertEquals(401, last.client().post("/admin/debug", "").status());

    last.kill();
    last.restart();
    Await.until(ClusterProcesses.START, "n3 listens", () -> last.client().get("/").status() == 200);
    assertHas(debug(address, 0), "overview.json", "cannot confirm an admin");
    assertFalse(unpacked().contains("settings.yaml"));
  }
}
