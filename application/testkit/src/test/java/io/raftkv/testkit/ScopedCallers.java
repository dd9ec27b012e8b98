package io.raftkv.testkit;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.api.kv.KeyValueStore;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.testkit.access.AccessUseCases;

/** Users of a store with limited rights. */
public final class ScopedCallers {
  private static final Origin ORIGIN = Origin.of("192.0.2.1", false, "r1");

  private final TestStore live;

  public ScopedCallers(TestStore live) {
    this.live = live;
    live.access().createFirstAdmin();
  }

  /** Creates the user, and returns the store as the user sees it. */
  public KeyValueStore store(String name, Role role, Scope scope) {
    return live.access().access().store(caller(name, role, scope));
  }

  /** Creates the user, and returns it as a caller who has just logged in. */
  public Caller.Known caller(String name, Role role, Scope scope) {
    Accounts accounts = live.access().accounts();
    String password = "password-of-" + name;
    var _ =
        done(accounts.addUser(admin(), new Accounts.NewUser(name, password, role, scope)).join());
    return login(name);
  }

  /** Logs a user in, with the rights that it has now. */
  public Caller.Known login(String name) {
    Sessions.Session session =
        done(live.access().sessions().login(ORIGIN, name, "password-of-" + name).join());
    return caller(new Credentials.Bearer(session.token()));
  }

  public Caller.Known admin() {
    return caller(new Credentials.ApiKey(AccessUseCases.ADMIN_KEY));
  }

  private Caller.Known caller(Credentials credentials) {
    AuthReply reply = live.access().access().authenticate(credentials, ORIGIN);
    return assertInstanceOf(
        Caller.Known.class, assertInstanceOf(AuthReply.Admitted.class, reply).caller());
  }

  private static <T> T done(AccountReply<T> reply) {
    if (reply instanceof AccountReply.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(reply);
  }
}
