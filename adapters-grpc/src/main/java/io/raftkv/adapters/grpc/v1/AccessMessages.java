package io.raftkv.adapters.grpc.v1;

import com.google.protobuf.ByteString;
import io.raftkv.adapters.grpc.call.CallException;
import io.raftkv.adapters.grpc.call.Fields;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.application.problem.AccountProblems;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.key.Key;
import io.raftkv.protocol.v1.AddUserRequest;
import io.raftkv.protocol.v1.ApiKey;
import io.raftkv.protocol.v1.SetUserRoleRequest;
import io.raftkv.protocol.v1.User;
import java.util.List;
import java.util.UUID;

/**
 * Converts users, API keys, roles and scopes. Methods that read messages throw {@link
 * CallException}.
 */
final class AccessMessages {
  /** The role that only users can have. */
  private static final io.raftkv.protocol.v1.Role NO_ROLE = io.raftkv.protocol.v1.Role.ROLE_NONE;

  private AccessMessages() {}

  static User user(io.raftkv.domain.access.User user) {
    return User.newBuilder()
        .setId(user.id().toString())
        .setName(user.name())
        .setRole(user.hasNoRole() ? NO_ROLE : role(user.role()))
        .addAllScopes(scopes(user.scope()))
        .setRoot(root(user.scope()))
        .setDisabled(user.disabled())
        .setCreatedMillis(user.createdMillis())
        .setUpdatedMillis(user.updatedMillis())
        .build();
  }

  static ApiKey apiKey(io.raftkv.domain.access.ApiKey key, boolean good) {
    ApiKey.Builder message =
        ApiKey.newBuilder()
            .setId(key.id().toString())
            .setUserId(key.userId().toString())
            .setName(key.name())
            .setRole(role(key.role()))
            .addAllScopes(scopes(key.scope()))
            .setCreatedMillis(key.createdMillis())
            .setGood(good);
    if (key.expiresMillis() != 0) {
      message.setExpiresMillis(key.expiresMillis());
    }
    if (key.lastUsedMillis() != 0) {
      message.setLastUsedMillis(key.lastUsedMillis());
    }
    return message.build();
  }

  private static io.raftkv.protocol.v1.Role role(Role role) {
    return switch (role) {
      case READ -> io.raftkv.protocol.v1.Role.ROLE_READ;
      case WRITE -> io.raftkv.protocol.v1.Role.ROLE_WRITE;
      case ADMIN -> io.raftkv.protocol.v1.Role.ROLE_ADMIN;
    };
  }

  static Role role(io.raftkv.protocol.v1.Role role) {
    return switch (role) {
      case ROLE_READ -> Role.READ;
      case ROLE_WRITE -> Role.WRITE;
      case ROLE_ADMIN -> Role.ADMIN;
      case ROLE_NONE, ROLE_UNSPECIFIED, UNRECOGNIZED ->
          throw CallException.invalid("invalid_role", "role is one of read, write and admin");
    };
  }

  static Accounts.NewUser newUser(AddUserRequest request, int maxKeyBytes) {
    boolean hasNoRole = request.getRole() == NO_ROLE;
    Role role = hasNoRole ? Role.READ : role(request.getRole());
    Scope scope = scope(request.getScopesList(), request.getRoot(), maxKeyBytes);
    if (hasNoRole && !scope.isAll()) {
      throw CallException.invalid(
          "invalid_scope",
          "a user with the role none has no scopes and no root; give another role");
    }
    return new Accounts.NewUser(
        request.getName(), request.getPassword(), role, hasNoRole ? Scope.NONE : scope);
  }

  static boolean removesRole(SetUserRoleRequest request) {
    return request.getRole() == NO_ROLE;
  }

  private static List<ByteString> scopes(Scope scope) {
    List<Key> prefixes = scope.prefixes();
    return prefixes == null ? List.of() : prefixes.stream().map(Fields::bytes).toList();
  }

  private static ByteString root(Scope scope) {
    Key root = scope.root();
    return root == null ? ByteString.EMPTY : Fields.bytes(root);
  }

  /** Returns the scope of a user, which has either scopes or a root. */
  static Scope scope(List<ByteString> scopes, ByteString root, int maxKeyBytes) {
    if (root.isEmpty()) {
      return scope(scopes, maxKeyBytes);
    }
    if (!scopes.isEmpty() || root.size() > maxKeyBytes) {
      throw CallException.invalid(
          "invalid_scope",
          "a user has either scopes or a root, which is a prefix of 1 to "
              + maxKeyBytes
              + " bytes");
    }
    return Scope.rootedAt(Key.wrap(root.toByteArray()));
  }

  static Scope scope(List<ByteString> scopes, int maxKeyBytes) {
    for (ByteString prefix : scopes) {
      if (prefix.isEmpty() || prefix.size() > maxKeyBytes) {
        throw CallException.invalid(
            "invalid_scope",
            "each of scopes is a prefix of keys, of 1 to " + maxKeyBytes + " bytes");
      }
    }
    return scopes.isEmpty()
        ? Scope.ALL
        : Scope.of(scopes.stream().map(bytes -> Key.wrap(bytes.toByteArray())).toList());
  }

  /** Parses an id. A text that is no id gets the same error as an unknown id. */
  static UUID id(String text, AccessRefusal otherwise) {
    if (text.length() == 36) {
      try {
        return UUID.fromString(text);
      } catch (IllegalArgumentException _) {
        // refused below, like an unknown id
      }
    }
    throw new CallException(AccountProblems.of(otherwise));
  }
}
