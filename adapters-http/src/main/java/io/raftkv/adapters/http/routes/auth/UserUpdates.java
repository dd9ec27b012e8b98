package io.raftkv.adapters.http.routes.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.domain.access.Privileges;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.command.Precondition;
import io.raftkv.domain.hash.Sha256;
import io.raftkv.domain.key.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The condition and the body of {@code PATCH /auth/users/{id}}. */
final class UserUpdates {
  private UserUpdates() {}

  /** Returns the user's entity tag, in quotes. It changes with each of the user's privileges. */
  static String etag(User user) {
    return "\"" + version(user) + "\"";
  }

  /** Returns a positive hash of the privileges, since tags are numbers everywhere in this API. */
  private static long version(User user) {
    Scope scope = user.scope();
    List<Key> prefixes = Objects.requireNonNullElse(scope.prefixes(), List.of());
    String text =
        List.of(
                user.role(),
                user.disabled(),
                user.roles(),
                scope.isAll(),
                scope.root() != null,
                prefixes.stream().map(key -> HexFormat.of().formatHex(key.toByteArray())).toList())
            .toString();
    byte[] digest = Sha256.create().digest(text.getBytes(StandardCharsets.UTF_8));
    return 1 + (ByteBuffer.wrap(digest).getLong() >>> 8);
  }

  /** Returns whether the conditional headers of a request hold for the user. */
  static boolean matches(Precondition condition, User user) {
    return condition instanceof Precondition.RevisionIn(List<Long> tags)
        ? tags.contains(version(user))
        : !(condition instanceof Precondition.Absent);
  }

  /** Returns the user's privileges with those that the body names. */
  static Privileges merged(User user, JsonNode body, int maxKeyBytes) {
    for (Map.Entry<String, JsonNode> field : body.properties()) {
      if (field.getValue().isNull()) { // it could mean "unchanged" as well as "no limit"
        throw invalid(field.getKey() + " is null; leave it out to keep it as it is");
      }
    }
    boolean isWithoutKeys = AccountJson.isWithoutKeys(body);
    Role kept = user.hasNoRole() ? Role.READ : user.role();
    Role role = body.has("role") && !isWithoutKeys ? AccountJson.role(body) : kept;
    return new Privileges(
        isWithoutKeys ? Role.READ : role,
        isWithoutKeys ? AccountJson.noScope(body, maxKeyBytes) : scope(user, body, maxKeyBytes),
        body.has("named_roles") ? names(body.get("named_roles")) : user.roles(),
        body.has("disabled") ? flag(body.get("disabled")) : user.disabled());
  }

  private static Scope scope(User user, JsonNode body, int maxKeyBytes) {
    if (body.has("scopes") || body.has("root")) {
      return AccountJson.userScope(body, maxKeyBytes);
    }
    if (user.hasNoRole() && body.has("role")) {
      throw AccountJson.invalidScope(
          "the user has the role none, so name its scopes too; an empty array stands for all keys");
    }
    return user.privileges().scope();
  }

  private static List<String> names(JsonNode array) {
    if (!array.isArray() || !array.valueStream().allMatch(JsonNode::isTextual)) {
      throw invalid("named_roles is an array of names");
    }
    return array.valueStream().map(JsonNode::textValue).toList();
  }

  private static boolean flag(JsonNode flag) {
    if (!flag.isBoolean()) {
      throw invalid("disabled is true or false");
    }
    return flag.booleanValue();
  }

  private static RequestException invalid(String message) {
    return RequestException.badRequest("invalid_request", message);
  }
}
