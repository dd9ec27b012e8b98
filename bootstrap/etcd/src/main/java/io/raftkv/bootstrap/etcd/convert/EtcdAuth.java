package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.ByteString;
import io.raftkv.bolt.EtcdDatabase;
import io.raftkv.bootstrap.access.BcryptPasswords;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.domain.key.KeyRanges;
import io.raftkv.protocol.etcd.AuthRoleAddRequest;
import io.raftkv.protocol.etcd.AuthRoleDeleteRequest;
import io.raftkv.protocol.etcd.AuthRoleGrantPermissionRequest;
import io.raftkv.protocol.etcd.AuthRoleRevokePermissionRequest;
import io.raftkv.protocol.etcd.AuthUserAddRequest;
import io.raftkv.protocol.etcd.AuthUserChangePasswordRequest;
import io.raftkv.protocol.etcd.AuthUserDeleteRequest;
import io.raftkv.protocol.etcd.AuthUserGrantRoleRequest;
import io.raftkv.protocol.etcd.AuthUserRevokeRoleRequest;
import io.raftkv.protocol.etcd.Permission;
import io.raftkv.protocol.etcd.StoredRole;
import io.raftkv.protocol.etcd.StoredUser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The users and roles of etcd in its own form, and its rules for changing them. */
final class EtcdAuth {

  // A request has one field whose number says what it asks for.
  private static final int ENABLE = 1000;
  private static final int DISABLE = 1011;
  private static final int ADD_USER = 1100;
  private static final int DELETE_USER = 1101;
  private static final int CHANGE_PASSWORD = 1103;
  private static final int GRANT_ROLE = 1104;
  private static final int REVOKE_ROLE = 1105;
  private static final int ADD_ROLE = 1200;
  private static final int DELETE_ROLE = 1201;
  private static final int GRANT_PERMISSION = 1203;
  private static final int REVOKE_PERMISSION = 1204;

  private static final String ROOT = NamedRole.ROOT;

  /** etcd's default. */
  private static final int BCRYPT_COST = 10;

  private static final Comparator<ByteString> BY_BYTES =
      ByteString.unsignedLexicographicalComparator();

  private static final Comparator<String> BY_NAME =
      Comparator.comparing(ByteString::copyFromUtf8, BY_BYTES);

  private final Map<String, StoredUser> users = new TreeMap<>(BY_NAME);
  private final Map<String, StoredRole> roles = new TreeMap<>(BY_NAME);
  private boolean isEnabled;
  private long revision;

  EtcdAuth(EtcdDatabase database) throws IOException {
    for (ByteString value : database.values("authUsers")) {
      StoredUser user = StoredUser.parseFrom(value);
      users.put(user.getName(), user);
    }
    for (ByteString value : database.values("authRoles")) {
      StoredRole role = StoredRole.parseFrom(value);
      roles.put(role.getName(), role);
    }
    isEnabled = database.number("auth", "authEnabled") != 0;
    revision = Math.max(1, database.number("auth", "authRevision"));
  }

  boolean isEnabled() {
    return isEnabled;
  }

  long revision() {
    return revision;
  }

  Collection<StoredUser> users() {
    return users.values();
  }

  Collection<StoredRole> roles() {
    return roles.values();
  }

  boolean isAdmin(String name) {
    StoredUser user = users.get(name);
    return !isEnabled || (user != null && user.getRolesList().contains(ROOT));
  }

  /** Returns the keys that a user may read or write, as of this auth revision of its login. */
  KeyRanges permitted(String name, long loginRevision, Permission.Type type) {
    StoredUser user = users.get(name);
    if (isEnabled && (user == null || loginRevision < revision)) {
      return KeyRanges.NONE;
    }
    if (user == null || isAdmin(name)) {
      return KeyRanges.ALL;
    }
    return KeyRanges.of(
        user.getRolesList().stream()
            .map(roles::get)
            .filter(Objects::nonNull)
            .flatMap(role -> role.getPermissionsList().stream())
            .filter(
                one -> one.getPermType() == type || one.getPermType() == Permission.Type.READWRITE)
            .map(one -> EtcdUsers.range(one.getKey(), one.getRangeEnd()))
            .filter(range -> range != null && !range.isEmpty())
            .toList());
  }

  /**
   * Applies a request, unless etcd would refuse it.
   *
   * @param kind the number of the request's field
   * @throws InexactEntryException if the kind is unknown
   */
  void apply(int kind, ByteString request, String sender) throws IOException {
    Change change =
        switch (kind) {
          case ENABLE -> this::enable;
          case DISABLE -> this::disable;
          case ADD_USER -> () -> addUser(AuthUserAddRequest.parseFrom(request));
          case DELETE_USER -> () -> deleteUser(AuthUserDeleteRequest.parseFrom(request).getName());
          case CHANGE_PASSWORD -> () -> change(AuthUserChangePasswordRequest.parseFrom(request));
          case GRANT_ROLE -> () -> grant(AuthUserGrantRoleRequest.parseFrom(request));
          case REVOKE_ROLE -> () -> revoke(AuthUserRevokeRoleRequest.parseFrom(request));
          case ADD_ROLE -> () -> addRole(AuthRoleAddRequest.parseFrom(request).getName());
          case DELETE_ROLE -> () -> deleteRole(AuthRoleDeleteRequest.parseFrom(request).getRole());
          case GRANT_PERMISSION -> () -> grant(AuthRoleGrantPermissionRequest.parseFrom(request));
          case REVOKE_PERMISSION ->
              () -> revoke(AuthRoleRevokePermissionRequest.parseFrom(request));
          default -> throw new InexactEntryException("is of the unknown kind " + kind);
        };
    if (isAdmin(sender) && change.make()) {
      revision++;
    }
  }

  private interface Change {
    /** Returns whether etcd would count a new auth revision. */
    boolean make() throws IOException;
  }

  private boolean enable() {
    StoredUser root = users.get(ROOT);
    isEnabled |= root != null && root.getRolesList().contains(ROOT);
    return false;
  }

  private boolean disable() {
    boolean wasEnabled = isEnabled;
    isEnabled = false;
    return wasEnabled;
  }

  private boolean addUser(AuthUserAddRequest request) {
    if (request.getName().isEmpty() || users.containsKey(request.getName())) {
      return false;
    }
    StoredUser user =
        StoredUser.newBuilder().setName(request.getName()).setOptions(request.getOptions()).build();
    return setPassword(user, request.getPassword(), request.getHashedPassword());
  }

  private boolean change(AuthUserChangePasswordRequest request) {
    StoredUser user = users.get(request.getName());
    return user != null && setPassword(user, request.getPassword(), request.getHashedPassword());
  }

  /** etcd 3.4 logs the password itself, and later versions its hash. */
  private boolean setPassword(StoredUser user, String password, String encodedHash) {
    String hash = "";
    if (!user.getOptions().getNoPassword() && encodedHash.isEmpty() && !password.isEmpty()) {
      try (BcryptPasswords passwords = new BcryptPasswords(BCRYPT_COST)) {
        hash = passwords.hash(password).join();
      }
    } else if (!user.getOptions().getNoPassword()) {
      try {
        hash = new String(Base64.getDecoder().decode(encodedHash), StandardCharsets.ISO_8859_1);
      } catch (IllegalArgumentException refusedByEtcd) {
        return false;
      }
    }
    users.put(user.getName(), user.toBuilder().setPasswordHash(hash).build());
    return true;
  }

  private boolean deleteUser(String name) {
    return !(isEnabled && name.equals(ROOT)) && users.remove(name) != null;
  }

  private boolean grant(AuthUserGrantRoleRequest request) {
    String role = request.getRole();
    return (role.equals(ROOT) || roles.containsKey(role))
        && changeRoles(request.getUser(), names -> names.add(role));
  }

  private boolean revoke(AuthUserRevokeRoleRequest request) {
    return !(isEnabled && request.getName().equals(ROOT) && request.getRole().equals(ROOT))
        && changeRoles(request.getName(), names -> names.remove(request.getRole()));
  }

  private boolean changeRoles(String name, Predicate<Set<String>> change) {
    StoredUser user = users.get(name);
    if (user == null) {
      return false;
    }
    Set<String> names = new TreeSet<>(BY_NAME);
    names.addAll(user.getRolesList());
    boolean hasChanged = change.test(names);
    users.put(name, user.toBuilder().clearRoles().addAllRoles(names).build());
    return hasChanged;
  }

  private boolean addRole(String name) {
    return !name.isEmpty()
        && roles.putIfAbsent(name, StoredRole.newBuilder().setName(name).build()) == null;
  }

  private boolean deleteRole(String name) {
    if ((isEnabled && name.equals(ROOT)) || roles.remove(name) == null) {
      return false;
    }
    for (String user : List.copyOf(users.keySet())) {
      var _ = changeRoles(user, names -> names.remove(name));
    }
    return true;
  }

  /** etcd replaces only the first permission with the same key, and otherwise adds one. */
  private boolean grant(AuthRoleGrantPermissionRequest request) throws InexactEntryException {
    StoredRole role = roles.get(request.getName());
    if (role == null || !request.hasPerm()) {
      return false;
    }
    Permission granted = request.getPerm();
    KeyRange range = EtcdUsers.range(granted.getKey(), granted.getRangeEnd());
    if (granted.getKey().isEmpty() || range == null || range.isEmpty()) {
      throw new InexactEntryException("grants a range that only some versions of etcd accept");
    }
    List<Permission> all = new ArrayList<>(role.getPermissionsList());
    int at =
        (int)
            all.stream()
                .filter(one -> BY_BYTES.compare(one.getKey(), granted.getKey()) < 0)
                .count();
    if (at < all.size() && hasRange(all.get(at), granted.getKey(), granted.getRangeEnd())) {
      all.set(at, granted);
    } else {
      all.add(granted);
      all.sort(Comparator.comparing(Permission::getKey, BY_BYTES));
    }
    roles.put(role.getName(), role.toBuilder().clearPermissions().addAllPermissions(all).build());
    return true;
  }

  private boolean revoke(AuthRoleRevokePermissionRequest request) {
    StoredRole role = roles.get(request.getRole());
    if (role == null) {
      return false;
    }
    List<Permission> all = new ArrayList<>(role.getPermissionsList());
    boolean hasChanged =
        all.removeIf(one -> hasRange(one, request.getKey(), request.getRangeEnd()));
    roles.put(role.getName(), role.toBuilder().clearPermissions().addAllPermissions(all).build());
    return hasChanged;
  }

  private static boolean hasRange(Permission permission, ByteString key, ByteString end) {
    return permission.getKey().equals(key) && permission.getRangeEnd().equals(end);
  }
}
