package io.raftkv.embedded;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.admin.SnapshotReply;
import io.raftkv.application.port.log.AppendReply;
import io.raftkv.application.port.log.LogStart;
import io.raftkv.application.port.log.ReplicatedLog;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.client.RaftKvClient;
import io.raftkv.client.RaftKvException;
import io.raftkv.client.RetryPolicy;
import io.raftkv.domain.command.CommandBatch;
import io.raftkv.domain.command.LogEntry;
import io.raftkv.testkit.ReplicatedLogContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the examples of docs/testing.md. */
final class ExamplesTest {
  @Nested
  @ExtendWith(RaftKvExtension.class)
  class GreetingTest {
    @Test
    void readsWhatItWrote(RaftKvClient client) {
      client.put("greeting", "hello");
      assertEquals("hello", client.get("greeting").orElseThrow().utf8());
    }
  }

  @Nested
  class FailoverTest {
    @RegisterExtension
    final RaftKvExtension raftKv = new RaftKvExtension(EmbeddedRaftKv.builder().nodes(3));

    @Test
    void survivesTheLossOfTheLeader(EmbeddedRaftKv store) {
      store.client().put("greeting", "hello");
      EmbeddedNode leader = store.awaitLeader();
      leader.kill();
      assertNotEquals(leader, store.awaitLeader());
      assertEquals("hello", store.client().get("greeting").orElseThrow().utf8());
      leader.start();
      store.awaitLeader(); // all three are ready again
    }
  }

  @Test
  void withoutJunit() {
    String key = "the-admin-key-of-this-test-and-no-other";
    try (EmbeddedRaftKv store =
            EmbeddedRaftKv.builder()
                .setting("auth.enabled", "true")
                .setting("auth.admin_key", key)
                .setting("auth.jwt_secret", "0123456789abcdef0123456789abcdef")
                .start();
        RaftKvClient admin = store.clientBuilder().apiKey(key).build()) {
      admin.put("greeting", "hello");
    }
  }

  @Test
  void aDiskThatFails() {
    AtomicBoolean full = new AtomicBoolean(true);
    class FailingDisk extends ForwardingLog {
      FailingDisk(ReplicatedLog real) {
        super(real);
      }

      @Override
      public CompletableFuture<AppendReply> append(CommandBatch batch) {
        return full.get()
            ? completedFuture(new AppendReply.Refused(Refusal.DISK_FULL))
            : super.append(batch);
      }
    }
    try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().log(FailingDisk::new).start();
        var client = store.clientBuilder().retry(RetryPolicy.DEFAULT.maxAttempts(3)).build()) {
      var error = assertThrows(RaftKvException.class, () -> client.put("order", "1"));
      assertEquals("disk_full", error.code());
      full.set(false);
      assertEquals(1, client.put("order", "1").version());
    }
  }

  @Test
  void aClockThatJumps() {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    try (EmbeddedRaftKv store = EmbeddedRaftKv.builder().clock(now::get).start()) {
      RaftKvClient client = store.client();
      client.put("worker", "ready", client.leases().grant(Duration.ofHours(1)).id());

      now.set(now.get().plus(Duration.ofHours(1)));
      assertTrue(client.get("worker").isEmpty());
    }
  }

  static class ListLog implements ReplicatedLog {
    private final List<LogEntry> entries;
    private @Nullable ReplicatedState state;

    ListLog(List<LogEntry> entries) {
      this.entries = entries;
    }

    @Override
    public synchronized LogStart start(ReplicatedState empty) {
      state = empty;
      entries.forEach(empty::apply);
      return new LogStart.Ready(entries.size(), 0, entries.size(), 0);
    }

    @Override
    public synchronized CompletableFuture<AppendReply> append(CommandBatch batch) {
      if (state == null) {
        return completedFuture(new AppendReply.Refused(Refusal.SHUTTING_DOWN));
      }
      LogEntry entry = new LogEntry(entries.size() + 1L, batch);
      entries.add(entry);
      return completedFuture(new AppendReply.Applied(entry.index(), state.apply(entry)));
    }

    @Override
    public CompletableFuture<SnapshotReply> snapshot() {
      return completedFuture(new SnapshotReply.Failed("a list takes no snapshots"));
    }

    @Override
    public int pipelineDepth() {
      return 1;
    }

    @Override
    public synchronized @Nullable Refusal unavailableReason() {
      return state == null ? Refusal.SHUTTING_DOWN : null;
    }

    @Override
    public synchronized void close() {
      state = null;
    }
  }

  @Nested
  class ListLogTest extends ReplicatedLogContract {
    private final List<LogEntry> entries = new ArrayList<>();

    @Override
    protected ReplicatedLog open() {
      return new ListLog(entries);
    }

    @Test
    void aSecondServerFindsTheData() {
      EmbeddedRaftKv.Builder builder = EmbeddedRaftKv.builder().log(_ -> open());
      try (EmbeddedRaftKv store = builder.start()) {
        store.client().put("greeting", "hello");
      }
      try (EmbeddedRaftKv store = builder.start()) {
        assertEquals("hello", store.client().get("greeting").orElseThrow().utf8());
      }
    }
  }

  private static String normalised(String text) {
    return text.replaceAll("\\s+", " ").strip();
  }

  @Test
  void everyExampleOfThePageIsHere() throws IOException {
    String source =
        normalised(Files.readString(Path.of("src/test/java/io/raftkv/embedded/ExamplesTest.java")));
    List<String> blocks =
        Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(Path.of("../../docs/testing.md")))
            .results()
            .map(block -> normalised(block.group(1)))
            .toList();
    assertEquals(7, blocks.size());
    blocks.forEach(block -> assertTrue(source.contains(block), block));
  }
}
