package io.raftkv.testkit.namespace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.admission.CallerShards;
import io.raftkv.application.api.Caller;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.shard.Shard;
import io.raftkv.domain.shard.ShardMap;
import io.raftkv.testkit.ScopedCallers;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which shard a user may call its own. */
final class CallerShardsTest {
  private static final Scope ACME = Scope.rootedAt(Key.of("t/acme/"));
  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(10, 1 << 20), InstantSource.system());
  private final ScopedCallers callers = new ScopedCallers(live);

  @AfterEach
  void close() {
    live.close();
  }

  private static CallerShards in(Caller caller, String prefix) {
    KeyRange range = KeyRange.prefix(prefix.getBytes(StandardCharsets.UTF_8));
    return new CallerShards(
        caller,
        new ShardMap(
            List.of(new Shard(7, range, Shard.Stage.SERVING, 1, 0, Map.of(), 0, false)),
            List.of(),
            List.of()));
  }

  @Test
  void onlyAWriterWhoseRootIsTheWholeShardMayCompact() {
    Caller writer = callers.caller("acme", Role.WRITE, ACME);
    assertTrue(in(writer, "t/acme/").mayCompact());
    assertFalse(in(writer, "t/").mayCompact());
    assertFalse(in(writer, "t/acme/a").mayCompact());
    assertFalse(in(callers.caller("reader", Role.READ, ACME), "t/acme/").mayCompact());
  }

  @Test
  void aUserSeesTheRevisionsOfTheShardWithAllItsKeys() {
    Caller user = callers.caller("acme", Role.READ, ACME);
    assertEquals(7, in(user, "t/").owningGroup());
    assertEquals(7, in(user, "t/acme/").groupOf(KeyRange.ALL));
    assertEquals(CallerShards.FIRST, in(user, "t/acme/a").owningGroup());
    assertEquals(CallerShards.SEVERAL, in(user, "t/acme/a").groupOf(KeyRange.ALL));
    assertEquals(CallerShards.FIRST, in(user, "u").groupOf(KeyRange.ALL));
  }
}
