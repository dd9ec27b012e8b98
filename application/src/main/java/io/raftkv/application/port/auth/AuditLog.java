package io.raftkv.application.port.auth;

/** Records who did what. Thread-safe. */
@FunctionalInterface
public interface AuditLog {
  /** An audit log that records nothing. */
  AuditLog NONE = event -> {};

  /**
   * Records the event. When this method returns, the record survives the end of the process, but
   * not of the machine. This method never throws. If the record cannot be written, the
   * implementation reports that elsewhere, and the server continues.
   */
  void record(AuditEvent event);
}
