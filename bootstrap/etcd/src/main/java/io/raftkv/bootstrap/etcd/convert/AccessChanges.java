package io.raftkv.bootstrap.etcd.convert;

import com.google.protobuf.ByteString;
import io.raftkv.domain.key.KeyRange;
import io.raftkv.protocol.etcd.Permission;
import io.raftkv.protocol.etcd.StoredRole;
import io.raftkv.protocol.etcd.StoredUser;
import java.util.ArrayList;
import java.util.List;

/** Finds the users and roles of etcd that are served differently after a swap. */
final class AccessChanges {
  private static final int NAMED_MAX = 10;

  private AccessChanges() {}

  /** Returns a line for each kind of difference. */
  static List<String> of(EtcdAuth auth) {
    List<String> lines = new ArrayList<>();
    List<String> roles =
        auth.roles().stream()
            .filter(
                role ->
                    role.getPermissionsList().stream()
                        .anyMatch(one -> matchesNoKey(one.getKey(), one.getRangeEnd())))
            .map(StoredRole::getName)
            .toList();
    if (!roles.isEmpty()) {
      lines.add(
          "a permission that matches no key is no longer listed for the roles " + names(roles));
    }
    List<String> readers =
        auth.users().stream()
            .map(StoredUser::getName)
            .filter(name -> auth.permitted(name, auth.revision(), Permission.Type.WRITE).isEmpty())
            .toList();
    if (!readers.isEmpty()) {
      lines.add("these users may write no key, and so get no leases any more: " + names(readers));
    }
    return lines;
  }

  private static boolean matchesNoKey(ByteString key, ByteString end) {
    KeyRange range = EtcdUsers.range(key, end);
    return range == null || range.isEmpty();
  }

  private static String names(List<String> all) {
    int more = all.size() - NAMED_MAX;
    return String.join(", ", all.subList(0, Math.min(all.size(), NAMED_MAX)))
        + (more > 0 ? " and " + more + " more" : "");
  }
}
