package io.raftkv.adapters.grpc.etcd.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.raftkv.adapters.grpc.etcd.fixture.ServedEtcd;
import io.raftkv.application.api.Refusal;
import io.raftkv.application.port.log.ReadBarrier;
import io.raftkv.protocol.etcd.AuthDisableRequest;
import io.raftkv.protocol.etcd.AuthEnableRequest;
import io.raftkv.protocol.etcd.AuthGrpc;
import io.raftkv.protocol.etcd.AuthRoleAddRequest;
import io.raftkv.protocol.etcd.AuthRoleDeleteRequest;
import io.raftkv.protocol.etcd.AuthRoleGetRequest;
import io.raftkv.protocol.etcd.AuthRoleGrantPermissionRequest;
import io.raftkv.protocol.etcd.AuthStatusRequest;
import io.raftkv.protocol.etcd.AuthUserAddRequest;
import io.raftkv.protocol.etcd.AuthUserChangePasswordRequest;
import io.raftkv.protocol.etcd.AuthUserDeleteRequest;
import io.raftkv.protocol.etcd.AuthUserGrantRoleRequest;
import io.raftkv.protocol.etcd.AuthUserListRequest;
import io.raftkv.protocol.etcd.AuthenticateRequest;
import io.raftkv.protocol.etcd.KVGrpc;
import io.raftkv.protocol.etcd.MaintenanceGrpc;
import io.raftkv.protocol.etcd.Permission;
import io.raftkv.protocol.etcd.PutRequest;
import io.raftkv.protocol.etcd.RangeRequest;
import io.raftkv.protocol.etcd.SnapshotRequest;
import io.raftkv.testkit.access.AccessUseCases;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Users, roles and credentials of RaftKV, as clients of etcd see them. */
final class AuthTest {
  private static final String PASSWORD = "a long password";

  private ServedEtcd served;

  @BeforeEach
  void start() throws IOException {
    served = new ServedEtcd(true, null);
  }

  @AfterEach
  void stop() {
    served.close();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static String error(Executable call) {
    StatusRuntimeException error = assertThrows(StatusRuntimeException.class, call);
    return error.getStatus().getCode() + " " + error.getStatus().getDescription();
  }

  private static <S extends AbstractStub<S>> S as(S stub, String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private String login(String name) {
    return login(name, PASSWORD);
  }

  private String login(String name, String password) {
    return login(served, name, password);
  }

  private static String login(ServedEtcd server, String name, String password) {
    return AuthGrpc.newBlockingStub(server.channel)
        .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(password).build())
        .getToken();
  }

  @Test
  void clientsFindOutThatNobodyNeedsToLogIn() throws IOException {
    try (ServedEtcd open = new ServedEtcd()) {
      assertEquals(
          "FAILED_PRECONDITION etcdserver: authentication is not enabled",
          error(() -> login(open, "admin", PASSWORD)));
    }
  }

  /** RaftKV's own gRPC API refuses a repeated header instead. */
  @Test
  void theLastOfSeveralApiKeysCounts() {
    assertEquals(0, rangeWithApiKeys("wrong", AccessUseCases.ADMIN_KEY));
    assertEquals(
        "UNAUTHENTICATED etcdserver: invalid auth token",
        error(() -> rangeWithApiKeys(AccessUseCases.ADMIN_KEY, "wrong")));
  }

  private long rangeWithApiKeys(String... keys) {
    Metadata headers = new Metadata();
    for (String key : keys) {
      headers.put(Metadata.Key.of("x-api-key", Metadata.ASCII_STRING_MARSHALLER), key);
    }
    return KVGrpc.newBlockingStub(served.channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .range(RangeRequest.newBuilder().setKey(bytes("missing")).build())
        .getCount();
  }

  @Test
  void aRoleAllowsWhatItsPermissionsSay() {
    AuthGrpc.AuthBlockingStub admin =
        as(AuthGrpc.newBlockingStub(served.channel), login("admin", AccessUseCases.ADMIN_PASSWORD));
    var _ = admin.userAdd(AuthUserAddRequest.newBuilder().setName("ann").setPassword("pw").build());
    KVGrpc.KVBlockingStub ann = as(KVGrpc.newBlockingStub(served.channel), login("ann", "pw"));
    RangeRequest own = RangeRequest.newBuilder().setKey(bytes("app/1")).build();
    assertEquals("PERMISSION_DENIED etcdserver: permission denied", error(() -> ann.range(own)));
    var _ = admin.roleAdd(AuthRoleAddRequest.newBuilder().setName("app").build());
    Permission app =
        Permission.newBuilder()
            .setPermType(Permission.Type.WRITE)
            .setKey(bytes("app/"))
            .setRangeEnd(bytes("app0"))
            .build();
    AuthRoleGrantPermissionRequest.Builder permit =
        AuthRoleGrantPermissionRequest.newBuilder().setName("app");
    var _ = admin.roleGrantPermission(permit.setPerm(app).build());
    var _ =
        admin.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("ann").setRole("app").build());
    PutRequest.Builder put = PutRequest.newBuilder().setKey(bytes("app/1"));
    var _ = ann.put(put.build());
    assertEquals("PERMISSION_DENIED etcdserver: permission denied", error(() -> ann.range(own)));
    assertEquals(
        "PERMISSION_DENIED etcdserver: permission denied",
        error(() -> ann.put(put.setPrevKv(true).build())));
    var _ =
        admin.roleGrantPermission(
            permit.setPerm(app.toBuilder().setPermType(Permission.Type.READWRITE)).build());
    assertEquals(1, ann.range(own).getCount());
    RangeRequest wider = own.toBuilder().setRangeEnd(bytes("b")).build();
    assertEquals("PERMISSION_DENIED etcdserver: permission denied", error(() -> ann.range(wider)));
    AuthGrpc.AuthBlockingStub byAnn =
        as(AuthGrpc.newBlockingStub(served.channel), login("ann", "pw"));
    assertEquals(
        "app0",
        byAnn
            .roleGet(AuthRoleGetRequest.newBuilder().setRole("app").build())
            .getPerm(0)
            .getRangeEnd()
            .toStringUtf8());
    assertEquals(
        "PERMISSION_DENIED etcdserver: permission denied",
        error(() -> byAnn.userList(AuthUserListRequest.getDefaultInstance())));
    var _ = admin.roleDelete(AuthRoleDeleteRequest.newBuilder().setRole("app").build());
    assertEquals("PERMISSION_DENIED etcdserver: permission denied", error(() -> ann.range(own)));
  }

  @Test
  void accessControlBeginsAndEndsWhileClientsAreConnected() throws IOException {
    try (ServedEtcd open = new ServedEtcd()) {
      AuthGrpc.AuthBlockingStub anyone = AuthGrpc.newBlockingStub(open.channel);
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(open.channel);
      AuthEnableRequest enable = AuthEnableRequest.getDefaultInstance();
      assertEquals(
          "FAILED_PRECONDITION etcdserver: root user does not exist",
          error(() -> anyone.authEnable(enable)));
      var _ =
          anyone.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("r").build());
      assertEquals(
          "FAILED_PRECONDITION etcdserver: root user does not have root role",
          error(() -> anyone.authEnable(enable)));
      var _ =
          anyone.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      RangeRequest range = RangeRequest.newBuilder().setKey(bytes("a")).build();
      assertEquals(0, kv.range(range).getCount());
      var _ = anyone.authEnable(enable);
      assertEquals("INVALID_ARGUMENT etcdserver: user name is empty", error(() -> kv.range(range)));
      String token = login(open, "root", "r");
      assertEquals(0, as(kv, token).range(range).getCount());
      AuthGrpc.AuthBlockingStub root = as(anyone, token);
      assertEquals(
          "INVALID_ARGUMENT etcdserver: invalid auth management",
          error(() -> root.userDelete(AuthUserDeleteRequest.newBuilder().setName("root").build())));
      assertEquals(true, root.authStatus(AuthStatusRequest.getDefaultInstance()).getEnabled());
      var _ = root.authDisable(AuthDisableRequest.getDefaultInstance());
      assertEquals(0, kv.range(range).getCount());
      var _ = anyone.userDelete(AuthUserDeleteRequest.newBuilder().setName("root").build());
    }
  }

  @Test
  void theConfigurationKeepsAccessControlOn() {
    AuthGrpc.AuthBlockingStub admin =
        as(AuthGrpc.newBlockingStub(served.channel), login("admin", AccessUseCases.ADMIN_PASSWORD));
    var _ = admin.authEnable(AuthEnableRequest.getDefaultInstance());
    String error = error(() -> admin.authDisable(AuthDisableRequest.getDefaultInstance()));
    assertEquals(true, error.contains("only a start with auth.enabled=false ends that"), error);
  }

  @Test
  void callersWithoutAValidTokenAreRefused() {
    RangeRequest range = RangeRequest.newBuilder().setKey(bytes("a")).build();
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(served.channel);
    assertEquals("INVALID_ARGUMENT etcdserver: user name is empty", error(() -> kv.range(range)));
    assertEquals(
        "UNAUTHENTICATED etcdserver: invalid auth token", error(() -> as(kv, "no").range(range)));
    assertEquals(
        "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password",
        error(() -> login("nobody")));
  }

  @Test
  void everybodyMayAskWhetherToLogIn() {
    assertTrue(
        AuthGrpc.newBlockingStub(served.channel)
            .authStatus(AuthStatusRequest.getDefaultInstance())
            .getEnabled());
  }

  @Test
  void anEmptyPasswordLocksAUserOutUntilTheNextChange() {
    AuthGrpc.AuthBlockingStub admin =
        as(AuthGrpc.newBlockingStub(served.channel), login("admin", AccessUseCases.ADMIN_PASSWORD));
    String name = "system:node:a";
    var _ = admin.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("pw").build());
    var change = AuthUserChangePasswordRequest.newBuilder().setName(name);
    var _ = admin.userChangePassword(change.build());
    assertTrue(error(() -> login(name, "")).contains("authentication failed"));
    var _ = admin.userChangePassword(change.setPassword(PASSWORD).build());
    assertFalse(login(name).isEmpty());
  }

  @Test
  void anAdminsSnapshotHasTheUsers() {
    ByteString file = ByteString.EMPTY;
    var parts =
        as(
                MaintenanceGrpc.newBlockingStub(served.channel),
                login("admin", AccessUseCases.ADMIN_PASSWORD))
            .snapshot(SnapshotRequest.getDefaultInstance());
    while (parts.hasNext()) {
      file = file.concat(parts.next().getBlob());
    }
    assertTrue(file.toStringUtf8().contains("admin"));
    assertTrue(file.toStringUtf8().contains("authEnabled\1"));
  }

  @Test
  void aPasswordCanBeSetByItsHash() {
    AuthGrpc.AuthBlockingStub admin =
        as(AuthGrpc.newBlockingStub(served.channel), login("admin", AccessUseCases.ADMIN_PASSWORD));
    Consumer<String> set =
        hash -> {
          var _ =
              admin.userChangePassword(
                  AuthUserChangePasswordRequest.newBuilder()
                      .setName("admin")
                      .setHashedPassword(
                          Base64.getEncoder().encodeToString(bytes(hash).toByteArray()))
                      .build());
        };
    String hash = "$2a$10$" + "a".repeat(53);
    for (String wrong : List.of("text", hash.replace("10", "31"))) {
      assertTrue(error(() -> set.accept(wrong)).contains("cost from 4 to 14"));
    }
    set.accept(hash);
    assertEquals(hash, served.live.machine().authState().users().getFirst().passwordHash());
  }

  @Test
  void withoutAQuorumOnlyAnAdminGetsASnapshot() {
    String admin = login("admin", AccessUseCases.ADMIN_PASSWORD);
    var auth = as(AuthGrpc.newBlockingStub(served.channel), admin);
    var _ =
        auth.userAdd(AuthUserAddRequest.newBuilder().setName("ann").setPassword(PASSWORD).build());
    String ann = login("ann");
    ByteString withQuorum = snapshot(admin);

    served.barrier =
        () -> CompletableFuture.completedFuture(new ReadBarrier.Reached(Refusal.NO_LEADER));
    assertEquals(withQuorum, snapshot(admin));
    assertEquals("PERMISSION_DENIED etcdserver: permission denied", error(() -> snapshot(ann)));
    assertEquals("UNAUTHENTICATED etcdserver: invalid auth token", error(() -> snapshot("wrong")));
  }

  private ByteString snapshot(String token) {
    ByteString file = ByteString.EMPTY;
    var parts =
        as(MaintenanceGrpc.newBlockingStub(served.channel), token)
            .snapshot(SnapshotRequest.getDefaultInstance());
    while (parts.hasNext()) {
      file = file.concat(parts.next().getBlob());
    }
    return file;
  }
}
