package io.raftkv.adapters.grpc.etcd.admin;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.raftkv.adapters.grpc.etcd.call.EtcdErrors;
import io.raftkv.adapters.grpc.etcd.call.EtcdException;
import io.raftkv.adapters.grpc.etcd.call.EtcdMessages;
import io.raftkv.application.admission.UseCases;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.problem.AccountProblems;
import io.raftkv.domain.access.AuthState;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.StoredRole;
import io.raftkv.protocol.etcd.StoredUser;
import io.raftkv.protocol.etcd.UserAddOptions;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The users, roles and switch of authentication in a snapshot for etcd. No user reaches more keys
 * there than here.
 */
record SnapshotAuth(Roles.Status status, List<User> users, List<NamedRole> roles) {
  static final SnapshotAuth NONE =
      new SnapshotAuth(new Roles.Status(false, 0), List.of(), List.of());

  private static final int ATTEMPTS = 10;

  /** The least key. As the end of a range, it stands for no end. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private static final Comparator<ByteString> BY_BYTES =
      ByteString.unsignedLexicographicalComparator();

  /**
   * Reads the auth state at one revision. A caller who copies only its own keys gets none of it.
   */
  static CompletableFuture<SnapshotAuth> read(UseCases useCases, Caller caller) {
    return maySee(caller)
        ? useCases.roles().status().thenCompose(status -> read(useCases, caller, status, ATTEMPTS))
        : CompletableFuture.completedFuture(NONE);
  }

  /**
   * Reads again after a change, since earlier users with later roles could have rights that nobody
   * ever had.
   */
  private static CompletableFuture<SnapshotAuth> read(
      UseCases useCases, Caller caller, Roles.Status before, int attempts) {
    if (attempts == 0) {
      throw keepsChanging();
    }
    Roles source = useCases.roles();
    return useCases
        .accounts()
        .users(caller)
        .thenCombine(
            source.roles(caller),
            (users, roles) -> new SnapshotAuth(before, done(users), done(roles)))
        .thenCompose(
            auth ->
                source
                    .status()
                    .thenCompose(
                        after ->
                            after.equals(before)
                                ? CompletableFuture.completedFuture(auth)
                                : read(useCases, caller, after, attempts - 1)));
  }

  /** Reads the auth state that this node has applied, at one revision. */
  static SnapshotAuth local(AuthState state, boolean isEnabled, Caller caller) {
    long revision = state.revision();
    SnapshotAuth auth =
        new SnapshotAuth(new Roles.Status(isEnabled, revision), state.users(), state.roles());
    if (state.revision() != revision) {
      throw keepsChanging();
    }
    return maySee(caller) ? auth : NONE;
  }

  private static boolean maySee(Caller caller) {
    return caller.rights().role() == Role.ADMIN && caller.root() == null;
  }

  private static EtcdException keepsChanging() {
    return new EtcdException(
        Status.UNAVAILABLE.withDescription(
            "users or roles keep changing; save the snapshot again"));
  }

  private static <T> T done(AccountReply<T> reply) {
    if (reply instanceof AccountReply.Done<T>(T value)) {
      return value;
    }
    throw new EtcdException(EtcdErrors.of(AccountProblems.of(reply)));
  }

  /**
   * Returns etcd's three buckets, by name. Disabled users are left out, because etcd cannot disable
   * any.
   */
  Map<String, List<BoltWriter.Known>> buckets() {
    Map<String, ByteString> storedRoles = new HashMap<>();
    roles.forEach(role -> storedRoles.put(role.name(), role(role.name(), role.permissions())));
    Map<String, ByteString> storedUsers = new HashMap<>();
    for (User user : users) {
      if (!user.disabled()) {
        storedUsers.put(user.name(), user(user, grantRoles(user, storedRoles)));
      }
    }
    Map<String, ByteString> facts =
        Map.of(
            "authEnabled", ByteString.copyFrom(new byte[] {(byte) (status.enabled() ? 1 : 0)}),
            "authRevision",
                ByteString.copyFrom(
                    ByteBuffer.allocate(Long.BYTES).putLong(0, status.revision() + 1)));
    return Map.of(
        "auth", bucket(facts), "authRoles", bucket(storedRoles), "authUsers", bucket(storedUsers));
  }

  /**
   * Returns the user's roles in etcd. Adds a new role for the rights that the user has without
   * named roles.
   */
  private static Set<String> grantRoles(User user, Map<String, ByteString> storedRoles) {
    // In etcd, named roles would let a user out of its root.
    Set<String> names = new HashSet<>(user.scope().root() == null ? user.roles() : List.of());
    if (user.role() == Role.ADMIN) {
      names.add(NamedRole.ROOT);
    } else if (!user.hasNoRole()) {
      String name = "raftkv-" + user.id();
      while (storedRoles.containsKey(name)) {
        name += "_";
      }
      storedRoles.put(name, role(name, Rights.of(user.role(), user.scope()).permissions()));
      names.add(name);
    }
    return names;
  }

  private static ByteString user(User user, Set<String> roles) {
    return StoredUser.newBuilder()
        .setName(user.name())
        // etcd would accept the default password from every address.
        .setPasswordHash(user.loopbackOnly() ? "" : user.passwordHash())
        .setOptions(UserAddOptions.newBuilder().setNoPassword(user.passwordHash().isEmpty()))
        .addAllRoles(
            roles.stream()
                .sorted(Comparator.comparing(ByteString::copyFromUtf8, BY_BYTES))
                .toList())
        .build()
        .toByteString();
  }

  private static ByteString role(String name, List<Permission> permissions) {
    StoredRole.Builder role = StoredRole.newBuilder().setName(name);
    for (Permission permission :
        permissions.stream()
            .sorted(Comparator.comparing(one -> start(one.range()), BY_BYTES))
            .toList()) {
      KeyRange range = permission.range();
      Key to = range.to();
      ByteString end = to == null ? ZERO : bound(to, range.toInclusive());
      if (to == null || BY_BYTES.compare(start(range), end) < 0) {
        role.addPermissionsBuilder()
            .setKey(start(range))
            .setRangeEnd(range.soleKey() == null ? end : ByteString.EMPTY)
            .setPermType(
                switch (permission.type()) {
                  case READ -> io.raftkv.protocol.etcd.Permission.Type.READ;
                  case WRITE -> io.raftkv.protocol.etcd.Permission.Type.WRITE;
                  case READ_WRITE -> io.raftkv.protocol.etcd.Permission.Type.READWRITE;
                });
      }
    }
    return role.build().toByteString();
  }

  private static ByteString start(KeyRange range) {
    Key from = range.from();
    return from == null ? ZERO : bound(from, !range.fromInclusive());
  }

  private static ByteString bound(Key key, boolean isAfter) {
    return isAfter ? EtcdMessages.bytes(key).concat(ZERO) : EtcdMessages.bytes(key);
  }

  private static List<BoltWriter.Known> bucket(Map<String, ByteString> values) {
    return values.entrySet().stream()
        .map(one -> new BoltWriter.Known(ByteString.copyFromUtf8(one.getKey()), one.getValue()))
        .sorted(Comparator.comparing(BoltWriter.Known::key, BY_BYTES))
        .toList();
  }
}
