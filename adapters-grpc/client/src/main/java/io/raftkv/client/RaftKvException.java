package io.raftkv.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a call. The client throws no other exceptions, except {@link
 * IllegalArgumentException} for an invalid argument and {@link IllegalStateException} for misuse of
 * the client.
 *
 * <p>{@link #outcome} tells whether a failed write may have been applied. {@link #code} is stable
 * and meant for programs. The section "Errors" of {@code docs/http-api.md} explains the server's
 * codes. The client adds these: {@value #UNREACHABLE}, {@value #CONNECTION_LOST}, {@value
 * #DEADLINE_EXCEEDED}, {@value #CLOSED}, {@value #INTERRUPTED}, {@value #CANCELLED}, {@value
 * #REQUEST_TOO_LARGE}, {@value #RESPONSE_TOO_LARGE}, {@value #TOO_MANY_WRITES}, {@value
 * #CREDENTIALS_FAILED}, {@value #LISTENER_FAILED}, {@value #INTERCEPTOR_FAILED}.
 */
public final class RaftKvException extends RuntimeException {
  /** No endpoint accepted a connection. */
  public static final String UNREACHABLE = "unreachable";

  /** The connection was lost before the answer arrived. */
  public static final String CONNECTION_LOST = "connection_lost";

  /** No answer came in time. */
  public static final String DEADLINE_EXCEEDED = "deadline_exceeded";

  /** The client was closed. */
  public static final String CLOSED = "client_closed";

  /** The waiting thread was interrupted. */
  public static final String INTERRUPTED = "interrupted";

  /** The server, or something between it and the client, cancelled the call. */
  public static final String CANCELLED = "cancelled";

  /** The request is larger than the client or the server allows. The server uses the same code. */
  public static final String REQUEST_TOO_LARGE = "request_too_large";

  /** The answer is larger than {@link RaftKvClientBuilder#maxMessageBytes} allows. */
  public static final String RESPONSE_TOO_LARGE = "response_too_large";

  /** More writes wait for their turn than the client allows. */
  public static final String TOO_MANY_WRITES = "too_many_pending_writes";

  /** The supplier of the token failed, or servers refused the login. */
  public static final String CREDENTIALS_FAILED = "credentials_failed";

  /** The listener of a watch threw an exception. */
  public static final String LISTENER_FAILED = "listener_failed";

  /** An interceptor of the program threw an exception. */
  public static final String INTERCEPTOR_FAILED = "interceptor_failed";

  private static final long serialVersionUID = 1;

  private final String code;
  private final Outcome outcome;
  private final transient @Nullable Facts facts; // null after deserialization

  /**
   * The details of a failure.
   *
   * @param requestId the id of the write, {@code client/sequence}; null if there is none
   */
  record Facts(
      Map<String, String> details, List<FailedAttempt> attempts, @Nullable String requestId) {
    static final Facts NONE = new Facts(Map.of(), List.of(), null);

    Facts {
      details = Map.copyOf(details);
      attempts = List.copyOf(attempts);
    }
  }

  RaftKvException(
      String code, Outcome outcome, String message, Facts facts, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
    this.outcome = outcome;
    this.facts = facts;
  }

  /**
   * Returns a copy with the stack trace of the calling thread, and with this exception as the
   * cause.
   */
  RaftKvException withCallerStack() {
    return new RaftKvException(code, outcome, getMessage(), facts(), this);
  }

  private Facts facts() {
    return facts == null ? Facts.NONE : facts;
  }

  /** Returns what happened, whether a write may have been applied, and what to do next. */
  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  /** Returns the reason for the failure as a stable code, for programs. */
  public String code() {
    return code;
  }

  /** Returns what is known about the effect of the call. */
  public Outcome outcome() {
    return outcome;
  }

  /** Returns the details that the server adds for programs, such as {@code oldest_revision}. */
  public Map<String, String> details() {
    return facts().details();
  }

  /** Returns the failed attempts, oldest first. After many attempts, only the last 16 are kept. */
  public List<FailedAttempt> attempts() {
    return facts().attempts();
  }

  /**
   * Returns the id by which the servers recognise the write, {@code client/sequence}. Empty if the
   * call was not a write, or failed before it had an id.
   */
  public Optional<String> requestId() {
    return Optional.ofNullable(facts().requestId());
  }
}
