package io.raftkv.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.testkit.tls.CertificateSpec;
import io.raftkv.testkit.tls.TestCa;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedRaftKvIT {
  /** The threads that the JDK and libraries keep for the whole JVM. */
  private static final String SHARED_THREADS =
      "ForkJoinPool.*|VirtualThread.*|.*Poller|Keep-Alive-Timer|grpc-.*|junit.*";

  @TempDir Path folder;

  private static String call(URI base, String path, String body) throws IOException {
    HttpURLConnection call = (HttpURLConnection) base.resolve(path).toURL().openConnection();
    if (!body.isEmpty()) {
      call.setDoOutput(true);
      call.getOutputStream().write(body.getBytes(UTF_8));
    }
    try (InputStream response = call.getInputStream()) {
      return new String(response.readAllBytes(), UTF_8);
    } finally {
      call.disconnect();
    }
  }

  private static void assertFails(Class<? extends Exception> type, String text, Executable call) {
    String message = String.valueOf(assertThrows(type, call).getMessage());
    assertTrue(message.contains(text), message);
  }

  @Test
  void eachStoreServesItsOwnKeysOverAllApis() throws IOException {
    try (EmbeddedRaftKv one = EmbeddedRaftKv.start();
        EmbeddedRaftKv other = EmbeddedRaftKv.start()) {
      one.client().put("k", "v");
      assertEquals("v", call(one.httpUri(), "/keys/k", ""));
      String range = call(one.etcdUris().getFirst(), "/v3/kv/range", "{\"key\":\"aw==\"}");
      assertTrue(range.contains("\"value\":\"dg==\""), range);
      assertTrue(other.client().get("k").isEmpty());
      String metrics = call(one.httpUri(), "/metrics", "");
      assertFalse(
          metrics.contains("version=\"unknown\""), "the version is found on the class path");
    }
  }

  @Test
  void aStoppedLeaderHandsOverAndAMinorityHasNoLeader() throws IOException {
    try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().nodes(3).start()) {
      EmbeddedNode first = store.awaitLeader();
      URI address = first.httpUri();
      first.stop();
      EmbeddedNode second = store.awaitLeader();
      assertNotEquals(first, second);
      store.client().put("k", "while it was down");
      store.nodes().stream().filter(node -> !node.equals(second)).forEach(EmbeddedNode::kill);
      assertFails(
          IllegalStateException.class, first + ": stopped", () -> store.awaitLeader(Duration.ZERO));
      first.start();
      assertFails(IllegalStateException.class, "runs already", first::start);
      store.awaitLeader();
      assertEquals("while it was down", call(address, "/keys/k", ""));
    }
  }

  @Test
  void dataOnDiskOutliveTheirCluster() {
    EmbeddedRaftKv.Builder builder = EmbeddedRaftKv.builder().nodes(3).onDisk(folder);
    try (EmbeddedRaftKv store = builder.start()) {
      store.client().put("k", "v");
    }
    assertFails(
        IllegalStateException.class,
        "belongs to a node of a cluster",
        EmbeddedRaftKv.builder().onDisk(folder)::start);
    try (EmbeddedRaftKv store = builder.start()) {
      assertEquals("v", store.client().get("k").orElseThrow().utf8());
    }
  }

  @Test
  void aFailedStartNamesItsCause() throws IOException {
    assertRefused("did you mean --storage.quota-bytes", "storage.quota_byte", "1");
    assertRefused("cache.enabled must be", "cache.enabled", "perhaps");
    assertRefused("without dashes in front", "--cache.enabled", "true");
    assertRefused("server-cert.pem", "tls.enabled", "true");
    assertFails(
        IllegalArgumentException.class,
        "[n2], but the nodes are n1 to n1",
        EmbeddedRaftKv.builder().setting("n2", "shards.zone", "east")::start);
    EmbeddedRaftKv.Builder builder = EmbeddedRaftKv.builder().onDisk(folder);
    try (EmbeddedRaftKv store = builder.start()) {
      assertFails(IllegalStateException.class, "n1 cannot start", builder::start);
      store.client().put("still", "serves");
    }
  }

  private static void assertRefused(String text, String name, String value) {
    assertFails(
        IllegalArgumentException.class,
        text,
        () -> EmbeddedRaftKv.builder().setting(name, value).start());
  }

  @Test
  void neitherAnEndNorAFailedStartLeavesThreadsPortsOrFiles() throws Exception {
    Set<Thread> before = new HashSet<>(Thread.getAllStackTraces().keySet());
    before.removeIf(thread -> thread.getName().startsWith("raftkv-")); // left by other tests
    EmbeddedRaftKv.Builder builder = EmbeddedRaftKv.builder().nodes(3);
    EmbeddedRaftKv store = builder.start();
    try (store) {
      store.client().put("k", "v");
    }
    assertFalse(Files.exists(store.folder()));
    for (EmbeddedNode node : store.nodes()) {
      for (URI uri :
          List.of(node.httpUri(), node.etcdUri(), URI.create("//" + node.grpcAddress()))) {
        assertThrows(
            ConnectException.class, () -> new Socket(uri.getHost(), uri.getPort()).close());
      }
      assertFails(IllegalStateException.class, "closed", node::start);
    }
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      builder.setting("n3", "etcd.addr", "127.0.0.1:" + taken.getLocalPort());
      assertFails(IllegalStateException.class, "another process listens there", builder::start);
    }
    Set<Thread> left = new HashSet<>(Thread.getAllStackTraces().keySet());
    left.removeIf(thread -> before.contains(thread) || thread.getName().matches(SHARED_THREADS));
    long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    for (Thread thread : left) {
      var _ = thread.join(Duration.ofNanos(deadline - System.nanoTime()));
    }
    assertEquals(List.of(), left.stream().filter(Thread::isAlive).map(Thread::getName).toList());
  }

  @Test
  void tlsEncryptionAndAnAuditFileLeaveTheJvmAsItIs() throws IOException {
    Path coreFilter = Path.of("/proc/self/coredump_filter");
    String filter = Files.exists(coreFilter) ? Files.readString(coreFilter) : "";
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    Path certificate = folder.resolve("cert.pem");
    Path key = folder.resolve("key.pem");
    TestCa ca = TestCa.named("test");
    ca.issue(CertificateSpec.node("n1")).write(certificate, key);
    Path master = Files.writeString(folder.resolve("master"), "0123456789abcdef".repeat(4));
    try (EmbeddedRaftKv store =
        EmbeddedRaftKv.builder()
            .setting("raft.enabled", "true")
            .setting("tls.enabled", "true")
            .setting("tls.cert_file", certificate.toString())
            .setting("tls.key_file", key.toString())
            .setting("tls.ca_file", "" + Files.writeString(folder.resolve("ca"), ca.text()))
            .setting("encryption.key", "file:" + master)
            .setting("observability.audit_file", folder.resolve("audit.log").toString())
            .start()) {
      assertEquals("https", store.httpUri().getScheme());
      assertFalse(System.getProperties().containsKey("jdk.tls.rejectClientInitiatedRenegotiation"));
      assertEquals(filter, Files.exists(coreFilter) ? Files.readString(coreFilter) : "");
      assertSame(handler, Thread.getDefaultUncaughtExceptionHandler());
    }
  }

  @Test
  void aClientAtAnotherPortSaysWhichItNeeds() {
    try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().start()) {
      for (URI wrong : List.of(store.httpUri(), store.etcdUris().getFirst())) {
        try (RaftKvClient client =
            RaftKvClient.builder()
                .endpoints(wrong.getAuthority())
                .deadline(Duration.ofSeconds(2))
                .build()) {
          assertFails(RaftKvException.class, "needs RaftKV's gRPC port", () -> client.get("k"));
        }
      }
    }
  }
}
