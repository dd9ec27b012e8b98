package io.raftkv.system.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.application.api.kv.LeaseReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.application.api.kv.ReadReply;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.command.Command;
import io.raftkv.domain.command.Outcome;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The behaviour of leases, whichever log the store has and whichever node gets the request. */
abstract class LeasesContract {
  static final Duration SHORT = Leases.TIME_TO_LIVE_MIN;
  static final Duration LONG = Duration.ofMinutes(5);

  /** Returns a view of the store; each call may return that of another node. */
  abstract KeyValueStore store();

  static <T> T done(CompletableFuture<LeaseReply<T>> reply) {
    return switch (reply.join()) {
      case LeaseReply.Done<T>(T result) -> result;
      case LeaseReply.Failed<T>(WriteReply why) -> throw new AssertionError(why);
    };
  }

  static <T> void assertFails(Outcome why, CompletableFuture<LeaseReply<T>> reply) {
    assertEquals(new LeaseReply.Failed<>(new WriteReply.Applied(why)), reply.join());
  }

  private static KeyRanges scope(String prefix) {
    return Scope.of(List.of(Key.of(prefix))).ranges();
  }

  final long grant(Duration timeToLive) {
    Leases.Held lease = done(store().leases().grant(timeToLive, Leases.ANY_ID));
    assertEquals(timeToLive, lease.timeToLive());
    return lease.id();
  }

  final Outcome put(String key, long lease) {
    Command.Put put =
        new Command.Put(Key.of(key), Value.of(key), Command.NO_DEADLINE, Precondition.NONE, lease);
    return assertInstanceOf(WriteReply.Applied.class, store().put(put, null).join()).outcome();
  }

  final boolean exists(String key) {
    return store().get(Key.of(key), ReadConsistency.LINEARIZABLE).join() instanceof ReadReply.Found;
  }

  @Test
  void keysLiveAndLeaveWithTheirLease() {
    long lease = grant(LONG);
    for (String key : List.of("kept/b", "kept/a", "other")) {
      assertInstanceOf(Outcome.Written.class, put(key, lease));
    }
    Leases.LeaseDetails shown = done(store().leases().show(lease, 2));
    assertEquals(List.of(Key.of("kept/a"), Key.of("kept/b")), shown.keys());
    assertTrue(shown.hasMoreKeys());
    assertEquals(LONG, shown.lease().timeToLive());
    assertTrue(shown.lease().remaining().compareTo(LONG) <= 0);
    Leases scoped = store().leases().within(scope("oth"));
    assertEquals(List.of(Key.of("other")), done(scoped.show(lease, 9)).keys());
    assertEquals(3, done(store().leases().revoke(lease)).keys());
    assertTrue(!exists("kept/a") && !exists("kept/b") && !exists("other"));
    assertFails(new Outcome.LeaseNotFound(), store().leases().show(lease, 9));
  }

  @Test
  void unknownAndExistingLeasesAreReported() {
    long lease = grant(LONG);
    assertFails(new Outcome.LeaseExists(), store().leases().grant(SHORT, lease));
    done(store().leases().revoke(lease));
    assertFails(new Outcome.LeaseNotFound(), store().leases().revoke(lease));
    assertFails(new Outcome.LeaseNotFound(), store().leases().renew(lease));
    assertEquals(new Outcome.LeaseNotFound(), put("unattached", lease));
    assertEquals(lease, done(store().leases().grant(SHORT, lease)).id());
  }

  @Test
  void theTimeToLiveHasBounds() {
    Leases leases = store().leases();
    assertEquals(SHORT, done(leases.grant(Duration.ZERO, Leases.ANY_ID)).timeToLive());
    Leases.Held longest = done(leases.grant(Duration.ofSeconds(Long.MAX_VALUE), Leases.ANY_ID));
    assertEquals(Leases.TIME_TO_LIVE_MAX, longest.timeToLive());
    done(leases.revoke(longest.id()));
  }

  @Test
  void aLeaseEndsOnceNobodyRenewsIt() {
    long renewed = grant(SHORT.multipliedBy(3));
    long left = grant(SHORT);
    long granted = System.nanoTime();
    put("renewed", renewed);
    put("left", left);
    TestNodes.await(
        "the lease ends",
        () -> {
          assertEquals(SHORT.multipliedBy(3), done(store().leases().renew(renewed)).timeToLive());
          return !exists("left");
        });
    assertTrue(System.nanoTime() - granted >= SHORT.toNanos() / 2, "not long before its time");
    assertTrue(exists("renewed"));
    TestNodes.await("the other lease ends, too", () -> !exists("renewed"));
  }

  @Test
  void leasesAreListedInPages() {
    List<Long> ids = List.of(11L, 12L, 13L);
    for (long id : ids) {
      done(store().leases().grant(LONG, id));
    }
    put("listed", 12);
    put("hidden", 13);
    Leases.Page first = done(store().leases().list(10, 2));
    assertEquals(List.of(11L, 12L), first.leases().stream().map(Leases.Held::id).toList());
    assertTrue(first.hasMore());
    Leases scoped = store().leases().within(scope("listed"));
    List<Long> visible = done(scoped.list(10, 100)).leases().stream().map(Leases.Held::id).toList();
    assertTrue(visible.containsAll(List.of(11L, 12L)) && !visible.contains(13L), "no foreign key");
    ids.forEach(id -> done(store().leases().revoke(id)));
  }
}
