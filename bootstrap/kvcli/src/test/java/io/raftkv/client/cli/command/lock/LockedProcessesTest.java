package io.raftkv.client.cli.command.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.client.cli.Ended;
import io.raftkv.client.cli.io.CliException;
import io.raftkv.client.cli.transport.CannedServer;
import io.raftkv.client.cli.transport.CannedServer.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a lock outlasts all processes of its command. Each command is a script that starts a
 * worker and writes the worker's id to the file {@code $0}.
 */
@EnabledOnOs(OS.LINUX)
@Isolated // signals the JVM, and ends all of its new child processes
final class LockedProcessesTest {
  private static final String CHILD = "sleep 60 & echo $! >$0";
  private static final String ORPHAN = "(setsid env -i sleep 60 & echo $! >$0)";
  private static final String IGNORES_SIGTERM = "trap '' TERM; (sleep 60 & echo $! >$0)";

  /** The releases of the lock; true if the worker still ran. */
  private final List<Boolean> releases = new CopyOnWriteArrayList<>();

  private volatile boolean losesLock;

  @TempDir private Path folder;

  @AfterEach
  void endWorker() {
    worker().ifPresent(ProcessHandle::destroyForcibly);
  }

  private Optional<ProcessHandle> worker() {
    Path file = folder.resolve("worker");
    try {
      String id = Files.exists(file) ? Files.readString(file).strip() : "";
      return id.isEmpty() ? Optional.empty() : ProcessHandle.of(Long.parseLong(id));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Reply reply(String request) {
    if (request.startsWith("DELETE /leases/")) {
      releases.add(worker().isPresent());
    }
    int holder = losesLock && worker().isPresent() ? 2 : 1;
    return Reply.ok(
        "{\"id\":\"7\",\"remaining\":\"1h\",\"token\":1,\"holder\":{\"token\":" + holder + "}}");
  }

  private Ended run(String script, String... command) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of("job", "--grace", "200ms", "--", "sh", "-c"));
    arguments.add("exec </dev/null >/dev/null 2>&1; " + script);
    arguments.add(folder.resolve("worker").toString());
    try (CannedServer server = CannedServer.responding(this::reply)) {
      return Ended.of(
          Map.of("RAFTKV_SERVER", "127.0.0.1:" + server.port()), arguments.toArray(String[]::new));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {CHILD, ORPHAN, IGNORES_SIGTERM})
  void aLostLockEndsAllProcesses(String start) throws IOException {
    losesLock = true;
    Ended ended = run(start + "; exec sleep 60", "lock");
    assertEquals(CliException.REFUSED, ended.code(), ended.toString());
    assertTrue(ended.err().contains("is lost"), ended.err());
    assertEquals(List.of(false), releases);
  }

  @ParameterizedTest
  @ValueSource(strings = {CHILD, ORPHAN, IGNORES_SIGTERM})
  void aSignalEndsAllProcessesBeforeTheLockIsFree(String start) throws IOException {
    Ended ended = run(start + "; trap - TERM; kill -TERM $PPID; exec sleep 60", "elect");
    assertEquals(143, ended.code(), ended.toString());
    assertEquals(List.of(false), releases);
  }

  @Test
  void afterASignalTheCommandMayCleanUpForLongerThanTheGrace() throws IOException {
    String script = "trap 'sleep 0.6 && exit 7' TERM; " + CHILD + "; kill -TERM $PPID; wait";
    assertEquals(7, run(script, "lock").code());
    assertEquals(List.of(false), releases);
  }

  @Test
  void aSecondSignalReachesTheCommand() throws IOException {
    String first = "trap \"trap 'exit 7' TERM; kill -TERM $PPID\" TERM; kill -TERM $PPID; ";
    assertEquals(7, run(first + "while [ $((i += 1)) -lt 50 ]; do sleep 0.1; done", "lock").code());
  }

  @Test
  void aLostLockEndsACommandThatIgnoredASignal() throws IOException {
    losesLock = true;
    String script = "trap '' TERM; kill -TERM $PPID; " + CHILD + "; exec sleep 60";
    assertEquals(CliException.REFUSED, run(script, "lock").code());
    assertEquals(List.of(false), releases);
  }

  @Test
  void theLockStaysUntilBackgroundProcessesHaveEndedByThemselves() throws IOException {
    assertEquals(7, run("(sleep 0.4; touch $0.done) & echo $! >$0; exit 7", "lock").code());
    assertEquals(List.of(false), releases);
    assertTrue(Files.exists(folder.resolve("worker.done")));
  }

  @Test
  void aCommandMayBeAllowedToLeaveADaemon() throws IOException {
    assertEquals(new Ended(0, "", ""), run(ORPHAN, "lock", "--leave-running"));
    assertEquals(List.of(true), releases);
  }
}
