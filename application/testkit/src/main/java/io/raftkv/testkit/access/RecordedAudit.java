package io.raftkv.testkit.access;

import io.raftkv.application.port.auth.AuditEvent;
import io.raftkv.application.port.auth.AuditLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Keeps the events of the audit log in memory. Thread-safe. */
public final class RecordedAudit implements AuditLog {
  private final List<AuditEvent> events = new CopyOnWriteArrayList<>();

  public RecordedAudit() {}

  @Override
  public void record(AuditEvent event) {
    events.add(event);
  }

  /** Returns all events, in order. */
  public List<AuditEvent> events() {
    return events;
  }

  /** Returns each event as {@code who action object VERDICT reason}. */
  public List<String> lines() {
    return events.stream()
        .map(
            event ->
                String.join(
                    " ",
                    event.who(),
                    event.action(),
                    event.object(),
                    event.verdict().name(),
                    event.reason()))
        .toList();
  }
}
