package io.raftkv.adapters.grpc.etcd.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.StoredRole;
import io.raftkv.protocol.etcd.StoredUser;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that a snapshot gives no user more rights in etcd than the user has here. */
final class SnapshotAuthTest {
  private static final UUID ID = new UUID(0, 1);

  private static User user(
      Role role, Scope scope, boolean disabled, boolean loopbackOnly, String... roles) {
    return new User(
        ID, "ann", "hash", role, scope, disabled, loopbackOnly, 0, 0, 0, List.of(roles));
  }

  private static List<ByteString> values(String bucket, User user, NamedRole... roles) {
    return new SnapshotAuth(new Roles.Status(true, 3), List.of(user), List.of(roles))
        .buckets().getOrDefault(bucket, List.of()).stream().map(BoltWriter.Known::value).toList();
  }

  private static List<String> permissions(ByteString role) throws IOException {
    return StoredRole.parseFrom(role).getPermissionsList().stream()
        .map(
            one ->
                one.getPermType()
                    + " "
                    + one.getKey().toStringUtf8()
                    + " "
                    + one.getRangeEnd().toStringUtf8())
        .toList();
  }

  @Test
  void aDisabledUserIsLeftOutAndAuthenticationStaysOn() {
    User disabled = user(Role.ADMIN, Scope.ALL, true, false);
    assertEquals(List.of(), values("authUsers", disabled));
    assertEquals(
        List.of(ByteString.fromHex("01"), ByteString.fromHex("0000000000000004")),
        values("auth", disabled));
  }

  @Test
  void anAdminIsRootButLosesADefaultPassword() throws IOException {
    StoredUser admin =
        StoredUser.parseFrom(
            values("authUsers", user(Role.ADMIN, Scope.ALL, false, true, "z")).getFirst());
    assertEquals(List.of("root", "z"), admin.getRolesList());
    assertEquals("", admin.getPasswordHash());
  }

  @Test
  void aTenantGetsOnlyItsRootInARoleOfItsOwn() throws IOException {
    User tenant = user(Role.WRITE, Scope.rootedAt(Key.of("t/")), false, false, "root");
    NamedRole namesake = new NamedRole("raftkv-" + ID, List.of());
    StoredUser stored = StoredUser.parseFrom(values("authUsers", tenant, namesake).getFirst());
    assertEquals("hash", stored.getPasswordHash());
    assertEquals(List.of(namesake.name() + "_"), stored.getRolesList());
    assertEquals(
        List.of("READWRITE t/ t0"), permissions(values("authRoles", tenant, namesake).getLast()));
  }

  @Test
  void rangesKeepTheirExactBounds() throws IOException {
    NamedRole role =
        new NamedRole(
            "app",
            Stream.of(
                    new KeyRange(
                        null, true, Key.of("\0"), false), // etcd would take this end for none
                    KeyRange.of(Key.of("a")),
                    new KeyRange(Key.of("b"), false, Key.of("c"), true),
                    new KeyRange(Key.of("d"), true, null, false))
                .map(range -> new Permission(Permission.Type.READ, range))
                .toList());
    assertEquals(
        List.of("READ a ", "READ b\0 c\0", "READ d \0"),
        permissions(
            values("authRoles", user(Role.READ, Scope.NONE, false, false), role).getFirst()));
  }
}
