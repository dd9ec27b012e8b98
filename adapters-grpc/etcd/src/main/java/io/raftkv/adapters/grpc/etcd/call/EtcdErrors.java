package io.raftkv.adapters.grpc.etcd.call;

import io.grpc.Status;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.api.WriteReply;
import io.raftkv.application.api.kv.ReadFailure;
import io.raftkv.application.problem.Problem;
import io.raftkv.application.problem.Problems;
import io.raftkv.domain.access.Denial;
import io.raftkv.domain.command.Outcome;

/** The errors of etcd's API. Clients recognize many of them by their exact texts. */
public final class EtcdErrors {
  public static final Status COMPACTED =
      error(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted");
  static final Status FUTURE_REVISION =
      error(Status.OUT_OF_RANGE, "mvcc: required revision is a future revision");
  static final Status NO_KEY = error(Status.INVALID_ARGUMENT, "key is not provided");
  public static final Status KEY_NOT_FOUND = error(Status.INVALID_ARGUMENT, "key not found");
  public static final Status VALUE_PROVIDED = error(Status.INVALID_ARGUMENT, "value is provided");
  public static final Status LEASE_PROVIDED = error(Status.INVALID_ARGUMENT, "lease is provided");
  public static final Status TOO_MANY_OPERATIONS =
      error(Status.INVALID_ARGUMENT, "too many operations in txn request");
  public static final Status DUPLICATE_KEY =
      error(Status.INVALID_ARGUMENT, "duplicate key given in txn request");
  public static final Status TOO_LARGE = error(Status.INVALID_ARGUMENT, "request is too large");
  public static final Status INVALID_SORT = error(Status.INVALID_ARGUMENT, "invalid sort option");
  public static final Status MALFORMED_DOWNGRADE =
      error(Status.INVALID_ARGUMENT, "wrong downgrade target version format");
  public static final Status INVALID_DOWNGRADE =
      error(Status.INVALID_ARGUMENT, "invalid downgrade target version");
  public static final Status NO_USER = error(Status.INVALID_ARGUMENT, "user name is empty");
  public static final Status WRONG_PASSWORD =
      error(Status.INVALID_ARGUMENT, "authentication failed, invalid user ID or password");
  public static final Status LEASE_NOT_FOUND = error(Status.NOT_FOUND, "requested lease not found");
  static final Status LEASE_EXISTS = error(Status.FAILED_PRECONDITION, "lease already exists");
  public static final Status LEASE_TOO_LONG = error(Status.OUT_OF_RANGE, "too large lease TTL");
  public static final Status AUTH_DISABLED =
      error(Status.FAILED_PRECONDITION, "authentication is not enabled");
  public static final Status INVALID_TOKEN = error(Status.UNAUTHENTICATED, "invalid auth token");
  public static final Status DENIED = error(Status.PERMISSION_DENIED, "permission denied");
  public static final Status NO_LEADER = error(Status.UNAVAILABLE, "no leader");
  static final Status NOT_CAUGHT_UP =
      error(Status.UNAVAILABLE, "this node has not caught up since its start; retry later");
  public static final Status TIMED_OUT = error(Status.UNAVAILABLE, "request timed out");
  public static final Status STOPPED = error(Status.UNAVAILABLE, "server stopped");
  static final Status TOO_MANY_REQUESTS = error(Status.RESOURCE_EXHAUSTED, "too many requests");
  static final Status NO_SPACE = error(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded");
  public static final Status BAD_TRANSFEREE =
      error(Status.FAILED_PRECONDITION, "bad leader transferee");
  public static final Status MEMBER_NOT_FOUND = error(Status.NOT_FOUND, "member not found");

  private static final String START = "etcdserver: ";

  private EtcdErrors() {}

  private static Status error(Status code, String text) {
    return code.withDescription(START + text);
  }

  /** Returns the error of a request that this server does not support, or that is not valid. */
  public static EtcdException unsupported(String text) {
    return new EtcdException(error(Status.FAILED_PRECONDITION, text));
  }

  public static Status of(ReadFailure failure) {
    return switch (failure) {
      case ReadFailure.Compacted _, ReadFailure.TimeCompacted _ -> COMPACTED;
      case ReadFailure.Damaged _ -> error(Status.DATA_LOSS, Problems.of(failure).message());
      case ReadFailure.NotYet _, ReadFailure.FutureTime _, ReadFailure.AmbiguousTime _ ->
          FUTURE_REVISION;
      case ReadFailure.Denied(Denial why) -> of(why);
      case ReadFailure.Refused(Refusal why) -> of(why);
    };
  }

  public static Status of(Denial why) {
    return switch (why) {
      case NO_CREDENTIAL -> NO_USER;
      case NO_USER, USER_DISABLED, NO_KEY, KEY_EXPIRED, TOKEN_REVOKED -> INVALID_TOKEN;
      case ROLE, SCOPE, OWNER, ABOVE_OWN -> DENIED;
    };
  }

  /** Returns the error of a request that was not taken. Clients go on to another node. */
  public static Status of(Refusal why) {
    return switch (why) {
      case NO_LEADER -> NO_LEADER;
      case OVERLOADED -> TOO_MANY_REQUESTS;
      case STORE_FULL, OVER_QUOTA, DISK_FULL -> NO_SPACE;
      case TIMED_OUT -> TIMED_OUT;
      case TOO_LARGE -> TOO_LARGE;
      case SHUTTING_DOWN -> STOPPED;
      case LOG_STALLED,
          LOG_FAILED,
          RECOVERING,
          REMOVED,
          DIVERGED,
          OUTDATED,
          UPGRADING,
          MOVED,
          NOT_PRIMARY ->
          of(Problems.of(why));
    };
  }

  /** Returns the error of a write that changed nothing, or whose outcome is unknown. */
  public static Status of(WriteReply reply) {
    return switch (reply) {
      case WriteReply.Applied(Outcome outcome) -> of(outcome);
      case WriteReply.Denied(Denial why) -> of(why);
      case WriteReply.Refused(Refusal why) -> of(why);
      case WriteReply.Unknown _ -> TIMED_OUT;
    };
  }

  private static Status of(Outcome outcome) {
    return switch (outcome) {
      case Outcome.LeaseNotFound _ -> LEASE_NOT_FOUND;
      case Outcome.LeaseExists _ -> LEASE_EXISTS;
      case Outcome.KeyNotFound _ -> KEY_NOT_FOUND;
      case Outcome.AlreadyCompacted _ -> COMPACTED;
      case Outcome.RevisionNotReached _ -> FUTURE_REVISION;
      default -> of(Problems.of(new WriteReply.Applied(outcome)));
    };
  }

  /** Returns the error for a problem. Of those, etcd has only the overload. */
  public static Status of(Problem problem) {
    if (problem.equals(Problems.of(Refusal.OVERLOADED))) {
      return TOO_MANY_REQUESTS;
    }
    Status code =
        switch (problem.kind()) {
          case INVALID, TOO_LARGE -> Status.INVALID_ARGUMENT;
          case UNAUTHENTICATED -> Status.UNAUTHENTICATED;
          case FORBIDDEN -> Status.PERMISSION_DENIED;
          case NOT_FOUND -> Status.NOT_FOUND;
          case CONFLICT, REUSED_ID, PRECONDITION_FAILED -> Status.FAILED_PRECONDITION;
          case COMPACTED, FUTURE_REVISION -> Status.OUT_OF_RANGE;
          case TOO_MANY, NO_ROOM -> Status.RESOURCE_EXHAUSTED;
          case UNAVAILABLE, OUTCOME_UNKNOWN -> Status.UNAVAILABLE;
          case INTERNAL -> Status.INTERNAL;
        };
    return error(code, problem.message());
  }
}
