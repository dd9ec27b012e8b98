package io.raftkv.application.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.auth.AuthReply;
import io.raftkv.application.api.auth.Credentials;
import io.raftkv.application.port.auth.AuditEvent;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import io.raftkv.testkit.time.RealTime;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SingleKeyAuthTest {
  private static final Origin LOCAL = Origin.of("127.0.0.1", true, "r");

  private final AuditLog audit = mock(AuditLog.class);
  private final SingleKeyAuth access =
      new SingleKeyAuth(
          new Credentials.ApiKey("only this"), mock(), mock(), audit, RealTime.SCHEDULER);

  @Test
  void admitsOnlyTheHolderOfTheKey() {
    for (Credentials other :
        List.of(
            Credentials.NONE,
            new Credentials.ApiKey("only thi"),
            new Credentials.ApiKey(""),
            new Credentials.Bearer("only this"),
            new Credentials.Certificate("only this"))) {
      assertInstanceOf(AuthReply.Rejected.class, access.authenticate(other, LOCAL));
      assertInstanceOf(AuthReply.Rejected.class, access.authenticateFresh(other, LOCAL));
    }
    Credentials key = new Credentials.ApiKey("only this");
    assertInstanceOf(AuthReply.Admitted.class, access.authenticate(key, LOCAL));
    assertInstanceOf(AuthReply.Admitted.class, access.authenticateFresh(key, LOCAL));
  }

  /** The actions that need an admin where access control is on. */
  @Test
  void auditLogRecordsOnlyTheActionsOfAdmins() {
    Caller anyone = new Caller.Unchecked(Origin.of("192.0.2.1", false, "r-1"));
    for (Action action : Action.values()) {
      assertEquals(Decision.ALLOWED, access.permit(anyone, action, "x"));
    }
    for (String action :
        List.of("manage_access", "manage_cluster", "copy_state", "debug", "compact")) {
      verify(audit)
          .record(
              new AuditEvent(
                  "", "", "192.0.2.1", "r-1", action, "x", AuditEvent.Verdict.ALLOWED, ""));
    }
    verifyNoMoreInteractions(audit);
  }
}
