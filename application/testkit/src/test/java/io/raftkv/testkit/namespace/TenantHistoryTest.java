package io.raftkv.testkit.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.ShardCommand;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A root cannot push out the recent history of a group that it shares. */
final class TenantHistoryTest {
  private static final int HISTORY_BYTES = 20 << 20;
  private static final int LARGE = HISTORY_BYTES / 80;
  private static final Key KEY = Key.of("k");
  private static final WriteReply OVERLOADED = new WriteReply.Refused(Refusal.OVERLOADED);

  private final AtomicLong millis = new AtomicLong(1_700_000_000_000L);
  private volatile CompletableFuture<?> delays = CompletableFuture.completedFuture(null);
  private final TestStore live =
      new TestStore(
          ScriptedLog::new,
          () -> delays.thenCompose(_ -> ReadBarrier.ALONE.reach()),
          new Retention(1_000, HISTORY_BYTES),
          () -> Instant.ofEpochMilli(millis.get()));
  private final ScopedCallers callers = new ScopedCallers(live);
  private final KeyValueStore all = tenant("all", "t/");
  private final KeyValueStore acme = tenant("acme", "t/acme/");
  private final KeyValueStore beta = tenant("beta", "t/beta/");

  /** A delayed write passes the read barrier, so it waits until the test ends the delays. */
  TenantHistoryTest() {
    delays = new CompletableFuture<>();
  }

  @AfterEach
  void close() {
    live.close();
  }

  private KeyValueStore tenant(String name, String root) {
    return callers.store(name, Role.WRITE, Scope.rootedAt(Key.of(root)));
  }

  private static Command.Put put(Key key, int bytes) {
    return new Command.Put(
        key, Value.wrap(new byte[bytes]), Command.NO_DEADLINE, Precondition.NONE);
  }

  private static void assertAtOnce(CompletableFuture<WriteReply> reply) {
    assertInstanceOf(WriteReply.Applied.class, reply.getNow(OVERLOADED));
  }

  /** Sends twice as many bytes as the history has, without waiting for replies. */
  private static List<CompletableFuture<WriteReply>> flood(KeyValueStore store) {
    return Stream.generate(() -> store.put(put(KEY, LARGE), null)).limit(160).toList();
  }

  private static CompletableFuture<WriteReply> firstDelayed(
      List<CompletableFuture<WriteReply>> replies) {
    return replies.stream().filter(reply -> !reply.isDone()).findFirst().orElseThrow();
  }

  private void assertFirstRevisionIsKept() {
    assertInstanceOf(ReadReply.Found.class, beta.getAt(KEY, 1, ReadConsistency.STALE).join());
    assertEquals(0, live.machine().history().floor());
  }

  @Test
  void aFloodWaitsOrIsRefusedWhileDeletionsAndOtherRootsGoOn() {
    assertAtOnce(beta.put(put(KEY, 1), null));
    assertAtOnce(beta.put(put(KEY, 1), null));

    List<CompletableFuture<WriteReply>> replies = flood(acme);

    assertFirstRevisionIsKept();
    assertEquals(OVERLOADED, replies.getLast().getNow(null));
    assertAtOnce(acme.delete(KEY, Precondition.NONE, null));
    assertAtOnce(beta.put(put(KEY, LARGE), null));
    CompletableFuture<WriteReply> delayed = firstDelayed(replies);
    delays.complete(null);
    assertInstanceOf(WriteReply.Applied.class, delayed.join());
  }

  @Test
  void aRootWithOtherRootsInsideIsLimited() {
    assertAtOnce(live.store().put(put(KEY, 1), null));

    assertEquals(OVERLOADED, flood(all).getLast().getNow(null)); // t/k comes after t/beta/
    assertAtOnce(beta.put(put(KEY, 1), null));
  }

  @Test
  void valuesThatABatchOverwritesAreCounted() {
    assertAtOnce(beta.put(put(KEY, 1), null));
    for (int i = 0; i < 160; i++) {
      var _ = acme.batch(List.of(put(KEY, LARGE), put(KEY, 1)), null);
    }
    assertFirstRevisionIsKept();
  }

  @Test
  void aRootIsNotDelayedWithoutOthersOrBelowItsRate() {
    flood(acme).forEach(TenantHistoryTest::assertAtOnce);

    assertAtOnce(beta.put(put(KEY, 1), null));
    millis.addAndGet(2_000);
    for (int i = 0; i < 160; i++) {
      assertAtOnce(acme.put(put(KEY, LARGE), null));
      millis.addAndGet(260);
    }
  }

  /** The replicated time stands still until the leader's clock has reached it again. */
  @Test
  void theLimitHoldsAsBeforeAfterTheClockWasSetBack() {
    assertAtOnce(beta.put(put(KEY, 1), null));
    millis.addAndGet(-3_600_000);
    for (int i = 0; i < 40; i++) {
      assertAtOnce(acme.put(put(KEY, LARGE), null));
      millis.addAndGet(260);
    }
    assertEquals(OVERLOADED, flood(acme).getLast().getNow(null));
  }

  @Test
  void newKeysAreNotDelayedAndTheirDeletionOnlyDelays() {
    assertAtOnce(beta.put(put(KEY, 1), null));
    for (int i = 0; i < 160; i++) {
      assertAtOnce(acme.put(put(Key.of("k" + i), LARGE), null));
    }
    for (int i = 0; i < 160; i++) {
      assertAtOnce(acme.delete(Key.of("k" + i), Precondition.NONE, null));
    }

    assertFalse(acme.put(put(KEY, 1), null).isDone());
    millis.addAndGet(1_001);
    assertAtOnce(acme.put(put(KEY, 1), null));
  }

  @Test
  void aWriteLooksForItsGroupAgainIfKeysMovedWhileItWaited() {
    assertAtOnce(beta.put(put(KEY, 1), null));
    CompletableFuture<WriteReply> delayed = firstDelayed(flood(acme));

    KeyRange other = KeyRange.prefix(new byte[] {'x'});
    for (ShardCommand step :
        List.of(
            new ShardCommand.Add(other, Map.of("n1", "host:1"), false),
            new ShardCommand.Discard(1, other, 1))) {
      assertAtOnce(live.groupCommit().submit(new Command.ShardOp(step)));
    }
    assertTrue(live.machine().ownership().owns(Key.of("t/acme/k")));
    delays.complete(null);

    assertEquals(new WriteReply.Refused(Refusal.MOVED), delayed.join());
  }
}
