package io.raftkv.member;

import static io.raftkv.member.Members.await;
import static io.raftkv.member.Members.ready;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.ByteSequence;
import io.raftkv.client.Consistency;
import io.raftkv.client.Outcome;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.ReadOptions;
import io.raftkv.client.WatchQuery;
import java.io.File;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's use of its program's resources, and its reaction to the program's faults. */
final class GuestIT {
  private static final long MIB = 1 << 20;

  private Members members;

  @BeforeEach
  void open(@TempDir Path folder) {
    members = new Members(folder, "a");
  }

  @AfterEach
  void close() {
    members.close();
  }

  private RaftKvMember start() {
    return ready(members.start(members.builder("a").memory(64 * MIB)));
  }

  private static long usedHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static Set<String> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(
            name ->
                !name.matches("ForkJoinPool.*|raftkv-member-callback|raftkv-java-(events|task)"))
        .collect(Collectors.toSet());
  }

  private static int openFiles() {
    return Objects.requireNonNull(new File("/proc/self/fd").list()).length;
  }

  private void startUseAndClose(int round) {
    try (RaftKvMember member = ready(members.builder("a").start())) {
      member.client().lock("job").acquire().close();
      assertEquals(round, member.client().put("key", "x".repeat(10_000)).version());
    }
  }

  @Test
  void fiftyStartsLeaveNothingBehind() {
    Map<Object, Object> properties = Map.copyOf(System.getProperties());
    startUseAndClose(1); // the JDK itself opens some files and threads at their first use
    Set<String> threads = threads();
    int files = openFiles();
    long heap = usedHeap();
    assertEquals(0, MemberThreads.ALL.activeCount(), threads::toString);

    IntStream.rangeClosed(2, 50).forEach(this::startUseAndClose);

    assertEquals(threads, threads());
    assertEquals(files, openFiles());
    await("the timers of the JDK have let go", () -> usedHeap() < heap + 5 * MIB);
    assertEquals(properties, System.getProperties());
  }

  @Test
  void aFullStoreRefusesWritesWithinItsBudget() {
    long before = usedHeap();
    RaftKvClient client = start().client();
    CompletionException full =
        assertThrows(
            CompletionException.class,
            () -> IntStream.range(0, 10_000).forEach(round -> putMany(client, round)));

    RaftKvException why = (RaftKvException) Objects.requireNonNull(full.getCause());
    assertEquals("store_full", why.code());
    assertEquals(Outcome.NOT_DONE, why.outcome());
    long used = usedHeap() - before;
    assertTrue(used < 64 * MIB, used + " bytes");
    assertTrue(client.deletePrefix("k").keys() > 10_000);
  }

  private static void putMany(RaftKvClient client, int round) {
    IntStream.range(0, 100)
        .mapToObj(i -> client.async().put("k" + round + "/" + i, "x".repeat(100)))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void interruptsOfCallersHarmNoFile() {
    String large = "x".repeat(200_000);
    try (RaftKvMember first = start()) {
      IntStream.range(0, 20).forEach(i -> first.client().put("k" + i, large));
      var _ = first.client().cluster().takeSnapshot();
    }
    Thread.currentThread().interrupt();
    RaftKvMember member = start(); // its values are on disk, and in no cache
    ReadOptions stale = ReadOptions.DEFAULT.consistency(Consistency.STALE);
    for (int i = 0; i < 20; i++) {
      var read = member.client().async().get(ByteSequence.utf8("k" + i), stale);
      assertEquals(large, read.join().orElseThrow().utf8());
      assertEquals(2, member.client().async().put("k" + i, "small").join().version());
    }
    assertTrue(member.health().isReady());
    member.close();
    assertTrue(Thread.interrupted());
    assertEquals("small", start().client().get("k19").orElseThrow().utf8());
  }

  @Test
  void anErrorInOneOfItsThreadsStopsTheMemberAndTellsTheProgram() throws Exception {
    RaftKvMember member = start();
    member.client().put("key", "kept");
    var _ =
        MemberThreads.ALL.start(
            "failing",
            () -> {
              throw new OutOfMemoryError("of a test");
            });

    assertEquals("out_of_memory", member.failure().get(30, SECONDS).code());
    assertEquals(MemberHealth.State.FAILED, member.health().state());
    member.close();
    assertEquals("kept", start().client().get("key").orElseThrow().utf8());
  }

  @Test
  void theProgramsExecutorGetsNoThreadInTheGroupOfTheMember() throws Exception {
    Executor pool = task -> new Thread(task).start();
    RaftKvClient client =
        ready(members.start(members.builder("a").client(own -> own.executor(pool)))).client();
    CompletableFuture<ThreadGroup> group = new CompletableFuture<>();
    client
        .watch(WatchQuery.key("key"), _ -> group.complete(Thread.currentThread().getThreadGroup()))
        .opened()
        .join();

    client.put("key", "");
    assertEquals(Thread.currentThread().getThreadGroup(), group.get(30, SECONDS));
  }

  @Test
  void itsMetricsComeAndGo() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    RaftKvMember member = start();
    new MemberMetrics(member).bindTo(registry);
    member.client().put("key", "value");

    assertEquals(1, registry.get("raftkv_ready").tag("member", "a").gauge().value());
    assertEquals(1, registry.get("kvstore_grpc_request_duration").functionTimer().count());
    member.close();
    assertEquals(List.of(), registry.getMeters());
  }

  @Test
  void aRefusedStartNamesItsCauseAndLeavesNoThread() {
    assertRefused("performance.memory_budget", members.builder("a").memory(MIB));
    assertRefused("raftkv-member-aws", members.builder("a").setting("backup.to", "s3://bucket"));
    assertRefused("tls.enable", members.builder("a").setting("tls.enable", "true"));
    try (RaftKvMember _ = start()) {
      assertRefused("in use", members.builder("a", "another directory"));
    }
    assertEquals(0, MemberThreads.ALL.activeCount(), () -> threads().toString());
  }

  private static void assertRefused(String cause, MemberBuilder builder) {
    String why = assertThrows(RuntimeException.class, builder::start).toString();
    assertTrue(why.contains(cause) && !why.contains("--"), why);
  }

  /** The jar leaves out parts of Bouncy Castle and of the native code. */
  @Test
  void certificatesPasswordsAndTheConsoleHaveTheirLibraries() throws Exception {
    String http = Members.address();
    RaftKvMember member =
        members.start(
            members
                .builder("a")
                .setting("tls.enabled", "true")
                .setting("tls.self_signed", "true")
                .setting("tls.peer_self_signed", "true")
                .setting("tls.allow_plain", "true")
                .setting("server.http_addr", http)
                .setting("server.grpc_addr", Members.address())
                .setting("auth.enabled", "true")
                .setting("auth.admin_password", "a password of a test")
                .setting("auth.jwt_secret", "0123456789abcdef".repeat(2))
                .client(client -> client.login("admin", "a password of a test")));
    assertEquals(1, ready(member).client().put("key", "value").version());
    try (InputStream page = URI.create("http://" + http + "/ui/").toURL().openStream()) {
      assertTrue(new String(page.readAllBytes(), StandardCharsets.UTF_8).contains("<html"));
    }
  }

  @Test
  void aRedeployedProgramCanBeUnloaded(@TempDir Path directory) throws Exception {
    WeakReference<ClassLoader> program = runInOwnLoader(directory);
    await("the classes are unloaded", () -> usedHeap() > 0 && program.refersTo(null));
  }

  /** Runs a member whose jar has a class loader of its own, as in a container of servlets. */
  private static WeakReference<ClassLoader> runInOwnLoader(Path directory) throws Exception {
    ClassLoader others =
        new ClassLoader(GuestIT.class.getClassLoader()) {
          @Override
          protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("io.raftkv.member.")) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name, resolve);
          }
        };
    URL[] path = {locationOf(RaftKvMember.class), locationOf(GuestIT.class)};
    try (URLClassLoader loader = new URLClassLoader(path, others)) {
      loader
          .loadClass(Program.class.getName())
          .getMethod("run", Path.class)
          .invoke(null, directory);
      return new WeakReference<>(loader);
    }
  }

  private static URL locationOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  /** A program that uses a member on a thread which outlives it. */
  public static final class Program {
    private Program() {}

    public static void run(Path directory) {
      try (Members own = new Members(directory, "a")) {
        RaftKvClient client = ready(own.start(own.builder("a"))).client();
        client.put("key", "value");
        client.lock("job").acquire().close();
        ReadOptions stale = ReadOptions.DEFAULT.consistency(Consistency.STALE);
        assertTrue(client.get(ByteSequence.utf8("key"), stale).isPresent());
      }
    }
  }

  @Test
  void theJarIsSmall() throws Exception {
    Path jar = Path.of(locationOf(RaftKvMember.class).toURI());
    assertTrue(Files.isRegularFile(jar) && Files.size(jar) < 41_000_000, jar::toString);
  }
}
