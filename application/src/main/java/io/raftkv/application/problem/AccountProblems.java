package io.raftkv.application.problem;

import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.problem.Problem.Kind;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.User;
import java.time.Duration;
import java.util.Map;

/** Maps failed requests about users, passwords, tokens and API keys to {@link Problem}s. */
public final class AccountProblems {
  private AccountProblems() {}

  /**
   * Returns the problem that the reply reports.
   *
   * @throws IllegalArgumentException if the reply reports success
   */
  public static Problem of(AccountReply<?> reply) {
    return switch (reply) {
      case AccountReply.Done<?> _ -> throw new IllegalArgumentException("the request succeeded");
      case AccountReply.Invalid<?>(String code, String reason) -> Problems.invalid(code, reason);
      case AccountReply.Refused<?>(AccessRefusal why) -> of(why);
      case AccountReply.Denied<?>(var why) -> Problems.of(why);
      case AccountReply.NotKnown<?> _ ->
          new Problem(
              Kind.UNAUTHENTICATED,
              "unauthenticated",
              "username and password do not belong together");
      case AccountReply.NotNeeded<?> _ -> disabled();
      case AccountReply.Throttled<?>(Duration retryAfter) -> throttled(retryAfter);
      case AccountReply.Unavailable<?>(var why) -> Problems.of(why);
      case AccountReply.Unknown<?>(String reason) ->
          new Problem(
              Kind.OUTCOME_UNKNOWN,
              "outcome_unknown",
              "the change may or may not have been made; look before you retry: " + reason);
    };
  }

  private static Problem throttled(Duration retryAfter) {
    long seconds = Math.max(1, retryAfter.plusMillis(999).toSeconds());
    return new Problem(
        Kind.TOO_MANY,
        "too_many_attempts",
        "there were too many attempts; wait " + seconds + " s, then try again",
        Map.of("retry_after_seconds", Long.toString(seconds)));
  }

  /** Returns the problem of a change that the auth state does not allow. */
  public static Problem of(AccessRefusal why) {
    return switch (why) {
      case NAME_TAKEN -> conflict("username_taken", "a user has that name; choose another one");
      case NO_SUCH_USER -> notFound("user_not_found", "there is no such user; list the users");
      case NO_SUCH_KEY ->
          notFound("api_key_not_found", "there is no such API key; list the API keys");
      case KEY_TAKEN ->
          conflict(
              "api_key_taken", "this API key exists already; give another key, or leave it out");
      case LAST_ADMIN ->
          conflict(
              "last_admin", "nobody would be left who can manage users; make another admin first");
      case USERS_EXIST -> conflict("already_founded", "there are users already");
      case TOO_MANY_USERS ->
          conflict(
              "too_many_users", "there are as many users as the store can hold; delete one first");
      case TOO_MANY_KEYS ->
          conflict(
              "too_many_api_keys",
              "you have as many API keys, or as large scopes in them, as a user may have; revoke one first");
      case PASSWORD_CHANGED ->
          conflict("password_changed", "the password was changed meanwhile; log in again");
      case USER_CHANGED -> userChanged();
      case SCOPED_ADMIN ->
          Problems.invalid(
              "scoped_admin", "an admin reaches all keys: give no scopes, or another role");
      case ROLE_TAKEN -> conflict("role_taken", "a role has that name; choose another one");
      case NO_SUCH_ROLE -> notFound("role_not_found", "there is no such role; list the roles");
      case ROLE_NOT_GIVEN -> notFound("role_not_granted", "the user does not have that role");
      case NO_SUCH_PERMISSION ->
          notFound(
              "permission_not_found",
              "the role has no permission for exactly this range of keys; look at the role");
      case TOO_MANY_ROLES ->
          conflict("too_many_roles", "there are as many roles as the store can hold");
      case TOO_MANY_PERMISSIONS ->
          conflict(
              "too_many_permissions",
              "a role has at most "
                  + NamedRole.PERMISSIONS_MAX
                  + " permissions, and "
                  + NamedRole.BYTES_MAX
                  + " bytes of keys in them; add another role");
      case TOO_MANY_ROLES_OF_USER ->
          conflict("too_many_roles", "a user has at most " + User.ROLES_MAX + " roles");
      case NO_ROOT_USER ->
          conflict(
              "root_missing",
              "there is no enabled user root, who could manage users; add or enable it");
      case ROOT_IS_NO_ADMIN ->
          conflict("root_missing", "the user root is no admin; give it the role root");
      case ROOT_IS_NEEDED ->
          conflict(
              "root_needed",
              "the user root and the role root stay while the store demands credentials");
    };
  }

  /** Returns the problem of a request about users at a server without access control. */
  public static Problem disabled() {
    return conflict(
        "auth_disabled",
        "access control is off at this server; start it with --auth and auth.jwt_secret to have users");
  }

  private static Problem userChanged() {
    return new Problem(
        Kind.PRECONDITION_FAILED,
        "user_changed",
        "somebody has changed the user meanwhile, so nothing was done; read the user again");
  }

  private static Problem conflict(String code, String message) {
    return new Problem(Kind.CONFLICT, code, message);
  }

  private static Problem notFound(String code, String message) {
    return new Problem(Kind.NOT_FOUND, code, message);
  }
}
