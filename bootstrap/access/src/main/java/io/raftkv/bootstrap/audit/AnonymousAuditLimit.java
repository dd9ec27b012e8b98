package io.raftkv.bootstrap.audit;

import io.raftkv.application.port.auth.AuditEvent;
import java.time.InstantSource;

/**
 * A rate limit on the audit events of denied unauthenticated callers: 50 a second, so that they
 * cannot push the events that matter out of the files. Thread-safe.
 */
final class AnonymousAuditLimit {
  private static final int PER_SECOND = 50;

  private final InstantSource clock;
  // Guarded by this.
  private long second;
  private int written;
  private long suppressed;

  AnonymousAuditLimit(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns whether the event may be written, and counts it as suppressed if not. */
  synchronized boolean admits(AuditEvent event) {
    if (event.verdict() != AuditEvent.Verdict.DENIED || !isUnauthenticated(event)) {
      return true;
    }
    long now = clock.millis() / 1000;
    if (now != second) {
      second = now;
      written = 0;
    }
    if (written < PER_SECOND) {
      written++;
      return true;
    }
    suppressed++;
    return false;
  }

  /** Returns whether the caller is unauthenticated, or failed to log in with a password. */
  private static boolean isUnauthenticated(AuditEvent event) {
    return event.who().isEmpty() || event.credential().equals("password");
  }

  /** Returns the number of events suppressed since the last call. */
  synchronized long takeSuppressed() {
    long count = suppressed;
    suppressed = 0;
    return count;
  }
}
