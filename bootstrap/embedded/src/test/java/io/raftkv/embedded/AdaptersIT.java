package io.raftkv.embedded;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.backup.BackupStore;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.SnapshotStore;
import io.raftkv.client.Precondition;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.RangeQuery;
import io.raftkv.client.RetryPolicy;
import io.raftkv.client.WatchQuery;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.testkit.InMemoryReplicatedLog;
import io.raftkv.testkit.LogLines;
import io.raftkv.testkit.backup.MemoryBackupStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Swaps adapters of the server in the jar, which has a class loader of its own. */
final class AdaptersIT {
  private static CompletableFuture<?> nextChange(RaftKvClient client, String key) {
    var changed = new CompletableFuture<Object>();
    client.watch(WatchQuery.key(key), changed::complete).opened().join();
    return changed.orTimeout(60, TimeUnit.SECONDS);
  }

  private static RaftKvClient clientOf(EmbeddedNode node) {
    return RaftKvClient.builder()
        .endpoints(node.grpcAddress())
        .directRouting(false)
        .retry(RetryPolicy.DEFAULT.maxAttempts(3))
        .build();
  }

  @Test
  void aJumpOfTheClockEndsLeasesAndKeysOfAClusterAfterAFailover() {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().nodes(3).clock(now::get).start()) {
      RaftKvClient client = store.client();
      client.put("short", "v", client.leases().grant(Duration.ofHours(1)).id());
      client.put("long", "v", client.leases().grant(Duration.ofHours(3)).id());
      client.put("timed", "v", Duration.ofHours(1));
      var ends = CompletableFuture.allOf(nextChange(client, "short"), nextChange(client, "timed"));
      store.awaitLeader().kill();
      store.awaitLeader();
      now.set(now.get().plus(Duration.ofHours(2)));
      ends.join();
      assertEquals(
          List.of("long"),
          client.stream(RangeQuery.prefix("")).map(entry -> entry.key().utf8()).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theRequestAfterAJumpOfTheClockFindsNoExpiredKey(int nodes) {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().nodes(nodes).clock(now::get).start()) {
      for (EmbeddedNode node : store.nodes()) {
        try (RaftKvClient client = RaftKvClient.connect(node.grpcAddress())) {
          for (int round = 0; round < 4; round++) {
            assertTrue(client.putIf("timed", "v", Precondition.absent()).isApplied());
            assertTrue(client.setTimeToLive("timed", Duration.ofMinutes(30)).isPresent());
            client.put("leased", "v", client.leases().grant(Duration.ofMinutes(30)).id());
            now.set(now.get().plus(Duration.ofHours(1)));
            if (round % 2 == 1) { // otherwise the conditional write comes first
              assertEquals(List.of(), client.stream(RangeQuery.prefix("")).toList());
            }
          }
        }
      }
    }
  }

  @Test
  void aWrappedLogAffectsOnlyItsNodeAndIsWrappedAgainAtARestart() {
    AtomicInteger wrapped = new AtomicInteger();
    UnaryOperator<ReplicatedLog> counted =
        log -> {
          wrapped.incrementAndGet();
          return log;
        };
    UnaryOperator<ReplicatedLog> full =
        log ->
            new ForwardingLog(log) {
              @Override
              public CompletableFuture<AppendReply> append(CommandBatch batch) {
                return completedFuture(new AppendReply.Refused(Refusal.DISK_FULL));
              }
            };
    try (EmbeddedRaftKv store =
        EmbeddedRaftKv.builder().nodes(3).log(counted).log("n2", full).start()) {
      EmbeddedNode second = store.nodes().get(1);
      second.stop();
      second.start();
      store.awaitLeader();
      assertEquals(4, wrapped.get());
      store.client().put("k", "v");
      try (RaftKvClient client = clientOf(second)) {
        assertEquals(
            "disk_full", assertThrows(RaftKvException.class, () -> client.put("k", "w")).code());
        assertEquals("v", client.get("k").orElseThrow().utf8());
      }
    }
  }

  @Test
  void snapshotsCanFail() {
    AtomicBoolean fails = new AtomicBoolean(true);
    UnaryOperator<SnapshotStore> failing =
        real ->
            new ForwardingSnapshotStore(real) {
              @Override
              public void request(CompletableFuture<SnapshotReply> reply) {
                if (fails.get()) {
                  reply.complete(new SnapshotReply.Failed("the test says no"));
                } else {
                  super.request(reply);
                }
              }
            };
    try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().snapshots(failing).start()) {
      RaftKvClient client = store.client();
      client.put("k", "v");
      assertThrows(RaftKvException.class, client.cluster()::takeSnapshot);
      assertEquals(0, client.cluster().status().snapshotIndex());
      fails.set(false);
      client.cluster().takeSnapshot();
      assertTrue(client.cluster().status().snapshotIndex() > 0);
    }
  }

  @Test
  void backupsGoToTheGivenTarget() throws Exception {
    MemoryBackupStore memory = new MemoryBackupStore();
    CompletableFuture<String> written = new CompletableFuture<>();
    BackupStore target =
        new ForwardingBackupStore(memory) {
          @Override
          public void write(String name, Content content) throws IOException {
            super.write(name, content);
            written.complete(name);
          }
        };
    try (EmbeddedRaftKv store =
        EmbeddedRaftKv.builder().backups(_ -> target).setting("backup.every", "1s").start()) {
      store.client().put("k", "v");
      String name = written.get(60, TimeUnit.SECONDS);
      assertTrue(name.endsWith(".rkv") && memory.names().contains(name), name);
      try (var files = Files.list(store.folder().resolve("backups"))) {
        assertEquals(List.of(), files.toList());
      }
    }
  }

  @Test
  void aWrapperThatThrowsStopsNoLaterWriteAndLeavesNoNodeRunning() {
    AtomicBoolean fails = new AtomicBoolean();
    UnaryOperator<ReplicatedLog> throwing =
        log ->
            new ForwardingLog(log) {
              @Override
              public CompletableFuture<AppendReply> append(CommandBatch batch) {
                assertFalse(fails.getAndSet(false));
                return super.append(batch);
              }

              @Override
              public void close() {
                throw new IllegalStateException("the test's own");
              }
            };
    EmbeddedRaftKv store = EmbeddedRaftKv.builder().nodes(2).log(throwing).start();
    try (RaftKvClient client = clientOf(store.nodes().getFirst())) {
      fails.set(true);
      assertEquals(1, client.put("k", "retried").version());
    } finally {
      assertThrows(IllegalStateException.class, store::close);
    }
    assertTrue(store.nodes().stream().noneMatch(EmbeddedNode::isRunning));
    assertFalse(Files.exists(store.folder()));
  }

  @Test
  void mistakesAreNamed() {
    assertRefused(
        "values on disk",
        EmbeddedRaftKv.builder()
            .setting("storage.disk_quota_bytes", "99000000")
            .log(_ -> new InMemoryReplicatedLog(new ArrayList<>())));
    assertRefused(
        "wrapped, but not replaced",
        EmbeddedRaftKv.builder().nodes(3).log(_ -> new InMemoryReplicatedLog(new ArrayList<>())));
    assertRefused("[n2], but the nodes are", EmbeddedRaftKv.builder().clock("n2", Instant::now));
    assertRefused(
        "needs raft.enabled",
        EmbeddedRaftKv.builder().snapshots(real -> real).setting("raft.enabled", "false"));
  }

  private static void assertRefused(String text, EmbeddedRaftKv.Builder builder) {
    String message = assertThrows(RuntimeException.class, builder::start).toString();
    assertTrue(message.contains(text), message);
  }

  @Test
  void theServerHasItsOwnLibrariesButLogsThroughTheProgram() throws ClassNotFoundException {
    List<SnapshotStore> stores = new ArrayList<>();
    UnaryOperator<SnapshotStore> noted =
        store -> {
          assertEquals(getClass().getClassLoader(), Thread.currentThread().getContextClassLoader());
          stores.add(store);
          return store;
        };
    try (LogLines log = new LogLines(Level.INFO, "io.raftkv.bootstrap.node.Node");
        EmbeddedRaftKv _ = EmbeddedRaftKv.builder().snapshots(noted).start()) {
      assertTrue(
          log.lines().toString().matches("(?s).*INFO RaftKV \\d+\\..*"), log.lines()::toString);
    }
    ClassLoader server = stores.getFirst().getClass().getClassLoader();
    assertNotEquals(Level.class, server.loadClass(Level.class.getName()));
    assertThrows(ClassNotFoundException.class, () -> server.loadClass(Test.class.getName()));
  }

  /** A class that both loaders had, and that a shared class named, would end in a LinkageError. */
  @Test
  void theSharedPackagesUseNoOthers() {
    StringWriter output = new StringWriter();
    PrintWriter printer = new PrintWriter(output);
    String classes = "../../application/target/classes/io";
    assertEquals(0, ToolProvider.findFirst("jdeps").orElseThrow().run(printer, printer, classes));
    List<MatchResult> uses =
        Pattern.compile("(io\\.raftkv\\S+) +-> (io\\.raftkv\\S+)")
            .matcher(output.toString())
            .results()
            .filter(use -> isShared(use.group(1)))
            .toList();
    assertFalse(uses.isEmpty(), output::toString);
    uses.forEach(use -> assertTrue(isShared(use.group(2)), use::group));
  }

  private static boolean isShared(String name) {
    return TestServer.SHARED.stream().anyMatch((name + ".")::startsWith);
  }

  /** A port's new method has a default, so the compiler would not miss it in a wrapper. */
  @Test
  void wrappersForwardEveryMethod() {
    for (Class<?> wrapper :
        List.of(ForwardingLog.class, ForwardingSnapshotStore.class, ForwardingBackupStore.class)) {
      assertEquals(methodsOf(wrapper.getInterfaces()[0]), methodsOf(wrapper));
    }
  }

  private static List<String> methodsOf(Class<?> type) {
    return Stream.of(type.getDeclaredMethods())
        .filter(method -> !method.isSynthetic())
        .map(Method::getName)
        .distinct()
        .sorted()
        .toList();
  }
}
