package io.raftkv.adapters.grpc.etcd.auth;

import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.problem.AccountProblems;
import io.raftkv.domain.access.AccessRefusal;

/** etcd's errors for requests about users and roles. */
final class EtcdAuthErrors {
  static final Status NO_ROLE_NAME = invalid("role name is empty");
  static final Status NO_PERMISSION = invalid("permission not given");

  /** The error for changes that etcd never allows, such as the deletion of the user root. */
  static final Status INVALID_MANAGEMENT = invalid("invalid auth management");

  static final Status NOT_PERMITTED = failedPrecondition("permission is not granted to the role");

  private EtcdAuthErrors() {}

  private static Status invalid(String text) {
    return Status.INVALID_ARGUMENT.withDescription("etcdserver: " + text);
  }

  private static Status failedPrecondition(String text) {
    return Status.FAILED_PRECONDITION.withDescription("etcdserver: " + text);
  }

  /** Returns the value, or throws the error for a reply without one. */
  static <T> T done(AccountReply<T> reply) {
    return switch (reply) {
      case AccountReply.Done<T>(T value) -> value;
      case AccountReply.Refused<T>(AccessRefusal why) -> throw new EtcdException(of(why));
      case AccountReply.Denied<T>(var why) -> throw new EtcdException(EtcdErrors.of(why));
      case AccountReply.Unavailable<T>(var why) -> throw new EtcdException(EtcdErrors.of(why));
      case AccountReply.NotKnown<T> _ -> throw new EtcdException(EtcdErrors.WRONG_PASSWORD);
      case AccountReply.NotNeeded<T> _ -> throw new EtcdException(EtcdErrors.AUTH_DISABLED);
      case AccountReply.Invalid<T> _, AccountReply.Throttled<T> _, AccountReply.Unknown<T> _ ->
          throw new EtcdException(EtcdErrors.of(AccountProblems.of(reply)));
    };
  }

  private static Status of(AccessRefusal why) {
    return switch (why) {
      case NAME_TAKEN -> failedPrecondition("user name already exists");
      case NO_SUCH_USER -> failedPrecondition("user name not found");
      case ROLE_TAKEN -> failedPrecondition("role name already exists");
      case NO_SUCH_ROLE -> failedPrecondition("role name not found");
      case ROLE_NOT_GIVEN -> failedPrecondition("role is not granted to the user");
      case NO_SUCH_PERMISSION -> NOT_PERMITTED;
      case NO_ROOT_USER -> failedPrecondition("root user does not exist");
      case ROOT_IS_NO_ADMIN -> failedPrecondition("root user does not have root role");
      case ROOT_IS_NEEDED -> INVALID_MANAGEMENT;
      case NO_SUCH_KEY,
          KEY_TAKEN,
          LAST_ADMIN,
          USERS_EXIST,
          TOO_MANY_USERS,
          TOO_MANY_KEYS,
          PASSWORD_CHANGED,
          USER_CHANGED,
          SCOPED_ADMIN,
          TOO_MANY_ROLES,
          TOO_MANY_PERMISSIONS,
          TOO_MANY_ROLES_OF_USER ->
          EtcdErrors.of(AccountProblems.of(why));
    };
  }
}
