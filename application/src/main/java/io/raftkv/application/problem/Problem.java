package io.raftkv.application.problem;

import java.util.Map;
import java.util.function.Function;

/**
 * The reason why a request did not succeed, for every API.
 *
 * @param code a stable code for programs
 * @param message a text for people: what happened, and what to do next if that is the same in every
 *     API
 * @param remedy what to do next, if that differs between the APIs
 * @param details the numbers that programs need to continue
 */
public record Problem(
    Kind kind, String code, String message, Remedy remedy, Map<String, String> details) {
  public Problem {
    details = Map.copyOf(details);
  }

  /** Creates a problem without a remedy. */
  public Problem(Kind kind, String code, String message, Map<String, String> details) {
    this(kind, code, message, Remedy.NONE, details);
  }

  /** Creates a problem without details. */
  public Problem(Kind kind, String code, String message, Remedy remedy) {
    this(kind, code, message, remedy, Map.of());
  }

  /** Creates a problem without a remedy and without details. */
  public Problem(Kind kind, String code, String message) {
    this(kind, code, message, Remedy.NONE);
  }

  /**
   * Returns the whole text for people.
   *
   * @param words puts a remedy into the words of one API
   */
  public String text(Function<Remedy, String> words) {
    return remedy == Remedy.NONE ? message : message + "; " + words.apply(remedy);
  }

  /** The kind of a problem, for programs that do not know its code. */
  public enum Kind {
    /** The request is invalid. */
    INVALID,
    /** The caller is not known. */
    UNAUTHENTICATED,
    /** The caller may not do this. */
    FORBIDDEN,
    /** The object of the request does not exist. */
    NOT_FOUND,
    /** The request conflicts with the present state. */
    CONFLICT,
    /** The request has the idempotency key of another request. */
    REUSED_ID,
    /** A condition of the request does not hold. */
    PRECONDITION_FAILED,
    /** The requested revision or history is no longer kept. */
    COMPACTED,
    /** The store has not reached the requested revision yet. */
    FUTURE_REVISION,
    /** The request is larger than allowed. */
    TOO_LARGE,
    /** The client sent too many requests, and should send fewer. */
    TOO_MANY,
    /** The store is full until something is deleted. Nothing was changed. */
    NO_ROOM,
    /** Nothing was changed, and the same request may be sent again. */
    UNAVAILABLE,
    /** The request may have been carried out, or may still be. */
    OUTCOME_UNKNOWN,
    /** The request failed because of an error in the server. */
    INTERNAL
  }
}
