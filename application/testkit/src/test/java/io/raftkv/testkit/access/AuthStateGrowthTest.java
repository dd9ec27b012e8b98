package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The limits on the growth of the auth state, of which each shard has a copy. */
final class AuthStateGrowthTest {
  private static final Origin HERE = Origin.of("127.0.0.1", true, "r1");

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(100, 1 << 20), InstantSource.system());

  @AfterEach
  void close() {
    live.close();
  }

  private Caller.Known caller(Credentials credentials) {
    AuthReply reply = live.access().access().authenticate(credentials, HERE);
    return assertInstanceOf(
        Caller.Known.class, assertInstanceOf(AuthReply.Admitted.class, reply).caller());
  }

  private long largeKeysOf(Caller.Known caller) {
    Accounts.NewKey key =
        new Accounts.NewKey("k", Role.READ, Scope.of(List.of(Key.of("s".repeat(8_000)))), null);
    return IntStream.range(0, 50)
        .filter(
            _ -> live.access().accounts().addKey(caller, key).join() instanceof AccountReply.Done)
        .count();
  }

  @Test
  void theApiKeysOfAReaderAreBoundedInBytes() {
    live.access().createFirstAdmin();
    Caller.Known admin = caller(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY));
    Accounts.NewUser ann = new Accounts.NewUser("ann", "password-of-ann", Role.READ, Scope.ALL);
    var _ = live.access().accounts().addUser(admin, ann).join();
    if (!(live.access().sessions().login(HERE, "ann", "password-of-ann").join()
        instanceof AccountReply.Done<Sessions.Session>(Sessions.Session session))) {
      throw new AssertionError("no login");
    }
    assertEquals(32, largeKeysOf(caller(new Credentials.Bearer(session.token()))));
    assertEquals(50, largeKeysOf(admin));
  }
}
