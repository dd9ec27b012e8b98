package io.raftkv.application.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;

import io.raftkv.application.api.Caller;
import io.raftkv.application.api.Origin;
import io.raftkv.application.api.watch.Watches;
import io.raftkv.application.port.RealTime;
import io.raftkv.application.port.auth.AuditEvent;
import io.raftkv.application.port.auth.AuditLog;
import io.raftkv.domain.access.Action;
import io.raftkv.domain.access.Decision;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NoAuthTest {
  private final AuditLog audit = mock(AuditLog.class);
  private final NoAuth access =
      new NoAuth(mock(StoreProvider.class), mock(Watches.class), audit, RealTime.SCHEDULER);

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
