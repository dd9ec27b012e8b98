package io.raftkv.application.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.Leases;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.Value;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LockAttemptTest {
  /** The caller has named no lease, so it could do nothing with "lease not found". */
  @Test
  void aLeaseOfTheAttemptThatEndsAtOnceIsALostLock() {
    Set<LockReply<?>> replies = new HashSet<>();
    for (long seed = 0; seed < 50; seed++) {
      LockFixture fixture = new LockFixture(seed, 100);
      var request =
          new Locks.Request(
              Key.of("job"),
              Leases.ANY_ID,
              Duration.ofSeconds(5),
              Value.EMPTY,
              Locks.UNLIMITED,
              false);
      var reply = fixture.locks.acquire(request).reply();
      while (fixture.machine.leases().all().isEmpty()) {
        fixture.step();
      }
      var _ = fixture.store.leases().revoke(fixture.machine.leases().all().getFirst().id());
      fixture.settle();
      replies.add(reply.join());
    }
    // Other attempts got as far as the renewal, which nobody serves in this fixture.
    replies.remove(new LockReply.Failed<>(new WriteReply.Refused(Refusal.SHUTTING_DOWN)));
    assertEquals(Set.of(new LockReply.Lost<>()), replies);
  }

  /** The abandoned request may be an earlier one, whose write was held up. */
  @Test
  void anAbandonedRequestLeavesTheLockThatItsLeaseHolds() {
    LockFixture fixture = new LockFixture(1, 100);
    var holder = acquire(fixture, 1);
    assertInstanceOf(LockReply.Done.class, holder.reply().join());

    fixture.locks.acquire(request(1)).cancel();
    fixture.settle();
    assertEquals(List.of("job/1"), fixture.keys());
  }

  @Test
  void aRepeatedRequestThatIsAbandonedLeavesTheQueue() {
    LockFixture fixture = new LockFixture(1, 100);
    var _ = acquire(fixture, 1);
    var first = acquire(fixture, 2);
    var repeated = acquire(fixture, 2);

    first.cancel();
    fixture.settle();
    assertEquals(List.of("job/1", "job/2"), fixture.keys());
    repeated.cancel();
    fixture.settle();
    assertEquals(List.of("job/1"), fixture.keys());
  }

  @Test
  void onlyALockWithOtherKeysNeedsARead() {
    LockFixture fixture = new LockFixture(1, 100);
    var holder = assertInstanceOf(LockReply.Done.class, acquire(fixture, 1).reply().join());
    assertEquals(0, fixture.barriers);

    var shown = fixture.locks.show(Key.of("job"));
    fixture.settle();
    var queue = (Locks.Queue) assertInstanceOf(LockReply.Done.class, shown.join()).result();
    assertEquals(List.of(((Locks.Acquired) holder.result()).contender()), queue.contenders());
    assertFalse(acquire(fixture, 2).reply().isDone());
  }

  @Test
  void onlyARequestThatIsNotSettledCanJoinAgainAfterItsRelease() {
    Set<String> ends = new HashSet<>();
    for (long seed = 0; seed < 1_000; seed++) {
      LockFixture fixture = new LockFixture(seed, 100);
      var _ = fixture.store.leases().grant(Duration.ofSeconds(5), 1);
      fixture.settle();
      fixture.faults = 50;
      var request = fixture.locks.acquire(request(1));
      while (!request.reply().isDone()) {
        fixture.step();
      }
      if (request.reply().join() instanceof LockReply.Done<Locks.Acquired>(var won)) {
        fixture.faults = 0;
        var _ = fixture.locks.release(Key.of("job"), 1, won.contender().token());
        fixture.settle();
        ends.add((request.isSettled() ? "settled " : "open ") + fixture.keys());
      }
    }
    assertEquals(Set.of("settled []", "open []", "open [job/1]"), ends);
  }

  private static Locks.Pending<Locks.Acquired> acquire(LockFixture fixture, long lease) {
    var _ = fixture.store.leases().grant(Duration.ofSeconds(5), lease);
    fixture.settle();
    var request = fixture.locks.acquire(request(lease));
    fixture.settle();
    return request;
  }

  private static Locks.Request request(long lease) {
    return new Locks.Request(
        Key.of("job"), lease, Duration.ZERO, Value.EMPTY, Locks.UNLIMITED, false);
  }
}
