package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/** Changes of a user's role and scope. */
final class UserRightsTest {
  private static User done(AccountReply<User> reply) {
    if (reply instanceof AccountReply.Done<User>(User user)) {
      return user;
    }
    throw new AssertionError(reply);
  }

  /** Older versions have stored such roles, which no API shows. */
  @Test
  void aRoleBesideAnEmptyScopeDoesNotOutlastIt() {
    try (TestStore live =
        new TestStore(ScriptedLog::new, new Retention(100, 1 << 20), InstantSource.system())) {
      live.access().createFirstAdmin();
      Credentials key = new Credentials.ApiKey(AccessUseCases.ADMIN_KEY);
      AuthReply reply = live.access().access().authenticate(key, Origin.of("127.0.0.1", true, "r"));
      Caller.Known admin =
          assertInstanceOf(
              Caller.Known.class, assertInstanceOf(AuthReply.Admitted.class, reply).caller());
      Accounts accounts = live.access().accounts();
      User ann =
          done(
              accounts
                  .addUser(admin, new Accounts.NewUser("ann", null, Role.WRITE, Scope.NONE))
                  .join());
      assertEquals(Role.READ, done(accounts.setScope(admin, ann.id(), Scope.ALL).join()).role());
    }
  }
}
