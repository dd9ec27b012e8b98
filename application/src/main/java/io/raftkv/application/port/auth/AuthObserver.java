package io.raftkv.application.port.auth;

/**
 * Observes the attempts of callers to authenticate. The method runs on any thread, and must neither
 * block nor throw.
 */
@FunctionalInterface
public interface AuthObserver {
  /** The kind of credential. */
  enum Method {
    PASSWORD,
    TOKEN,
    API_KEY,
    CERTIFICATE,
    NONE
  }

  /** The result of an attempt. */
  enum Outcome {
    SUCCESS,
    FAILURE,
    THROTTLED
  }

  /** An observer that does nothing. */
  AuthObserver NONE = (method, outcome) -> {};

  /** Notes the result of an attempt. */
  void attempt(Method method, Outcome outcome);
}
