package io.raftkv.bootstrap.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.raftkv.application.port.auth.AuditEvent;
import io.raftkv.application.port.auth.AuditEvent.Verdict;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class AnonymousAuditLimitTest {
  private final AtomicLong millis = new AtomicLong(1_000_000);
  private final AnonymousAuditLimit limit =
      new AnonymousAuditLimit(() -> Instant.ofEpochMilli(millis.get()));

  private static AuditEvent event(String who, String credential, Verdict verdict) {
    return new AuditEvent(who, credential, "192.0.2.1", "r", "a", "o", verdict, "");
  }

  private long admitted(int times, AuditEvent event) {
    long admitted = 0;
    for (int i = 0; i < times; i++) {
      admitted += limit.admits(event) ? 1 : 0;
    }
    return admitted;
  }

  @Test
  void denialsOfUnauthenticatedCallersAreLimitedPerSecond() {
    assertEquals(50, admitted(200, event("", "api_key", Verdict.DENIED)));
    assertEquals(0, admitted(30, event("admin", "password", Verdict.DENIED)));
    assertEquals(180, limit.takeSuppressed());
    assertEquals(0, limit.takeSuppressed());
    millis.addAndGet(1_000);
    assertEquals(50, admitted(60, event("", "token", Verdict.DENIED)));
  }

  @Test
  void eventsOfUsersAreAlwaysWritten() {
    assertEquals(50, admitted(200, event("", "api_key", Verdict.DENIED)));
    assertTrue(limit.admits(event("ann", "token", Verdict.DENIED)));
    assertTrue(limit.admits(event("admin", "password", Verdict.ALLOWED)));
    assertTrue(limit.admits(event("", "cluster_token", Verdict.ALLOWED)));
  }
}
