package io.raftkv.adapters.http.routes.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.Preconditions;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Accounts.NewUser;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.problem.AccountProblems;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Privileges;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Precondition;
import io.undertow.util.Headers;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Routes of {@code /auth/users}, by which admins manage users. */
record UserRoutes(Accounts accounts, Roles roles) {
  private static final String PASSWORD = "password";
  private static final String NEW_PASSWORD = "new_password";
  private static final Set<String> USER_FIELDS =
      Set.of("username", PASSWORD, "role", "scopes", "root");
  private static final Set<String> ROLE_FIELDS = Set.of("role");
  private static final Set<String> SCOPE_FIELDS = Set.of("scopes", "root");
  private static final Set<String> UPDATE_FIELDS =
      Set.of("role", "scopes", "root", "named_roles", "disabled");
  private static final Set<String> PASSWORD_FIELDS = Set.of(NEW_PASSWORD);

  /** The approximate size of a user as JSON, without the scopes. */
  private static final int USER_BYTES = 512;

  void list(HttpCall call) {
    AuthResponses.await(call, accounts.users(call.knownCaller()), users -> list(call, users));
  }

  private static void list(HttpCall call, List<User> users) {
    long bytes = USER_BYTES;
    for (User user : users) {
      bytes += USER_BYTES + 6L * user.scope().bytes() + 70L * user.roles().size();
    }
    AuthResponses.list(call, bytes, users, AccountJson::user);
  }

  void get(HttpCall call) {
    AuthResponses.await(
        call, accounts.user(call.knownCaller(), id(call)), user -> respond(call, 200, user));
  }

  private static UUID id(HttpCall call) {
    return AuthResponses.id(call, AccessRefusal.NO_SUCH_USER);
  }

  private static void respond(HttpCall call, int status, User user) {
    call.header(Headers.ETAG, UserUpdates.etag(user));
    call.json(status, json -> AccountJson.user(json, user));
  }

  void add(HttpCall call) {
    AuthResponses.refuseConditions(call);
    KeyDetailRoutes.parseBody(
        call,
        USER_FIELDS,
        body -> {
          boolean alone = AccountJson.isWithoutKeys(body);
          NewUser user =
              new NewUser(
                  AccountJson.required(body, "username"),
                  AccountJson.required(body, PASSWORD),
                  alone ? Role.READ : AccountJson.role(body),
                  alone
                      ? AccountJson.noScope(body, call.options().maxKeyBytes())
                      : AccountJson.userScope(body, call.options().maxKeyBytes()));
          AuthResponses.await(
              call, accounts.addUser(call.knownCaller(), user), added -> respond(call, 201, added));
        });
  }

  void update(HttpCall call) {
    AuthResponses.refuseIdempotencyKey(call);
    Precondition condition = Preconditions.ofPut(call.requestHeaders());
    UUID id = id(call);
    KeyDetailRoutes.parseBody(
        call,
        UPDATE_FIELDS,
        body ->
            AuthResponses.await(
                call,
                accounts.user(call.knownCaller(), id),
                user -> update(call, user, condition, body)));
  }

  private void update(HttpCall call, User user, Precondition condition, JsonNode body) {
    if (!UserUpdates.matches(condition, user)) {
      throw RequestException.of(AccountProblems.of(AccessRefusal.USER_CHANGED));
    }
    Privileges wanted = UserUpdates.merged(user, body, call.options().maxKeyBytes());
    AuthResponses.await(
        call,
        accounts.updateUser(call.knownCaller(), user.id(), user.privileges(), wanted),
        updated -> respond(call, 200, updated));
  }

  void delete(HttpCall call) {
    AuthResponses.refuseConditions(call);
    AuthResponses.await(
        call, accounts.deleteUser(call.knownCaller(), id(call)), user -> call.empty(204));
  }

  void setRole(HttpCall call) {
    AuthResponses.refuseConditions(call);
    UUID id = id(call);
    KeyDetailRoutes.parseBody(
        call,
        ROLE_FIELDS,
        body ->
            AuthResponses.await(
                call,
                AccountJson.isWithoutKeys(body)
                    ? accounts.removeRole(call.knownCaller(), id)
                    : accounts.setRole(call.knownCaller(), id, AccountJson.role(body)),
                user -> respond(call, 200, user)));
  }

  void setScopes(HttpCall call) {
    AuthResponses.refuseConditions(call);
    UUID id = id(call);
    KeyDetailRoutes.parseBody(
        call,
        SCOPE_FIELDS,
        body -> {
          if (!body.has("scopes") && !body.has("root")) {
            throw RequestException.badRequest(
                "invalid_scope", "scopes is missing; an empty array stands for all keys");
          }
          AuthResponses.await(
              call,
              accounts.setScope(
                  call.knownCaller(),
                  id,
                  AccountJson.userScope(body, call.options().maxKeyBytes())),
              user -> respond(call, 200, user));
        });
  }

  void setPassword(HttpCall call) {
    AuthResponses.refuseConditions(call);
    UUID id = id(call);
    KeyDetailRoutes.parseBody(
        call,
        PASSWORD_FIELDS,
        body ->
            AuthResponses.await(
                call,
                accounts.setPassword(
                    call.knownCaller(), id, AccountJson.required(body, NEW_PASSWORD)),
                user -> respondWithMessage(call, "Password changed successfully")));
  }

  void disable(HttpCall call) {
    switched(call, accounts.setDisabled(call.knownCaller(), id(call), true), "User disabled");
  }

  void enable(HttpCall call) {
    switched(call, accounts.setDisabled(call.knownCaller(), id(call), false), "User enabled");
  }

  void grantRole(HttpCall call) {
    changeRole(call, roles::grantRole);
  }

  void revokeRole(HttpCall call) {
    changeRole(call, roles::revokeRole);
  }

  /** Gives a user a named role, or takes one. */
  private interface RoleChange {
    CompletableFuture<AccountReply<User>> apply(Caller caller, UUID user, String role);
  }

  private static void changeRole(HttpCall call, RoleChange change) {
    AuthResponses.refuseConditions(call);
    UUID id = id(call);
    KeyDetailRoutes.parseBody(
        call,
        ROLE_FIELDS,
        body ->
            AuthResponses.await(
                call,
                change.apply(call.knownCaller(), id, AccountJson.required(body, "role")),
                user -> respond(call, 200, user)));
  }

  private static void switched(
      HttpCall call, CompletableFuture<AccountReply<User>> reply, String message) {
    AuthResponses.await(call, reply, user -> respondWithMessage(call, message));
  }

  private static void respondWithMessage(HttpCall call, String message) {
    call.json(200, json -> json.writeStringField("message", message));
  }
}
