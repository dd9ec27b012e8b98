package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.application.account.AuthStore;
import io.raftkv.application.account.RoleService;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.log.CommitOptions;
import io.raftkv.application.log.GroupCommit;
import io.raftkv.application.log.ReadGate;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.application.port.log.ReplicatedState;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.domain.state.ChangeListener;
import io.raftkv.domain.state.StateMachine;
import io.raftkv.testkit.InMemoryReplicatedLog;
import io.raftkv.testkit.time.RealTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests of the replies to changes of the auth state that wait for the shards. */
final class AuthStateRepliesTest {
  private static final Caller CALLER = new Caller.Unchecked(Origin.of("127.0.0.1", true, "r1"));

  private final CompletableFuture<Boolean> shardsKnow = new CompletableFuture<>();

  private Roles roles() {
    StateMachine machine = new StateMachine(new Retention(100, 1 << 20), ChangeListener.NONE);
    InMemoryReplicatedLog log = new InMemoryReplicatedLog(new ArrayList<>());
    log.start(ReplicatedState.of(machine));
    InstantSource clock = InstantSource.system();
    CommitOptions options =
        new CommitOptions(true, 100, 1 << 20, Duration.ZERO, 100, 1 << 20, Duration.ofSeconds(5));
    return new RoleService(
        new AuthStore(
            false,
            machine::authState,
            new GroupCommit(log, options, clock, System::nanoTime),
            new ReadGate(() -> CompletableFuture.completedFuture(new ReadBarrier.Reached(null))),
            () -> shardsKnow,
            new RecordedAudit(),
            clock,
            () -> true),
        RealTime.environment(clock));
  }

  @Test
  void aChangeSucceedsEvenIfItsObjectIsDeletedBeforeTheReply() {
    Roles roles = roles();
    Permission permission = new Permission(Permission.Type.READ, KeyRange.of(Key.of("a")));
    var added = roles.add(CALLER, "team", List.of());
    var granted = roles.grantPermission(CALLER, "team", permission);
    var deleted = roles.delete(CALLER, "team");
    shardsKnow.complete(true);
    assertEquals(new AccountReply.Done<>(new NamedRole("team", List.of())), added.join());
    assertEquals(
        new AccountReply.Done<>(new NamedRole("team", List.of(permission))), granted.join());
    assertEquals(new AccountReply.Done<>("team"), deleted.join());
  }
}
