package io.raftkv.application.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.lock.LockReply;
import io.raftkv.application.api.lock.Locks;
import io.raftkv.application.port.auth.AuditEvent;
import io.raftkv.application.watch.WatchPermit;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.Value;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A caller who was admitted without credentials. */
final class CallerRevalidatorTest {
  private final AuthState state =
      new StateMachine(new Retention(0, 0), ChangeListener.NONE).authState();
  private final Caller caller =
      new Caller.Unchecked(Origin.of("127.0.0.1", true, "r1"), state.revision());
  private final List<AuditEvent> audited = new ArrayList<>();
  private boolean required;

  private UserAuth access() {
    UserAuth access = mock();
    when(access.callers())
        .thenReturn(new CallerRevalidator(() -> state, () -> required, InstantSource.system()));
    when(access.audit()).thenReturn(new Auditor(audited::add));
    return access;
  }

  @Test
  void staysWhileTheStoreIsOpen() {
    var callers = new CallerRevalidator(() -> state, InstantSource.system());

    assertTrue(callers.isCurrent(caller));
    assertEquals(new CallerRevalidator.Refreshed.Valid(caller), callers.refreshed(caller));
  }

  @Test
  void isRejectedOnceTheNodeRequiresCredentials() {
    var callers = new CallerRevalidator(() -> state, () -> true, InstantSource.system());

    assertFalse(callers.isCurrent(caller));
    assertEquals(
        new CallerRevalidator.Refreshed.Rejected(Denial.NO_CREDENTIAL), callers.refreshed(caller));
  }

  @Test
  void losesItsWatch() {
    WatchPermit permit = new CallerWatchPermit(caller, access());
    assertTrue(permit.isCurrent());

    required = true;

    assertFalse(permit.isCurrent());
    assertEquals(
        new WatchPermit.Verdict.Denied(Denial.NO_CREDENTIAL), permit.authorize(KeyRange.ALL));
    assertEquals(List.of("read_keys"), audited.stream().map(AuditEvent::action).toList());
  }

  @Test
  void givesUpALockThatItGetsTooLate() {
    Key name = Key.of("lock");
    var request = new Locks.Request(name, 1, Duration.ZERO, Value.EMPTY, Locks.UNLIMITED, false);
    var granted = new CompletableFuture<LockReply<Locks.Acquired>>();
    Locks locks = mock();
    Locks.Pending<Locks.Acquired> waiting = mock();
    when(locks.acquire(request)).thenReturn(waiting);
    when(waiting.reply()).thenReturn(granted);
    var reply = new AuthorizingLocks(locks, caller, access()).acquire(request).reply();

    required = true;
    var holder = new Locks.Contender(name, 1, 1, 1, Value.EMPTY);
    granted.complete(new LockReply.Done<>(new Locks.Acquired(holder, null)));

    assertEquals(new LockReply.Failed<>(new WriteReply.Denied(Denial.NO_CREDENTIAL)), reply.join());
    verify(waiting).cancel();
  }
}
