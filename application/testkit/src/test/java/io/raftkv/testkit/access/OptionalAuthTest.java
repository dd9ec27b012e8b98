package io.raftkv.testkit.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.access.OptionalAuth;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.AdmissionControl;
import io.raftkv.application.admission.LocalOnly;
import io.raftkv.application.admission.SecurityGate;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.fairness.Fairness;
import io.raftkv.application.port.auth.RateLimiter;
import io.raftkv.application.problem.Problem;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.mvcc.Retention;
import io.raftkv.testkit.ScriptedLog;
import io.raftkv.testkit.TestStore;
import io.raftkv.testkit.time.RealTime;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node that checks credentials, and also serves callers who send none. */
final class OptionalAuthTest {
  private static final Origin ORIGIN = Origin.of("192.0.2.1", false, "r");
  private static final Credentials ADMIN = new Credentials.ApiKey(AccessUseCases.ADMIN_KEY);

  private final TestStore live =
      new TestStore(ScriptedLog::new, new Retention(100, 1 << 20), InstantSource.system());
  private final List<String> attempts = new ArrayList<>();
  private final AdmissionControl admissionControl =
      new AdmissionControl(
          new OptionalAuth(
              live.access(true).access(),
              live.access(false).access(),
              live.machine()::authState,
              (method, outcome) -> attempts.add(method + " " + outcome)),
          RateLimiter.NONE,
          RealTime.SCHEDULER,
          SecurityGate.OPEN,
          LocalOnly.OFF,
          Fairness.withDefaults(RealTime.SCHEDULER));

  @BeforeEach
  void start() {
    live.access().createFirstAdmin();
  }

  @AfterEach
  void stop() {
    live.close();
  }

  private String admit(Credentials credentials, Action action) {
    return switch (admissionControl.admit(credentials, ORIGIN, action, "test")) {
      case Admission.Refused(Problem why) -> why.kind().name();
      case Admission other -> other.getClass().getSimpleName();
    };
  }

  @Test
  void anonymousCallersAreCountedAndManageNoUsers() {
    assertEquals("Granted", admit(Credentials.NONE, Action.WRITE_KEYS));
    assertEquals("Granted", admit(new Credentials.Certificate("no-user"), Action.READ_KEYS));
    assertEquals("UNAUTHENTICATED", admit(Credentials.NONE, Action.MANAGE_ACCESS));
    assertEquals("UNAUTHENTICATED", admit(Credentials.NONE, Action.OWN_ACCOUNT));
    assertEquals(List.of("NONE SUCCESS", "NONE SUCCESS"), attempts);
  }

  @Test
  void aRefusedAnonymousCallerLearnsThatCredentialsAreMissing() {
    Admission admit =
        admissionControl.admit(Credentials.NONE, ORIGIN, Action.MANAGE_ACCESS, "test");
    String message = assertInstanceOf(Admission.Refused.class, admit).why().message();
    assertTrue(message.startsWith("no credential was sent"), message);
  }

  @Test
  void credentialsAreChecked() {
    Caller admin =
        assertInstanceOf(
                Admission.Granted.class,
                admissionControl.admit(ADMIN, ORIGIN, Action.MANAGE_ACCESS, "test"))
            .caller();
    Accounts.NewUser ann = new Accounts.NewUser("ann", null, Role.READ, Scope.ALL);
    assertInstanceOf(AccountReply.Done.class, live.access().accounts().addUser(admin, ann).join());
    assertEquals("FORBIDDEN", admit(new Credentials.Certificate("ann"), Action.WRITE_KEYS));
    assertEquals("UNAUTHENTICATED", admit(new Credentials.ApiKey("wrong"), Action.READ_KEYS));
    assertEquals(List.of(), attempts);
  }
}
