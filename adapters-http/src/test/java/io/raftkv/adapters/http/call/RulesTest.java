package io.raftkv.adapters.http.call;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.raftkv.adapters.http.LockedTestCase;
import io.raftkv.adapters.http.RawHttp;
import io.raftkv.domain.access.Role;
import io.raftkv.domain.access.Scope;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks every method of every route without credentials and with each role. A route that is
 * missing in the table fails the test.
 */
final class RulesTest extends LockedTestCase {
  /** The least role for each route, or PUBLIC if no credentials are needed. */
  private static final String TABLE =
      """
      PUBLIC GET /
      PUBLIC GET /health
      PUBLIC GET /ready
      PUBLIC GET /openapi.json
      PUBLIC POST /auth/login
      PUBLIC GET /ui
      PUBLIC GET /ui/{file}
      READ   GET /metrics
      READ   GET /stats
      READ   GET /keys
      READ   GET /keys/{key}
      READ   GET /keys/{key}/ttl
      READ   GET /keys/{key}/version
      WRITE  DELETE /keys
      WRITE  PUT /keys/{key}
      WRITE  DELETE /keys/{key}
      WRITE  PUT /keys/{key}/ttl
      WRITE  POST /keys/{key}/cas
      WRITE  POST /batch
      WRITE  POST /txn
      WRITE  GET /import
      WRITE  POST /import
      WRITE  POST /import/parse
      READ   GET /changes
      WRITE  POST /changes
      READ   GET /usage
      READ   GET /history/{key}
      READ   GET /diff
      READ   POST /plan
      READ   GET /export
      READ   GET /revert
      WRITE  POST /revert
      READ   GET /time
      WRITE  POST /copy
      WRITE  POST /rename
      READ   GET /leases
      WRITE  POST /leases
      READ   GET /leases/{id}
      WRITE  DELETE /leases/{id}
      WRITE  POST /leases/{id}/renew
      READ   GET /locks
      READ   GET /locks/{name}
      WRITE  POST /locks/{name}
      WRITE  PUT /locks/{name}
      WRITE  DELETE /locks/{name}
      READ   GET /watch
      ADMIN  GET /admin/top
      ADMIN  POST /admin/snapshot
      ADMIN  GET /admin/backup
      ADMIN  POST /admin/compact
      ADMIN  POST /admin/debug
      ADMIN  POST /admin/erase
      ADMIN  POST /admin/revision
      ADMIN  GET /admin/backups
      ADMIN  POST /admin/backups
      ADMIN  GET /admin/standby
      ADMIN  GET /admin/standby/report
      ADMIN  POST /admin/standby/follow
      ADMIN  POST /admin/standby/promote
      ADMIN  POST /admin/standby/demote
      ADMIN  GET /admin/standby/base
      ADMIN  POST /admin/standby/changes
      READ   GET /cluster/nodes
      READ   GET /cluster/leader
      READ   GET /cluster/leadership
      READ   GET /cluster/shards
      ADMIN  POST /cluster/shards
      ADMIN  DELETE /cluster/shards/{id}
      ADMIN  POST /cluster/shards/{id}/split
      ADMIN  POST /cluster/shards/{id}/move
      ADMIN  POST /cluster/shards/{id}/cancel
      ADMIN  POST /cluster/shards/balance
      ADMIN  GET /cluster/shards/together
      ADMIN  POST /cluster/shards/together
      ADMIN  POST /cluster/shards/together/remove
      ADMIN  POST /cluster/join
      ADMIN  POST /cluster/promote
      ADMIN  POST /cluster/remove
      ADMIN  POST /cluster/leadership/stepdown
      ADMIN  POST /cluster/leadership/transfer
      READ   POST /auth/refresh
      READ   POST /auth/logout
      READ   GET /auth/me
      READ   PUT /auth/password
      ADMIN  GET /auth/users
      ADMIN  POST /auth/users
      ADMIN  GET /auth/users/{id}
      ADMIN  PATCH /auth/users/{id}
      ADMIN  DELETE /auth/users/{id}
      ADMIN  PUT /auth/users/{id}/role
      ADMIN  PUT /auth/users/{id}/scopes
      ADMIN  PUT /auth/users/{id}/password
      ADMIN  POST /auth/users/{id}/disable
      ADMIN  POST /auth/users/{id}/enable
      ADMIN  POST /auth/users/{id}/grant
      ADMIN  POST /auth/users/{id}/revoke
      ADMIN  GET /auth/roles
      ADMIN  POST /auth/roles
      ADMIN  GET /auth/roles/{name}
      ADMIN  DELETE /auth/roles/{name}
      ADMIN  POST /auth/roles/{name}/grant
      ADMIN  POST /auth/roles/{name}/revoke
      READ   GET /auth/api-keys
      READ   POST /auth/api-keys
      READ   GET /auth/api-keys/{id}
      READ   DELETE /auth/api-keys/{id}
      """;

  private static Map<String, String> table() {
    Map<String, String> table = new TreeMap<>();
    TABLE
        .lines()
        .forEach(line -> table.put(line.substring(7).strip(), line.substring(0, 7).strip()));
    return table;
  }

  private List<String> routes() {
    List<String> names = new ArrayList<>();
    for (Route route : server.routes().all()) {
      route.entries().keySet().forEach(method -> names.add(method + " " + route.template()));
    }
    return names;
  }

  @Test
  void tableHasEveryRoute() {
    assertEquals(table().keySet(), new TreeSet<>(routes()));
  }

  @Test
  void everyRouteAllowsExactlyTheRightRoles() throws IOException {
    Map<String, @Nullable String> callers = new LinkedHashMap<>();
    callers.put("NOBODY", null);
    for (Role role : Role.values()) {
      String name = "some-" + role.name();
      user(name, role, Scope.ALL);
      callers.put(role.name(), keyOf(name, role));
    }
    List<String> expected = new ArrayList<>();
    List<String> seen = new ArrayList<>();
    for (String route : routes()) {
      String least = table().getOrDefault(route, "missing");
      for (Map.Entry<String, @Nullable String> caller : callers.entrySet()) {
        expected.add(route + " by " + caller.getKey() + ": " + expected(least, caller.getKey()));
        seen.add(route + " by " + caller.getKey() + ": " + seen(route, caller.getValue()));
      }
    }
    assertEquals(String.join("\n", expected), String.join("\n", seen));
  }

  private static String expected(String least, String caller) {
    if (least.equals("PUBLIC")) {
      return "passes";
    }
    if (caller.equals("NOBODY")) {
      return "401";
    }
    return Role.valueOf(caller).includes(Role.valueOf(least)) ? "passes" : "403";
  }

  private String seen(String route, @Nullable String key) throws IOException {
    String method = route.substring(0, route.indexOf(' '));
    String path =
        route
            .substring(route.indexOf(' ') + 1)
            .replace("{key}", "k")
            .replace("/watch", "/watch?start_revision=none") // ends at once
            .replace("{id}", "00000000-0000-0000-0000-000000000000");
    RawHttp.Response response =
        key == null
            ? http.call(method, path, NO_BODY)
            : http.call(method, path, NO_BODY, "X-API-Key: " + key);
    int status = response.status();
    if (status == 401) {
      assertEquals("Bearer", response.header("WWW-Authenticate"), route);
    }
    return status == 401 || status == 403 ? String.valueOf(status) : "passes";
  }

  /** HEAD needs the same rights as GET. */
  @Test
  void headNeedsTheSameRoleAsGet() throws IOException {
    assertEquals(201, put("/keys/k", "v", "X-API-Key: " + ADMIN_KEY).status());
    assertEquals(401, http.call("HEAD", "/keys/k", NO_BODY).status());
    assertEquals(401, http.call("HEAD", "/admin/backup", NO_BODY).status());
  }
}
