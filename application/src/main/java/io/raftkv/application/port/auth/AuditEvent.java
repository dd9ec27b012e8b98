package io.raftkv.application.port.auth;

/**
 * An action that a caller performed, tried, or was denied. Any text may be empty, and may contain
 * whatever a client has sent.
 *
 * @param who the user's name, or the name that the client gave
 * @param credential the kind of credential, with the id of an API key
 * @param from the client's address
 * @param requestId the id of the request in other logs
 * @param action the requested action
 * @param object the key, user or node that the action concerns
 * @param verdict the result of the action
 * @param reason the reason for the result
 */
public record AuditEvent(
    String who,
    String credential,
    String from,
    String requestId,
    String action,
    String object,
    Verdict verdict,
    String reason) {
  /** The result of an action. */
  public enum Verdict {
    ALLOWED,
    DENIED,
    /** The action was allowed, but did not succeed. */
    FAILED
  }
}
