package io.raftkv.adapters.grpc.etcd.auth;

import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.raftkv.adapters.grpc.etcd.call.CallContext;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdResponder;
import io.raftkv.adapters.grpc.etcd.call.ResponseHeaders;
import io.raftkv.application.admission.Admission;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.api.auth.Sessions;
import io.raftkv.application.api.kv.ReadConsistency;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.AuthDisableRequest;
import io.raftkv.protocol.etcd.AuthDisableResponse;
import io.raftkv.protocol.etcd.AuthEnableRequest;
import io.raftkv.protocol.etcd.AuthEnableResponse;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.AuthRoleAddRequest;
import io.raftkv.protocol.etcd.AuthRoleAddResponse;
import io.raftkv.protocol.etcd.AuthRoleDeleteRequest;
import io.raftkv.protocol.etcd.AuthRoleDeleteResponse;
import io.raftkv.protocol.etcd.AuthRoleGetRequest;
import io.raftkv.protocol.etcd.AuthRoleGetResponse;
import io.raftkv.protocol.etcd.AuthRoleGrantPermissionRequest;
import io.raftkv.protocol.etcd.AuthRoleGrantPermissionResponse;
import io.raftkv.protocol.etcd.AuthRoleListRequest;
import io.raftkv.protocol.etcd.AuthRoleListResponse;
import io.raftkv.protocol.etcd.AuthRoleRevokePermissionRequest;
import io.raftkv.protocol.etcd.AuthRoleRevokePermissionResponse;
import io.raftkv.protocol.etcd.AuthStatusRequest;
import io.raftkv.protocol.etcd.AuthStatusResponse;
import io.raftkv.protocol.etcd.AuthUserAddRequest;
import io.raftkv.protocol.etcd.AuthUserAddResponse;
import io.raftkv.protocol.etcd.AuthUserChangePasswordRequest;
import io.raftkv.protocol.etcd.AuthUserChangePasswordResponse;
import io.raftkv.protocol.etcd.AuthUserDeleteRequest;
import io.raftkv.protocol.etcd.AuthUserDeleteResponse;
import io.raftkv.protocol.etcd.AuthUserGetRequest;
import io.raftkv.protocol.etcd.AuthUserGetResponse;
import io.raftkv.protocol.etcd.AuthUserGrantRoleRequest;
import io.raftkv.protocol.etcd.AuthUserGrantRoleResponse;
import io.raftkv.protocol.etcd.AuthUserListRequest;
import io.raftkv.protocol.etcd.AuthUserListResponse;
import io.raftkv.protocol.etcd.AuthUserRevokeRoleRequest;
import io.raftkv.protocol.etcd.AuthUserRevokeRoleResponse;
import io.raftkv.protocol.etcd.AuthenticateRequest;
import io.raftkv.protocol.etcd.AuthenticateResponse;
import io.raftkv.protocol.etcd.Permission;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** etcd's Auth service, on RaftKV's users, named roles and sessions. */
public final class EtcdAuthService extends AuthGrpc.AuthImplBase {
  /** The permission that etcd shows for the role root, which allows everything. */
  private static final Permission EVERYTHING =
      Permission.newBuilder()
          .setPermType(Permission.Type.READWRITE)
          .setRangeEnd(AuthMessages.TO_THE_END)
          .build();

  private final ResponseHeaders responseHeaders;
  private final Sessions sessions;
  private final boolean renewsTokens;
  private final Accounts accounts;
  private final Roles roles;

  public EtcdAuthService(ResponseHeaders responseHeaders, UseCases useCases, boolean renewsTokens) {
    this.renewsTokens = renewsTokens;
    this.responseHeaders = responseHeaders;
    this.sessions = useCases.sessions();
    this.accounts = useCases.accounts().withAnyPassword();
    this.roles = useCases.roles();
  }

  /** Responds to everybody, since clients find out here whether they must log in. */
  @Override
  public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> client) {
    EtcdResponder.send(
        client,
        roles
            .status()
            .thenApply(
                status ->
                    AuthStatusResponse.newBuilder()
                        .setHeader(responseHeaders.now())
                        .setEnabled(status.enabled())
                        .setAuthRevision(AuthMessages.revision(status))
                        .build()));
  }

  @Override
  public void authenticate(
      AuthenticateRequest request, StreamObserver<AuthenticateResponse> client) {
    CallContext callContext = CallContext.CURRENT.get();
    EtcdResponder.send(
        client,
        responseHeaders
            .tryCatchUp() // another node may just have set the password
            .thenCompose(
                _ ->
                    sessions.login(
                        callContext.origin(),
                        request.getName(),
                        request.getPassword(),
                        renewsTokens))
            .thenCompose(reply -> loggedIn(callContext, EtcdAuthErrors.done(reply).token())));
  }

  private CompletableFuture<AuthenticateResponse> loggedIn(CallContext callContext, String token) {
    CompletableFuture<AuthenticateResponse> response =
        CompletableFuture.completedFuture(
            AuthenticateResponse.newBuilder()
                .setHeader(responseHeaders.now())
                .setToken(token)
                .build());
    return callContext.holderOf(token) instanceof Admission.Granted caller
        ? responseHeaders.inCallerShard(ReadConsistency.STALE, _ -> response).apply(caller)
        : response;
  }

  /** Sends the response, or the error of the reply. */
  private <T, R extends Message> void respond(
      StreamObserver<R> client,
      Function<Caller, CompletableFuture<AccountReply<T>>> request,
      Function<T, R> response) {
    EtcdResponder.of(
        client,
        responseHeaders.inCallerShard(
            granted ->
                request
                    .apply(granted.caller())
                    .thenApply(reply -> response.apply(EtcdAuthErrors.done(reply)))));
  }

  /** Changes the user with this name. */
  private <T> CompletableFuture<AccountReply<T>> withUser(
      Caller caller, String name, Function<User, CompletableFuture<AccountReply<T>>> change) {
    return accounts
        .user(caller, name)
        .thenCompose(reply -> change.apply(EtcdAuthErrors.done(reply)));
  }

  @Override
  public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> client) {
    respond(
        client,
        roles::enableAuth,
        _ -> AuthEnableResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> client) {
    respond(
        client,
        roles::disableAuth,
        _ -> AuthDisableResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> client) {
    respond(
        client,
        caller -> {
          if (request.getName().isEmpty()) {
            throw new EtcdException(EtcdErrors.NO_USER);
          }
          String password = request.getOptions().getNoPassword() ? null : request.getPassword();
          return accounts.addUser(
              caller, new Accounts.NewUser(request.getName(), password, Role.READ, Scope.NONE));
        },
        _ -> AuthUserAddResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> client) {
    respond(
        client,
        caller -> accounts.user(caller, request.getName()),
        user ->
            AuthUserGetResponse.newBuilder()
                .setHeader(responseHeaders.now())
                .addAllRoles(user.roles())
                .build());
  }

  @Override
  public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> client) {
    respond(
        client,
        accounts::users,
        users ->
            AuthUserListResponse.newBuilder()
                .setHeader(responseHeaders.now())
                .addAllUsers(users.stream().map(User::name).toList())
                .build());
  }

  @Override
  public void userDelete(
      AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> client) {
    respond(
        client,
        caller ->
            withUser(caller, request.getName(), user -> accounts.deleteUser(caller, user.id())),
        _ -> AuthUserDeleteResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  /** Changes a password. A user who was added without one keeps none, as in etcd. */
  @Override
  public void userChangePassword(
      AuthUserChangePasswordRequest request,
      StreamObserver<AuthUserChangePasswordResponse> client) {
    // An empty password locks the user out, but only until the next change.
    String password =
        request.getPassword().isEmpty() ? UUID.randomUUID().toString() : request.getPassword();
    respond(
        client,
        caller ->
            withUser(
                caller,
                request.getName(),
                user -> {
                  if (request.getPassword().isEmpty()
                      && !request.getHashedPassword().isEmpty()
                      && !user.passwordHash().isEmpty()) {
                    return accounts.setPasswordHash(
                        caller, user.id(), AuthMessages.hash(request.getHashedPassword()));
                  }
                  return accounts.setPassword(
                      caller, user.id(), user.passwordHash().isEmpty() ? null : password);
                }),
        _ -> AuthUserChangePasswordResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void userGrantRole(
      AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> client) {
    respond(
        client,
        caller ->
            withUser(
                caller,
                request.getUser(),
                user -> roles.grantRole(caller, user.id(), request.getRole())),
        _ -> AuthUserGrantRoleResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void userRevokeRole(
      AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> client) {
    respond(
        client,
        caller ->
            withUser(
                caller,
                request.getName(),
                user ->
                    User.isName(request.getRole())
                        ? roles.revokeRole(caller, user.id(), request.getRole())
                        : CompletableFuture.completedFuture(
                            new AccountReply.Refused<>(AccessRefusal.ROLE_NOT_GIVEN))),
        _ -> AuthUserRevokeRoleResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> client) {
    respond(
        client,
        caller -> {
          if (request.getName().isEmpty()) {
            throw new EtcdException(EtcdAuthErrors.NO_ROLE_NAME);
          }
          return roles.add(caller, request.getName(), List.of());
        },
        _ -> AuthRoleAddResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> client) {
    respond(
        client,
        caller -> roles.role(caller, request.getRole()),
        role -> {
          AuthRoleGetResponse.Builder response =
              AuthRoleGetResponse.newBuilder().setHeader(responseHeaders.now());
          if (role.name().equals(NamedRole.ROOT)) {
            return response.addPerm(EVERYTHING).build();
          }
          role.permissions().forEach(one -> response.addPerm(AuthMessages.permission(one)));
          return response.build();
        });
  }

  @Override
  public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> client) {
    respond(
        client,
        roles::roles,
        all ->
            AuthRoleListResponse.newBuilder()
                .setHeader(responseHeaders.now())
                .addAllRoles(all.stream().map(NamedRole::name).toList())
                .build());
  }

  @Override
  public void roleDelete(
      AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> client) {
    respond(
        client,
        caller -> roles.delete(caller, request.getRole()),
        _ -> AuthRoleDeleteResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void roleGrantPermission(
      AuthRoleGrantPermissionRequest request,
      StreamObserver<AuthRoleGrantPermissionResponse> client) {
    respond(
        client,
        caller -> {
          if (!request.hasPerm()) {
            throw new EtcdException(EtcdAuthErrors.NO_PERMISSION);
          }
          return roles.grantPermission(
              caller, request.getName(), AuthMessages.permission(request.getPerm()));
        },
        _ -> AuthRoleGrantPermissionResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }

  @Override
  public void roleRevokePermission(
      AuthRoleRevokePermissionRequest request,
      StreamObserver<AuthRoleRevokePermissionResponse> client) {
    respond(
        client,
        caller -> {
          KeyRange range = AuthMessages.range(request.getKey(), request.getRangeEnd());
          if (range == null) {
            return roles
                .role(caller, request.getRole())
                .thenApply(
                    role -> {
                      var _ = EtcdAuthErrors.done(role);
                      // No permission has such a range.
                      throw new EtcdException(EtcdAuthErrors.NOT_PERMITTED);
                    });
          }
          return roles.revokePermission(caller, request.getRole(), range);
        },
        _ ->
            AuthRoleRevokePermissionResponse.newBuilder().setHeader(responseHeaders.now()).build());
  }
}
