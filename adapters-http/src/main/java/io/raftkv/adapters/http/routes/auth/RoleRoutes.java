package io.raftkv.adapters.http.routes.auth;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.adapters.http.call.HttpCall;
import io.raftkv.adapters.http.message.PercentDecoding;
import io.raftkv.adapters.http.message.RequestException;
import io.raftkv.adapters.http.routes.common.Ranges;
import io.raftkv.adapters.http.routes.common.RequestParser;
import io.raftkv.adapters.http.routes.kv.KeyDetailRoutes;
import io.raftkv.application.api.auth.AccountReply;
import io.raftkv.application.api.auth.Roles;
import io.raftkv.application.problem.AccountProblems;
import io.raftkv.domain.access.AccessRefusal;
import io.raftkv.domain.access.NamedRole;
import io.raftkv.domain.access.Permission;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Routes of {@code /auth/roles}, by which admins manage named roles. */
record RoleRoutes(Roles roles) {
  private static final String ACCESS = "access";
  private static final String PERMISSIONS = "permissions";
  private static final Set<String> ROLE_FIELDS = Set.of("name", PERMISSIONS);
  private static final Set<String> PERMISSION_FIELDS =
      Ranges.fieldsAnd(ACCESS, "key", "key_base64");
  private static final Set<String> RANGE_FIELDS = Ranges.fieldsAnd("key", "key_base64");

  /** The approximate size of a role or a permission as JSON, without the keys. */
  private static final int PART_BYTES = 128;

  void list(HttpCall call) {
    AuthResponses.await(call, roles.roles(call.knownCaller()), all -> list(call, all));
  }

  private static void list(HttpCall call, List<NamedRole> all) {
    long bytes = PART_BYTES;
    for (NamedRole role : all) {
      bytes += bytes(role.permissions());
    }
    AuthResponses.list(call, bytes, all, RoleRoutes::write);
  }

  /** Returns the approximate size of the permissions as JSON. */
  static long bytes(List<Permission> permissions) {
    long bytes = PART_BYTES;
    for (Permission permission : permissions) {
      bytes += PART_BYTES + 6L * permission.range().boundBytes();
    }
    return bytes;
  }

  private static void write(JsonGenerator json, NamedRole role) throws IOException {
    json.writeStringField("name", role.name());
    write(json, role.permissions());
  }

  /** Writes the field with the permissions. */
  static void write(JsonGenerator json, List<Permission> permissions) throws IOException {
    json.writeArrayFieldStart(PERMISSIONS);
    for (Permission permission : permissions) {
      json.writeStartObject();
      json.writeStringField(
          ACCESS,
          switch (permission.type()) {
            case READ -> "read";
            case WRITE -> "write";
            case READ_WRITE -> "readwrite";
          });
      Ranges.write(json, permission.range());
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  void get(HttpCall call) {
    respond(call, 200, roles.role(call.knownCaller(), name(call)));
  }

  /** Returns the name in the path. A text that is no name gets the response for an unknown role. */
  private static String name(HttpCall call) {
    String name = PercentDecoding.utf8(call.rawKey());
    if (name == null) {
      throw RequestException.of(AccountProblems.of(AccessRefusal.NO_SUCH_ROLE));
    }
    return name;
  }

  private static void respond(
      HttpCall call, int status, CompletableFuture<AccountReply<NamedRole>> reply) {
    AuthResponses.await(call, reply, role -> call.json(status, json -> write(json, role)));
  }

  void add(HttpCall call) {
    AuthResponses.refuseConditions(call);
    KeyDetailRoutes.parseBody(
        call,
        ROLE_FIELDS,
        body ->
            respond(
                call,
                201,
                roles.add(
                    call.knownCaller(),
                    AccountJson.required(body, "name"),
                    permissions(call, body))));
  }

  private static List<Permission> permissions(HttpCall call, JsonNode body) {
    JsonNode listed = body.get(PERMISSIONS);
    List<Permission> permissions = new ArrayList<>();
    if (listed != null && !listed.isNull()) {
      if (!listed.isArray()) {
        throw RequestException.badRequest(
            "invalid_request", PERMISSIONS + " is an array of objects");
      }
      for (JsonNode permission : listed) {
        permissions.add(permission(call, permission));
      }
    }
    return permissions;
  }

  private static Permission permission(HttpCall call, JsonNode permission) {
    RequestParser.refuseUnknown(permission, PERMISSION_FIELDS);
    Permission.Type type =
        switch (RequestParser.text(permission, ACCESS)) {
          case "read" -> Permission.Type.READ;
          case "write" -> Permission.Type.WRITE;
          case "readwrite" -> Permission.Type.READ_WRITE;
          case null, default ->
              throw RequestException.badRequest(
                  "invalid_request", ACCESS + " is one of read, write and readwrite");
        };
    return new Permission(type, Ranges.ofKeys(call, permission));
  }

  void delete(HttpCall call) {
    AuthResponses.refuseConditions(call);
    AuthResponses.await(
        call, roles.delete(call.knownCaller(), name(call)), name -> call.empty(204));
  }

  void grant(HttpCall call) {
    AuthResponses.refuseConditions(call);
    String name = name(call);
    KeyDetailRoutes.parseBody(
        call,
        body ->
            respond(
                call,
                200,
                roles.grantPermission(call.knownCaller(), name, permission(call, body))));
  }

  void revoke(HttpCall call) {
    AuthResponses.refuseConditions(call);
    String name = name(call);
    KeyDetailRoutes.parseBody(
        call,
        RANGE_FIELDS,
        body ->
            respond(
                call,
                200,
                roles.revokePermission(call.knownCaller(), name, Ranges.ofKeys(call, body))));
  }
}
