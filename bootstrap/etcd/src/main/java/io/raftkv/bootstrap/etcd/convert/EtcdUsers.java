package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.ByteString;
import io.raftkv.bolt.DamagedFileException;
import io.raftkv.domain.access.AuthEntry;
import io.raftkv.domain.access.AuthRevision;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The translation of etcd's users and roles. The same ones always give the same entries. */
final class EtcdUsers {
  private static final Pattern BCRYPT = Pattern.compile("\\$2[abxy]?\\$\\d\\d\\$[./A-Za-z0-9]{53}");

  /** The least key. As the end of a range, it stands for no end. */
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private EtcdUsers() {}

  /**
   * Returns the entries of the auth state, without the switch that enables authentication.
   *
   * @throws IllegalArgumentException if RaftKV cannot have one of the users or roles
   */
  static List<AuthEntry> entries(EtcdAuth auth) throws IOException {
    List<AuthEntry> entries = new ArrayList<>();
    Set<String> roles = new HashSet<>(Set.of(NamedRole.ROOT));
    for (StoredRole stored : auth.roles()) {
      NamedRole role = role(stored);
      roles.add(role.name());
      entries.add(role);
    }
    for (StoredUser stored : auth.users()) {
      entries.add(user(stored, roles));
    }
    long revision = auth.revision() - 1; // etcd begins with 1
    if (revision > 0 || !entries.isEmpty()) {
      entries.addFirst(new AuthRevision(Math.max(1, revision)));
    }
    return entries;
  }

  private static User user(StoredUser stored, Set<String> known) {
    String name = stored.getName();
    String hash = stored.getOptions().getNoPassword() ? "" : stored.getPasswordHash();
    List<String> roles = stored.getRolesList().stream().filter(known::contains).toList();
    require(User.isName(name), "RaftKV does not allow the name of the user " + name);
    require(
        hash.isEmpty() || BCRYPT.matcher(hash).matches(),
        "the password of the user " + name + " has no hash of bcrypt");
    require(
        roles.size() <= User.ROLES_MAX,
        "the user " + name + " has more than " + User.ROLES_MAX + " roles");
    UUID id = UUID.nameUUIDFromBytes(stored.getNameBytes().toByteArray());
    return new User(id, name, hash, Role.READ, Scope.NONE, false, false, 0, 0, 0, roles);
  }

  private static NamedRole role(StoredRole stored) throws DamagedFileException {
    Map<KeyRange, Permission.Type> types = new HashMap<>();
    for (var permission : stored.getPermissionsList()) {
      Permission.Type type =
          switch (permission.getPermType()) {
            case READ -> Permission.Type.READ;
            case WRITE -> Permission.Type.WRITE;
            case READWRITE -> Permission.Type.READ_WRITE;
            case UNRECOGNIZED -> throw new DamagedFileException("a permission has an unknown type");
          };
      KeyRange range = range(permission.getKey(), permission.getRangeEnd());
      if (range != null && !range.isEmpty()) {
        // etcd may list a range twice, and then allows what either permission allows.
        types.merge(range, type, (one, other) -> one == other ? one : Permission.Type.READ_WRITE);
      }
    }
    String name = stored.getName();
    require(User.isName(name), "RaftKV does not allow the name of the role " + name);
    NamedRole role =
        new NamedRole(
            name,
            types.entrySet().stream()
                .map(one -> new Permission(one.getValue(), one.getKey()))
                .toList());
    require(!role.isTooLarge(), "the role " + name + " has too many permissions");
    return role;
  }

  /**
   * Returns the keys of a permission; null if its key is empty. In etcd's ranges, the empty key
   * follows all others, so such a permission matches no key.
   */
  static @Nullable KeyRange range(ByteString key, ByteString end) {
    if (key.isEmpty()) {
      return null;
    }
    Key from = Key.wrap(key.toByteArray());
    if (end.isEmpty()) {
      return KeyRange.of(from);
    }
    if (end.equals(ZERO)) {
      return key.equals(ZERO) ? KeyRange.ALL : new KeyRange(from, true, null, false);
    }
    return new KeyRange(from, true, Key.wrap(end.toByteArray()), false);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
