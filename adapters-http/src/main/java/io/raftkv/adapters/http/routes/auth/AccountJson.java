package io.raftkv.adapters.http.routes.auth;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.message.Json;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.application.api.Caller;
import io.raftkv.application.api.auth.Accounts;
import io.raftkv.domain.access.ApiKey;
import io.raftkv.domain.access.Rights;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import io.raftkv.domain.access.User;
import io.raftkv.domain.key.Key;
import io.raftkv.domain.key.KeyRanges;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Conversion between JSON and users, API keys, roles and scopes. */
public final class AccountJson {
  /** The role of users who have only named roles. */
  private static final String NO_ROLE = "none";

  private AccountJson() {}

  /** Writes the fields of a user. */
  static void user(JsonGenerator json, User user) throws IOException {
    json.writeStringField("id", user.id().toString());
    json.writeStringField("username", user.name());
    json.writeStringField("role", user.hasNoRole() ? NO_ROLE : text(user.role()));
    json.writeStringField("created_at", time(user.createdMillis()));
    json.writeStringField("updated_at", time(user.updatedMillis()));
    json.writeBooleanField("disabled", user.disabled());
    scopes(json, user.scope());
    Json.writeStrings(json, "named_roles", user.roles());
    json.writeStringField("etag", UserUpdates.etag(user));
  }

  /**
   * Writes the rights of the credential. An API key may have fewer rights than its user. The role
   * is the one that holds for all of the scopes, and the permissions include those of named roles.
   */
  static void credential(JsonGenerator json, Caller.Known caller) throws IOException {
    json.writeObjectFieldStart("credential");
    Rights rights = caller.principal().rights();
    Scope scope = caller.principal().scope();
    boolean isAdmin = rights.role() == Role.ADMIN;
    json.writeStringField("role", isAdmin ? text(Role.ADMIN) : roleFor(scope.ranges(), rights));
    time(json, "expires_at", caller.expiresMillis() == Long.MAX_VALUE ? 0 : caller.expiresMillis());
    scopes(json, isAdmin && scope.root() == null ? Scope.ALL : scope);
    RoleRoutes.write(json, rights.permissions());
    json.writeEndObject();
  }

  private static String roleFor(KeyRanges keys, Rights rights) {
    return keys.isEmpty()
        ? NO_ROLE
        : text(keys.isWithin(rights.writable()) ? Role.WRITE : Role.READ);
  }

  /** Writes the fields of an API key without its secret text. A key never changes once created. */
  static void apiKey(JsonGenerator json, ApiKey key, Accounts accounts) throws IOException {
    json.writeStringField("id", key.id().toString());
    json.writeStringField("user_id", key.userId().toString());
    json.writeStringField("name", key.name());
    json.writeStringField("role", text(key.role()));
    json.writeStringField("created_at", time(key.createdMillis()));
    json.writeStringField("updated_at", time(key.createdMillis()));
    time(json, "expires_at", key.expiresMillis());
    time(json, "last_used", key.lastUsedMillis());
    json.writeBooleanField("disabled", !accounts.isGood(key));
    scopes(json, key.scope());
  }

  private static void scopes(JsonGenerator json, Scope scope) throws IOException {
    json.writeArrayFieldStart("scopes");
    List<Key> prefixes = scope.prefixes();
    if (prefixes != null) {
      for (Key prefix : prefixes) {
        json.writeString(prefix.utf8());
      }
    }
    json.writeEndArray();
    if (scope.root() != null) {
      json.writeStringField("root", scope.root().utf8());
    }
  }

  private static void time(JsonGenerator json, String name, long millis) throws IOException {
    if (millis == 0) {
      json.writeNullField(name);
    } else {
      json.writeStringField(name, time(millis));
    }
  }

  /** Returns the time as RFC 3339 text. */
  public static String time(long millis) {
    return Instant.ofEpochMilli(millis).toString();
  }

  /** Returns whether a user is to reach only the keys of its named roles. */
  static boolean isWithoutKeys(JsonNode body) {
    return NO_ROLE.equals(RequestParser.text(body, "role"));
  }

  /** Returns the scope of a new user with the role none, for which the body must name no keys. */
  static Scope noScope(JsonNode body, int maxKeyBytes) {
    if (!userScope(body, maxKeyBytes).isAll()) {
      throw invalidScope("a user with the role none has no scopes and no root; give another role");
    }
    return Scope.NONE;
  }

  private static String text(Role role) {
    return role.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the role that the body names. */
  static Role role(JsonNode body) {
    String text = RequestParser.text(body, "role");
    return switch (text) {
      case "read" -> Role.READ;
      case "write" -> Role.WRITE;
      case "admin" -> Role.ADMIN;
      case null, default ->
          throw RequestException.badRequest("invalid_role", "role is one of read, write and admin");
    };
  }

  /** Returns the scope of a user, which can have a root instead of scopes. */
  static Scope userScope(JsonNode body, int maxKeyBytes) {
    JsonNode root = body.get("root");
    if (root == null || root.isNull()) {
      return scope(body, maxKeyBytes);
    }
    if (body.has("scopes")) {
      throw invalidScope("a user has either scopes or a root");
    }
    return Scope.rootedAt(prefix(root, "root", maxKeyBytes));
  }

  private static Key prefix(JsonNode prefix, String what, int maxKeyBytes) {
    byte[] bytes = prefix.isTextual() ? PercentDecoding.bytes(prefix.textValue()) : null;
    if (bytes == null || bytes.length == 0 || bytes.length > maxKeyBytes) {
      throw invalidScope(what + " is a prefix of keys, as text of 1 to " + maxKeyBytes + " bytes");
    }
    return Key.wrap(bytes);
  }

  /** Returns the scopes that the body names, or all keys if it names none. */
  static Scope scope(JsonNode body, int maxKeyBytes) {
    JsonNode scopes = body.get("scopes");
    if (scopes == null || scopes.isNull()) {
      return Scope.ALL;
    }
    if (!scopes.isArray()) {
      throw invalidScope("scopes is an array of prefixes of keys");
    }
    List<Key> prefixes = new ArrayList<>();
    for (JsonNode prefix : scopes) {
      prefixes.add(prefix(prefix, "each of scopes", maxKeyBytes));
    }
    return prefixes.isEmpty() ? Scope.ALL : Scope.of(prefixes);
  }

  static RequestException invalidScope(String message) {
    return RequestException.badRequest("invalid_scope", message);
  }

  /** Returns the text of a required field. */
  static String required(JsonNode body, String name) {
    @Nullable String text = RequestParser.text(body, name);
    if (text == null) {
      throw RequestException.badRequest("invalid_request", name + " is missing");
    }
    return text;
  }
}
